#include "tests/sim/cluster/features/backup.h"

#include <algorithm>
#include <map>
#include <span>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "broker/shard_server/backup/backup_gatherer.h"
#include "broker/shard_server/backup/backup_holder.h"
#include "broker/shard_server/backup/backup_intake.h"
#include "broker/shard_server/backup/backup_source.h"
#include "broker/shard_server/members/store_conversion.h"
#include "tests/sim/cluster/features/client_wire.h"
#include "tests/sim/cluster/features/grants.h"
#include "tests/testkit/world_shards.h"

namespace godwit::cluster_sim {
namespace {

constexpr Duration kSimBackupPatience = std::chrono::seconds(15);
constexpr int kSimBackupViewsMax = 10;
constexpr HashKey kSimBackupHashKey{5, 6};

// A simulated clock stands still within a step, so a lease of this instant may be from before.
Instant backup_instant_of(const testkit::FrontWorld& node) { return node.now() + Duration(1); }

bool gathers_backups(testkit::FrontWorld& node) {
  shard_server::ShardServer& server = node.shards().server();
  if (!server.shards().identity().is_clustered) {
    return false;
  }
  const auto& state = server.members().membership().record().state;
  return state && state->is_spread();
}

shard_server::StoreView backup_view_of(testkit::FrontWorld& node, const shard_server::Disk& disk) {
  shard_server::ShardServer& server = node.shards().server();
  shard_server::StoreView view{disk.store.snapshot()};
  for (std::uint16_t number = 0; number < disk.shards; ++number) {
    const ShardId id(number);
    const shard_server::LocalShard* local = server.shards().current(id);
    if (local != nullptr && local->replica->applied() <= server.shards().core(id).log().durable()) {
      view.replicas.push_back({id, local->replica->applied(), server.members().has_all_until(id)});
    }
  }
  node.shards().wake();
  return view;
}

Result<void> read_backup_shards(shard_server::BackupSource& source) {
  while (!source.has_read_all()) {
    if (auto done = source.read_shard(); !done) {
      return done;
    }
  }
  return {};
}

template <class Source>
Result<Bytes> with_backup_records(Bytes file, Source& source) {
  while (true) {
    const auto record = source.next();
    if (!record) {
      return fail(record.error());
    }
    if (!*record) {
      return file;
    }
    append(file, **record);
  }
}

}  // namespace

// --- from several nodes --------------------------------------------------------------------------

// A BackupGatherer blocks in its port, but it is pure. So each step runs a new one, which gets the
// recorded results of the earlier calls. From the first call that has to wait, all calls fail.
class SimBackup::Gathering final : public shard_server::BackupGatherer::Port {
 public:
  using Holder = shard_server::BackupGatherer::Holder;

  explicit Gathering(const SimBackup& backup) : backup_(backup), nodes_(backup.nodes_) {
    end_call();
  }

  // The file is empty while the gatherer has to go on.
  [[nodiscard]] Result<Bytes> run() {
    if (own().now() < sleeps_until_) {
      return Bytes();
    }
    call_ = 0;
    is_suspended_ = false;
    shard_server::BackupGatherer gatherer(*this, 1, backup_.header_.shard_count);
    Result<Bytes> file = gather(gatherer);
    if (std::exchange(is_suspended_, true)) {  // The holders must not hear of this gatherer's end.
      return Bytes();
    }
    return file;
  }
  void forget(std::size_t place) { holders_.erase(place); }

  [[nodiscard]] Instant now() const override { return calls_[call_].ended; }
  [[nodiscard]] std::vector<Holder> holders() const override { return calls_[call_].members; }

  // One node is asked in each step, so that the views are from different moments. The pieces of
  // payloads are too many for that.
  std::map<NodeId, std::string> ask(std::span<const Holder> nodes, const std::string& question,
                                    Duration /*patience*/) override {
    while (is_new_call() && asked_ < nodes.size()) {
      ask_one(nodes[asked_++], question);
      is_suspended_ = !shard_server::decode_question(question).value().payload.has_value();
    }
    if (is_suspended_) {
      return {};
    }
    if (is_new_call()) {
      end_call();
    }
    return calls_[++call_].answers;
  }

