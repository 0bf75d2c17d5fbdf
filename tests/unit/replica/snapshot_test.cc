// These tests send a state from one store to another in chunks, and check which chunks are refused.
#include "cluster/replica/snapshots/snapshot_source.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/encoding/hex.h"
#include "cluster/replica/snapshots/snapshot_intake.h"
#include "storage/memory_store.h"
#include "storage/seal.h"
#include "tests/unit/replica/values.h"

namespace godwit::replica {
namespace {

using raft::GroupId;
using raft::LogIndex;
using raft::ReplicaId;
using raft::Term;
using storage::Table;

constexpr SnapshotId kSnapshot{0x0102030405060708};

Bytes prefix_of(GroupId group, std::uint32_t generation) {
  Bytes prefix;
  put_big_endian(prefix, group.value(), 2);
  put_big_endian(prefix, generation, 4);
  return prefix;
}

void put(storage::Batch& batch, Table table, std::uint32_t generation, std::string_view key,
         std::string_view text) {
  Bytes whole = prefix_of(kGroup, generation);
  append(whole, as_bytes(key));
  Bytes value(as_bytes(text).begin(), as_bytes(text).end());
  storage::seal(whole, value);
  batch.put(table, whole, value);
}

// Returns every row of a generation, and checks its seal.
std::vector<std::string> rows(const storage::Reader& store, std::uint32_t generation) {
  std::vector<std::string> found;
  const Bytes prefix = prefix_of(kGroup, generation);
  for (const Table table : kStateTables) {
    const auto cursor = store.scan(table, storage::with_prefix(prefix));
    while (const auto row = cursor->next().value()) {
      found.push_back(fmt::format("{} {} {}", storage::name(table),
                                  as_text(row->key.subspan(prefix.size())),
                                  as_text(storage::unseal(row->key, row->value).value())));
    }
  }
  return found;
}

class SnapshotTest : public testing::Test {
 protected:
  SnapshotTest() {
    storage::Batch batch;
    put_state(batch, kGroup, state_);
    put(batch, Table::kShard, 3, "c", "counters");
    for (int number = 10; number < 30; ++number) {
      put(batch, Table::kSession, 3, fmt::format("s{}", number),
          std::string(static_cast<std::size_t>(number), 'x'));
    }
    put(batch, Table::kRetained, 3, "topic", "message");
    put(batch, Table::kRetained, 4, "topic", "of another generation");
    store_.write(batch, storage::Sync::kYes);
  }

  raft::Message message() const {
    return {kGroup, ReplicaId(1), ReplicaId(2), Term(5),
            raft::InstallSnapshot{.meta = state_.applied}};
  }
  std::vector<Bytes> chunks(std::size_t chunk_bytes = 100) {
    auto state = open_state(store_, kGroup).value();
    SnapshotSource source(kSnapshot, message(), *std::move(state), &prefix_of, chunk_bytes);
    std::vector<Bytes> all;
    while (auto chunk = source.next().value()) {
      all.push_back(*std::move(chunk));
    }
    return all;
  }
  // Takes all chunks but the first. Returns the name of the error, or "" for a complete snapshot.
  std::string take(const std::vector<Bytes>& all, std::uint64_t bytes_max = kSnapshotBytesMax) {
    SnapshotIntake intake(kSnapshot, prefix_of(kGroup, 9), bytes_max);
    for (std::size_t place = 1; place < all.size(); ++place) {
      const auto chunk = read_chunk(all[place]);
      if (!chunk) {
        return std::string(name_of(chunk.error()));
      }
      storage::Batch batch;
      const auto complete = intake.take(*chunk, batch);
      if (!complete) {
        return std::string(name_of(complete.error()));
      }
      taken_.write(batch, storage::Sync::kNo);
      if (*complete) {
        return place + 1 == all.size() ? "" : "complete too soon";
      }
    }
    return "not complete";
  }
  // Wraps any body in a valid header and seal.
  static Bytes chunk_of(std::uint32_t number, ChunkKind kind, ByteView body) {
    Bytes chunk = begin_chunk(kSnapshot, number, kind);
    append(chunk, body);
    seal_chunk(chunk);
    return chunk;
  }
  static Bytes row(std::size_t table, std::string_view key) {
    Bytes bytes;
    append_row(bytes, {table, as_bytes(key), as_bytes("v")});
    return bytes;
  }

