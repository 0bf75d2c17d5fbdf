// A backup from several nodes is consistent while messages pass between their shards, and a restore
// divides these shards without losing or keeping anything.
#include <gtest/gtest.h>

#include <deque>
#include <random>
#include <set>

#include "base/encoding/crc32c.h"
#include "broker/records/commands/command_codec.h"
#include "broker/session/session_key.h"
#include "broker/shard_server/backup/backup_gatherer.h"
#include "broker/shard_server/backup/backup_holder.h"
#include "broker/shard_server/backup/backup_intake.h"
#include "broker/shard_server/backup/backup_source.h"
#include "broker/shard_server/backup/more_shards.h"
#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {
namespace {

constexpr std::uint16_t kSpreadShards = 3;
constexpr std::uint16_t kDividedShards = 12;
constexpr std::size_t kSpreadClients = 12;
constexpr BackupHeader kSpreadHeader{.shard_count = kSpreadShards, .is_clustered = true};
constexpr NodeId kDyingHolder(9);  // It offers every shard, and then cannot be reached.

// The node with the id n + 1 has the only replica of shard n. It applies each entry at once.
struct HoldingNode {
  HoldingNode(ShardId id, const Instant& now)
      : live({.shard = id, .is_clustered = true, .shard_count = kSpreadShards}, disk.store),
        holder(
            [this, id, &now] {
              return StoreView{disk.store.snapshot(), {{id, last, is_led ? now : Instant::min()}}};
            },
            kSpreadShards, {}) {
    const BackupIntake replicas(disk.store, disk.markers, kSpreadHeader);
    EXPECT_TRUE(live.load());
    commit(records::Attach{NodeId(1), {{std::byte{1}}}});
  }

  void commit(records::Command command) {
    last = next(last);
    const auto bytes =
        std::make_shared<const Bytes>(records::encode(records::Entry{{}, {std::move(command)}}));
    shard::Effects effects;
    ASSERT_TRUE(live.apply(last.value(), *bytes, effects));
    storage::Batch batch;
    replica::put_entry(batch, group_of(live.id()),
                       {raft::Term(1), last, raft::EntryKind::kCommand, bytes});
    disk.store.write(batch, storage::Sync::kYes);
  }

  void save_and_drop_log() {
    storage::Batch batch = live.flush();
    replica::put_state(
        batch, group_of(live.id()),
        {0, {{raft::Term(1), last}, membership::first_configuration(1)}, next(last)});
    replica::remove_entries(batch, group_of(live.id()), raft::LogIndex(1), last);
    disk.store.write(batch, storage::Sync::kYes);
  }

  Disk disk;
  shard::Shard live;
  raft::LogIndex last;
  bool is_led = true;
  bool is_up = true;
  BackupHolder holder;
};

class SpreadBackupTest : public testing::Test, public BackupGatherer::Port {
 public:
  [[nodiscard]] Instant now() const override { return now_; }
  [[nodiscard]] std::vector<BackupGatherer::Holder> holders() const override { return holders_; }
  std::map<NodeId, std::string> ask(std::span<const BackupGatherer::Holder> nodes,
                                    const std::string& question, Duration patience) override {
    std::map<NodeId, std::string> answers;
    for (const BackupGatherer::Holder& one : nodes) {
      const BackupQuestion asked = decode_question(question).value();
      before_answer_(asked);
      if (one.id == kDyingHolder) {
        if (asked.kind <= BackupQuestion::Kind::kFollow) {
          answers[one.id] = std::string("\1\0\0\0\1\0\2", 7);
        }
      } else if (HoldingNode& node = nodes_[one.id.value() - 1]; node.is_up) {
        answers[one.id] = node.holder.answer(question, now_);
      }
    }
    if (const Duration silence = std::exchange(silence_, {}); silence > Duration()) {
      now_ += std::min(silence, patience);
      answers.clear();
    }
    if (loses_answers_ && nodes.size() == 1 && random_() % 3 == 0) {
      answers.clear();
    }
    return answers;
  }
  [[nodiscard]] Result<void> wait(Duration time) override {
    now_ += time;
    return {};
  }

