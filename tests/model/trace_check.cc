// The two ends of a step: time and bytes for the broker, and the comparison with the reference.
#include <fmt/format.h>

#include <algorithm>

#include "tests/model/trace.h"

namespace godwit::model {

using mqtt::PacketType;
using mqtt::Qos;

namespace {

// Returns the path of a packet; order is guaranteed only within a path. The paths are: straight
// from other nodes, through the client's shard, PUBRELs (in the order of the PUBRECs), and each
// kind of answer.
std::pair<int, std::uint16_t> way_of(const Heard& heard) {
  const bool is_straight = heard.type == PacketType::kPublish && heard.qos == Qos::kAtMostOnce;
  // A request that changes nothing is answered before an earlier one that must reach the shard.
  const bool is_alone = heard.type == PacketType::kSuback || heard.type == PacketType::kUnsuback;
  return {is_straight ? 0 : static_cast<int>(heard.type),
          is_alone ? heard.packet_id : std::uint16_t{0}};
}

// The time in transit may change a message's age by one second.
bool is_as_foretold(Heard expected, const Heard& heard, bool has_nodes) {
  if (has_nodes && heard.expiry != kNoExpiry &&
      (expected.expiry == heard.expiry + 1 || expected.expiry + 1 == heard.expiry)) {
    expected.expiry = heard.expiry;
  }
  return expected == heard;
}

}  // namespace

void Trace::say(const std::string& step) const {
  if (tell_) {
    tell_(step);
  }
}

void Trace::wait(Duration duration) {
  if (tell_ && duration >= std::chrono::seconds(1)) {
    say(fmt::format("{} s pass",
                    std::chrono::duration_cast<std::chrono::seconds>(duration).count()));
  }
  broker_->advance_to(broker_->now() + duration);
  compare();
}

void Trace::wait_until_clear() {
  is_open_ = is_open_ || !reference_.advance_to(broker_->now());
  while (!is_open_ && reference_.clear_at() > broker_->now()) {
    broker_->advance_to(reference_.clear_at());
    is_open_ = !reference_.advance_to(broker_->now());
  }
}

void Trace::send(std::size_t client) {
  ++packet_count_;
  if (talk_ != nullptr) {
    append(talk_->said, bytes_);
  } else {
    broker_->send(reference_.connection_of(client), bytes_);
  }
}

void Trace::compare() {
  if (talk_ != nullptr) {
    return;
  }
  wait_until_clear();
  if (is_open_) {
    return;
  }
  for (std::size_t i = 0; i < reference_.connection_count() && !difference_; ++i) {
    compare(i);
  }
}

void Trace::compare(std::size_t connection) {
  std::vector<Heard> foretold = reference_.take_heard(connection);
  std::vector<Heard> heard = broker_->take_heard(connection);
  for (std::vector<Heard>* all : {&foretold, &heard}) {
    std::erase_if(*all, [&](const Heard& one) { return reference_.may_miss(connection, one); });
    std::ranges::stable_sort(*all, {}, way_of);
  }
  for (const Heard& one : heard) {
    say(fmt::format("    connection {} hears {}", connection, describe(one)));
  }
  const std::size_t both = std::min(foretold.size(), heard.size());
  std::size_t at = 0;
  for (; at < both; ++at) {
    Heard& expected = foretold[at];
    if (expected.type == PacketType::kPublish && expected.qos != Qos::kAtMostOnce &&
        expected.packet_id == 0) {
      const std::uint16_t id = heard[at].packet_id;
      const bool may_be = expected.dup ? reference_.is_in_flight(connection, id)
                                       : reference_.name_first_sending(connection, id);
      if (!may_be) {
        break;
      }
      expected.packet_id = id;
    }
    if (!is_as_foretold(expected, heard[at], limits_.has_nodes())) {
      break;
    }
  }
  if (at < foretold.size() || at < heard.size()) {
    difference_ = fmt::format("connection {}\n  foretold: {}\n  heard:    {}", connection,
                              at < foretold.size() ? describe(foretold[at]) : "nothing more",
                              at < heard.size() ? describe(heard[at]) : "nothing more");
  } else if (reference_.is_closed(connection) != broker_->is_closed(connection)) {
    difference_ = fmt::format("connection {} {} closed", connection,
                              broker_->is_closed(connection) ? "is" : "should be");
  }
}

// Reconnects all clients and acknowledges everything, to expose accepted but undelivered messages.
void Trace::settle_accounts() {
  for (std::size_t client = 0; client < clients_.size() && !difference_ && !is_open_; ++client) {
    wait(TimerWheel::kTick);
    if (!is_open_ && !reference_.online(client)) {
      connect(client);
    }
  }
  for (std::size_t client = 0; client < clients_.size(); ++client) {
    while (!difference_ && !is_open_ && reference_.online(client) &&
           !reference_.in_flight(client).empty()) {
      acknowledge(client);
    }
  }
}

// Ends all sessions, which must leave nothing behind.
void Trace::end_all() {
  for (std::size_t client = 0; client < clients_.size() && !difference_ && !is_open_; ++client) {
    connect(client, true);
    lose(client);
  }
  if (difference_ || is_open_) {
    return;
  }
  for (const char* gauge :
       {"godwit_connections", "godwit_sessions", "godwit_subscriptions", "godwit_queue_messages",
        "godwit_queue_bytes", "godwit_in_flight_bytes", "godwit_outbox_bytes",
        "godwit_topic_alias_bytes", "godwit_retained_read_bytes", "godwit_subscription_bytes"}) {
    if (broker_->metric(gauge, {}) != 0) {
      difference_ = fmt::format("{} is {} when nobody is left", gauge, broker_->metric(gauge, {}));
    }
  }
  // Nothing waits any more, so each copy was acknowledged by its client or is counted.
  constexpr std::string_view kDrops = "godwit_messages_dropped_total";
  const std::int64_t counted =
      broker_->metric(kDrops, {}) - broker_->metric(kDrops, "not_authorized");
  if (counted != reference_.lost()) {
    difference_ =
        fmt::format("{} messages are lost, and {} are counted", reference_.lost(), counted);
  }
}

}  // namespace godwit::model
