#include "broker/gateway/coap/codec/request.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "broker/mqtt/text/utf8.h"

namespace godwit::coap {
namespace {

using Flaw = std::optional<Problem>;

constexpr std::string_view kCollectionPath = "/ps";
constexpr std::string_view kTopicsPath = "/ps/";
constexpr std::string_view kQueuesPath = "/queue/";
constexpr std::string_view kLoginPath = "/login";
constexpr std::string_view kDiscoveryPath = "/.well-known/core";

Problem bad_request(std::string text) { return {Problem::kBadRequest, std::move(text)}; }

// Returns 0 for an option that has no meaning in a request here.
std::size_t value_bytes_max(OptionNumber number) {
  using enum OptionNumber;
  switch (number) {
    case kNoResponse:
      return 1;
    case kUriPort:
    case kContentFormat:
    case kAccept:
      return 2;
    case kObserve:
    case kBlock1:
    case kBlock2:
      return 3;
    case kMaxAge:
    case kSize1:
    case kEcho:
      return 4;
    case kRequestTag:
      return 8;
    case kUriHost:
    case kUriPath:
    case kUriQuery:
    case kProxyScheme:
      return 255;
    case kProxyUri:
      return 1'034;
    default:
      return 0;
  }
}

// A filter of RFC 6690 section 4.1 is a whole value, or a prefix and a star.
bool passes(std::string_view value, std::string_view filter) {
  return filter.ends_with('*') ? value.starts_with(filter.substr(0, filter.size() - 1))
                               : value == filter;
}

class RequestReader {
 public:
  RequestReader(const Message& message, const mqtt::CodecLimits& limits, Request& request)
      : message_(message), limits_(limits), request_(request) {}

  Flaw read() {
    if (Flaw flaw = read_options()) {
      return flaw;
    }
    if (path_ == kLoginPath) {
      return read_login();
    }
    if (path_.starts_with(kQueuesPath)) {
      return read_queue();
    }
    if (Flaw flaw = is_discovery() ? read_discovery() : read_topic()) {
      return flaw;
    }
    return check_payload();
  }

 private:
  [[nodiscard]] bool is_discovery() const {
    return path_ == kDiscoveryPath || path_ == kCollectionPath;
  }

  // RFC 7252 section 5.4: an option that is too long or wrongly repeated counts as unknown.
  Flaw read_options() {
    OptionWalk walk(message_.options);
    OptionNumber last = {};
    for (Option option; walk.next(option); last = option.number) {
      const std::size_t bytes_max = value_bytes_max(option.number);
      const bool may_repeat = last == OptionNumber::kUriPath || last == OptionNumber::kUriQuery;
      if (bytes_max > 0 && option.value.size() <= bytes_max &&
          (option.number != last || may_repeat)) {
        if (Flaw flaw = read_option(option)) {
          return flaw;
        }
      } else if (option.is_critical()) {
        return Problem{Problem::kBadOption,
                       fmt::format("Option {} is unknown, too long or repeated.",
                                   static_cast<unsigned>(option.number))};
      }
    }
    return {};
  }

  Flaw read_option(const Option& option) {
    using enum OptionNumber;
    switch (option.number) {
      case kObserve:
        observe_ = option.as_number();
        request_.has_observe = true;
        break;
      case kUriPath:
        path_.append("/").append(as_text(option.value));
        break;
      case kContentFormat:
        request_.format = static_cast<std::uint16_t>(option.as_number());
        break;
      case kMaxAge:
        request_.max_age_seconds = option.as_number();
        break;
      case kUriQuery:
        return read_parameter(as_text(option.value));
      case kAccept:
        request_.accept = static_cast<std::uint16_t>(option.as_number());
        break;
      case kBlock2:
        request_.block2 = Block::from(option.as_number());
        break;
      case kBlock1:
        request_.block1 = Block::from(option.as_number());
        break;
      case kProxyUri:
      case kProxyScheme:
        return Problem{Problem::kNoProxy};
      case kSize1:
        announced_bytes_ = option.as_number();
        break;
      case kEcho:
        request_.echo = option.as_number();
        break;
      case kNoResponse:
        request_.no_response = static_cast<std::uint8_t>(option.as_number());
        break;
      case kRequestTag:
        request_.tag = option.value;
        break;
      default:
        break;
    }
    return {};
  }

