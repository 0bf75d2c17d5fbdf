#include "broker/gateway/relay/child/guest.h"

#include <algorithm>
#include <utility>

namespace godwit::child {

using relay::ChannelId;
using relay::Frame;
using relay::Kind;
using relay::kSocket;
using relay::Window;

Guest::Guest(Shared& shared, relay::PeerId id, amqp::Origin origin) : shared_(shared), id_(id) {
  connection_.emplace(amqp::Commons{shared.settings, shared.counters, shared.lines},
                      static_cast<amqp::Port&>(*this), std::move(origin), shared.now);
}

void Guest::open_mqtt(amqp::MqttId id) {
  channels_.emplace(id, Channel());
  encode(Frame{Kind::kOpen, id_, static_cast<ChannelId>(id)}, shared_.output);
}

void Guest::write_mqtt(amqp::MqttId id, ByteView bytes) {
  if (Channel* channel = change(id)) {
    channel->unsent.push(bytes);
    unsent_bytes_ += bytes.size();
  }
}

void Guest::pause_mqtt(amqp::MqttId id, bool is_paused) {
  if (Channel* channel = change(id)) {
    channel->is_paused = is_paused;
  }
}

void Guest::close_mqtt(amqp::MqttId id) {
  if (Channel* channel = change(id)) {
    channel->is_closing = true;
  }
}

void Guest::ask_rules(amqp::MqttId id, std::string_view topics) {
  encode(Frame{Kind::kAsk, id_, static_cast<ChannelId>(id), 0, as_bytes(topics)}, shared_.output);
}

Guest::Channel* Guest::change(amqp::MqttId id) {
  const auto found = channels_.find(id);
  if (found == channels_.end()) {
    return nullptr;
  }
  changed_.insert(id);
  return &found->second;
}

void Guest::take(const Frame& frame) {
  if (frame.channel != kSocket) {
    take_for_mqtt(frame);
  } else if (connection_) {
    take_for_socket(frame);
  }
}

void Guest::take_for_socket(const Frame& frame) {
  if (frame.kind == Kind::kData) {
    input_.push(frame.body);
  } else if (frame.kind == Kind::kCredit) {
    socket_.under_way -= frame.amount;
  } else if (frame.kind == Kind::kStop) {
    connection_->stop(shared_.now);
  } else {
    has_socket_ = false;
    while (!input_.empty()) {
      take_input();
    }
    connection_->lost(shared_.now);
  }
}

void Guest::take_for_mqtt(const Frame& frame) {
  const auto id = static_cast<amqp::MqttId>(frame.channel);
  Channel* channel = change(id);
  if (channel == nullptr) {
    return;
  }
  const bool is_heard = !channel->is_closing;
  if (frame.kind == Kind::kData) {
    channel->owed += frame.body.size();
    if (is_heard) {
      connection_->receive_mqtt(id, frame.body, shared_.now);
    }
  } else if (frame.kind == Kind::kCredit) {
    channel->under_way -= frame.amount;
  } else if (frame.kind == Kind::kAllowed || frame.kind == Kind::kDenied) {
    if (is_heard) {
      connection_->receive_verdict(id, as_text(frame.body), frame.kind == Kind::kAllowed,
                                   shared_.now);
    }
  } else {
    unsent_bytes_ -= channel->unsent.size();
    channels_.erase(id);
    changed_.erase(id);
    if (is_heard) {
      connection_->mqtt_lost(id, shared_.now);
    }
  }
}

bool Guest::can_take_input() const {
  return !input_.empty() && unsent_bytes_ < amqp::Limits::kWaitingBytes &&
         connection_->wants_input();
}

void Guest::take_input() {
  const std::size_t size = std::min(input_.size(), Frame::kBodyBytesMax);
  connection_->receive(input_.view().first(size), shared_.now);
  input_.pop(size);
  socket_.owed += size;
  give_credit(kSocket, socket_);
}

void Guest::advance() {
  if (!connection_) {
    return flush_channels();
  }
  // Input comes before the deadline, which may be that of an idle client.
  if (can_take_input()) {
    take_input();
  } else if (!input_.empty() && unsent_bytes_ >= amqp::Limits::kWaitingBytes) {
    connection_->heard(shared_.now);
  }
  if (shared_.now >= connection_->next_deadline()) {
    connection_->tick(shared_.now);
  }
  for (;;) {
    flush_socket();
    flush_channels();
    if (connection_->is_finished()) {
      return finish();
    }
    if (!can_take_input()) {
      return;
    }
    take_input();
  }
}

void Guest::evict() {
  if (connection_) {
    connection_->evict(shared_.now);
  }
  advance();
}

void Guest::flush_socket() {
  for (ByteView bytes = connection_->output(); !bytes.empty(); bytes = connection_->output()) {
    const std::size_t window =
        connection_->is_finished() ? Window::kClosingBytes : Window::kSocketBytes;
    const std::size_t size =
        has_socket_ ? send_data(kSocket, bytes, socket_, window) : bytes.size();
    if (size == 0) {
      return;
    }
    connection_->sent(size, shared_.now);
  }
}

void Guest::flush_channels() {
  static_assert(Window::kMqttBytes <= Frame::kBodyBytesMax);
  for (const amqp::MqttId id : changed_) {
    Channel& channel = channels_.at(id);
    const auto number = static_cast<ChannelId>(id);
    const std::size_t size = send_data(number, channel.unsent.view(), channel, Window::kMqttBytes);
    channel.unsent.pop(size);
    unsent_bytes_ -= size;
    if (channel.is_closing && channel.unsent.empty()) {
      encode(Frame{Kind::kClose, id_, number}, shared_.output);
      channels_.erase(id);
    } else if (channel.is_closing || !channel.is_paused) {
      give_credit(number, channel);
    }
  }
  changed_.clear();
}

void Guest::finish() {
  connection_.reset();
  for (const auto& [id, channel] : channels_) {
    close_mqtt(id);
  }
  flush_channels();
  encode(Frame{Kind::kClose, id_, kSocket}, shared_.output);
}

std::size_t Guest::send_data(ChannelId channel, ByteView bytes, Flow& flow, std::size_t window) {
  const std::size_t size = std::min({bytes.size(), window - flow.under_way, Frame::kBodyBytesMax});
  if (size > 0) {
    flow.under_way += size;
    encode(Frame{Kind::kData, id_, channel, 0, bytes.first(size)}, shared_.output);
  }
  return size;
}

void Guest::give_credit(ChannelId channel, Flow& flow) {
  if (flow.owed >= Window::kCreditMin) {
    encode(Frame{Kind::kCredit, id_, channel, std::exchange(flow.owed, 0)}, shared_.output);
  }
}

}  // namespace godwit::child
