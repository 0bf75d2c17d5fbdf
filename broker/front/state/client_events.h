// ClientEvents turns what clients do into messages below $SYS/clients/, and holds them until
// packets/event_publisher.h takes them (docs/operations/client-events.md). Adding an event touches
// no session, so a flow may do it at any point. A full list drops the new event.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/front/common/settings.h"
#include "broker/front/state/closings.h"
#include "broker/front/state/connection.h"

namespace godwit::front {

// Returns the client id, which is valid UTF-8, as one level of a topic name.
[[nodiscard]] std::string topic_level_of(std::string_view client_id);

// Each HTTP request to a queue subscribes, so with events of local clients a queue would feed
// itself.
[[nodiscard]] inline bool has_events(const Connection& connection, const FrontSettings& settings) {
  return settings.client_events && !connection.is_quiet;
}

class ClientEvents {
 public:
  // The lists of all fronts together may take the memory budget divided by this number.
  static constexpr std::size_t kBudgetDivisor = 16;
  // The `sequence` of an event is its connection's serial times this number, plus its place: 0 for
  // `connected`, and the highest for `disconnected`. It stays below 2^53, where JSON is exact.
  static constexpr std::uint16_t kRetainedQuota = 1'000;

  struct Event {
    TenantId tenant;
    std::string topic;
    std::string payload;
    std::vector<std::function<void()>> followers = {};  // They run after the event is published.

    void run_followers() const {
      for (const auto& follower : followers) {
        follower();
      }
    }
    [[nodiscard]] std::size_t bytes() const {
      return sizeof(Event) + topic.size() + payload.size();
    }
  };
  struct Filter {
    std::string text;
    mqtt::Qos granted = mqtt::Qos::kAtMostOnce;
  };

  ClientEvents(const FrontSettings& settings, MetricSheet& metrics);

  // These four do nothing if events are off, the connection is not open, or there is no filter.
  void connected(const Connection& connection, bool session_present);
  void disconnected(const Connection& connection, ClosedBy by, mqtt::ReasonCode reason,
                    std::string_view detail);
  void subscribed(const Connection& connection, std::span<const Filter> filters);
  void unsubscribed(const Connection& connection, std::span<const Filter> filters);
  // Adds the `disconnected` that another node or an earlier process could not publish.
  void lost(const records::ConnectionLost& lost);
  // Calls the function when all events so far are published or dropped. It does so at once if the
  // list is empty or full, so the bound of the list holds for these functions too.
  void then(std::function<void()> follower);

  [[nodiscard]] bool is_full() const {
    return bytes_ * settings_->thread_count >= settings_->memory_budget_bytes / kBudgetDivisor;
  }
  [[nodiscard]] bool empty() const { return waiting_.empty(); }
  // Removes the oldest event. The caller reports its fate to `count`.
  [[nodiscard]] Event take();
  void count(bool is_published) { (is_published ? published_ : dropped_)->increment(); }
  // Drops all events, and returns their number.
  std::size_t drop_all();

 private:
  struct Source {
    TenantId tenant;
    std::string_view client_id;
    std::string_view user_name;
    std::string_view address;
    NodeId node;
    records::ConnectionNumber connection;
    std::uint64_t serial;
    std::uint16_t place;
  };

  // `fill` adds the fields that only this kind of event has to the JSON object.
  template <class Fill>
  void add(const Connection& connection, std::string_view kind, Fill fill);
  template <class Fill>
  void add(const Source& source, std::string_view kind, Fill fill);

  const FrontSettings* settings_;
  std::deque<Event> waiting_;
  std::size_t bytes_ = 0;
  Metric* published_;
  Metric* dropped_;
};

}  // namespace godwit::front
