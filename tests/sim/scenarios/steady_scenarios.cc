// These scenarios hold what a steady fleet costs in entries, batches and syncs, which do not depend
// on the machine here. Each is a sum over the nodes, and a hop between two takes a millisecond.

#include "broker/shard_server/driver_options.h"
#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

using std::chrono::milliseconds;

struct Cost {
  double entries = 0;
  double batches = 0;
  double syncs = 0;
};

struct SteadyLoad {
  std::string_view name;
  int rate = 0;  // Messages a second.
  int beat = 10;
  std::uint16_t window = 1'000;
  bool is_shared = true;
  Cost most;
};

std::ostream& operator<<(std::ostream& out, const SteadyLoad& load) { return out << load.name; }

class Steady : public Scenario, public testing::WithParamInterface<SteadyLoad> {
 protected:
  static constexpr std::size_t kDevices = 120;

  Steady()
      : Scenario(shard_server::with_delays({}),
                 {.beat = {front::BeatMode::kAuto, milliseconds(GetParam().beat)}}) {
    ConnectSpec spec = persistent_v5();
    spec.receive_maximum = GetParam().window;
    for (std::uint16_t number = 0; number < 4; ++number) {
      receivers_.push_back(&cluster_.connect(leader_of(number / 2), name_in(number % 3), spec));
      cluster_.subscribe(*receivers_.back(),
                         GetParam().is_shared ? "$share/g/+" : std::to_string(number),
                         mqtt::Qos::kAtLeastOnce);
    }
    for (std::size_t number = 0; number < kDevices; ++number) {
      devices_.push_back(&cluster_.node(number % 3).open());
      devices_.back()->push_connect("device-" + std::to_string(number), {});
    }
    pass(1);
    cluster_.set_round(milliseconds(1));
  }

  // Returns how many messages each receiver has got.
  std::vector<double> run(int steps) {
    std::vector<double> got(receivers_.size());
    for (int step = 0; step < steps; ++step) {
      for (owed_ += GetParam().rate; owed_ >= 1'000; owed_ -= 1'000) {
        const std::uint16_t id = ++packet_ids_;
        devices_[id % kDevices]->push(
            make_publish(std::to_string(id % 4), "x", mqtt::Qos::kAtLeastOnce, id));
      }
      cluster_.pass(milliseconds(1));
      for (std::size_t place = 0; place < got.size(); ++place) {
        for (const mqtt::Publish& one : receivers_[place]->take_publishes()) {
          receivers_[place]->push(make_ack(mqtt::PacketType::kPuback, one.packet_id));
          ++got[place];
        }
      }
    }
    return got;
  }
  Cost counted() {
    Cost sum{.batches = static_cast<double>(cluster_.batches())};
    for (std::size_t place = 0; place < 3; ++place) {
      sum.syncs += static_cast<double>(cluster_.node(place).shards().kit().syncs());
      for (const shard_server::LocalShard& local : server(place).shards()) {
        sum.entries +=
            static_cast<double>(server(place).shards().core(local.id).log().last().index.value());
      }
    }
    return sum;
  }

  std::vector<TestClient*> receivers_;
  std::vector<TestClient*> devices_;
  int owed_ = 0;
};

TEST_P(Steady, a_message_costs_no_more_than_this) {
  run(3'000);
  const Cost before = counted();
  const double messages = 3.0 * GetParam().rate;
  for (const double got : run(3'000)) {
    EXPECT_NEAR(got, messages / 4, messages / 40);
  }
  const Cost after = counted();
  EXPECT_LE((after.entries - before.entries) / messages, GetParam().most.entries);
  EXPECT_LE((after.batches - before.batches) / messages, GetParam().most.batches);
  EXPECT_LE((after.syncs - before.syncs) / messages, GetParam().most.syncs);
  EXPECT_EQ(cluster_.node(0).metric("godwit_beat_publishes_total") > 0, GetParam().rate == 1'000);
}

INSTANTIATE_TEST_SUITE_P(
    Loads, Steady,
    testing::Values(
        SteadyLoad{.name = "light", .rate = 200, .most = {3.1, 6.6, 3.1}},
        SteadyLoad{.name = "narrow", .rate = 200, .window = 20, .most = {3.1, 6.6, 3.1}},
        SteadyLoad{.name = "telemetry", .rate = 1'000, .most = {0.32, 0.98, 0.32}},
        SteadyLoad{.name = "long_beat", .rate = 1'000, .beat = 20, .most = {0.16, 0.56, 0.16}},
        SteadyLoad{.name = "commands",
                   .rate = 1'000,
                   .beat = 20,
                   .is_shared = false,
                   .most = {0.47, 1.34, 0.32}},
        // Each device sends too often to be held.
        SteadyLoad{.name = "hasty", .rate = 6'000, .is_shared = false, .most = {1.57, 1.84, 0.53}}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace godwit::testkit
