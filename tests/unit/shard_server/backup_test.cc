// A backup notices shards that do not fit each other, and its reader notices every damage.
#include <gtest/gtest.h>

#include "base/encoding/crc32c.h"
#include "broker/records/rows/keys.h"
#include "broker/records/rows/row_codec.h"
#include "broker/shard_server/backup/backup_check.h"
#include "broker/shard_server/backup/backup_intake.h"
#include "broker/shard_server/backup/backup_source.h"
#include "broker/shard_server/backup/backup_window.h"
#include "storage/seal.h"
#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {
namespace {

constexpr BackupHeader kBackupHeader{.shard_count = 2, .made_at_ms = 5, .node_time_ms = 6};

class BackupTest : public testing::Test {
 protected:
  // The intake of a backup begins by creating empty replicas.
  BackupTest() { const BackupIntake replicas(disk_.store, disk_.markers, kBackupHeader); }

  // Shard 0 has forwarded `done` messages to shard 1, which has taken `taken`.
  void forward(std::uint64_t done, std::uint64_t taken, records::SessionNumber served = {}) {
    storage::Batch batch;
    for (const auto& [key, last] :
         {std::pair(records::Keys(ShardId(0), 0).destination(ShardId(1)), done),
          std::pair(records::Keys(ShardId(1), 0).lane(records::lane_of(ShardId(0))), taken)}) {
      Bytes row =
          records::encode(records::LaneRow{.last = records::LaneSequence(last), .served = served});
      storage::seal(key, row);
      batch.put(storage::Table::kShard, key, row);
    }
    disk_.store.write(batch, storage::Sync::kYes);
  }

  static std::unique_ptr<BackupSource> read(const Disk& disk) {
    auto source = std::make_unique<BackupSource>(disk.store, kBackupHeader, HashKey());
    while (!source->has_read_all() && source->read_shard()) {
    }
    EXPECT_TRUE(source->has_read_all());
    return source;
  }

  static Bytes bytes_of(BackupSource& source) {
    Bytes all = source.begin({{AccessFile::kRules, "rules"}});
    while (const auto record = source.next().value()) {
      append(all, *record);
    }
    return all;
  }

  // Feeds the bytes one by one. Returns whether they are a whole backup.
  static bool restore(ByteView bytes, Disk& disk) {
    BackupParser parser;
    std::optional<BackupIntake> intake;
    for (std::size_t at = 0; at < bytes.size(); ++at) {
      parser.add(bytes.subspan(at, 1));
      const auto record = parser.next();
      if (!record || (*record && intake && !intake->take(**record))) {
        return false;
      }
      if (*record && !intake) {
        EXPECT_EQ(read_backup_header((*record)->body), kBackupHeader);
        intake.emplace(disk.store, disk.markers, kBackupHeader);
      }
    }
    return intake && intake->finish({}, {}) && intake->files().at(AccessFile::kRules) == "rules";
  }

