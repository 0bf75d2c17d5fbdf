// A witness keeps its route epochs over a restart (P-1).
#include "broker/shard_server/common/witnesses.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

TEST(Witness, names_the_stored_epochs_unless_they_are_cut_short) {
  Witness before(2, kStart, 100);
  const auto epochs = before.answer(NodeId(2), {}, kStart).epochs;
  const Bytes stored = before.take_unstored().value();
  EXPECT_FALSE(before.take_unstored().has_value());
  for (std::size_t size = 0; size <= stored.size(); ++size) {
    Witness restarted(2, kStart, 200);
    restarted.load(ByteView(stored).first(size));
    EXPECT_EQ(restarted.answer(NodeId(2), {}, kStart).epochs == epochs, size == stored.size());
  }
}

TEST(Witness, does_not_take_the_write_of_an_earlier_process_for_its_own) {
  const Instant later = kStart + std::chrono::minutes(1);
  Witness before(1, kStart, 200);
  EXPECT_EQ(before.answer(NodeId(2), {}, kStart).epochs.at(0), 201U);
  const Bytes old = before.take_unstored().value();
  Witness restarted(1, kStart, 100);
  restarted.load(old);
  restarted.revoke(NodeId(1), {ShardId(0), NodeId(2), 1});
  const Bytes written = restarted.take_unstored().value();
  restarted.synced(old);
  EXPECT_TRUE(restarted.take_done(later).empty());
  restarted.synced(written);
  EXPECT_EQ(restarted.take_done(later).size(), 1U);
}

}  // namespace
}  // namespace godwit::shard_server
