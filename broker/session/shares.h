// The memberships of one session in shared groups, by number, and its shared subscriptions, by
// filter. Most sessions have none, and then the object takes eight bytes.
//
// The class is pure, and is used on the session's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "base/check.h"
#include "broker/mqtt/types/types.h"

namespace godwit::session {

// A membership in a shared group.
struct Share {
  std::uint64_t group = 0;  // The id of the group at its home.
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool retain_as_published = false;
  bool all_topics_allowed = false;  // Delivery needs no policy check.
  // The current access rules deny the group's messages to this client, so the group skips it.
  bool is_barred = false;
  std::uint8_t when_full = 0;    // The session's shard has this records::WhenFull.
  std::uint32_t identifier = 0;  // Subscription Identifier; 0: none.
  // Number of the group's messages that the session holds and its client has not finished. They are
  // in the window, and with a hash strategy also in the queue.
  std::uint32_t held = 0;
  // Number of finished messages that are not yet reported to the group.
  std::uint16_t released = 0;
  // The client has unsubscribed. The membership stays for the messages in flight, which return to
  // the group if the session ends.
  bool left = false;
};

class Shares {
 public:
  static constexpr std::size_t kMax = UINT16_MAX;

  // Adds a membership and returns its number, which is never 0. A number is reused only after all
  // others have been used. Requires size() < kMax.
  std::uint16_t add(std::uint64_t group) {
    CHECK(size() < kMax);
    if (table_ == nullptr) {
      table_ = std::make_unique<Table>();
    }
    do {
      ++table_->last;
    } while (table_->last == 0 || table_->by_number.contains(table_->last));
    table_->by_number[table_->last] = {.group = group};
    return table_->last;
  }
  void erase(std::uint16_t number) {
    if (table_ != nullptr) {
      table_->by_number.erase(number);
      table_->stalled.erase(number);
    }
  }

  // Returns the membership, or null for an unknown number. The pointer is valid until it is erased.
  [[nodiscard]] Share* find(std::uint16_t number) {
    if (table_ == nullptr) {
      return nullptr;
    }
    const auto found = table_->by_number.find(number);
    return found == table_->by_number.end() ? nullptr : &found->second;
  }
  [[nodiscard]] Share& at(std::uint16_t number) {
    Share* const share = find(number);
    CHECK(share != nullptr);
    return *share;
  }
  [[nodiscard]] std::size_t size() const {
    return table_ == nullptr ? 0 : table_->by_number.size();
  }
  [[nodiscard]] bool empty() const { return size() == 0; }

  // Subscriptions are keyed by the filter text as the client wrote it (MQTT-3.10.4-1), and map to
  // the number of their membership. A membership may outlive its subscription for a while.
  void subscribe(std::string_view filter, std::uint16_t number) {
    table_->by_filter.insert_or_assign(std::string(filter), number);
  }
  void unsubscribe(std::string_view filter) {
    table_->by_filter.erase(table_->by_filter.find(filter));
  }
  void unsubscribe_all() {
    if (table_ != nullptr) {
      table_->by_filter.clear();
    }
  }
  // Returns the membership number for `filter`, or 0 if the session does not subscribe to it.
  [[nodiscard]] std::uint16_t number_of(std::string_view filter) const {
    if (table_ == nullptr) {
      return 0;
    }
    const auto found = table_->by_filter.find(filter);
    return found == table_->by_filter.end() ? std::uint16_t{0} : found->second;
  }
  // Returns whether the queue has been full and is not yet empty; groups then skip the session.
  [[nodiscard]] bool is_crowded() const { return table_ != nullptr && table_->is_crowded; }
  void set_crowded(bool is_crowded) {
    if (table_ != nullptr) {
      table_->is_crowded = is_crowded;
    }
  }

  // A membership is stalled from when a QoS 0 message of its group finds the write buffer full
  // until the client has caught up. `stall` returns false if it was stalled already.
  bool stall(std::uint16_t number) { return table_->stalled.insert(number).second; }
  [[nodiscard]] bool has_stalled() const { return table_ != nullptr && !table_->stalled.empty(); }
  [[nodiscard]] bool is_stalled(std::uint16_t number) const {
    return has_stalled() && table_->stalled.contains(number);
  }
  // Ends all stalls, and returns their memberships. Requires has_stalled().
  [[nodiscard]] std::set<std::uint16_t> take_stalled() {
    return std::exchange(table_->stalled, {});
  }

  // Records the membership of a message in flight, for a session whose window is in its shard.
  void note_in_flight(mqtt::PacketId id, std::uint16_t share) { table_->in_flight[id] = share; }
  // Removes the record of message `id` and returns its membership number, or 0 if it has none.
  [[nodiscard]] std::uint16_t take_in_flight(mqtt::PacketId id) {
    const auto found =
        table_ == nullptr ? decltype(Table::in_flight)::node_type() : table_->in_flight.extract(id);
    return found.empty() ? std::uint16_t{0} : found.mapped();
  }

  // Returns the number of subscriptions.
  [[nodiscard]] std::size_t subscribed() const {
    return table_ == nullptr ? 0 : table_->by_filter.size();
  }
  // Calls visit(filter, number) for each subscription. `visit` must not add or remove any.
  template <class Visit>
  void for_each_filter(Visit visit) const {
    if (table_ == nullptr) {
      return;
    }
    for (const auto& [filter, number] : table_->by_filter) {
      visit(std::string_view(filter), number);
    }
  }

  // Calls visit(number, share) in the order of numbers. `visit` must not add or erase a membership.
  template <class Visit>
  void for_each(Visit visit) const {
    if (table_ == nullptr) {
      return;
    }
    for (const auto& [number, share] : table_->by_number) {
      visit(number, share);
    }
  }

 private:
  struct Table {
    std::map<std::uint16_t, Share> by_number;
    std::map<std::string, std::uint16_t, std::less<>> by_filter;
    std::unordered_map<mqtt::PacketId, std::uint16_t> in_flight;
    std::set<std::uint16_t> stalled;
    std::uint16_t last = 0;
    bool is_crowded = false;
  };
  std::unique_ptr<Table> table_;  // Null until the first membership is added.
};

}  // namespace godwit::session
