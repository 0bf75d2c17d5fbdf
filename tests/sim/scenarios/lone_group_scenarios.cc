// On a single node too, the messages of a shared group go straight to persistent members (P-11).

#include <algorithm>

#include "broker/shard_server/backup/backup_source.h"
#include "broker/shard_server/driver_options.h"
#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

class LoneGroup : public testing::TestWithParam<std::uint16_t> {
 protected:
  struct Worker {
    TestClient* client;
    bool works = true;
    std::vector<int> got = {};
  };

  explicit LoneGroup(const shard_server::ServerLimits& limits = shard_server::with_delays({}))
      : process_{disk_, 1, Instant(std::chrono::hours(1)), limits} {}

  Worker& join(std::uint16_t window, ConnectSpec spec = persistent_v5()) {
    spec.receive_maximum = window;
    TestClient& client = world_.connect("worker-" + std::to_string(workers_.size()), spec);
    Bytes raw;
    client.send(make_subscribe(raw, "$share/g/t", {.qos = mqtt::Qos::kAtLeastOnce}, 1));
    client.expect<mqtt::Suback>();
    return workers_.emplace_back(Worker{&client});
  }
  // Publishes `each` messages in each step of 10 ms.
  void run(int steps, int each, std::size_t filler = 0) {
    for (int step = 0; step < steps; ++step) {
      for (int one = 0; one < each; ++one) {
        ++sent_;
        publisher_.push(make_publish("t", std::to_string(sent_) + std::string(filler, ' '),
                                     mqtt::Qos::kAtLeastOnce, sent_));
      }
      world_.settle();
      world_.advance(std::chrono::milliseconds(10));
      std::ranges::for_each(workers_, work);
    }
  }
  static void work(Worker& worker) {
    if (!worker.works) {
      return;
    }
    for (const mqtt::Publish& one : worker.client->take_publishes()) {
      worker.got.push_back(std::stoi(std::string(as_text(one.payload))));
      worker.client->push(make_ack(mqtt::PacketType::kPuback, one.packet_id));
    }
  }
  static void subscribe_own(Worker& worker) {
    Bytes raw;
    worker.client->send(make_subscribe(raw, "own", {.qos = mqtt::Qos::kAtLeastOnce}, 2));
    worker.client->expect<mqtt::Suback>();
  }
  std::uint64_t entries() {
    std::uint64_t sum = 0;
    for (const shard_server::LocalShard& local : world_.shards().server().shards()) {
      sum += local.replica->applied().value();
    }
    return sum;
  }
  std::int64_t straight() { return world_.metric("godwit_shared_messages_total", "straight"); }

  shard_server::Disk disk_;
  WorldProcess process_;
  FrontWorld world_{{.thread_count = GetParam(), .seed = GetParam(), .process = &process_}};
  TestClient& publisher_ = world_.connect("publisher");
  std::deque<Worker> workers_;
  std::uint16_t sent_ = 0;
};