  Flaw read_parameter(std::string_view text) {
    const std::string_view name = text.substr(0, text.find('='));
    const std::string_view value = text.substr(std::min(name.size() + 1, text.size()));
    if (path_ == kLoginPath) {
      request_.user_name = value;
      if (name != "user" || mqtt::find_invalid_utf8(value)) {
        return bad_request("The only parameter of a login is user=NAME, in UTF-8.");
      }
    } else if (name == "login") {
      request_.login_handle = value;
    } else if (name == "client") {
      request_.client_name = value;
      if (value.empty() || value.size() > kClientNameBytesMax) {
        return bad_request(fmt::format("`client` must have 1 to {} bytes.", kClientNameBytesMax));
      }
    } else if (is_discovery()) {
      if (name != "rt" && name != "href") {
        return bad_request("The filters are `rt` and `href`.");
      }
      (name == "rt" ? type_filter_ : link_filter_) = value;
    } else {
      return read_session_parameter(text, name, value);
    }
    return {};
  }

  Flaw read_session_parameter(std::string_view text, std::string_view name,
                              std::string_view value) {
    if (name == "sessionExpiry") {
      const auto [end, error] =
          std::from_chars(value.begin(), value.end(), request_.session_expiry_seconds.emplace());
      if (error != std::errc() || end != value.end()) {
        return bad_request("`sessionExpiry` must be a number of seconds.");
      }
    } else if (path_.starts_with(kQueuesPath)) {
      return name == "ack" ? read_ack(value)
                           : bad_request(
                                 "The parameters are client=NAME, login=HANDLE, "
                                 "sessionExpiry=SECONDS and ack=ETAG.");
    } else if (text == "keep=true" || text == "keep=false") {
      request_.keeps_session = value == "true";
    } else {
      return bad_request(
          "The parameters are client=NAME, login=HANDLE, sessionExpiry=SECONDS and keep=true.");
    }
    return {};
  }

  Flaw read_ack(std::string_view digits) {
    if (digits.empty()) {
      return {};
    }
    const auto [end, error] =
        std::from_chars(digits.begin(), digits.end(), request_.ack.emplace(), 16);
    if (error != std::errc() || end != digits.end() || digits.size() != 2 * sizeof(std::uint64_t)) {
      return bad_request("`ack` must be the ETag of a message, in 16 hexadecimal digits.");
    }
    return {};
  }

  Flaw read_queue() {
    const Code method = message_.head.code;
    if (method != Code::kGet && method != Code::kDelete) {
      return Problem{Problem::kWrongMethod};
    }
    if (request_.session_expiry_seconds == 0U) {
      return bad_request("A queue needs a `sessionExpiry` above 0.");
    }
    request_.kind = method == Code::kGet ? Request::kFetch : Request::kEndQueue;
    request_.topic = path_.substr(kQueuesPath.size());
    if (Flaw flaw = check_topic()) {
      return flaw;
    }
    return check_payload();
  }

  Flaw read_login() {
    if (message_.head.code != Code::kPost) {
      return Problem{Problem::kWrongMethod};
    }
    request_.kind = Request::kLogin;
    const std::size_t bytes = request_.block1.value_or(Block()).offset() + message_.payload.size();
    if (bytes == 0 || std::max(announced_bytes_, bytes) > kPasswordBytesMax) {
      return bad_request("The payload must be a token or a password of at most 16 KiB.");
    }
    return check_payload();
  }

