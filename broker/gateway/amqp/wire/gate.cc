#include "broker/gateway/amqp/wire/gate.h"

#include <algorithm>
#include <string>

#include "base/encoding/big_endian.h"
#include "broker/gateway/amqp/common/settings.h"

namespace godwit::amqp {
namespace {

// A longer outcome has a text or a map.
constexpr std::size_t kPlainOutcomeBytes = 8;
// Wide dispositions may make Proton visit this many deliveries of a connection.
constexpr std::size_t kVisitsPerSecond = 1'000'000;

// A shape has a letter for each field. A capital means that the field must not be null.
std::string_view shape_of(Descriptor kind) {
  switch (kind) {
    case Descriptor::kOpen:
      return "ssihi****m";
    case Descriptor::kBegin:
      return "hIIIi**m";
    case Descriptor::kAttach:
      return "SIObbddmoil**m";
    case Descriptor::kFlow:
      return "iIiiiiiioom";
    case Descriptor::kTransfer:
      return "Iizioobdooo";
    case Descriptor::kDisposition:
      return "OIiodo";
    case Descriptor::kDetach:
      return "Iod";
    case Descriptor::kEnd:
    case Descriptor::kClose:
    case Descriptor::kRejected:
      return "d";
    case Descriptor::kError:
      return "**m";
    case Descriptor::kModified:
      return "oom";
    case Descriptor::kSource:
      return "siyiomymd";
    case Descriptor::kTarget:
      return "siyiom";
    case Descriptor::kSaslInit:
      return "Yz";
    case Descriptor::kSaslResponse:
      return "z";
    default:
      return "";
  }
}

Type type_of_letter(int letter) {
  switch (letter) {
    case 'o':
      return Type::kBoolean;
    case 'b':
      return Type::kUbyte;
    case 'h':
      return Type::kUshort;
    case 'i':
      return Type::kUint;
    case 'l':
      return Type::kUlong;
    case 'z':
      return Type::kBinary;
    case 's':
      return Type::kString;
    case 'y':
      return Type::kSymbol;
    case 'm':
      return Type::kMap;
    default:
      return Type::kList;  // A 'd' is a described list with a shape of its own.
  }
}

bool has_shape(Descriptor kind, const Fields& fields);

bool fits_letter(const Value& field, char letter) {
  if (letter == '*') {
    return true;
  }
  const bool is_described = field.descriptor != Descriptor::kNone;
  if (field.is_null()) {
    return letter >= 'a' && !is_described;
  }
  if (field.type != type_of_letter(letter | 0x20) || is_described != (letter == 'd')) {
    return false;
  }
  if (is_described) {
    return has_shape(field.descriptor, fields_of(field));
  }
  // Proton would cut a name at a zero byte.
  return !field.is_text() || !field.text().contains('\0');
}

bool has_shape(Descriptor kind, const Fields& fields) {
  const Value* field = fields.data();
  for (const char letter : shape_of(kind)) {
    if (!fits_letter(*field++, letter)) {
      return false;
    }
  }
  return true;
}

auto refuse_frame_size(std::size_t bytes_max) {
  return refuse(Reason::kBadFrame,
                "the frame is larger than " + std::to_string(bytes_max) + " bytes");
}

// A disposition matters if it settles, or has a receiver's outcome.
bool is_decisive(const Fields& fields) {
  return fields[3].is_true() || (fields[0].is_true() && !fields[4].is_null() &&
                                 fields[4].descriptor >= Descriptor::kAccepted);
}

}  // namespace

void Gate::advance(Instant now) {
  if (now >= renews_at_) {
    renews_at_ = now + std::chrono::seconds(1);
    visits_ = 0;
  }
}

Result<Frame, Refusal> Gate::next(ByteView input) {
  if (input.size() < kFrameHeadBytes) {
    return Frame{};
  }
  if (phase_ == Phase::kHeader || phase_ == Phase::kSecondHeader) {
    return next_header(input.first(kAmqpHeader.size()));
  }
  BigEndianReader head(input);
  const std::size_t size = head.number(4);
  const std::size_t offset = head.number(1) * 4;
  const std::uint64_t type = head.number(1);
  const auto channel = static_cast<std::uint16_t>(head.number(2));
  const std::size_t size_max =
      phase_ == Phase::kAny ? Limits::kFrameBytes : Limits::kKeptFrameBytes;
  if (offset < kFrameHeadBytes || size < offset) {
    return refuse(Reason::kBadFrame, "the frame is shorter than its head");
  }
  if (size > size_max) {
    return refuse_frame_size(size_max);
  }
  if (type != (is_in_sasl() ? 1U : 0U)) {
    return refuse(Reason::kBadFrame, "the frame has the wrong type");
  }
  if (input.size() < size) {
    return Frame{};
  }
  Frame frame{.size = size, .bytes = {}, .performative = {}};
  if (size > offset) {
    frame.bytes = input.first(size);
    if (auto verdict = check_body(frame.bytes.subspan(offset), channel, frame); !verdict) {
      return fail(std::move(verdict.error()));
    }
  }
  return frame;
}

Result<Frame, Refusal> Gate::next_header(ByteView input) {
  if (as_text(input) == kAmqpHeader) {
    phase_ = Phase::kOpen;
  } else if (as_text(input) == kSaslHeader && phase_ == Phase::kHeader) {
    phase_ = Phase::kSaslInit;
  } else {
    return refuse(Reason::kBadFrame, "this port speaks only AMQP 1.0");
  }
  return Frame{.size = input.size(), .bytes = input, .performative = {}};
}

Verdict Gate::check_body(ByteView body, std::uint16_t channel, Frame& frame) {
  Allowance allowance{.values = Limits::kFrameValues};
  if (!take_value(body, frame.performative) || frame.performative.type != Type::kList ||
      !is_sound(frame.performative, allowance)) {
    return refuse(Reason::kBadEncoding, "the frame's values are broken, too deep or too many");
  }
  const Descriptor kind = frame.performative.descriptor;
  const Fields fields = fields_of(frame.performative);
  if (!has_shape(kind, fields) || (kind != Descriptor::kTransfer && !body.empty())) {
    return refuse(Reason::kBadEncoding, "a field of the frame is missing or has the wrong type");
  }
  if (kind == Descriptor::kAttach && frame.size > Limits::kKeptFrameBytes) {
    return refuse_frame_size(Limits::kKeptFrameBytes);
  }
  if (kind == Descriptor::kDisposition && !is_decisive(fields)) {
    frame.bytes = {};
  } else if (kind == Descriptor::kDisposition && fields[4].bytes.size() > kPlainOutcomeBytes) {
    frame.bytes = shorten_disposition(channel, fields);
  }
  if (kind == Descriptor::kFlow && fields[6].number() > INT32_MAX) {
    // Some clients say "unlimited" by 2^32 - 1, which Proton would report as negative credit.
    rewritten_.assign(frame.bytes.begin(), frame.bytes.end());
    rewritten_[static_cast<std::size_t>(fields[6].bytes.data() - frame.bytes.data())] =
        std::byte{0x7F};
    frame.bytes = rewritten_;
  }
  return phase_ == Phase::kAny ? follow(kind, channel, fields) : check_phase(kind, fields);
}

Verdict Gate::check_phase(Descriptor kind, const Fields& fields) {
  if (phase_ == Phase::kSaslInit && kind == Descriptor::kSaslInit) {
    phase_ = Phase::kSaslResponse;
  } else if (phase_ == Phase::kOpen && kind == Descriptor::kOpen) {
    phase_ = Phase::kAny;
    channel_max_ = fields[3].is_null() ? UINT16_MAX : fields[3].number();
  } else if (phase_ != Phase::kSaslResponse || kind != Descriptor::kSaslResponse) {
    return refuse(Reason::kProtocolError, "the login and `open` must come first");
  }
  return {};
}

Verdict Gate::follow(Descriptor kind, std::uint16_t channel, const Fields& fields) {
  if (kind < Descriptor::kBegin || kind > Descriptor::kClose) {
    return refuse(Reason::kProtocolError, "the frame is unknown, or may not follow `open`");
  }
  if (kind == Descriptor::kBegin) {
    if (channel >= Limits::kSessions) {
      return refuse(Reason::kTooManySessions, "the channel is above channel-max");
    }
    // Proton would find no channel for its answer, and raise no error.
    if (channels_.size() > channel_max_) {
      return refuse(Reason::kTooManySessions, "the sessions exceed the client's own channel-max");
    }
    const Session session{.handle_max = fields[4].is_null() ? UINT32_MAX : fields[4].number()};
    if (!fields[0].is_null() || !channels_.emplace(channel, session).second) {
      return refuse(Reason::kProtocolError, "`begin` needs a free channel and no remote-channel");
    }
  }
  if (kind != Descriptor::kClose && !channels_.contains(channel)) {
    return refuse(Reason::kProtocolError, "the channel has no session");
  }
  switch (kind) {
    case Descriptor::kAttach:
      return follow_attach(channel, fields);
    case Descriptor::kTransfer:
      return follow_transfer(channel, fields);
    case Descriptor::kDisposition:
      return follow_disposition(fields);
    case Descriptor::kDetach:
      channels_.at(channel).links -= handles_.erase({channel, fields[0].number()});
      return {};
    case Descriptor::kEnd:
      channels_.erase(channel);
      std::erase_if(handles_, [channel](const auto& one) { return one.first.first == channel; });
      return {};
    default:
      return {};
  }
}

Verdict Gate::follow_attach(std::uint16_t channel, const Fields& fields) {
  if (handles_.size() >= handles_max_) {
    return refuse(Reason::kTooManyLinks, "the client goes on attaching beyond amqp.links_max");
  }
  Session& session = channels_.at(channel);
  if (session.links > session.handle_max) {
    return refuse(Reason::kTooManyLinks, "the links exceed the client's own handle-max");
  }
  // Proton marks a link as detached by a negative handle.
  const std::uint64_t handle = fields[1].number();
  if (handle > INT32_MAX ||
      !handles_.try_emplace({channel, handle}, Handle{.client_sends = !fields[2].is_true()})
           .second) {
    return refuse(Reason::kProtocolError, "the handle is in use, or above 2147483647");
  }
  ++session.links;
  handles_peak_ = std::max(handles_peak_, handles_.size());
  if (fields[3].number() > 2 || fields[4].number() > 1) {
    return refuse(Reason::kBadEncoding, "the settle mode is unknown");
  }
  return {};
}

Verdict Gate::follow_transfer(std::uint16_t channel, const Fields& fields) {
  const auto found = handles_.find({channel, fields[0].number()});
  if (found == handles_.end() || !found->second.client_sends) {
    return refuse(Reason::kProtocolError, "the transfer's handle names no sender");
  }
  if ((!found->second.is_in_message && fields[1].is_null()) || fields[2].bytes.size() > 32) {
    return refuse(Reason::kProtocolError,
                  "a message needs a delivery-id, and a tag of at most 32 bytes");
  }
  if (fields[3].number() != 0) {
    return refuse(Reason::kNotSupported, "only message-format 0 is supported, so no batches");
  }
  found->second.is_in_message = fields[5].is_true() && !fields[9].is_true();
  return {};
}

// Proton walks the range or its table of deliveries, which never shrinks, even if nothing matches.
Verdict Gate::follow_disposition(const Fields& fields) {
  if (fields[2].is_null() || !is_decisive(fields)) {
    return {};
  }
  const std::size_t width = static_cast<std::uint32_t>(fields[2].number() - fields[1].number());
  const std::size_t visits = std::min(width, handles_peak_ * Limits::kUnsettled);
  visits_ += visits > Limits::kUnsettled ? visits : 0;
  if (visits_ > kVisitsPerSecond) {
    return refuse(Reason::kQuotaExceeded, "the dispositions span more than " +
                                              std::to_string(kVisitsPerSecond) +
                                              " deliveries a second");
  }
  return {};
}

// Proton would copy the details of an outcome into every delivery of the range.
ByteView Gate::shorten_disposition(std::uint16_t channel, const Fields& fields) {
  Bytes body;
  Writer list = Writer(body).describe(Descriptor::kDisposition).begin(Type::kList);
  list.boolean(fields[0].is_true()).number(Type::kUint, fields[1].number());
  list.number(Type::kUint, fields[fields[2].is_null() ? 1 : 2].number());
  Writer outcome =
      list.boolean(fields[3].is_true()).describe(fields[4].descriptor).begin(Type::kList);
  if (fields[4].descriptor == Descriptor::kModified) {
    const Fields flags = fields_of(fields[4]);
    outcome.boolean(flags[0].is_true()).boolean(flags[1].is_true());
  }
  outcome.end();
  list.end();
  rewritten_.clear();
  append_frame(rewritten_, channel, body);
  return rewritten_;
}

}  // namespace godwit::amqp
