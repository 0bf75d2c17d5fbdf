#include "tests/testkit/node_kit.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "broker/records/message_record.h"
#include "broker/shard_server/driver_options.h"
#include "broker/shard_server/payloads/whole_records.h"

namespace godwit::shard_server {
namespace {

constexpr std::uint64_t kWallAtStart = 1'700'000'000'000;

template <class Item>
void move_behind(std::vector<Item>& to, std::vector<Item>& items) {
  to.insert(to.end(), std::make_move_iterator(items.begin()), std::make_move_iterator(items.end()));
}

// Counts down to the row that cannot be read.
std::optional<storage::StorageError> next_error(Disk& disk) {
  if (disk.unreadable_row && (*disk.unreadable_row)-- == 0) {
    disk.unreadable_row.reset();
    return storage::StorageError{.text = std::string(kUnreadable)};
  }
  return std::nullopt;
}

class FaultyCursor final : public storage::Cursor {
 public:
  FaultyCursor(Disk& disk, std::unique_ptr<storage::Cursor> cursor)
      : disk_(disk), cursor_(std::move(cursor)) {}
  Result<std::optional<storage::Row>, storage::StorageError> next() override {
    if (auto error = next_error(disk_)) {
      return fail(*std::move(error));
    }
    return cursor_->next();
  }

