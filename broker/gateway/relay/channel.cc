#include "broker/gateway/relay/channel.h"

#include "broker/gateway/relay/relay.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/frame.h"

namespace godwit::relay {

Channel::Channel(gateway::LocalContext& context, front::ConnectionIndex its_index, Place place)
    : LocalConnection(context, its_index), place_(place) {
  place_.list.emplace(place_.id, this);
}

Result<void, Violation> Channel::take(const Frame& frame) {
  if (is_closing()) {
    return fail(Violation("a frame for a channel that it has closed"));
  }
  if (frame.kind == Kind::kClose) {
    close();
    return {};
  }
  if (frame.kind == Kind::kAsk) {
    // Without a verdict the channel is about to close.
    if (const auto verdict = gateway_port().may_receive(index(), as_text(frame.body))) {
      place_.relay.send(
          {*verdict ? Kind::kAllowed : Kind::kDenied, place_.peer, place_.id, 0, frame.body});
    }
    return {};
  }
  if (frame.kind == Kind::kCredit) {
    if (frame.amount > under_way_) {
      return fail(Violation("credit for MQTT bytes that it has not got"));
    }
    under_way_ -= frame.amount;
    poll_later();
    return {};
  }
  owed_ += frame.body.size();
  if (owed_ > Window::kMqttBytes) {
    return fail(Violation("MQTT bytes beyond the window"));
  }
  input_.push(frame.body);
  place_.relay.probe.held_bytes.add(std::ssize(frame.body));
  wake();
  return check_client_id();
}

// Another id could have its session on another thread, to which a channel cannot move. The front
// itself refuses a first packet that is not a valid CONNECT, and a second CONNECT.
Result<void, Violation> Channel::check_client_id() {
  if (has_first_packet_) {
    return {};
  }
  const mqtt::CodecLimits& limits = gateway_port().settings().limits.codec;
  const auto packet = mqtt::next_frame(input_.view(), limits.maximum_packet_size);
  has_first_packet_ = packet && *packet;
  if (has_first_packet_ && (*packet)->type == mqtt::PacketType::kConnect) {
    const auto connect = mqtt::decode_connect(**packet, limits);
    if (connect && !connect->client_id.starts_with(front::kAmqpClientPrefix)) {
      return fail(Violation("a client id outside $amqp/"));
    }
  }
  return {};
}

void Channel::send(front::Front& front, front::Turn& turn) {
  if (!is_open_) {
    return;
  }
  if (!input_.empty() && front.wants_input(index())) {
    drop_input(front.receive(index(), input_.view(), turn));
  }
  // The start of a packet gets its credit too, because the packet may be larger than the window.
  const std::size_t held_back = front.wants_input(index()) ? 0 : input_.size();
  if (is_closing()) {
    if (held_back == 0 && !front.at(index()).waits_for_turn()) {
      end();
    }
  } else if (owed_ >= held_back + Window::kCreditMin) {
    place_.relay.send({Kind::kCredit, place_.peer, place_.id, owed_ - held_back});
    owed_ = held_back;
  }
}

void Channel::receive(front::Front& front, front::Turn& turn) {
  if (!is_open_) {
    return;
  }
  Context& relay = place_.relay;
  if (!has_login_ && front.at(index()).is<front::Open>()) {
    has_login_ = true;
    relay.strangers.erase(place_.peer);
  }
  // The front drops the output of a closed connection in this turn, and the reason is at its end.
  const front::WriteBuffer& buffer = front.write_buffer(index());
  const bool is_last = front.at(index()).is<front::Closed>() && buffer.size() <= Window::kMqttBytes;
  for (ByteView chunk; buffer.gather({&chunk, 1}) == 1;) {
    if (!is_closing() && !is_last) {
      if (under_way_ >= Window::kMqttBytes) {
        return;
      }
      if (relay.backlog() >= Limits::kBacklogForChannels) {
        return poll_later();
      }
      chunk = chunk.first(std::min(chunk.size(), Window::kMqttBytes - under_way_));
    }
    // A closing channel discards its output, which would otherwise hold back its input.
    if (!is_closing()) {
      under_way_ += chunk.size();
      relay.send_data(place_.peer, place_.id, chunk);
    }
    front.written(index(), chunk.size(), turn);
  }
}

void Channel::drop_input(std::size_t count) {
  input_.pop(count);
  place_.relay.probe.held_bytes.add(-static_cast<std::int64_t>(count));
}

void Channel::close() {
  closed_by_ = std::min(closed_by_, now() + Limits::kFarewell);
  wake();
  poll_later();
}

void Channel::end() {
  if (std::exchange(is_open_, false)) {
    drop_input(input_.size());
    place_.list.erase(place_.id);
    place_.relay.watched.insert(place_.peer);
    wake();
  }
}

void Channel::lost() {
  if (is_open_ && !is_closing()) {
    place_.relay.send({Kind::kClose, place_.peer, place_.id});
  }
  end();
}

void Channel::sweep() {
  if (is_closing() && is_slowed()) {
    closed_by_ = now() + Limits::kFarewell;
  }
  if (now() >= closed_by_) {
    end();
  }
}

}  // namespace godwit::relay
