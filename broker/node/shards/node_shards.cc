#include "broker/node/shards/node_shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <functional>
#include <string>
#include <thread>
#include <utility>

#include "base/os/exit_code.h"
#include "base/os/processors.h"
#include "broker/config/sources/sizing.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/node/store/retained/retained_start.h"
#include "broker/shard_server/driver_options.h"
#include "broker/shard_server/payloads/whole_records.h"

namespace godwit::node {
namespace {

// This limits the peer events that wait for the shard server. Each stream from another node also
// has its own flow control credit.
constexpr std::size_t kPeerEventsWaitingMax = 1'000;

// The fronts bound the waiting work: they stop reading from clients that are ahead of the disk.
// These limits cover the work that the fronts do not count; requests beyond them are refused.
shard_server::ServerLimits make_limits(const config::Config& config, const ShardStore& store) {
  const config::ClusterPlan& plan = store.plan();
  return shard_server::with_delays(
      {.waiting_bytes_max = std::size_t{256} << 20U,
       .record_bytes_max =
           plan.is_alone() ? records::kRecordBytesMax : config::kClusterRecordBytesMax,
       .session_bytes_max = config.limits.memory_budget_bytes,
       .unwritten_bytes_max = config::shard_buffer_bytes(
           config.cgroup, store.shard_count(), shard_server::ServerLimits().unwritten_bytes_max),
       .copy_bytes_per_second = config.cluster.copy_bytes_per_second,
       .session_expiry_seconds_max = config.limits.session.session_expiry_seconds_max,
       .lease = std::chrono::milliseconds(config.cluster.lease_milliseconds),
       .workers = config.shard_threads});
}

replica::DriverOptions make_driver_options(const config::Config& config, const ShardStore& store) {
  replica::DriverOptions options = shard_server::driver_options(!store.plan().is_alone());
  options.raft.log_cache_bytes_max = config::shard_buffer_bytes(config.cgroup, store.shard_count(),
                                                                options.raft.log_cache_bytes_max);
  return options;
}

shard_server::ServerIdentity make_identity(ShardStore& store, std::uint16_t thread_count,
                                           const Clock& clock) {
  shard_server::ServerIdentity identity{.node = store.node(),
                                        .thread_count = thread_count,
                                        .hash_key = crypto::make_hash_key(),
                                        .is_clustered = !store.plan().is_alone(),
                                        .shard_count = store.shard_count(),
                                        .wall_at_start = records::from_milliseconds(store.time()),
                                        .started = clock.now(),
                                        .level = store.level(),
                                        .is_edge = store.plan().is_edge,
                                        .is_in_memory = store.on_disk() == nullptr};
  crypto::fill_random(identity.process.bytes);
  return identity;
}

// Calls `job` with every number below `count`, on as many threads as there are processors. Reading
// a shard is slow (a million sessions take seconds), and shards are read independently.
void on_all_processors(std::size_t processors, std::size_t count,
                       const std::function<void(std::size_t)>& job) {
  std::atomic<std::size_t> next = 0;
  const auto work = [&] {
    for (std::size_t i = next++; i < count; i = next++) {
      job(i);
    }
  };
  std::vector<std::thread> others;
  while (others.size() + 1 < std::min(processors, count)) {
    others.emplace_back(work);
  }
  work();
  for (std::thread& other : others) {
    other.join();
  }
}

}  // namespace

// --- the shards ----------------------------------------------------------------------------------

NodeShards::NodeShards(ShardStore& store, const config::Config& config, const Log& log)
    : store_(store),
      log_(log),
      processors_(os::usable_processors(config.cgroup)),
      identity_(make_identity(store, config.io_threads, clock_)),
      shard_server_({store.rows(), clock_, random_, raft_probe_, metrics_}, identity_,
                    make_limits(config, store), make_driver_options(config, store)),
      turn_(shard_server_, *this, config.io_threads),
      watch_(shard_server_.probe(), log),
      cluster_(store.plan()),
      membership_log_(log) {
  if (NodeStore* disk = store.on_disk()) {
    commit_thread_.emplace(CommitThread::Needs{
        .cycle = disk->cycle(), .end_keeper = *disk, .receiver = *this, .clock = clock_});
    cluster_.set_lacks_space(disk->lacks_space());
  }
  if (identity_.is_edge) {
    cluster_.reach_level(level_of(membership::Feature::kEdgeNodes));
  } else {
    cluster_.reach_level(identity_.is_in_memory ? membership::kNewestLevel : identity_.level);
  }
  // The very first status has the address, because the next node of a rollout stops right after it.
  // An edge node names it when it is ready.
  const records::Rebalancing reachable{.client_address =
                                           identity_.is_edge ? "" : config.cluster.client_address};
  cluster_.set_rebalancing(reachable);
  shard_server_.set_load({.rebalancing = reachable});
  for (std::uint16_t thread = 0; thread < config.io_threads; ++thread) {
    ports_.push_back(make_port(ThreadIndex(thread)));
  }
}

NodeShards::~NodeShards() = default;

bool NodeShards::has_letter_queue() {
  bool is_found = false;
  for (const shard_server::LocalShard& local : shard_server_.shards()) {
    const auto* session =
        local.replica->shard().sessions().find(TenantId(), mqtt::kDeadLetterSession);
    is_found = is_found || (session != nullptr && session->is_connector());
  }
  return is_found;
}

Result<std::unique_ptr<NodeShards>, Problems> NodeShards::load(ShardStore& store,
                                                               const config::Config& config,
                                                               const access::Policy& policy,
                                                               const Log& log) {
  std::unique_ptr<NodeShards> shards(new NodeShards(store, config, log));
  if (store.plan().is_edge) {
    shards->start_edge();
  } else if (auto added = shards->add_shards(); !added) {
    return fail(std::move(added.error()));
  }
  shards->shard_server_.set_policy(policy);
  if (!shards->has_letter_queue()) {
    shards->shard_server_.proposer().set_letter_flow(
        records::LetterFlow::kWait);  // See LetterTopics.
  }
  if (store.plan().is_alone()) {
    shards->settle();
  } else if (config.limits.session.codec.maximum_packet_size > config::kClusterMessageBytesMax &&
             store.node() != NodeId() &&
             !has_feature(store.level(), membership::Feature::kLargePayloads)) {
    log.warn("cluster_message_limit",
             {{"bytes_max", std::to_string(config::kClusterMessageBytesMax)},
              {"detail",
               "limits.maximum_packet_size allows more than a cluster replicates; "
               "larger messages are refused at QoS 1 and 2 until `godwit cluster raise-level`"}});
  }
  return shards;
}

Result<void, Problems> NodeShards::add_shards() {
  std::vector<FoundReplica> found = store_.take_shards();
  using ShardReplica = Result<std::unique_ptr<shard_server::ShardReplica>, shard::ApplyError>;
  std::vector<ShardReplica> replicas(found.size());
  retained_sizes_.resize(found.size());
  on_all_processors(processors_, found.size(), [&](std::size_t i) {
    replicas[i] = shard_server_.shards().read(
        found[i], [&](records::ShardTime, ByteView record) { retained_sizes_[i].add(record); });
  });
  if (!store_.plan().is_alone()) {
    if (auto started = start_member(found); !started) {
      return started;
    }
  }
  Problems problems;
  for (std::size_t i = 0; i < found.size(); ++i) {
    Result<void, shard::ApplyError> added;
    if (!replicas[i]) {
      added = fail(std::move(replicas[i].error()));
    } else if (problems.empty()) {  // After a problem, the shards are only checked.
      added = shard_server_.add(*std::move(replicas[i]), std::move(found[i]));
    }
    if (!added) {
      problems.push_back(Error{fmt::format("shard {}: {}", i, added.error().text)});
    }
  }
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return {};
}

Result<void, Problems> NodeShards::start_member(const std::vector<FoundReplica>& shards) {
  shard_server::FoundMember& member = store_.on_disk()->member();
  member.self.may_found = store_.plan().may_found;
  member.self.started_at = store_.time() / 1'000;
  shard_server_.members().start(member.self, member.record, member.replicas.front());
  const auto is_damaged = [](const FoundReplica& one) { return !one.damage.empty(); };
  if (is_damaged(member.replicas.front()) || std::ranges::any_of(shards, is_damaged)) {
    if (auto whole = store_.on_disk()->check_files(); !whole) {
      return whole;
    }
  }
  membership_log_.start(member.record, member.self.has_remains);
  if (member.record.state) {
    is_spread_ = member.record.state->is_spread();
    membership_log_.found(member.replicas);
    membership_log_.found(shards);
  }
  at_start_ = shard_server::progress_at_start(member.record, shards);
  return {};
}

void NodeShards::start_edge() {
  const config::ClusterPlan& plan = store_.plan();
  membership::Self self{.shape = {plan.members, store_.shard_count() + 1U},
                        .address = plan.self,
                        .zone = plan.zone,
                        .patience = plan.patience,
                        .is_edge = true};
  crypto::fill_random(self.disk);
  FoundReplica no_meta{};
  shard_server_.members().start(self, {}, no_meta);
}

void NodeShards::settle() {
  while (!have_settled(shard_server_.shards())) {
    shard_server_.turn();
    if (!shard_server_.shards().failure().empty()) {
      fail_with(shard_server_.shards().failure());
    }
    write_here(shard_server_.take_work());
  }
  // `introduce` gives every front all routes, so the route updates collected so far are not needed.
  shard_server_.forget_routes_told();
}

void NodeShards::write_here(const std::vector<replica::CommitWork>& works) {
  store_.write(works);
  for (const replica::CommitWork& work : works) {
    shard_server_.finish(shard_server::finished(work));
  }
}

front::ShardSettings NodeShards::settings() const {
  front::ShardSettings settings{.count = store_.shard_count(),
                                .node = store_.node(),
                                .is_clustered = !store_.plan().is_alone(),
                                .is_in_memory = is_volatile_};
  settings.placement_key = store_.placement_key();
  if (settings.is_clustered) {
    settings.record_bytes_max = config::kClusterMessageBytesMax;
  }
  settings.reads_values = settings.is_clustered
                              ? identity_.has(membership::Feature::kRetainedOnDisk)
                              : !settings.is_in_memory;
  settings.space_is_low = &store_.space_word();
  settings.session_bytes = &shard_server_.probe().session_bytes();
  settings.routes = &turn_.routes();
  return settings;
}

void NodeShards::connect(std::vector<net::IoMailbox*> mailboxes, Waker& waker) {
  mailboxes_ = std::move(mailboxes);
  inbox_ = std::make_unique<Inbox>(SIZE_MAX, waker);
  waker_ = &waker;
}

void NodeShards::introduce(front::Front& front, ThreadIndex index) {
  for_each_route(shard_server_.shards(),
                 [&](const records::RouteTold& route) { front.know_route(route); });
  for_each_group(shard_server_.shards(),
                 [&](TenantId tenant, records::GroupId group) { front.know_group(tenant, group); });
  std::vector<shard::Shard*> its_shards;
  for (const shard_server::LocalShard& local : shard_server_.shards()) {
    if (records::home_of(local.id, static_cast<std::uint16_t>(mailboxes_.size())) == index) {
      its_shards.push_back(&local.replica->shard());
    }
  }
  const Instant now = clock_.now();
  const bool reads_values = settings().reads_values;
  const auto take = [&](ByteView record, std::chrono::milliseconds age) {
    if (!records::ref_in(record)) {
      front.know_retained(as_text(record), age, now);
    } else if (const auto stub = reads_values ? records::stub_of(record, SIZE_MAX) : std::nullopt) {
      front.know_retained(*stub, age, now);
    } else if (const auto whole = shard_server::whole_record(store_.rows(), as_text(record))) {
      front.know_retained(*whole, age, now);
    } else {
      fail_with(whole.error().text);
    }
  };
  if (const auto read = read_retained(its_shards, processors_, take); !read) {
    fail_with(read.error().text);
  }
}

std::size_t NodeShards::retained_bytes(std::size_t cache_bytes) {
  std::vector<shard::Shard*> held;
  for (const shard_server::LocalShard& local : shard_server_.shards()) {
    held.push_back(&local.replica->shard());
  }
  // A node of a cluster has counted them when it looked for damage.
  if (!identity_.is_clustered) {
    retained_sizes_.assign(1, {});
    const auto add = [&](ByteView record, auto /*age*/) { retained_sizes_.front().add(record); };
    if (const auto read = read_retained(held, processors_, add); !read) {
      fail_with(read.error().text);
    }
  }
  // The fronts also get those of the shards without a replica here, which have about as many.
  const auto of_all = [&](std::size_t RetainedSize::* field) {
    std::size_t sum = 0;
    std::ranges::for_each(retained_sizes_, [&](const RetainedSize& size) { sum += size.*field; });
    return sum * store_.shard_count() / std::max<std::size_t>(held.size(), 1);
  };
  return of_all(&RetainedSize::resident_bytes) +
         std::min(of_all(&RetainedSize::payload_bytes),
                  settings().reads_values ? cache_bytes : SIZE_MAX);
}

Result<void, Problems> NodeShards::listen(const config::ClusterConfig& config,
                                          const config::ClusterCertificate& certificate,
                                          LogSink& sink) {
  const NodeStore* disk = store_.on_disk();
  const NodePeers::Self self{.plan = store_.plan(),
                             .record = shard_server_.members().membership().record(),
                             .disk = shard_server_.members().membership().self().disk,
                             .process = identity_.process.bytes,
                             .directory = disk != nullptr ? disk->directory() : "",
                             .shard_count = store_.shard_count(),
                             .at_start = at_start_,
                             .has_workers = shard_server_.workers().count() > 0};
  auto peers = NodePeers::listen(config, certificate, self, {*this, sink});
  if (!peers) {
    return fail(std::move(peers.error()));
  }
  peers_ = std::move(*peers);
  readiness_ = admin::Readiness::kOtherNodes;
  return {};
}

void NodeShards::start() {
  if (shard_server_.workers().count() > 0) {
    lent_turns_.emplace(shard_server_, clock_, *waker_);
  }
  has_started_ = true;
  if (commit_thread_) {
    commit_thread_->start();
  }
  if (peers_ != nullptr) {
    const membership::Membership& own = shard_server_.members().membership();
    peers_->follow({own.record(), own.addresses()});
  }
}

std::vector<const MetricSheet*> NodeShards::sheets() const {
  std::vector<const MetricSheet*> all{&metrics_, &watch_.metrics()};
  if (commit_thread_) {
    all.push_back(&commit_thread_->metrics());
  }
  if (peers_ != nullptr) {
    for (const MetricSheet* sheet : peers_->sheets()) {
      all.push_back(sheet);
    }
  }
  return all;
}

void NodeShards::stop() {
  row_reader_.reset();
  lent_turns_.reset();
  if (peers_ != nullptr) {
    peers_->stop();
  }
  if (commit_thread_) {
    shard_server_.save_all();
    commit_thread_->post(shard_server_.take_work());
    commit_thread_->stop();
  }
}

void NodeShards::announce_delay() {
  if (identity_.is_edge) {
    return;  // No Raft group waits for it.
  }
  const bool is_late = clock_.now() >= turn_.late_from();
  if (!peers_->announce_delay(is_late)) {
    return;
  }
  watch_.announced_delay(is_late);
  std::vector<transport::PeerEvent> events;
  events.emplace_back(transport::Delayed{});
  hear(std::move(events));
}

void NodeShards::finished(std::vector<shard_server::Finished> finished) {
  inbox_->post_always(std::move(finished));
}

bool NodeShards::has_room() const {
  return has_started_ &&
         peer_events_waiting_.load(std::memory_order_relaxed) < kPeerEventsWaitingMax;
}

void NodeShards::hear(std::vector<transport::PeerEvent> events) {
  peer_events_waiting_ += events.size();
  inbox_->post_always(std::move(events));
}

void NodeShards::fail_with(const std::string& text) const {
  log_.error("shards_stopped", {{"what", text}});
  std::_Exit(os::kExitFailure);
}

}  // namespace godwit::node