 private:
  Disk& disk_;
  std::unique_ptr<storage::Cursor> cursor_;
};

FoundMember begin_as_edge(Disk& disk, std::uint8_t life) {
  disk.store = {};
  membership::DiskId id = disk.id();
  id.back() = std::byte{life};
  return {.self = {.shape = shape_of(disk.members.size(), disk.shards),
                   .address = address_at(disk.node.value() - 1),
                   .disk = id,
                   .known_level = disk.known_level,
                   .is_edge = true},
          .replicas = std::vector<FoundReplica>(1)};
}

}  // namespace

Result<std::optional<Bytes>, storage::StorageError> FaultyStore::get(storage::Table table,
                                                                     ByteView key) const {
  if (auto error = next_error(disk_)) {
    return fail(*std::move(error));
  }
  return disk_.store.get(table, key);
}

std::unique_ptr<storage::Cursor> FaultyStore::scan(storage::Table table,
                                                   storage::KeyRange range) const {
  return std::make_unique<FaultyCursor>(disk_, disk_.store.scan(table, std::move(range)));
}

const membership::Address& address_at(std::size_t place) {
  static const auto kAll = [] {
    constexpr std::size_t kLetters = 26;
    std::array<membership::Address, kAddresses> all;
    for (std::size_t one = 0; one < all.size(); ++one) {
      all.at(one) = std::string(1 + one / kLetters, static_cast<char>('a' + one % kLetters)) + ":1";
    }
    return all;
  }();
  return kAll.at(place);
}

membership::Shape shape_of(std::size_t seeds, std::uint16_t shards) {
  membership::Shape shape{.groups = shards + 1U};
  for (std::size_t place = 0; place < seeds; ++place) {
    shape.seeds.push_back(address_at(place));
  }
  return shape;
}

membership::DiskId Disk::id() const {
  return {static_cast<std::byte>(node.value()), std::byte{serial}};
}

replica::DriverOptions test_driver_options() {
  replica::DriverOptions options;
  options.log_entries_kept = 4;
  // These options are as in a node.
  options.raft.tells_commits = false;
  options.raft.untold_commits_max = 8;
  options.raft.lost_leader_percent = 60;
  options.snapshots_max = 2;
  return options;
}

ServerLimits limits_of_seed(std::uint64_t seed) {
  const auto workers = static_cast<std::uint16_t>(seed % 2 == 0 ? 1 : 2 + seed / 2 % 2);
  if (seed % 3 != 2) {
    return with_delays({.workers = workers});
  }
  std::mt19937_64 random(seed);
  const auto up_to = [&](std::uint32_t most) {
    return static_cast<std::uint32_t>(1 + random() % most);
  };
  return {.busy_save_factor = static_cast<int>(up_to(5)),
          .ack_delay = std::chrono::milliseconds(up_to(100)),
          .round_entries = up_to(3),
          .round_delay = std::chrono::milliseconds(up_to(40)),
          .slice_sessions_max = up_to(2),
          .large_payload_bytes = up_to(2) == 1 ? up_to(3) : up_to(100),
          .piece_bytes = 50 + up_to(500),
          .payload_sweep_interval = std::chrono::milliseconds(up_to(2) == 1 ? up_to(30) : 1'000),
          .workers = workers};
}

std::string whole(const ShardServer& server, ByteView record) {
  const auto read = whole_record(server.shards().rows(), as_text(record));
  CHECK(read.has_value());
  return std::string(*read);
}

NodeKit::NodeKit(Disk& disk, std::uint8_t life, Instant now, const ServerLimits& limits,
                 std::uint16_t thread_count, const replica::DriverOptions& options)
    : store_(disk),
      disk_level_(disk.level),
      random_(std::uint64_t{disk.node.value()} << 8U | life),
      schedule_(life),
      now_(now) {
  start(disk, life, limits, thread_count, options);
  turn_ = std::make_unique<ShardTurn>(*server_, static_cast<TurnOutput&>(*this), thread_count);
}

void NodeKit::start(Disk& disk, std::uint8_t life, const ServerLimits& limits,
                    std::uint16_t thread_count, const replica::DriverOptions& options) {
  records::LaneId process;
  process.bytes.front() = std::byte{life};
  process.bytes[1] = static_cast<std::byte>(disk.node.value());
  commit_cycle_ = std::make_unique<replica::CommitCycle>(disk.store, disk.markers);
  std::optional<FoundMember> member;
  if (disk.is_clustered()) {
    member = disk.is_edge ? begin_as_edge(disk, life) : find_member(disk);
  }
  server_ = std::make_unique<ShardServer>(
      ServerPorts{store_, *this, *this, probe_, sheet_},
      ServerIdentity{.node = member ? member->record.node : disk.node,
                     .thread_count = thread_count,
                     .process = process,
                     .hash_key = {life, 3},
                     .is_clustered = disk.is_clustered(),
                     .shard_count = disk.shards,
                     .wall_at_start = records::from_milliseconds(
                         kWallAtStart +
                         static_cast<std::uint64_t>((now_.time_since_epoch() + disk.wall_ahead) /
                                                    std::chrono::milliseconds(1))),
                     .started = now_,
                     .level = disk.is_clustered() ? membership::kFirstLevel : disk.level,
                     .is_edge = disk.is_edge},
      limits, options);
  if (misfit_) {
    return;
  }
  std::vector<FoundReplica> shards =
      member ? std::move(member->replicas) : find_shards(disk, *commit_cycle_);
  for (FoundReplica& found : shards) {
    if (found.group == membership::kMetaGroup) {
      server_->members().start(member->self, member->record, found);
      problem_ += disk.may_be_damaged ? "" : found.damage;
      continue;
    }
    auto read = server_->shards().read(found);
    problem_ += disk.may_be_damaged ? "" : found.damage;
    const auto added = read ? server_->add(*std::move(read), std::move(found)) : fail(read.error());
    if (!added) {
      problem_ += added.error().text;
      return;
    }
  }
}

std::vector<FoundReplica> NodeKit::find_shards(Disk& disk, replica::CommitCycle& cycle) {
  std::vector<FoundReplica> shards;
  for (std::uint16_t number = 0; number < disk.shards; ++number) {
    FoundReplica found{.group = group_of(ShardId(number)),
                       .id = raft::ReplicaId(disk.node.value()),
                       .generation = 0};
    if (auto recovery = replica::recover(disk.store, disk.markers, found.group).value()) {
      problem_ += recovery->damage;
      cycle.add(found.group, *recovery);
      found.id = recovery->replica;
      found.recovered = recovery->recovered;
      found.generation = recovery->state.generation;
    } else {
      found.recovered.applied.configuration = membership::first_configuration(disk.members.size());
      cycle.create(found.group, found.id, found.recovered.applied.configuration);
    }
    shards.push_back(std::move(found));
  }
  return shards;
}

std::optional<FoundMember> NodeKit::find_member(Disk& disk) {
  if (disk.store.size_bytes() == 0) {
    disk.level = membership::kFirstLevel;  // An empty member has promised nothing.
  }
  MemberStart start{.self = {.shape = shape_of(disk.members.size(), disk.shards),
                             .address = address_at(disk.node.value() - 1),
                             .disk = disk.id(),
                             .zone = disk.zone,
                             .patience = kGoneAfter,
                             .known_level = disk.known_level,
                             .store_level = disk.level,
                             .edge_patience = kEdgeGoneAfter},
                    .has_lost_writes = std::exchange(disk.has_lost_writes, false)};
  start.self.recopy_patience = disk.recopy_after;
  start.self.may_found = disk.may_found;
  start.self.started_at = kWallAtStart / 1'000 +
                          static_cast<std::uint64_t>((now_.time_since_epoch() + disk.wall_ahead) /
                                                     std::chrono::seconds(1));
  if (disk.serial == 0 && disk.store.size_bytes() == 0) {
    replica::CommitCycle earlier(disk.store, disk.markers);
    static_cast<void>(find_shards(disk, earlier));
    for (const NodeId node : disk.members) {
      start.known_disks[node] = Disk{.node = node, .serial = 0}.id();
    }
  }
  auto found = open_member(disk.store, disk.markers, *commit_cycle_, start);
  if (!found) {
    misfit_ = found.error();
    return std::nullopt;
  }
  at_start_ = progress_at_start(found->record, found->replicas);
  return *std::move(found);
}

void NodeKit::take_finished() {
  for (const Finished& one : std::exchange(finished_, {})) {
    server_->finish(one);
  }
}

void NodeKit::turn() {
  take_finished();
  server_->begin_turn();
  interleave_workers();
  turn_->end();
}

// Whatever reaches a shard for a change makes it busy, which shows what a job has touched.
void NodeKit::interleave_workers() {
  Workers& workers = server_->workers();
  std::vector<Workers::Job> jobs = workers.jobs();
  if (jobs.empty()) {
    return;
  }
  BusyShards& busy = server_->shards().busy();
  const BusyShards before = busy;
  std::shuffle(jobs.begin(), jobs.end(), schedule_);
  for (const Workers::Job& job : jobs) {
    busy.for_each({}, [&](ShardId shard) { busy.rest(shard, kNever); });
    workers.work(schedule_() % workers.count(), job);
    busy.for_each({}, [&](ShardId shard) {
      CHECK(shard == job.shard || message_time_ > Duration::zero());  // A slow clock reads all.
    });
  }
  busy = before;
}

void NodeKit::turn_alone() {
  take_finished();
  server_->turn();
  write(server_->take_work());
}

void NodeKit::write(std::vector<replica::CommitWork> work) {
  disk_level_ = std::max(disk_level_, server_->members().level_to_mark());
  move_behind(gathered_, work);
}

void NodeKit::read(std::vector<RowRead> reads) {
  for (RowRead& one : reads) {
    read_row(store_, one);
  }
  server_->values().finish(std::move(reads));
}

void NodeKit::send(ToPeers to_peers) {
  for (auto& [node, frame] : to_peers.frames) {
    move_behind(to_peers_.frames[node].messages, frame.messages);
  }
  if (to_peers.acquaintances) {
    to_peers_.acquaintances = std::move(to_peers.acquaintances);
  }
  move_behind(to_peers_.reports, to_peers.reports);
  move_behind(to_peers_.peer_batches, to_peers.peer_batches);
  move_behind(to_peers_.snapshots, to_peers.snapshots);
  move_behind(to_peers_.taken, to_peers.taken);
}

void NodeKit::answer(ThreadIndex front, std::vector<Answer>& answers) {
  for (Answer& one : answers) {
    answers_.push_back({front, std::move(one)});
  }
}

// A shard server refuses some requests at once, and a test need not run a turn to see that.
std::vector<Answers::One> NodeKit::answers() {
  Answers since_turn = server_->take_answers();
  turn_->apply_routes(since_turn);
  move_behind(answers_, since_turn.all);
  return std::exchange(answers_, {});
}

Instant NodeKit::now() const {
  for (std::uint16_t shard = 0; shard < kShards && message_time_ > Duration::zero(); ++shard) {
    const std::int64_t queued =
        server_->shards().replica(ShardId(shard)).shard().sessions().queued().messages;
    time_spent_ += message_time_ * std::abs(queued - std::exchange(queued_.at(shard), queued));
  }
  return now_ + time_spent_;
}

Duration NodeKit::take_time_spent() {
  now_ = now();
  return std::exchange(time_spent_, {});
}

void NodeKit::cycle() {
  const std::vector<replica::CommitWork> works = std::exchange(gathered_, {});
  syncs_ += replica::wants_sync(works) ? 1U : 0U;
  commit_cycle_->run(works);
  for (const replica::CommitWork& work : works) {
    finished_.push_back(finished(work));
    if (work.creation) {
      created_.insert(created_.end(), work.creation->replicas.begin(),
                      work.creation->replicas.end());
    }
  }
}

void NodeKit::cycle_without_markers(Disk& disk) {
  replica::CommitWork last{};
  for (replica::CommitWork& work : gathered_) {
    if (work.creation) {
      last.creation = std::exchange(work.creation, std::nullopt);
    }
  }
  cycle();
  const storage::MemoryMarkerStore before = disk.markers;
  gathered_.push_back(std::move(last));
  cycle();
  disk.markers = before;
}

const replica::Creation* NodeKit::creation() const {
  for (const replica::CommitWork& work : gathered_) {
    if (work.creation) {
      return &*work.creation;
    }
  }
  return nullptr;
}

std::vector<Answers::One> NodeKit::round() {
  turn();
  cycle();
  turn();
  pass(std::chrono::milliseconds(1));
  return answers();
}

bool NodeKit::may_end() {
  says_farewell_ = says_farewell_ || server_->is_idle();
  return says_farewell_ && server_->say_farewell();
}

void NodeKit::settle() {
  for (int round_number = 0; round_number < 10; ++round_number) {
    turn();
    cycle();
    pass(std::chrono::milliseconds(1));
  }
  turn();
}

std::string make_record(std::string_view topic, std::string_view payload, mqtt::Qos qos,
                        std::optional<std::chrono::milliseconds> lifetime) {
  Bytes bytes;
  records::append_record(bytes, {.topic = mqtt::TopicName::from_checked(topic),
                                 .payload = as_bytes(payload),
                                 .qos = qos,
                                 .lifetime = lifetime});
  return std::string(as_text(bytes));
}

std::string payload_of(std::string_view record) {
  BigEndianReader reader(as_bytes(record));
  return std::string(as_text(records::take_record(reader).value().payload));
}

}  // namespace godwit::shard_server