  // The pauses grow, which keeps the recording short.
  [[nodiscard]] Result<void> wait(Duration time) override {
    if (is_new_call()) {
      sleeps_until_ = now() + time + (now() - backup_.began_) / 16;
      is_suspended_ = own().now() < sleeps_until_;
    }
    if (is_suspended_) {
      return fail(Error{"suspended"});
    }
    if (is_new_call()) {
      end_call();
    }
    ++call_;
    return {};
  }

 private:
  struct Call {
    Instant ended;
    std::vector<Holder> members;
    std::map<NodeId, std::string> answers;
  };

  [[nodiscard]] testkit::FrontWorld& own() const { return *nodes_.node(backup_.place_); }
  [[nodiscard]] bool is_new_call() const { return !is_suspended_ && call_ + 1 == calls_.size(); }

  [[nodiscard]] Result<Bytes> gather(shard_server::BackupGatherer& gatherer) const {
    if (const auto prepared = gatherer.prepare(); !prepared) {
      return fail(prepared.error());
    }
    return with_backup_records(
        shard_server::begin_backup(backup_.header_, {}, shard_server::kSecondFormatFirstLine),
        gatherer);
  }

  void end_call() {
    const auto& record = own().shards().server().members().membership().record();
    std::vector<membership::Node> members = record.state.value_or(membership::State()).nodes;
    std::ranges::sort(members, {}, [&](const membership::Node& one) {
      return std::tuple(one.id != record.node, one.is_retiring, one.id.value());
    });
    calls_.push_back({own().now(), {}, std::exchange(answers_, {})});
    for (const membership::Node& one : members) {
      calls_.back().members.push_back({one.id, one.address});
    }
    asked_ = 0;
  }

  void ask_one(const Holder& whom, const std::string& question) {
    const std::size_t from = backup_.place_;
    for (std::size_t place = 0; place < nodes_.places; ++place) {
      testkit::FrontWorld* other = nodes_.node(place);
      if (other == nullptr || other->shards().server().shards().identity().node != whom.id ||
          (place != from && !nodes_.reaches(from, place))) {
        continue;
      }
      const auto take_view = [this, other, place] {
        return backup_view_of(*other, nodes_.disk(place));
      };
      const auto held =
          holders_.try_emplace(place, take_view, backup_.header_.shard_count, kSimBackupHashKey);
      std::string answer = held.first->second.answer(question, backup_instant_of(*other));
      if (place == from || nodes_.reaches(place, from)) {
        answers_[whom.id] = std::move(answer);
      }
    }
  }

