// This fixture opens the store of a node again and again, in a folder of the test.
#pragma once

#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <string>

#include "broker/node/store/node_store.h"
#include "broker/shard_server/replica/shard_replica.h"
#include "tests/testkit/said.h"
#include "tests/testkit/temporary_folder.h"

namespace godwit::node {

class StoreTest : public ::testing::Test {
 protected:
  StoreTest() {
    config_.directory = folder_.path("node");
    config_.shards = 4;
    config_.ballast_bytes = 0;
    config_.space_reserve_percent = 0;
  }

  [[nodiscard]] std::unique_ptr<NodeStore> open() {
    auto store = NodeStore::open(config_, log_);
    if (!store) {
      ADD_FAILURE() << store.error().front().text;
      return nullptr;
    }
    return std::move(*store);
  }
  // Returns all problems of a start that is refused.
  [[nodiscard]] std::string problems() {
    const auto store = NodeStore::open(config_, log_);
    std::string all;
    for (const Error& problem : store ? Problems() : store.error()) {
      all += problem.text + '\n';
    }
    return all;
  }
  // Writes one entry for every shard.
  static void write_entries(NodeStore& store, std::uint64_t index) {
    replica::CommitWork work{.number = replica::WriteNumber(1)};
    for (std::uint16_t shard = 0; shard < store.shard_count(); ++shard) {
      const raft::GroupId group = shard_server::group_of(ShardId(shard));
      const raft::LogPosition at{raft::Term(1), raft::LogIndex(index)};
      replica::GroupWrite write{.group = group, .replica = raft::ReplicaId(1), .persist = {}};
      write.persist.hard_state = {.term = at.term, .vote = raft::ReplicaId(1)};
      write.persist.entries.push_back({at.term, at.index});
      work.writes.push_back(std::move(write));
      work.marks.push_back({group, at});
    }
    store.cycle().run(std::array{work});
    store.keep_synced_end();
  }

  testkit::TemporaryFolder folder_;
  config::StorageConfig config_;
  testkit::Lines lines_;
  Log log_{lines_};
};

}  // namespace godwit::node