TEST_P(LoneGroup, a_message_costs_one_entry_and_the_order_holds) {
  join(20);
  join(1'000);
  run(10, 10);
  const std::uint64_t before = entries();
  run(200, 1);
  EXPECT_LE(entries() - before, 210U);
  for (const Worker& one : workers_) {
    EXPECT_EQ(one.got.size(), 150U);
    EXPECT_TRUE(std::ranges::is_sorted(one.got));
  }
}

TEST_P(LoneGroup, a_member_that_stalls_keeps_only_its_window) {
  join(20).works = false;
  Worker& other = join(100);
  run(150, 10);
  run(150, 0);
  EXPECT_GT(straight(), 1'000);
  EXPECT_EQ(other.got.size(), sent_ - 20U);
}

TEST_P(LoneGroup, a_clean_member_gets_its_share_at_once) {
  join(20);
  run(200, 1);
  Worker& clean = join(20, {});
  run(20, 1);
  EXPECT_EQ(clean.got.size(), 10U);
}

TEST_P(LoneGroup, a_message_that_is_too_large_for_one_member_goes_to_another) {
  ConnectSpec small = persistent_v5();
  small.maximum_packet_size = 100;
  join(20, small);
  Worker& other = join(20);
  run(50, 1, 200);
  EXPECT_EQ(other.got.size(), 50U);
}

TEST_P(LoneGroup, a_member_that_stalls_keeps_its_own_messages) {
  Worker& stuck = join(20);
  subscribe_own(stuck);
  stuck.works = false;
  Worker& other = join(100);
  for (const char* own : {"-1", "-2"}) {
    run(10, 10);
    publisher_.push(make_publish("own", own, mqtt::Qos::kAtLeastOnce, 60'000));
  }
  run(10, 10);
  run(700, 0);
  stuck.works = true;
  run(5, 0);
  EXPECT_EQ(other.got.size(), sent_ - 20U);
  ASSERT_EQ(stuck.got.size(), 22U);
  EXPECT_EQ(stuck.got[20], -1);
}

TEST_P(LoneGroup, a_will_stays_between_the_messages_of_two_connections) {
  Worker& worker = join(20);
  // After the longer burst, the node holds messages until the member has room.
  for (const int burst : {2, 12}) {
    for (ConnectSpec spec : {ConnectSpec(), persistent_v5()}) {
      run(200, 1);
      spec.will = {"t", "-2", mqtt::Qos::kAtLeastOnce};
      TestClient& device = world_.connect("device", spec);
      run(burst, 50);
      device.send(make_publish("t", "-1", mqtt::Qos::kAtLeastOnce, 1));
      device.drop();
      spec.will.reset();
      TestClient& again = world_.open();
      again.push_connect("device", spec);
      again.push(make_publish("t", "-3", mqtt::Qos::kAtLeastOnce, 1));
      run(100, 0);
      std::erase_if(worker.got, [](int one) { return one > 0; });
      EXPECT_EQ(std::exchange(worker.got, {}), (std::vector{-1, -2, -3})) << burst;
    }
  }
}

TEST_P(LoneGroup, retained_messages_keep_their_places) {
  Worker& worker = join(20);
  for (int round = 0; round < 20; ++round) {
    run(3, 10);
    ++sent_;
    mqtt::Publish retained = make_publish("t", "", mqtt::Qos::kAtLeastOnce, sent_);
    const std::string payload = std::to_string(sent_);
    retained.payload = as_bytes(payload);
    retained.retain = true;
    publisher_.push(retained);
  }
  run(50, 0);
  EXPECT_EQ(worker.got.size(), sent_);
  EXPECT_TRUE(std::ranges::is_sorted(worker.got));
  EXPECT_GT(straight(), 500);
}

TEST_P(LoneGroup, a_backup_with_queued_straight_messages_is_not_for_older_versions) {
  const auto first_line = [&] {
    shard_server::BackupSource source(disk_.store, {.shard_count = shard_server::kShards}, {});
    while (!source.has_read_all() && source.read_shard()) {
    }
    const Bytes bytes = source.begin({});
    return std::string(as_text(bytes).substr(0, shard_server::kThirdFormatFirstLine.size()));
  };
  Worker& worker = join(20);
  run(200, 1);
  EXPECT_NE(first_line(), shard_server::kThirdFormatFirstLine);
  worker.works = false;
  run(30, 1);
  EXPECT_EQ(first_line(), shard_server::kThirdFormatFirstLine);
}

INSTANTIATE_TEST_SUITE_P(Threads, LoneGroup, testing::Values(1, 3));

// Entries are so small here that a burst stays in the lane to the member's shard for many of them.
class LongLane : public LoneGroup {
 protected:
  LongLane() : LoneGroup(shard_server::with_delays({.entry_bytes_max = 100})) {
    subscribe_own(worker_);
  }
  // Pushes a burst that ends with the payload -1.
  static void burst(TestClient& by, std::string_view topic) {
    for (std::uint16_t id = 1; id <= 100; ++id) {
      by.push(make_publish(topic, id < 100 ? "0" : "-1", mqtt::Qos::kAtLeastOnce, id));
    }
  }
  std::vector<int> last_two() {
    run(50, 0);
    return {worker_.got.end() - 2, worker_.got.end()};
  }

  Worker& worker_ = join(1'000);
};

TEST_P(LongLane, a_retained_message_follows_the_straight_ones_of_its_client) {
  run(200, 1);
  burst(publisher_, "t");
  mqtt::Publish last = make_publish("t", "-2", mqtt::Qos::kAtLeastOnce, 101);
  last.retain = true;
  publisher_.push(last);
  EXPECT_EQ(last_two(), (std::vector{-1, -2}));
}

TEST_P(LongLane, a_will_follows_the_messages_of_its_client) {
  for (const char* topic : {"t", "own"}) {
    // The sessions of these clients lie in all shards.
    for (int number = 0; number < 8; ++number) {
      run(100, 1);
      ConnectSpec spec = number % 2 == 0 ? persistent_v5() : ConnectSpec();
      spec.will = {topic, "-2", mqtt::Qos::kAtLeastOnce};
      TestClient& device = world_.connect("device-" + std::to_string(number), spec);
      burst(device, topic);
      device.push(mqtt::Disconnect{.reason_code = mqtt::ReasonCode::kDisconnectWithWill});
      EXPECT_EQ(last_two(), (std::vector{-1, -2})) << topic << " " << number;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Threads, LongLane, testing::Values(1, 3));

}  // namespace
}  // namespace godwit::testkit