  Disk disk_;
};

TEST_F(BackupTest, is_consistent_only_if_the_receiver_has_what_the_sender_has_dropped) {
  for (const std::uint64_t taken : {4U, 5U, 6U}) {
    forward(5, taken);
    EXPECT_EQ(read(disk_)->is_consistent(), taken == 5) << taken;
  }
}

// The sender would give that number to another message, which these sessions would then miss.
TEST_F(BackupTest, is_not_consistent_with_slices_of_a_message_that_the_sender_does_not_know) {
  forward(5, 5, records::SessionNumber(7));
  const auto source = read(disk_);
  EXPECT_FALSE(source->is_consistent());
  EXPECT_EQ(source->make_consistent(), 0U);
  Disk restored;
  ASSERT_TRUE(restore(bytes_of(*source), restored));
  EXPECT_TRUE(read(restored)->is_consistent());
}

TEST_F(BackupTest, has_a_shared_payload_once_and_is_refused_without_it) {
  const std::string payload = "firmware";
  const records::PayloadRef ref{.size = 8, .checksum = crc32c(as_bytes(payload))};
  storage::Batch batch;
  ASSERT_TRUE(shard::PayloadWriter().add(ref, as_bytes(payload), batch));
  for (const ShardId shard : {ShardId(0), ShardId(1)}) {
    const Bytes key = records::Keys(shard, 0).payload_uses();
    Bytes row;
    records::append_ref(row, ref);
    storage::seal(key, row);
    batch.put(storage::Table::kMessage, key, row);
  }
  disk_.store.write(batch, storage::Sync::kYes);
  std::string backup(as_text(bytes_of(*read(disk_))));
  EXPECT_TRUE(backup.starts_with(kSecondFormatFirstLine));
  Disk restored;
  ASSERT_TRUE(restore(as_bytes(backup), restored));
  EXPECT_EQ(as_text(shard::read_piece(restored.store, ref, 0).value()), payload);

  Bytes body;
  records::append_ref(body, ref);
  append(body, as_bytes(payload));
  const Bytes piece = backup_record(BackupRecordKind::kPiece, body);
  backup.erase(backup.find(as_text(piece)), piece.size());
  EXPECT_EQ(backup.find(payload), std::string::npos);
  Disk incomplete;
  EXPECT_FALSE(restore(as_bytes(backup), incomplete));
}

TEST_F(BackupTest, is_made_consistent_at_a_loss_that_it_names) {
  for (const auto& [taken, lost] : {std::pair(2U, 3U), std::pair(9U, 0U)}) {
    forward(5, taken);
    const auto source = read(disk_);
    EXPECT_EQ(source->make_consistent(), lost);
    Disk restored;
    ASSERT_TRUE(restore(bytes_of(*source), restored));
    EXPECT_TRUE(read(restored)->is_consistent());
  }
}

TEST_F(BackupTest, needs_logs_that_are_long_enough_and_of_the_current_term) {
  const auto source = read(disk_);
  const std::array<raft::LogPosition, 2> same{};
  const std::array later{raft::LogPosition(), raft::LogPosition{raft::Term(1), raft::LogIndex(1)}};
  EXPECT_TRUE(source->lies_between(same, same));
  EXPECT_FALSE(source->lies_between(later, same));
  EXPECT_FALSE(source->lies_between(same, later));
}

TEST_F(BackupTest, goes_on_without_a_shard_that_is_lost) {
  forward(5, 5);
  BackupSource source(disk_.store, kBackupHeader, HashKey());
  ASSERT_TRUE(source.read_shard());
  source.skip_shard();
  EXPECT_EQ(source.make_consistent(), 5U);
  Disk restored;
  ASSERT_TRUE(restore(bytes_of(source), restored));
  EXPECT_TRUE(read(restored)->is_consistent());
}

TEST_F(BackupTest, is_refused_with_any_byte_changed_or_missing) {
  forward(5, 5);
  const Bytes whole = bytes_of(*read(disk_));
  for (std::size_t at = 0; at < whole.size(); ++at) {
    Disk after_cut;
    EXPECT_FALSE(restore(ByteView(whole).first(at), after_cut)) << at;
    Bytes changed = whole;
    changed[at] ^= std::byte{1};
    Disk after_change;
    EXPECT_FALSE(restore(changed, after_change)) << at;
  }
}

// Some of these gaps are whole records, which no checksum shows.
TEST_F(BackupTest, is_checked_and_fails_with_any_gap_in_its_shards) {
  forward(5, 5);
  const Bytes whole = bytes_of(*read(disk_));
  const auto passes_without = [&](std::size_t from, std::size_t to) {
    BackupCheck check;
    return check.add(ByteView(whole).first(from)) && check.add(ByteView(whole).subspan(to)) &&
           check.result();
  };
  std::vector<std::size_t> borders{
      begin_backup(kBackupHeader, {{AccessFile::kRules, "rules"}}).size()};
  for (const auto source = read(disk_); const auto record = source->next().value();) {
    borders.push_back(borders.back() + record->size());
  }
  for (std::size_t from = 0; from < whole.size(); ++from) {
    EXPECT_TRUE(passes_without(from, from)) << from;
    for (std::size_t next = 1; next < borders.size(); ++next) {
      EXPECT_FALSE(from < borders[next] && passes_without(from, borders[next])) << from;
    }
  }
}

TEST(BackupWindow, gives_again_what_was_not_confirmed_and_nothing_else) {
  BackupWindow window;
  window.fill("abcdef");
  EXPECT_FALSE(window.confirm(1));
  EXPECT_EQ(window.answer(), "abcdef");
  ASSERT_TRUE(window.confirm(2));
  EXPECT_EQ(window.answer(), "cdef");
  EXPECT_FALSE(window.confirm(1));
  EXPECT_FALSE(window.confirm(7));
  ASSERT_TRUE(window.confirm(6));
  EXPECT_TRUE(window.is_empty());
}

TEST(BackupWindow, halves_its_answers_after_each_loss_down_to_a_minimum) {
  BackupWindow window;
  window.fill(std::string(BackupWindow::kAnswerBytesMax, 'x'));
  for (const std::size_t kibibytes : {1024U, 512U, 256U, 128U, 64U, 32U, 32U}) {
    ASSERT_TRUE(window.confirm(0));
    EXPECT_EQ(window.answer().size(), kibibytes * 1024);
  }
}

}  // namespace
}  // namespace godwit::shard_server
