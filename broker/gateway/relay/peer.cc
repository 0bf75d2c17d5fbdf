#include "broker/gateway/relay/peer.h"

#include "broker/gateway/relay/relay.h"

namespace godwit::relay {
namespace {

// A peer has this window until its login. The credit for it lets a paused socket go on.
constexpr std::size_t kStrangerWindowBytes = std::size_t{48} << 10U;
static_assert(kStrangerWindowBytes >= Window::kCreditMin);

}  // namespace

Peer::Peer(Context& context, PeerId id, front::ConnectionIndex socket, std::uint16_t listener)
    : context_(context),
      id_(id),
      socket_(socket),
      listener_(listener),
      answered_early_(context.port.at(socket).answered_early),
      address_(context.port.at(socket).address),
      certificate_name_(context.port.at(socket).certificate_name()),
      certificate_chain_(context.port.at(socket).certificate_chain()),
      came_at_(context.clients.now()) {
  context_.strangers.insert(id_);
  context_.send({Kind::kPeer, id_, kSocket, 0,
                 as_bytes(std::string_view(certificate_name_).substr(0, Frame::kBodyBytesMax))});
}

bool Peer::receive(ByteView input) {
  under_way_ += input.size();
  context_.send_data(id_, kSocket, input);
  const bool begins_to_wait = !waits_ && context_.backlog() >= Limits::kBacklogForSockets;
  waits_ = waits_ || begins_to_wait;
  set_reading();
  return begins_to_wait;
}

void Peer::end_wait() {
  waits_ = false;
  set_reading();
}

void Peer::set_reading() {
  if (socket_) {
    const std::size_t window =
        context_.strangers.contains(id_) ? kStrangerWindowBytes : Window::kSocketBytes;
    context_.port.set_reading(*socket_, !waits_ && under_way_ < window);
  }
}

void Peer::socket_ended() {
  socket_.reset();
  ends_by_ = context_.clients.now() + Limits::kFarewell;
}

void Peer::stay_if_slowed() {
  if (!socket_ &&
      std::ranges::any_of(channels_, [](const auto& one) { return one.second->is_slowed(); })) {
    ends_by_ = context_.clients.now() + Limits::kFarewell;
  }
}

Result<void, Violation> Peer::take(const Frame& frame) {
  if (is_forgotten_) {
    return fail(Violation("a frame for a peer that it has forgotten"));
  }
  if (frame.kind == Kind::kForget) {
    is_forgotten_ = true;
    std::ranges::for_each(channels_, [](const auto& one) { one.second->close(); });
    context_.watched.insert(id_);
    return {};
  }
  if (frame.kind == Kind::kOpen) {
    return open(frame.channel);
  }
  if (frame.kind == Kind::kAsk && (frame.channel == kSocket || frame.body.empty())) {
    return fail(Violation("a question without a channel or a topic"));
  }
  if (frame.channel == kSocket) {
    return take_for_socket(frame);
  }
  const auto found = channels_.find(frame.channel);
  return found == channels_.end() ? Result<void, Violation>() : found->second->take(frame);
}

Result<void, Violation> Peer::open(ChannelId channel) {
  if (channel == kSocket || channels_.contains(channel)) {
    return fail(Violation("a second start of a channel"));
  }
  const gateway::Caller caller{.listener = listener_,
                               .address = address_,
                               .answered_early = answered_early_,
                               .certificate_name = certificate_name_,
                               .credentials = {},
                               .purpose = {},
                               .is_quiet = false,
                               .certificate_chain = certificate_chain_};
  const auto make = [&](gateway::LocalContext& local, front::ConnectionIndex index) {
    return std::make_unique<Channel>(local, index,
                                     Channel::Place{context_, channels_, id_, channel});
  };
  if (context_.clients.connect(caller, make) == nullptr) {
    context_.send({Kind::kClose, id_, channel});
  }
  return {};
}

Result<void, Violation> Peer::take_for_socket(const Frame& frame) {
  if (!socket_) {
    return {};
  }
  if (frame.kind == Kind::kCredit) {
    if (frame.amount > under_way_) {
      return fail(Violation("credit for AMQP bytes that it has not got"));
    }
    under_way_ -= frame.amount;
    set_reading();
    return {};
  }
  owed_ += frame.body.size();
  if (owed_ > Window::kClosingBytes) {
    return fail(Violation("AMQP bytes beyond the window"));
  }
  context_.port.write(*socket_, as_text(frame.body));
  if (owes_credit()) {
    context_.watched.insert(id_);
  }
  return {};
}

bool Peer::can_give_credit() const {
  return socket_ && owed_ >= context_.port.at(*socket_).write_buffer.size() + Window::kCreditMin;
}

void Peer::give_credit() {
  if (can_give_credit()) {
    const std::size_t unsent = context_.port.at(*socket_).write_buffer.size();
    context_.send({Kind::kCredit, id_, kSocket, std::exchange(owed_, unsent) - unsent});
  }
}

std::size_t Peer::held_bytes() const {
  std::size_t sum = 0;
  for (const auto& [id, channel] : channels_) {
    sum += channel->held_bytes();
  }
  return sum;
}

void Peer::end() {
  while (!channels_.empty()) {
    channels_.begin()->second->end();
  }
  if (!is_forgotten_) {
    context_.send({Kind::kForget, id_});
  }
  context_.strangers.erase(id_);
  context_.watched.erase(id_);
}

}  // namespace godwit::relay
