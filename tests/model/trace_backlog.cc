// A client falls behind: its window fills, and messages wait and expire while it reads retained
// ones. Then it acknowledges in any order, and may reconnect. Single actions rarely get this far.
#include <algorithm>

#include "tests/model/trace.h"

namespace godwit::model {

void Trace::fall_behind(std::size_t client) {
  const auto after = [&](Duration duration) {
    if (is_going_on()) {
      wait(duration);
    }
    return is_going_on() && reference_.online(client);
  };
  const auto subscribe_to_all = [&] {
    const auto found = std::ranges::find(kFilters, "#");
    subscribe(client, {.filter = static_cast<FilterIndex>(found - kFilters.begin()),
                       .packet_id = next_id_++,
                       .qos = mqtt::Qos::kExactlyOnce});
  };
  subscribe_to_all();
  is_behind_ = true;
  for (std::uint32_t rest = 2 + chance(3); rest > 0 && after(TimerWheel::kTick); --rest) {
    publish(client);
  }
  is_behind_ = false;
  if (after(TimerWheel::kTick * (1 + chance(40)))) {
    subscribe_to_all();
  }
  for (std::uint32_t rest = 2 + chance(3); rest > 0 && after(TimerWheel::kTick * (1 + chance(60)));
       --rest) {
    acknowledge(client);
  }
  if (chance(2) == 0 && after(TimerWheel::kTick)) {
    connect(client);
  }
}

}  // namespace godwit::model