 protected:
  SpreadBackupTest() {
    for (std::uint16_t shard = 0; shard < kSpreadShards; ++shard) {
      nodes_.emplace_back(ShardId(shard), now_);
    }
    for (std::size_t client = 0; client < kSpreadClients; ++client) {
      home(client).commit(records::Open{.client_id = std::to_string(client),
                                        .attachment = records::Attachment(1),
                                        .connection = records::ConnectionNumber(client + 1),
                                        .expiry_interval_seconds = 100,
                                        .receive_maximum = 2,
                                        .queue_messages_max = 10'000,
                                        .queue_bytes_max = 1U << 30U});
      home(client).commit(
          records::Subscribe{owned(client), {{"t", {.qos = mqtt::Qos::kExactlyOnce}}}});
    }
  }

  static ShardId place(std::string_view name, std::uint16_t count) {
    return ShardId(static_cast<std::uint16_t>(session::hash_of({}, {}, name) % count));
  }
  HoldingNode& home(std::size_t client) {
    return nodes_[place(std::to_string(client), kSpreadShards).value()];
  }
  records::Owned owned(std::size_t client) {
    const auto* found = home(client).live.sessions().find(TenantId(), std::to_string(client));
    return {found->number, found->row.epoch};
  }

  void publish(records::MessageRecord message, std::optional<ShardId> retained = {}) {
    message.topic = mqtt::TopicName::from_checked("t");
    const std::size_t client = random_() % kSpreadClients;
    home(client).commit(records::Qos2Receive{
        owned(client),
        mqtt::PacketId(++published_),
        std::string(records::shared_record(message).view()),
        {.shards = {ShardId(0), ShardId(1), ShardId(2)}, .retained = retained}});
  }

  // Publishes a message, and lets some lanes make a step.
  void work() {
    publish({});
    for (int step = 0; step < 12; ++step) {
      HoldingNode& from = nodes_[random_() % kSpreadShards];
      HoldingNode& to = nodes_[random_() % kSpreadShards];
      const records::LaneId lane = records::lane_of(from.live.id());
      const records::LaneSequence taken = to.live.lanes().last(lane).value();
      if (const auto* row = from.live.outboxes().find(to.live.id(), records::after(taken))) {
        to.commit(records::PublishBatch{lane, records::after(taken), row->message});
      } else if (from.live.outboxes().waits(to.live.id(), taken)) {
        from.commit(records::OutboxDone{to.live.id(), taken});
      }
    }
  }

  Result<void> back_up_into(Disk& disk) {
    BackupGatherer gatherer(*this, 7, kSpreadShards);
    if (auto prepared = gatherer.prepare(); !prepared) {
      return prepared;
    }
    BackupIntake intake(disk.store, disk.markers, kSpreadHeader);
    BackupParser parser;
    parser.add(as_bytes(kSecondFormatFirstLine));
    auto record = gatherer.next();
    for (; record && *record; record = gatherer.next()) {
      parser.add(**record);
      EXPECT_TRUE(intake.take(parser.next().value().value()));
    }
    return record ? intake.finish({}, {}) : fail(record.error());
  }

  static bool is_consistent(const Disk& disk) {
    BackupSource source(disk.store, kSpreadHeader, {});
    while (!source.has_read_all() && source.read_shard()) {
    }
    return source.has_read_all() && source.is_consistent();
  }

  static std::deque<ShardReplay> divided(Disk& disk) {
    EXPECT_TRUE(multiply_shards(disk.store, disk.markers, kSpreadHeader, kDividedShards, {}));
    std::deque<ShardReplay> all;
    for (std::uint16_t number = 0; number < kDividedShards; ++number) {
      const shard::ShardSetup setup{
          .shard = ShardId(number), .is_clustered = true, .shard_count = kDividedShards};
      EXPECT_TRUE(all.emplace_back(disk.store, setup).load());
    }
    return all;
  }

  // All clients must have the same messages, and at least `owed`.
  static void expect_messages(std::deque<ShardReplay>& shards, std::size_t owed) {
    std::set<std::size_t> counts;
    for (std::size_t client = 0; client < kSpreadClients; ++client) {
      const std::string name = std::to_string(client);
      const auto* found =
          shards[place(name, kDividedShards).value()].shard().sessions().find(TenantId(), name);
      ASSERT_NE(found, nullptr);
      counts.insert(found->window.size() + found->queue.size());
    }
    EXPECT_EQ(counts.size(), 1U);
    EXPECT_GE(*counts.begin(), owed);
  }

