#include "broker/node/store/node_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>

#include "broker/access/crypto/kernel_random.h"
#include "broker/node/store/peer_disks.h"
#include "broker/node/store/stored_shards.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/store_conversion.h"
#include "cluster/replica/disk/end_marker.h"

namespace godwit::node {
namespace {

namespace rocks = storage::rocks;

// Once in this many calls, `look` also reads statistics, tidies the store and restores the ballast.
constexpr std::uint32_t kLooksPerStats = 10;

static_assert(rocks::kFirstFormat == membership::kFirstLevel &&
              rocks::kNewestFormat == membership::kNewestLevel);

std::unexpected<Problems> refuse_store(std::string text) {
  return fail(Problems{Error{std::move(text)}});
}

rocks::DirectoryOptions directory_options(const config::StorageConfig& config) {
  rocks::DirectoryOptions options;
  options.ballast.bytes = config.ballast_bytes;
  options.watermark = {.percent = config.space_reserve_percent,
                       .bytes_max = config.space_reserve_bytes_max};
  return options;
}

rocks::Id make_id() {
  rocks::Id id;
  crypto::fill_random(id.bytes);
  return id;
}

void log_opening(const Log& log, const rocks::NodeDirectory& directory,
                 const rocks::OpenedStore& opened) {
  if (directory.ballast_released()) {
    log.warn("ballast_released",
             {{"detail", "the disk was full; make room, or the next start may fail"}});
  }
  for (const std::string& line : opened.rows.recovery.lines) {
    log.info("store_recovered", {{"detail", line}});
  }
  if (opened.markers.missing) {
    log.warn("markers_missing", {{"detail", "the file of the end markers was made anew"}});
  }
  if (opened.markers.damaged_copies > 0) {
    log.warn("markers_damaged",
             {{"copies", std::to_string(opened.markers.damaged_copies)},
              {"detail", "a loss of power tears one at most; each slot has two"}});
  }
}

Error loss_text(const std::string& directory, bool is_alone) {
  const std::string way_on =
      is_alone
          ? "Restore a backup, or accept the loss and go on with what is there: godwit "
            "recover --accept-loss --directory " +
                directory
          : "Move the directory away while the other nodes run, and start this one again: they "
            "fill it.";
  return Error{fmt::format(
      "{}: something that was acknowledged may be missing, so the node does not start. {}",
      directory, way_on)};
}

// Returns the last sentence of a message about a store that does not fit the configuration.
std::string_view advice_on_new_store(const std::string& directory) {
  return has_peer_disks(directory)
             ? "Do not empty this directory to get past this message: it may hold the last copy of "
               "what the cluster has acknowledged."
             : "This store has never been part of a running cluster, so you may also name another "
               "directory for a new store, which will have none of its sessions and messages.";
}

Error wrong_cluster_text(const std::string& directory, const rocks::Id& found,
                         const rocks::Id& configured) {
  return Error{fmt::format(
      "{}: this store is of the cluster {}, but cluster.id is {}. {} {}", directory,
      rocks::beginning_of(found), rocks::beginning_of(configured),
      has_peer_disks(directory)
          ? "Set cluster.id as on the other nodes; the line \"cluster\" of the file FORMAT in this "
            "directory has the whole id. If cluster.id is right, a wrong volume is mounted here."
          : "It was made by a node alone, or at a first start with another cluster.id; compare "
            "cluster.id with that of the other nodes. To grow a node that ran alone into a "
            "cluster, give all nodes the id from the line \"cluster\" of the file FORMAT in this "
            "directory.",
      advice_on_new_store(directory))};
}

Error misfit_text(const shard_server::Misfit& misfit, const config::ClusterPlan& plan,
                  const std::string& directory) {
  using Kind = shard_server::Misfit::Kind;
  switch (misfit.kind) {
    case Kind::kMadeAlone:
      return {
          fmt::format("{}: the store was made by a node alone. Name the members that it had. {}",
                      directory, advice_on_new_store(directory))};
    case Kind::kOtherAddress:
      return {fmt::format(
          "{0}: this is the directory of {1}, and cluster.self is {2}. If cluster.self was "
          "changed, set it back to {1}: a member keeps its name. Otherwise a volume is mounted in "
          "the wrong place, or the directory was copied. A node that has lost its own directory, "
          "or is to join under a new name, starts with an empty one.",
          directory, misfit.address, plan.self)};
    case Kind::kReplaced:
      return replaced_text(directory);
    case Kind::kUnreadable:
      break;
  }
  return {fmt::format("{}: {}. {}", directory, misfit.error, loss_text(directory, false).text)};
}

}  // namespace

Error replaced_text(const std::string& directory) {
  return {fmt::format(
      "{}: the cluster has removed the node of this directory, or has replaced it by one that came "
      "with an empty "
      "disk. Start this node with the disk of that one, or with a new, empty directory. Keep this "
      "directory until all nodes are ready.",
      directory)};
}

NodeStore::NodeStore(std::unique_ptr<Ground> ground, rocks::NodeDirectory directory,
                     rocks::OpenedStore opened, const std::string& path, config::ClusterPlan plan)
    : plan_(std::move(plan)),
      path_(path),
      ground_(std::move(ground)),
      directory_(std::move(directory)),
      opened_(std::move(opened)),
      cycle_(*opened_.rows.store, *opened_.markers.file),
      time_(path, ground_->clock, ground_->wall_clock),
      fingerprint_(config::fingerprint_of(plan_, identity().cluster)),
      nodes_(add_node_count(metrics_, fingerprint_)) {
  count_nodes(plan_.is_alone() ? 1 : plan_.members.size());
}

Result<std::unique_ptr<NodeStore>, Problems> NodeStore::open(const config::StorageConfig& config,
                                                             const Log& log,
                                                             config::ClusterPlan plan,
                                                             mqtt::ShareStrategy strategy) {
  auto ground = std::make_unique<Ground>(log);
  auto directory = rocks::NodeDirectory::open(config.directory, directory_options(config));
  if (!directory) {
    return refuse_store(std::move(directory.error().text));
  }
  if (!directory->identity()) {
    // A node of a cluster does not know its level yet.
    const rocks::Identity identity{
        .cluster = plan.cluster.value_or(make_id()),
        .node = make_id(),
        .disk = make_id(),
        .format = plan.is_alone() ? rocks::kNewestFormat : rocks::kFirstFormat};
    if (auto founded = directory->found(identity, ground->disk_failure); !founded) {
      return refuse_store(std::move(founded.error().text));
    }
  }
  if (const rocks::Id& found = directory->identity()->cluster;
      plan.cluster && *plan.cluster != found) {
    return fail(Problems{wrong_cluster_text(config.directory, found, *plan.cluster)});
  }
  rocks::RowsOptions options;
  options.memory_bytes = config.memory_bytes;
  options.log = &ground->log;
  auto opened = directory->open_store({.cluster = plan.cluster}, options, ground->disk_failure);
  if (!opened) {
    return refuse_store(std::move(opened.error().text));
  }
  log_opening(log, *directory, *opened);
  std::unique_ptr<NodeStore> store(new NodeStore(std::move(ground), *std::move(directory),
                                                 *std::move(opened), config.directory,
                                                 std::move(plan)));
  if (auto loaded = store->load_shards(config, strategy); !loaded) {
    return fail(std::move(loaded.error()));
  }
  store->look(false);
  return store;
}

// --- shards --------------------------------------------------------------------------------------

Result<void, Problems> NodeStore::load_shards(const config::StorageConfig& config,
                                              mqtt::ShareStrategy strategy) {
  const auto count = read_shard_count(rows(), *opened_.markers.file);
  if (!count) {
    return fail(Problems{Error{fmt::format("{}: {}", config.directory, count.error().text)},
                         loss_text(config.directory, plan_.is_alone())});
  }
  const bool is_new = !*count && !opened_.rows.recovery.dropped;
  if (is_new) {
    create(config.shards);
  } else {
    shard_count_ = count->value_or(0);
  }
  if (shard_count_ == 0 && !plan_.is_alone()) {
    return fail(Problems{loss_text(path_, false)});
  }
  if (!is_new && shard_count_ == config.shards && !opened_.rows.recovery.dropped) {
    if (auto converted = convert(strategy); !converted) {
      return refuse_store(fmt::format("{}: {}", path_, converted.error().text));
    }
  }
  if (plan_.is_alone() && !is_new) {
    if (auto loaded = load_found_shards(config.directory); !loaded) {
      return loaded;
    }
  }
  if (shard_count_ != config.shards) {
    return refuse_store(
        fmt::format("{}: the store was made with {} shards, and their number cannot change. Set "
                    "storage.shards = {} instead of {}. {}",
                    config.directory, shard_count_, shard_count_, config.shards,
                    advice_on_new_store(config.directory)));
  }
  return plan_.is_alone() ? Result<void, Problems>() : load_member();
}

// A node of a cluster gets its replicas when it is admitted.
void NodeStore::create(std::uint16_t count) {
  storage::Batch rows_beside;
  put_shard_count(count, rows_beside);
  if (plan_.is_alone()) {
    shards_ = create_shards(count, cycle_, rows_beside);
  } else {
    shard_server::put_record({}, rows_beside);
    opened_.rows.store->write(rows_beside, storage::Sync::kYes);
  }
  sync_and_keep_end();
  shard_count_ = count;
  ground_->log.info("store_made", {{"shards", std::to_string(count)}});
}

Result<void> NodeStore::convert(mqtt::ShareStrategy strategy) {
  using shard_server::StoreMode;
  const bool to_cluster = !plan_.is_alone();
  if (shard_server::mode_of(rows(), *opened_.markers.file, shard_count_) !=
      (to_cluster ? StoreMode::kAlone : StoreMode::kOnlyMember)) {
    return {};
  }
  if (to_cluster && std::ranges::count(plan_.members, plan_.self) == 0) {
    return fail(
        Error{"the store was made by a node alone, so it can only become the first node of "
              "a cluster. Its cluster.self must be one of cluster.members"});
  }
  ground_->log.info("store_converting", {{"to", to_cluster ? "cluster" : "alone"}});
  // An earlier version would run the converted store in the wrong mode.
  Result<void> done = to_cluster ? mark(membership::kChangesLevel) : remove_peer_disks(path_);
  if (done) {
    const shard::ModeChange change{to_cluster, records::from_milliseconds(time()), placement_key(),
                                   shard_count_, strategy};
    done = shard_server::convert_store(
        *opened_.rows.store, *opened_.markers.file,
        {change, crypto::make_hash_key(), config::kClusterRecordBytesMax});
  }
  if (!done) {
    return fail(Error{fmt::format(
        "the store cannot be converted: {}. It still runs with the configuration that it had",
        done.error().text)});
  }
  sync_and_keep_end();
  return {};
}

Result<void, Problems> NodeStore::load_member() {
  auto peer_disks = shard_server::has_record(rows()) ? PeerDisks() : read_peer_disks(path_);
  if (!peer_disks) {
    return fail(Problems{std::move(peer_disks.error())});
  }
  const shard_server::MemberStart start{.self = {.shape = {plan_.members, shard_count_ + 1U},
                                                 .address = plan_.self,
                                                 .disk = identity().disk.bytes,
                                                 .zone = plan_.zone,
                                                 .patience = plan_.patience,
                                                 .store_level = identity().format,
                                                 .recopy_patience = plan_.recopy_patience},
                                        .known_disks = *std::move(peer_disks),
                                        .has_lost_writes = opened_.rows.recovery.dropped};
  auto found = shard_server::open_member(*opened_.rows.store, *opened_.markers.file, cycle_, start);
  if (!found) {
    return fail(Problems{misfit_text(found.error(), plan_, path_)});
  }
  if (auto marked = mark(level_needed_by(found->record)); !marked) {
    return fail(Problems{std::move(marked.error())});
  }
  sync_and_keep_end();
  std::vector<FoundReplica>& replicas = member_.emplace(*std::move(found)).replicas;
  std::move(replicas.begin() + 1, replicas.end(), std::back_inserter(shards_));
  replicas.resize(1);
  return {};
}

Result<void, Problems> NodeStore::check_files() const {
  if (const auto whole = opened_.rows.store->verify_checksums(); !whole) {
    return fail(Problems{Error{whole.error().text}, loss_text(path_, plan_.is_alone())});
  }
  return {};
}

std::uint32_t level_needed_by(const membership::Record& record) {
  return std::max(record.state ? record.state->level() : 0, record.promised_level);
}

Result<void> NodeStore::mark(std::uint32_t level) { return directory_.raise_format(level); }

// A member's store is marked before its cluster has the level.
std::uint32_t NodeStore::level() const {
  if (!member_ || member_->record.has_data) {
    return identity().format;
  }
  return member_->record.state ? member_->record.state->level() : membership::kFirstLevel;
}

Result<void, Problems> NodeStore::load_found_shards(const std::string& directory) {
  std::vector<StoredShard> all = read_shards(rows(), *opened_.markers.file, shard_count_);
  // An entry has other effects in a cluster than on a node alone, so a log keeps its kind.
  const auto is_of_a_cluster = [](const StoredShard& stored) {
    return stored.recovery && stored.recovery->state.applied.configuration.members().size() > 1;
  };
  if (shard_server::has_record(rows()) || std::ranges::any_of(all, is_of_a_cluster)) {
    return refuse_store(fmt::format(
        "{}: the store was made by a node of a cluster. Name the members that it had. It can run "
        "alone when `godwit cluster remove NODE --to-one` has removed all other nodes. {}",
        directory, advice_on_new_store(directory)));
  }
  Problems problems;
  if (opened_.rows.recovery.dropped) {
    for (const std::string& line : opened_.rows.recovery.lines) {
      problems.push_back(Error{line});
    }
  }
  for (StoredShard& stored : all) {
    if (!stored.missing.empty()) {
      problems.push_back(
          Error{fmt::format("{}: shard {}: {}", directory, stored.shard.value(), stored.missing)});
      continue;
    }
    cycle_.add(shard_server::group_of(stored.shard), *stored.recovery);
    shards_.push_back({shard_server::group_of(stored.shard), stored.recovery->replica,
                       std::move(stored.recovery->recovered), stored.recovery->state.generation});
  }
  if (!problems.empty()) {
    problems.push_back(loss_text(directory, true));
    return fail(std::move(problems));
  }
  return {};
}

// --- the mark of synced writes -------------------------------------------------------------------

void NodeStore::keep_synced_end() { opened_.keep_synced_end(storage::Sync::kNo); }

void NodeStore::sync_and_keep_end() {
  opened_.rows.store->write({}, storage::Sync::kYes);
  opened_.keep_synced_end(storage::Sync::kYes);
}

// --- how full the disk is ------------------------------------------------------------------------

void NodeStore::look(bool cluster_is_full) {
  time_.keep();
  look_at_space();
  if (std::exchange(cluster_is_full_, cluster_is_full) != cluster_is_full) {
    log_cluster_space(ground_->log, cluster_is_full);
  }
  space_is_low_.store(lacks_space_ || cluster_is_full_, std::memory_order_relaxed);
  if (looks_++ % kLooksPerStats == 0) {
    probe_.measured(opened_.rows.store->stats());
    opened_.rows.store->tidy(lacks_space_);
    // The start may have released the ballast, and the next full disk will need it again.
    hold_ballast();
  }
}

void NodeStore::look_at_space() {
  const auto space = directory_.space().measure();
  if (!space) {
    return;  // Keep the result of the last measurement.
  }
  const bool was_low = lacks_space_;
  // Leaving the low state takes 10 % more free space, so that the state does not flip every second.
  const bool low =
      space->free_bytes < space->watermark_bytes + (was_low ? space->watermark_bytes / 10 : 0);
  lacks_space_ = low;
  probe_.measured(*space, low);
  if (low == was_low) {
    return;
  }
  const std::string free = std::to_string(space->free_bytes);
  const std::string reserve = std::to_string(space->watermark_bytes);
  if (low) {
    ground_->log.warn("disk_space_low",
                      {{"free_bytes", free},
                       {"reserve_bytes", reserve},
                       {"detail", "publishes at QoS 1 and 2 are refused until there is more"}});
  } else {
    ground_->log.info("disk_space_enough", {{"free_bytes", free}, {"reserve_bytes", reserve}});
  }
}

void NodeStore::hold_ballast() {
  const auto space = directory_.space().measure();
  if (!space) {
    return;
  }
  if (const auto held = directory_.ballast().restore(*space); !held) {
    ground_->log.warn("ballast_failed", {{"what", held.error().text}});
  }
}

}  // namespace godwit::node
