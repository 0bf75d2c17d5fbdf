#include "tests/sim/storm/storm.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>

#include "tests/sim/storm/crowd.h"
#include "tests/testkit/shorthand.h"

namespace godwit::storm_sim {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Leaders have moved to their preferred nodes after this time.
constexpr Duration kSettleTime = seconds(8);
constexpr Duration kPhaseTimeMax = seconds(300);
constexpr Duration kBystanderWaitMax = milliseconds(750);
constexpr Duration kStallTime = milliseconds(2'500);
// This time covers an election and the expiry of the dead node's leases.
constexpr Duration kFailOverTime = seconds(9);
constexpr std::size_t kVictim = 2;

enum class Event : std::uint8_t { kNone, kStall, kKill, kImpatience };
constexpr std::array<std::string_view, 4> kEventNames{"nothing else", "a stall", "a death",
                                                      "impatient clients"};

double in_seconds(Duration time) { return std::chrono::duration<double>(time).count(); }

class Storm {
 public:
  explicit Storm(std::uint64_t seed)
      : chance_(seed),
        event_(static_cast<Event>(seed % kEventNames.size())),
        message_time_(microseconds(between(10, 40))),
        plan_(draw_plan()),
        cluster_(seed, message_time_),
        crowd_(cluster_, plan_, seed) {}

  testkit::SeedOutcome run(bool readable) {
    prepare();
    const Instant began = cluster_.now();
    const Duration worked_before = cluster_.time_worked(0);
    crowd_.begin_storm();
    pass(milliseconds(between(200, 2'000)));
    strike();
    until([&] { return crowd_.unfinished() == 0; }, "not everybody has all messages");
    const Duration took = cluster_.now() - began;
    const Duration worked = cluster_.time_worked(0) - worked_before;
    judge(took, worked);
    if (readable) {
      fmt::print(
          "{} clients, {} messages each, Receive Maximum {}, {} µs a message, {}:\n"
          "served in {:.1f} s, node 1 worked for {:.1f} s, {} refused, a bystander waited {:.3f} "
          "s\n",
          plan_.habits.size(), plan_.messages, plan_.receive_maximum,
          message_time_ / microseconds(1), kEventNames.at(static_cast<std::size_t>(event_)),
          in_seconds(took), in_seconds(worked), crowd_.counts().refused, in_seconds(longest_wait_));
    }
    return {.violation = violation_,
            .acknowledged = plan_.messages,
            .steps = static_cast<std::size_t>(took / SlowCluster::kTick),
            .simulated = took};
  }

 private:
  std::size_t between(std::size_t least, std::size_t most) {
    return least + chance_() % (most - least + 1);
  }

  CrowdPlan draw_plan() {
    CrowdPlan plan{
        .habits = std::vector(between(1'500, 3'000), Habit::kFetches),
        .messages = between(40, 100),
        .receive_maximum = chance_() % 2 == 0 ? std::uint16_t{1'000} : std::uint16_t{20}};
    for (const Habit habit : {Habit::kNeverReads, Habit::kHangsUp, Habit::kSharesId}) {
      plan.habits.resize(plan.habits.size() + (chance_() % 2 == 0 ? between(10, 200) : 0), habit);
    }
    std::ranges::shuffle(plan.habits, chance_);
    if (event_ == Event::kImpatience) {
      plan.patience = plan.spread = seconds(2);
    }
    return plan;
  }

  void pass(Duration time) {
    for (const Instant end = cluster_.now() + time; cluster_.now() < end;) {
      cluster_.tick();
      crowd_.tick();
      watch_bystander();
    }
  }

  void until(const std::function<bool()>& holds, std::string_view otherwise) {
    const Instant end = cluster_.now() + kPhaseTimeMax;
    while (!holds() && violation_.empty()) {
      pass(SlowCluster::kTick);
      expect(cluster_.now() < end, std::string(otherwise));
    }
  }

  void expect(bool holds, const std::string& otherwise) {
    if (!holds && violation_.empty()) {
      violation_ = otherwise;
    }
  }

  // The queues are filled by one burst, which is a load of its own.
  void prepare() {
    pass(kSettleTime);
    crowd_.begin_to_subscribe();
    until([&] { return crowd_.unfinished() == 0; }, "not everybody could subscribe");
    testkit::TestClient& publisher = cluster_.node(0)->open();
    publisher.push_connect("publisher", testkit::persistent_v5());
    pass(seconds(1));
    for (std::size_t number = 0; number < plan_.messages; ++number) {
      publisher.push(testkit::make_publish(kStormTopic, std::to_string(number),
                                           mqtt::Qos::kAtLeastOnce,
                                           static_cast<std::uint16_t>(number + 1)));
    }
    until([&] { return publisher.packets.size() > plan_.messages; }, "a publish has no answer");
    Bytes raw;
    publisher.push(testkit::make_subscribe(raw, "own", {.qos = mqtt::Qos::kAtLeastOnce}));
    pass(seconds(3));
    publisher.packets.clear();
    bystander_ = &publisher;
  }

  void strike() {
    if (event_ == Event::kStall) {
      cluster_.stall(between(0, shard_server::kNodes - 1), kStallTime);
    } else if (event_ == Event::kKill) {
      crowd_.lose_node(kVictim);
      cluster_.kill(kVictim);
    }
  }

  // The bystander was connected before the storm, and sends itself one message after the other.
  void watch_bystander() {
    if (bystander_ == nullptr || cluster_.is_busy(0)) {
      return;
    }
    expect(bystander_->open(), "a client that was connected before is cut off");
    for (const mqtt::Publish& publish : bystander_->take_publishes()) {
      bystander_->push(testkit::make_ack(mqtt::PacketType::kPuback, publish.packet_id));
      longest_wait_ = std::max(longest_wait_, cluster_.now() - *std::exchange(asked_, {}));
    }
    bystander_->packets.clear();
    if (!asked_) {
      asked_ = cluster_.now();
      packet_id_ = packet_id_ % 60'000 + 1;
      bystander_->push(testkit::make_publish("own", "x", mqtt::Qos::kAtLeastOnce, packet_id_));
    }
  }

  void judge(Duration took, Duration worked) {
    const Crowd::Counts& counts = crowd_.counts();
    expect(cluster_.leaders_lost() == 0, fmt::format("{} leaders lost", cluster_.leaders_lost()));
    expect(counts.cut_off == 0, fmt::format("{} clients cut off", counts.cut_off));
    expect(counts.sessions_lost == 0, "a session is lost");
    expect(counts.repeats == 0, fmt::format("{} messages came again", counts.repeats));
    expect(counts.refused == 0 || event_ == Event::kImpatience,
           fmt::format("{} clients refused", counts.refused));
    const Duration excused = event_ == Event::kKill    ? kFailOverTime
                             : event_ == Event::kStall ? 2 * kStallTime  // With time to catch up.
                                                       : Duration();
    expect(longest_wait_ <= kBystanderWaitMax + excused,
           fmt::format("a bystander waited {:.2f} s", in_seconds(longest_wait_)));
    // A message costs the first node one step in its replica, and two packets for its own clients.
    const std::size_t nodes =
        event_ == Event::kKill ? shard_server::kNodes - 1 : shard_server::kNodes;
    const std::size_t messages = plan_.habits.size() * plan_.messages;
    const Duration needed = message_time_ * static_cast<int>(messages + 2 * messages / nodes);
    expect(took <= needed * 3 / 2 + excused + plan_.spread + seconds(2),
           fmt::format("it took {:.1f} s, of which {:.1f} s were work and {:.1f} s needed",
                       in_seconds(took), in_seconds(worked), in_seconds(needed)));
  }

  std::mt19937_64 chance_;
  const Event event_;
  const Duration message_time_;
  const CrowdPlan plan_;
  SlowCluster cluster_;
  Crowd crowd_;
  testkit::TestClient* bystander_ = nullptr;
  std::optional<Instant> asked_;
  std::uint16_t packet_id_ = 0;
  Duration longest_wait_{};
  std::string violation_;
};

}  // namespace

testkit::SeedOutcome run_storm(std::uint64_t seed, bool readable) {
  return Storm(seed).run(readable);
}

}  // namespace godwit::storm_sim