  const SimBackup& backup_;
  const BackupNodes& nodes_;
  std::map<std::size_t, shard_server::BackupHolder> holders_;  // The key is the place.
  std::vector<Call> calls_;  // The first stands for the beginning.
  std::size_t call_ = 0;     // The present gatherer has come so far.
  bool is_suspended_ = false;
  // These fields belong to the call that has not ended.
  std::size_t asked_ = 0;
  std::map<NodeId, std::string> answers_;
  Instant sleeps_until_ = Instant::min();
};

// --- taking --------------------------------------------------------------------------------------

SimBackup::SimBackup(BackupNodes nodes, std::size_t place)
    : nodes_(std::move(nodes)), place_(place) {
  testkit::FrontWorld* node = nodes_.node(place);
  if (node == nullptr || nodes_.disk(place).is_edge || node->shards().kit().misfit()) {
    failure_ = "no storage node runs there";
    return;
  }
  const shard_server::ServerIdentity& identity = node->shards().server().shards().identity();
  began_ = backup_instant_of(*node);
  wall_ahead_ = nodes_.disk(place).wall_ahead;
  header_.shard_count = identity.shard_count;
  header_.is_clustered = identity.is_clustered;
  header_.made_at_ms = header_.node_time_ms =
      records::to_milliseconds(identity.wall_at_start) +
      static_cast<std::uint64_t>((began_ - identity.started) / std::chrono::milliseconds(1));
  if (gathers_backups(*node)) {
    gathering_ = std::make_unique<Gathering>(*this);
  }
}

SimBackup::~SimBackup() = default;

void SimBackup::step() {
  if (is_over()) {
    return;
  }
  testkit::FrontWorld* node = nodes_.node(place_);
  if (node == nullptr || node->now() >= began_ + kSimBackupPatience) {
    end(fail(Error{node == nullptr ? "its node stands still" : "it takes too long"}));
  } else if (gathering_) {
    if (Result<Bytes> file = gathering_->run(); !file || !file->empty()) {
      end(std::move(file));
    }
  } else if (gathers_backups(*node)) {
    end(fail(Error{"the cluster has just been spread"}));
  } else {
    read_own_store(backup_instant_of(*node));
  }
}

void SimBackup::process_ended(std::size_t place) {
  if (place == place_ && !is_over()) {
    end(fail(Error{"its node has ended"}));
  } else if (gathering_) {
    gathering_->forget(place);
  }
}

void SimBackup::end(Result<Bytes> outcome) {
  if (outcome) {
    file_ = std::move(*outcome);
  } else {
    failure_ = outcome.error().text;
  }
  gathering_.reset();
  view_.reset();
}

std::optional<SimBackup::Positions> SimBackup::applied_after(Instant until) const {
  Positions applied;
  if (!header_.is_clustered) {
    return applied;
  }
  shard_server::ShardServer& server = nodes_.node(place_)->shards().server();
  for (const shard_server::LocalShard& local : std::as_const(server).shards()) {
    if (server.members().has_all_until(local.id) >= until) {
      applied.push_back({server.shards().core(local.id).term(), local.replica->applied()});
    }
  }
  return applied.size() == header_.shard_count ? std::optional(applied) : std::nullopt;
}

void SimBackup::read_own_store(Instant now) {
  if (!before_) {
    before_ = applied_after(began_);
  }
  if (before_ && !view_) {
    view_ = nodes_.disk(place_).store.snapshot();
    viewed_ = now;
    return;
  }
  const std::optional<Positions> after = before_ ? applied_after(viewed_) : std::nullopt;
  if (!after) {
    return;
  }
  const std::unique_ptr<storage::Reader> rows = std::move(view_);
  shard_server::BackupSource source(*rows, header_, kSimBackupHashKey);
  if (const auto done = read_backup_shards(source); !done) {
    end(fail(done.error()));
  } else if (source.lies_between(*before_, *after) && source.is_consistent()) {
    end(with_backup_records(source.begin({}), source));
  } else if (++views_ == kSimBackupViewsMax) {
    end(fail(Error{"no view of the store fits"}));
  }
}

// --- restoring -----------------------------------------------------------------------------------

namespace {

void restore_needs(bool holds, std::string_view otherwise) {
  if (!holds) {
    throw std::runtime_error(std::string("the restored backup: ").append(otherwise));
  }
}

template <class Value>
void restore_needs(const Result<Value>& result) {
  if (!result) {
    restore_needs(false, result.error().text);
  }
}

void restore_for_single_node(ByteView file, const shard_server::BackupHeader& header,
                             HashKey placement_key, shard_server::Disk& disk) {
  shard_server::BackupParser parser;
  parser.add(file);
  auto record = parser.next();
  restore_needs(record && *record && shard_server::read_backup_header((*record)->body) == header,
                "its header is wrong");
  shard_server::BackupIntake intake(disk.store, disk.markers, header);
  for (record = parser.next(); record && *record; record = parser.next()) {
    restore_needs(intake.take(**record));
  }
  restore_needs(record);
  const records::ShardTime made = records::from_milliseconds(header.node_time_ms);
  restore_needs(intake.finish(made, kSimBackupHashKey));
  // The start of a node would wait for ever at a gap in a lane.
  shard_server::BackupSource restored(disk.store, header, kSimBackupHashKey);
  restore_needs(read_backup_shards(restored));
  restore_needs(restored.is_consistent(), "its shards do not fit each other");
  if (header.is_clustered) {
    const shard::ModeChange change{
        .time = made, .placement_key = placement_key, .shard_count = header.shard_count};
    restore_needs(
        shard_server::convert_store(disk.store, disk.markers, {change, kSimBackupHashKey}));
  }
}

// This client of the restored node resumes a session, or else reads the retained messages.
class RestoredReader final : public client::ClientEvents {
 public:
  RestoredReader(testkit::FrontWorld& node, std::vector<SimBackup::Restored>& got,
                 std::string_view client_id, bool resumes)
      : node_(node),
        got_(got),
        resumes_(resumes),
        client_(client::ClientSettings{.client_id = std::string(client_id),
                                       .clean_start = !resumes,
                                       .session_expiry_seconds = resumes ? 3600U : 0U,
                                       .adopts_session = resumes,
                                       .keep_alive_seconds = 0}) {}