  const StateRow state_{
      .generation = 3,
      .applied = {{Term(4), LogIndex(17)},
                  raft::Configuration::make({.voters = {{ReplicaId(1), NodeId(1)}}}).value()},
      .log_first = LogIndex(12)};
  storage::MemoryStore store_;
  storage::MemoryStore taken_;
};

TEST_F(SnapshotTest, brings_every_row_under_its_new_generation) {
  const auto all = chunks();
  EXPECT_GT(all.size(), 5u);
  EXPECT_EQ(take(all), "");
  EXPECT_EQ(rows(taken_, 9), rows(store_, 3));
  EXPECT_EQ(rows(taken_, 9).size(), 22u);
  const auto beginning = read_beginning(read_chunk(all[0]).value()).value();
  EXPECT_EQ(std::get<raft::InstallSnapshot>(beginning.body).meta, state_.applied);
}

TEST_F(SnapshotTest, has_a_row_in_every_chunk_however_small) {
  const auto all = chunks(1);
  EXPECT_EQ(all.size(), 24u);
  EXPECT_EQ(take(all), "");
}

// P-15: a snapshot has the rows and the applied index from the moment when it was opened.
TEST_F(SnapshotTest, does_not_see_what_is_written_meanwhile) {
  auto state = open_state(store_, kGroup).value();
  storage::Batch later;
  put(later, Table::kShard, 3, "c", "later");
  put_state(later, kGroup, {.generation = 3, .applied = {{Term(4), LogIndex(18)}, {}}});
  store_.write(later, storage::Sync::kYes);
  EXPECT_EQ(state->state, state_);
  EXPECT_EQ(rows(*state->rows, 3).front(), "shard c counters");
}

TEST_F(SnapshotTest, has_nothing_to_send_before_something_was_applied) {
  EXPECT_FALSE(open_state(store_, GroupId(8)).value());
  storage::Batch batch;
  put_state(batch, GroupId(8), {.applied = {{}, state_.applied.configuration}});
  store_.write(batch, storage::Sync::kYes);
  EXPECT_FALSE(open_state(store_, GroupId(8)).value());
}

TEST_F(SnapshotTest, sends_no_damaged_row) {
  storage::Batch batch;
  Bytes key = prefix_of(kGroup, 3);
  append(key, as_bytes("s15"));
  batch.put(Table::kSession, key, as_bytes("damaged"));
  store_.write(batch, storage::Sync::kYes);
  auto state = open_state(store_, kGroup).value();
  SnapshotSource source(kSnapshot, message(), *std::move(state), &prefix_of);
  ASSERT_TRUE(source.next());
  const auto chunk = source.next();
  ASSERT_FALSE(chunk);
  EXPECT_EQ(chunk.error().kind, storage::ErrorKind::kDamaged);
}

TEST_F(SnapshotTest, chunks_are_these_bytes) {
  EXPECT_EQ(to_hex(chunk_of(2, ChunkKind::kRows, row(1, "k"))),
            "01"                // format
            "02"                // rows
            "0102030405060708"  // snapshot
            "00000002"          // number
            "01"                // table: sessions
            "00000001"
            "6b"  // key
            "00000001"
            "76"  // value
            "2590e613");
}

TEST_F(SnapshotTest, refuses_every_damaged_and_every_cut_chunk) {
  for (const Bytes& chunk : chunks()) {
    for (std::size_t place = 0; place < chunk.size(); ++place) {
      Bytes damaged = chunk;
      damaged[place] ^= std::byte{0x10};
      EXPECT_EQ(read_chunk(damaged).error(), SnapshotRefusal::kDamaged);
      EXPECT_EQ(read_chunk(ByteView(chunk).first(place)).error(), SnapshotRefusal::kDamaged);
    }
  }
}

TEST_F(SnapshotTest, refuses_what_is_missing_or_comes_twice) {
  const auto all = chunks();
  for (std::size_t place = 1; place < all.size(); ++place) {
    auto fewer = all;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(place));
    EXPECT_NE(take(fewer), "");
    auto more = all;
    more.insert(more.begin() + static_cast<std::ptrdiff_t>(place), all[place]);
    EXPECT_EQ(take(more), place + 1 == all.size() ? "complete too soon" : "out_of_order");
  }
}

TEST_F(SnapshotTest, refuses_what_no_source_would_send) {
  const Bytes two = [] {
    Bytes bytes = row(1, "a");
    append(bytes, row(1, "b"));
    return bytes;
  }();
  struct Row {
    std::string what;
    std::vector<Bytes> chunks;  // The chunks after the first.
    std::string refusal;
  };
  const std::vector<Row> table = {
      {"a table of the node", {chunk_of(1, ChunkKind::kRows, row(99, "a"))}, "damaged"},
      {"half a row", {chunk_of(1, ChunkKind::kRows, ByteView(two).first(15))}, "damaged"},
      {"a row twice",
       {chunk_of(1, ChunkKind::kRows, row(1, "a")), chunk_of(2, ChunkKind::kRows, row(1, "a"))},
       "out_of_order"},
      {"tables in another order",
       {chunk_of(1, ChunkKind::kRows, row(1, "a")), chunk_of(2, ChunkKind::kRows, row(0, "b"))},
       "out_of_order"},
      {"another beginning", {chunk_of(1, ChunkKind::kBegin, {})}, "out_of_order"},
      {"an end without a number", {chunk_of(1, ChunkKind::kEnd, {})}, "damaged"},
      {"an end with too many rows",
       {chunk_of(1, ChunkKind::kRows, two), chunk_of(2, ChunkKind::kEnd, Bytes(8, std::byte{1}))},
       "cut_off"},
      {"a later kind", {chunk_of(1, static_cast<ChunkKind>(4), {})}, "unknown_format"},
      {"a chunk that is too long", {Bytes(kChunkBytesMax + 1)}, "too_large"},
  };
  for (const Row& one : table) {
    std::vector<Bytes> all = {Bytes()};
    all.insert(all.end(), one.chunks.begin(), one.chunks.end());
    EXPECT_EQ(take(all), one.refusal) << one.what;
  }
  EXPECT_EQ(take(chunks(), 500), "too_large");
}

TEST_F(SnapshotTest, begins_with_nothing_but_a_snapshot) {
  EXPECT_EQ(read_beginning(read_chunk(chunks()[1]).value()).error(), SnapshotRefusal::kOutOfOrder);
  const Bytes nonsense = chunk_of(0, ChunkKind::kBegin, as_bytes("nonsense"));
  EXPECT_EQ(read_beginning(read_chunk(nonsense).value()).error(), SnapshotRefusal::kDamaged);
}

}  // namespace
}  // namespace godwit::replica
