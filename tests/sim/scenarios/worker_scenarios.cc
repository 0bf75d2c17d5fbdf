// The results of a shard keep their order (P-25), however its jobs and those of others interleave.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {
namespace {

using testing::Each;
using testing::ElementsAre;

// A cluster of one node with a session in each shard. The parameter chooses the number of workers
// and their schedule.
class WorkerOrder : public testing::TestWithParam<int> {
 protected:
  using Heard = std::array<std::vector<std::string>, kShards>;

  WorkerOrder() {
    for (int round = 0; round < 100; ++round) {
      kit_.pass(std::chrono::milliseconds(50));
      kit_.round();
    }
    ask_all([](std::uint16_t shard) {
      return records::Open{.client_id = "a",
                           .client_hash = 1,
                           .connection = connection_number(ThreadIndex(0), shard + 1U),
                           .expiry_interval_seconds = 99,
                           .receive_maximum = 9,
                           .queue_messages_max = 9,
                           .queue_bytes_max = 9'999};
    });
    commit({});
    subscribe_all("t");
    commit({});
    commit({});
  }

  void ask_all(const std::function<records::Command(std::uint16_t)>& command_of) {
    for (std::uint16_t shard = 0; shard < kShards; ++shard) {
      kit_.server().request({ThreadIndex(0), ShardId(shard), Token(shard + 1U), command_of(shard)});
    }
  }
  void subscribe_all(const std::string& filter) {
    ask_all([&](std::uint16_t shard) {
      records::Subscribe subscribe{.by = sessions_.at(shard)};
      subscribe.subscriptions.push_back({filter, {.qos = mqtt::Qos::kAtLeastOnce}});
      subscribe.subscriptions.back().options.retained_pending = true;
      return subscribe;
    });
  }
  void publish_to_all(std::string_view payload) {
    for (std::uint16_t shard = 0; shard < kShards; ++shard) {
      mail_publish(kit_.server(), {ThreadIndex(0), ShardId(shard), Token(shard + 1U),
                                   make_record("t", payload, mqtt::Qos::kAtLeastOnce)});
    }
  }
  void give_slices(std::string_view payload) {
    ask_all([&](std::uint16_t shard) {
      return records::RetainedBatch{sessions_.at(shard), "t",
                                    make_record("t", payload, mqtt::Qos::kAtLeastOnce), true};
    });
  }

  // Proposes what waits, and returns what the front hears in the turn that applies it. The leaders
  // are confirmed anew while the disk writes, but that renews their leases only with the entry.
  Heard commit(Duration write_time) {
    kit_.turn();
    static_cast<void>(kit_.answers());
    kit_.pass(write_time);
    kit_.server().shards().driver().turn();
    kit_.cycle();
    kit_.turn();
    Heard heard;
    for (const Answers::One& one : kit_.answers()) {
      note(one.answer, heard);
    }
    return heard;
  }

 private:
  void note(const Answer& answer, Heard& heard) {
    if (const auto* route = std::get_if<RouteTold>(&answer)) {
      heard.at(route->shard.value()).emplace_back("route");
    } else if (const auto* lease = std::get_if<records::LeaseState>(&answer)) {
      heard.at(lease->shard.value()).emplace_back("lease");
    } else if (const auto* delivered = std::get_if<Delivered>(&answer)) {
      heard.at(delivered->shard.value()).push_back(payload_of(delivered->record));
    } else if (const auto* done = std::get_if<Done>(&answer)) {
      heard.at(done->token.value() - 1).emplace_back("done");
    } else if (const auto* told = std::get_if<Told>(&answer)) {
      const records::Owner& owner = std::get<records::Opened>(told->event).owner;
      sessions_.at(told->shard.value()) = {owner.session, owner.epoch};
    }
  }

  Disk disk_{.is_cluster_of_one = true};
  NodeKit kit_{disk_,
               static_cast<std::uint8_t>(GetParam()),
               Instant(std::chrono::hours(1)),
               {.workers = static_cast<std::uint16_t>(1 + GetParam() % 4)},
               1};
  std::array<records::Owned, kShards> sessions_;
};

TEST_P(WorkerOrder, is_routes_then_lease_then_deliveries_then_done) {
  subscribe_all("u");
  give_slices("kept");
  EXPECT_THAT(commit(std::chrono::milliseconds(700)),
              Each(ElementsAre("route", "lease", "kept", "done")));
}

TEST_P(WorkerOrder, has_a_slice_of_retained_messages_behind_the_lane) {
  publish_to_all("live");
  give_slices("kept");
  EXPECT_THAT(commit({}), Each(ElementsAre("done", "live", "kept", "done")));
}

INSTANTIATE_TEST_SUITE_P(Schedules, WorkerOrder, testing::Range(1, 9));

}  // namespace
}  // namespace godwit::shard_server
