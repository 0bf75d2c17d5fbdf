// ClientEvents turns what clients do into messages below $SYS/clients/, and holds them until
// packets/event_publisher.h takes them (docs/operations/client-events.md). Adding an event touches
// no session, so a flow may do it at any point. A full list drops the new event.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>

#include "base/random.h"
#include "broker/front/common/settings.h"
#include "broker/front/state/closings.h"
#include "broker/front/state/connection.h"

namespace godwit::front {

// Returns the client id, which is valid UTF-8, as one level of a topic name.
[[nodiscard]] std::string topic_level_of(std::string_view client_id);

class ClientEvents {
 public:
  // The lists of all fronts together may take the memory budget divided by this number.
  static constexpr std::size_t kBudgetDivisor = 16;

  struct Event {
    TenantId tenant;
    std::string topic;
    std::string payload;

    [[nodiscard]] std::size_t bytes() const {
      return sizeof(Event) + topic.size() + payload.size();
    }
  };
  struct Filter {
    std::string text;
    mqtt::Qos granted = mqtt::Qos::kAtMostOnce;
  };

  ClientEvents(const FrontSettings& settings, Random& random, MetricSheet& metrics);

  // These four do nothing if events are off, the connection is not open, or there is no filter.
  void connected(const Connection& connection, bool session_present);
  void disconnected(const Connection& connection, ClosedBy by, mqtt::ReasonCode reason,
                    std::string_view detail);
  void subscribed(const Connection& connection, std::span<const Filter> filters);
  void unsubscribed(const Connection& connection, std::span<const Filter> filters);

  [[nodiscard]] bool empty() const { return waiting_.empty(); }
  // Removes the oldest event. The caller reports its fate to `count`.
  [[nodiscard]] Event take();
  void count(bool is_published) { (is_published ? published_ : dropped_)->increment(); }
  // Drops all events, and returns their number.
  std::size_t drop_all();

 private:
  // `fill` adds the fields that only this kind of event has to the JSON object.
  template <class Fill>
  void add(const Connection& connection, std::string_view kind, Fill fill);

  const FrontSettings* settings_;
  // This random number tells the front's connections from those of other fronts and earlier runs.
  const std::uint64_t run_;
  std::deque<Event> waiting_;
  std::size_t bytes_ = 0;
  Metric* published_;
  Metric* dropped_;
};

}  // namespace godwit::front