  void expect_whole_backup() {
    const std::size_t owed = published_;
    Disk restored;
    ASSERT_TRUE(back_up_into(restored));
    EXPECT_TRUE(is_consistent(restored));
    auto shards = divided(restored);
    expect_messages(shards, owed);
    EXPECT_EQ(nodes_[0].holder.backups(), 0U);
  }

  void expect_failure(std::string_view words) {
    Disk restored;
    const auto made = back_up_into(restored);
    ASSERT_FALSE(made);
    EXPECT_NE(made.error().text.find(words), std::string::npos) << made.error().text;
  }

  Instant now_;
  std::minstd_rand random_;
  std::deque<HoldingNode> nodes_;
  std::uint16_t published_ = 0;
  std::vector<BackupGatherer::Holder> holders_{
      {NodeId(1), "one"}, {NodeId(2), "two"}, {NodeId(3), "three"}};
  bool loses_answers_ = false;
  Duration silence_{};  // The next call gets no answer, and its streams break after this time.
  std::function<void(const BackupQuestion&)> before_answer_ = [](const BackupQuestion&) {};
};

TEST_F(SpreadBackupTest, cannot_be_made_of_one_view_of_each_node) {
  std::vector<std::unique_ptr<storage::Reader>> views;
  BackupSource source(nodes_[0].disk.store, kSpreadHeader, {});
  for (HoldingNode& node : nodes_) {
    work();
    work();
    ASSERT_TRUE(source.read_shard(*views.emplace_back(node.disk.store.snapshot()), node.last));
  }
  EXPECT_FALSE(source.is_consistent());
}

TEST_F(SpreadBackupTest, is_consistent_at_the_first_attempt_although_no_shard_waits) {
  int first_views = 0;
  before_answer_ = [&](const BackupQuestion& question) {
    first_views += question.kind == BackupQuestion::Kind::kBegin ? 1 : 0;
    if (question.kind <= BackupQuestion::Kind::kFollow) {
      work();
      work();
    }
  };
  for (int round = 1; round <= 8; ++round) {
    expect_whole_backup();
    EXPECT_EQ(first_views, round * kSpreadShards);
    nodes_[random_() % kSpreadShards].save_and_drop_log();
  }
}

TEST_F(SpreadBackupTest, begins_again_if_a_log_is_shortened_between_two_views) {
  int times = 4;
  before_answer_ = [&](const BackupQuestion& question) {
    if (question.kind == BackupQuestion::Kind::kFollow && times-- > 0) {
      work();
      std::ranges::for_each(nodes_, &HoldingNode::save_and_drop_log);
    }
  };
  expect_whole_backup();
  EXPECT_LT(times, -3);
}

TEST_F(SpreadBackupTest, repeats_questions_for_the_parts_of_a_long_answer) {
  publish({.payload = Bytes(2 * kBackupPartBytesMax)});
  loses_answers_ = true;
  expect_whole_backup();
}

TEST_F(SpreadBackupTest, soon_repeats_a_question_whose_answer_is_lost_without_notice) {
  for (const auto kind : {BackupQuestion::Kind::kLanes, BackupQuestion::Kind::kChunk}) {
    bool loses = true;
    before_answer_ = [&](const BackupQuestion& question) {
      silence_ = question.kind == kind && std::exchange(loses, false) ? Duration::max() : silence_;
    };
    const Instant began = now_;
    expect_whole_backup();
    EXPECT_LT(now_ - began, std::chrono::seconds(6));
  }
}

TEST_F(SpreadBackupTest, repeats_a_question_if_the_streams_break_after_a_long_wait) {
  std::deque<Duration> silences{Duration::max(), std::chrono::seconds(8)};
  before_answer_ = [&](const BackupQuestion& question) {
    if (question.kind == BackupQuestion::Kind::kOpen && !silences.empty()) {
      silence_ = silences.front();
      silences.pop_front();
    }
  };
  expect_whole_backup();
}

TEST_F(SpreadBackupTest, asks_a_silent_holder_a_few_times_and_fails_after_five_minutes) {
  int times = 0;
  before_answer_ = [&](const BackupQuestion& question) {
    if (question.kind == BackupQuestion::Kind::kOpen) {
      silence_ = Duration::max();
      ++times;
    }
  };
  expect_failure("one cannot give shard 0: it no longer answers");
  EXPECT_EQ(now_ - Instant(), std::chrono::minutes(5));
  EXPECT_EQ(times, 6);
}

TEST_F(SpreadBackupTest, waits_only_once_for_a_holder_that_has_died_with_many_shards) {
  holders_.insert(holders_.begin(), {kDyingHolder, "dying"});
  expect_whole_backup();
  EXPECT_LT(now_ - Instant(), std::chrono::seconds(6));
}

TEST_F(SpreadBackupTest, fails_and_names_the_shards_without_a_current_replica) {
  nodes_[0].is_up = false;
  nodes_[2].is_led = false;
  expect_failure("shards 0, 2: there is no majority");
}

TEST_F(SpreadBackupTest, fails_if_a_holder_is_lost_which_then_drops_its_views) {
  before_answer_ = [&](const BackupQuestion& question) {
    nodes_[1].is_up = question.kind < BackupQuestion::Kind::kChunk;
  };
  expect_failure("two cannot give shard 1");
  nodes_[1].holder.expire(now_);
  EXPECT_EQ(nodes_[1].holder.backups(), 1U);
  nodes_[1].holder.expire(now_ + BackupHolder::kPatience);
  EXPECT_EQ(nodes_[1].holder.backups(), 0U);
}

TEST_F(SpreadBackupTest, has_holders_that_refuse_wrong_questions_and_bound_their_backups) {
  using enum BackupQuestion::Kind;
  BackupHolder& holder = nodes_[0].holder;
  std::uint64_t serial = 0;
  const auto refuses = [&](BackupQuestion question) {
    question.serial = ++serial;
    now_ += std::chrono::seconds(1);
    return holder.answer(encode_question(question), now_).front() ==
           static_cast<char>(BackupAnswerKind::kError);
  };
  EXPECT_FALSE(refuses({kBegin}) || refuses({kFollow}));
  for (const BackupQuestion& wrong : std::vector<BackupQuestion>{{kLanes, ShardId(1)},
                                                                 {kOpen, ShardId(0), 999},
                                                                 {kChunk},
                                                                 {kPiece},
                                                                 {BackupQuestion::Kind{99}}}) {
    EXPECT_TRUE(refuses(wrong));
  }
  for (std::uint64_t id = 1; id <= BackupHolder::kBackupsMax; ++id) {
    EXPECT_FALSE(refuses({.kind = kBegin, .backup = id}));
  }
  EXPECT_TRUE(refuses({kKeep}));
}

TEST_F(SpreadBackupTest, is_divided_so_that_bodies_and_payloads_end_with_their_last_use) {
  const ByteView payload = as_bytes("firmware");
  const records::PayloadRef ref{.size = 8, .checksum = crc32c(payload)};
  storage::Batch batch;
  ASSERT_TRUE(shard::PayloadWriter().add(ref, payload, batch));
  Bytes reference;
  records::append_ref(reference, ref);
  for (HoldingNode& node : nodes_) {
    node.disk.store.write(batch, storage::Sync::kYes);
    work();
    publish({.payload = reference, .is_ref = true}, place("t", kSpreadShards));
  }
  Disk restored;
  ASSERT_TRUE(back_up_into(restored));
  EXPECT_TRUE(shard::check_payload(restored.store, ref));
  auto shards = divided(restored);
  expect_messages(shards, published_);
  for (ShardReplay& one : shards) {
    const std::size_t retained = one.shard().id() == place("t", kDividedShards) ? 1 : 0;
    const std::size_t queued = one.shard().sessions().size() > 0 ? kSpreadShards : 0;
    EXPECT_EQ(one.shard().payloads().all().size(), retained + queued);
    ASSERT_TRUE(one.apply_new({.time = records::from_milliseconds(200'000)}));  // All expire.
    restored.store.write(one.flush(), storage::Sync::kYes);
  }
  const auto left = restored.store.scan(storage::Table::kMessage, {});
  EXPECT_TRUE(left->next().value()) << "the retained message uses its payload";
  EXPECT_FALSE(left->next().value());
}

TEST_F(SpreadBackupTest, is_not_divided_by_the_id_of_another_cluster) {
  Disk restored;
  ASSERT_TRUE(back_up_into(restored));
  BackupHeader other = kSpreadHeader;
  other.cluster.back() = std::byte{1};
  EXPECT_FALSE(multiply_shards(restored.store, restored.markers, other, kDividedShards, {}));
}

}  // namespace
}  // namespace godwit::shard_server
