#include "tests/model/core.h"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <utility>

namespace godwit::model {
Core::Core(const front::FrontSettings& settings, Instant start)
    : turn_{start},
      front_(settings, access::Policy::allow_all(), chance_, metrics_, Log(log_), start) {}

Core::~Core() = default;

std::size_t Core::open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) {
  const auto index = front_.accept({"model", "tcp"}, turn_);
  if (!index) {
    throw std::runtime_error("a connection was not taken");
  }
  connections_.push_back({.index = *index, .ear = Ear(version, topic_alias_maximum)});
  return connections_.size() - 1;
}

void Core::send(std::size_t connection, ByteView bytes) {
  push(connection, bytes);
  for (Connection& one : connections_) {
    feed(one);
  }
  settle();
}

void Core::lose(std::size_t connection) {
  Connection& lost = connections_[connection];
  front_.lost(lost.index, turn_);
  front_.release(lost.index);
  lost.closed = true;
  settle();
}

void Core::advance_to(Instant now) {
  while (turn_.now < now) {
    turn_ = {std::min(now, std::max(front_.next_deadline(), turn_.now + Duration(1)))};
    settle();
  }
}

void Core::feed(Connection& connection) {
  if (connection.closed || connection.input.empty() || !front_.wants_input(connection.index)) {
    return;
  }
  const std::size_t used = front_.receive(connection.index, connection.input, turn_);
  connection.input.erase(connection.input.begin(),
                         connection.input.begin() + static_cast<std::ptrdiff_t>(used));
}

void Core::settle() {
  do {
    front_.tick(turn_);
    bool worked = true;
    while (worked) {
      dirty_.clear();
      front_.take_dirty(dirty_);
      for (const front::ConnectionIndex index : dirty_) {
        flush(at(index));
      }
      worked = carry_out_effects() || !dirty_.empty();
    }
  } while (front_.next_deadline() <= turn_.now);
}

void Core::flush(Connection& connection) {
  if (connection.closed) {
    return;
  }
  std::array<ByteView, 8> spans;
  while (const std::size_t count = front_.write_buffer(connection.index).gather(spans)) {
    std::size_t written = 0;
    for (const ByteView span : std::span(spans).first(count)) {
      connection.ear.hear(span);
      written += span.size();
    }
    front_.written(connection.index, written, turn_);
  }
}

bool Core::carry_out_effects() {
  effects_.clear();
  effects_.swap(front_.effects());
  for (front::Effect& effect : effects_) {
    if (const auto* close = std::get_if<front::CloseConnection>(&effect)) {
      Connection& connection = at(close->connection);
      flush(connection);
      front_.release(close->connection);
      connection.closed = true;
    } else if (const auto* ask = std::get_if<front::Authenticate>(&effect)) {
      front_.authenticated(ask->connection, {.verdict = access::AuthenticationVerdict::kAccepted},
                           turn_);
    } else if (const auto* resume = std::get_if<front::ResumeInput>(&effect)) {
      feed(at(resume->connection));
    }
  }
  return !effects_.empty();
}

Core::Connection& Core::at(front::ConnectionIndex index) {
  // The search begins at the newest connection, because indexes are reused.
  const auto found = std::find_if(connections_.rbegin(), connections_.rend(),
                                  [&](const Connection& one) { return one.index == index; });
  return *found;
}

std::vector<Heard> Core::take_heard(std::size_t connection) {
  return connections_[connection].ear.take();
}

std::int64_t Core::metric(std::string_view name) const {
  std::int64_t sum = 0;
  for (const MetricSheet::Row& row : metrics_.rows()) {
    sum += row.name.name == name ? row.metric.read() : 0;
  }
  return sum;
}

}  // namespace godwit::model