  Flaw read_discovery() {
    if (message_.head.code != Code::kGet) {
      return Problem{Problem::kWrongMethod};
    }
    request_.kind = Request::kDiscover;
    const std::string_view type = type_filter_.value_or("*");
    const std::string_view link = link_filter_.value_or("*");
    request_.lists_collection = path_ == kDiscoveryPath && passes(kCollectionPath, link) &&
                                (passes("core.ps", type) || passes("core.ps.coll", type));
    const bool asks_for_topics = path_ == kCollectionPath || type_filter_ || link_filter_;
    if (!asks_for_topics || !passes("core.ps.data", type)) {
      return {};
    }
    if (link.ends_with('*') && passes(kTopicsPath, link)) {
      request_.topic = "#";
    } else if (link.starts_with(kTopicsPath)) {
      request_.topic = link.substr(kTopicsPath.size());
      if (Flaw flaw = check_topic()) {
        return flaw;
      }
      if (link.ends_with("/*")) {
        request_.topic.back() = '#';
      } else if (link.ends_with('*')) {
        return bad_request("The star in `href` must follow a slash.");
      }
    }
    return {};
  }

  Flaw read_topic() {
    if (!path_.starts_with(kTopicsPath)) {
      return Problem{Problem::kNoRoute};
    }
    request_.topic = std::move(path_.erase(0, kTopicsPath.size()));
    switch (message_.head.code) {
      case Code::kGet:
        // RFC 7959 section 2.6: only a request for the first block changes an observation.
        if (observe_ <= 1 && request_.block2.number == 0) {
          request_.kind = observe_ == 0 ? Request::kObserve : Request::kCancel;
        }
        break;
      case Code::kPost:
        request_.kind = Request::kPublish;
        break;
      case Code::kPut:
        request_.kind = Request::kSet;
        break;
      case Code::kDelete:
        request_.kind = Request::kForget;
        break;
      default:
        return Problem{Problem::kWrongMethod};
    }
    return check_topic();
  }

  [[nodiscard]] Flaw check_topic() const {
    const std::string_view topic = request_.topic;
    // A read would join a group, and take messages from its members.
    if (const auto first = topic.substr(0, topic.find('/'));
        first == "$share" || first == "$queue") {
      return bad_request("A topic may not begin with $share or $queue.");
    }
    if (const auto error = mqtt::TopicName::check(topic, limits_)) {
      return bad_request(fmt::format("The topic is not valid: {}.", mqtt::explain(*error)));
    }
    return {};
  }

  Flaw check_payload() {
    const Block block = request_.block1.value_or(Block());
    if (std::max(block.exponent, request_.block2.exponent) > Block::kExponentMax) {
      return bad_request("A block has at most 1024 bytes.");
    }
    if (request_.kind != Request::kPublish && request_.kind != Request::kSet &&
        request_.kind != Request::kLogin) {
      request_.block1.reset();
      return {};
    }
    request_.payload = message_.payload;
    const std::size_t bytes = message_.payload.size();
    if (request_.block1 && (block.has_more ? bytes != block.size() : bytes > block.size())) {
      return bad_request("The payload does not have the size of its block.");
    }
    if (std::max(announced_bytes_, block.offset() + bytes) > kPayloadBytesMax) {
      return Problem{Problem::kTooLarge};
    }
    if (request_.kind == Request::kSet && block.offset() + bytes == 0) {
      return bad_request("An empty message cannot be retained. DELETE removes a retained one.");
    }
    return {};
  }

  const Message& message_;
  const mqtt::CodecLimits& limits_;
  Request& request_;
  std::string path_;
  std::uint32_t observe_ = UINT32_MAX;
  std::size_t announced_bytes_ = 0;
  std::optional<std::string_view> type_filter_;
  std::optional<std::string_view> link_filter_;
};

}  // namespace

Result<Request, Problem> parse_request(const Message& message, const mqtt::CodecLimits& limits) {
  Request request;
  if (Flaw flaw = RequestReader(message, limits, request).read()) {
    return fail(*std::move(flaw));
  }
  return request;
}

}  // namespace godwit::coap