  // Reads until nothing has come for a second.
  void run() {
    constexpr int kRoundsMax = 1'000;
    constexpr int kQuietRounds = 20;
    ClientWire wire(node_.open(), client_, *this);
    client_.connect(node_.now());
    for (int rounds = 0, quiet = 0; quiet < kQuietRounds; ++rounds) {
      restore_needs(rounds < kRoundsMax, is_served_ ? "its messages never end" : "it is silent");
      wire.write(node_.now());
      node_.advance(std::chrono::milliseconds(50));
      quiet = wire.read(node_.now()) || !is_served_ ? 0 : quiet + 1;
    }
  }

 private:
  void connected(const client::Connected& answer) override {
    restore_needs(answer.session_present == resumes_,
                  "it lacks the session " + client_.client_id());
    is_served_ = resumes_;
    if (!resumes_) {
      const mqtt::FilterRequest request{mqtt::TopicFilter::from_checked("kept/#"),
                                        {.qos = mqtt::Qos::kExactlyOnce}};
      restore_needs(client_.subscribe({&request, 1}, 0, node_.now()).has_value(), "no SUBSCRIBE");
    }
  }
  void subscribed(mqtt::PacketId /*id*/, ByteView codes) override {
    is_served_ = !mqtt::is_error(static_cast<mqtt::ReasonCode>(codes.front()));
    restore_needs(is_served_, "it refuses kept/#");
  }
  void message(const mqtt::Publish& one) override {
    if (resumes_ || one.retain) {
      got_.push_back(
          {std::string(one.topic.text()), std::string(as_text(one.payload)), one.qos, !resumes_});
    }
  }
  void refused(const client::Refusal& refusal) override { give_up(refusal.reason, refusal.text); }
  void disconnected(const client::Ending& ending) override { give_up(ending.reason, ending.text); }
  void published(mqtt::PacketId /*id*/, mqtt::ReasonCode /*reason*/) override {}
  void discarded(mqtt::PacketId /*id*/) override {}
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*codes*/) override {}

  void give_up(mqtt::ReasonCode reason, std::string_view text) const {
    std::string why = "the connection of " + client_.client_id() + " ends with ";
    restore_needs(false, why.append(mqtt::reason_code_name(reason)).append(" ").append(text));
  }

  testkit::FrontWorld& node_;
  std::vector<SimBackup::Restored>& got_;
  const bool resumes_;
  client::Client client_;
  bool is_served_ = false;
};

}  // namespace

std::vector<SimBackup::Restored> SimBackup::restore_and_read(std::string_view client_id) {
  restore_needs(is_taken(), "it was never taken");
  shard_server::Disk disk;
  disk.shards = header_.shard_count;
  disk.wall_ahead = wall_ahead_;
  restore_for_single_node(file_, header_, nodes_.placement_key, disk);
  // The life names the lanes of the process, so no process in the backup may have had it.
  const testkit::WorldProcess process{.disk = disk, .life = UINT8_MAX, .begins = began_};
  testkit::WorldOptions options{.placement_key = nodes_.placement_key};
  options.policy = sim_policy("");
  options.process = &process;
  testkit::FrontWorld node(options);
  std::vector<Restored> got;
  RestoredReader(node, got, client_id, true).run();
  RestoredReader(node, got, "restored-reader", false).run();
  return got;
}

}  // namespace godwit::cluster_sim
