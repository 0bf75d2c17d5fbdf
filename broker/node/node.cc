#include "broker/node/node.h"

#include <algorithm>
#include <csignal>
#include <string_view>
#include <utility>

#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "base/os/open_files.h"
#include "base/os/version.h"
#include "broker/config/address.h"
#include "broker/config/sources/sizing.h"
#include "broker/node/admin/tenant_metrics.h"
#include "broker/node/listeners/gateway_settings.h"
#include "broker/node/listeners/io_settings.h"
#include "broker/node/listeners/listener_facts.h"
#include "broker/node/process/listen_problem.h"
#include "broker/node/store/memory/edge_store.h"
#include "broker/node/store/memory/volatile_store.h"
#include "broker/node/store/node_store.h"
#include "storage/rocksdb/engine/rocks_store.h"

namespace godwit::node {
namespace {

constexpr std::size_t kControlConnectionsMax = 32;

access::Digest256 random_key() {
  access::Digest256 key;
  crypto::fill_random(key);
  return key;
}

// Returns the number of file descriptors that are reserved for HTTP and the store.
std::uint64_t files_of_others(const config::Config& config) {
  const auto of_store = static_cast<std::uint64_t>(storage::rocks::RowsOptions().open_files_max);
  return config.http.connections_max + (config.has_disk() ? of_store : 0);
}

Result<std::unique_ptr<ShardStore>, Problems> open_store(const config::Config& config,
                                                         const Log& log) {
  if (config.cluster.is_edge()) {
    return std::make_unique<EdgeStore>(config::plan_of(config.cluster), config.storage.shards,
                                       config.limits.memory_budget_bytes, log);
  }
  if (!config.storage.enabled) {
    return std::make_unique<VolatileStore>(config.io_threads, config.limits.memory_budget_bytes,
                                           log);
  }
  auto opened = NodeStore::open(config.storage, log, config::plan_of(config.cluster),
                                strategy_of(config.mqtt.shared_subscriptions));
  if (!opened) {
    return fail(std::move(opened.error()));
  }
  return *std::move(opened);
}

void make_room_for_retained(config::Loaded& loaded, NodeShards& shards, const Log& log) {
  if (loaded.origins.of("limits.memory_budget_bytes") != config::kCgroupOrigin) {
    return;
  }
  std::size_t& budget = loaded.config.limits.memory_budget_bytes;
  if (const auto needed = config::budget_beside_retained(
          budget, shards.retained_bytes(loaded.config.limits.retained.cache_bytes));
      needed > budget) {
    budget = needed;
    log.warn("memory_budget_raised",
             {{"memory_budget_bytes", std::to_string(budget)},
              {"detail",
               "the store has more retained messages than suit the cgroup's limit; raise the limit "
               "or remove some, or the kernel may kill the node"}});
  }
}

std::string_view signal_name(int signal) {
  switch (signal) {
    case SIGTERM:
      return "SIGTERM";
    case SIGINT:
      return "SIGINT";
    case SIGHUP:
      return "SIGHUP";
    default:
      return "signal";
  }
}

}  // namespace

Node::Node(config::Loaded loaded, const Needs& needs, std::unique_ptr<ShardStore> store,
           std::unique_ptr<NodeShards> shards)
    : config_(std::move(loaded.config)),
      files_(std::move(loaded.files)),
      needs_(needs),
      log_(needs.sink),
      built_at_(needs.clock.now()),
      store_(std::move(store)),
      shards_(std::move(shards)),
      logins_(config_, config::make_authenticators(files_.access.users, config_.access, ports_)),
      pool_({.threads = config_.access.authentication_threads,
             .queue_max = config_.limits.waiting_logins_max,
             .cache_key = random_key()},
            {logins_.authenticators(), pool_metrics_}),
      chain_(
          {.behind = pool_,
           .clock = needs.clock,
           .log = access_log_,
           .is_local_user =
               [this](auto name) {
                 // A removed user keeps its name, so that no authenticator lets it in again.
                 return logins_.authenticators()->passwords.knows(name) ||
                        access_.state()->stored.users().find(name).has_value();
               },
           .has_feature = [this](auto feature) { return shards_->cluster().has(feature); },
           .keys_changed = [this] { service_.post([this] { access_.forget_gateway_logins(); }); },
           .listener_names = config::listener_names(config_.listeners),
           .directory = config_.has_disk() ? config_.storage.directory : "",
           .sign_on = config_.access.sign_on.authenticator}),
      spans_(config_, files_.tracing_ca, needs.clock, needs.sink),
      connections_max_(os::connections_that_fit(
          config_.limits.connections_max, os::raise_open_files_limit(), files_of_others(config_))),
      connection_limit_(connections_max_),
      listener_probe_(service_metrics_),
      access_(files_.access, config_, {ports_, needs.clock, pool_, logins_, *shards_, service_}) {
  build_io_shares();
  build_http();
  build_control();
  build_administration(std::move(loaded.origins));
  build_service();
}

Result<std::unique_ptr<Node>, Problems> Node::build(config::Loaded loaded, const Needs& needs) {
  auto store = open_store(loaded.config, Log(needs.sink.of(LogRoom::kStorage)));
  if (!store) {
    return fail(std::move(store.error()));
  }
  // The shards queue without regard to dead letters until LiveAccess knows more. The fronts check
  // each delivery again.
  auto& policy = loaded.files.access.policy;
  auto shards = NodeShards::load(**store, loaded.config, *policy->with_dead_letters(false),
                                 Log(needs.sink.of(LogRoom::kShards)));
  if (!shards) {
    return fail(std::move(shards.error()));
  }
  policy = policy->with_dead_letters((*shards)->has_letter_queue());
  make_room_for_retained(loaded, **shards, Log(needs.sink));
  if (!(*store)->plan().is_alone()) {
    if (auto listens = (*shards)->listen(loaded.config.cluster, loaded.files.certificates.cluster,
                                         needs.sink.of(LogRoom::kPeer));
        !listens) {
      return fail(std::move(listens.error()));
    }
  }
  std::unique_ptr<Node> node(
      new Node(std::move(loaded), needs, *std::move(store), *std::move(shards)));
  Problems problems;
  node->listeners_.bind(node->config_, node->files_.certificates.listeners,
                        {.service = node->service_,
                         .limit = node->connection_limit_,
                         .distributor = *node->distributor_,
                         .probe = node->listener_probe_,
                         .log = node->net_log_},
                        *node->mailboxes()[coap_thread(node->config_).value()], problems);
  node->listeners_.connect(node->mailboxes());
  node->bound_ = node->listeners_.bound();
  node->bind_http(problems);
  node->amqp_.start(node->mailboxes(), problems);
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return node;
}

void Node::build_io_shares() {
  IoShareSettings settings{.front = front_settings(config_, crypto::make_hash_key()),
                           .thread = thread_settings(config_)};
  amqp_.add_relay(settings.thread.gateways);
  settings.front.logins = &logins_;
  settings.front.own_records = &access_;
  settings.front.leaders_go_by_user = [this] {
    return shards_->cluster().has_member_with_fixed_names();
  };
  settings.front.stages = {&needs_.clock, spans_.sink(), config_.tracing.untraced_one_in};
  settings.front.shards = shards_->settings();
  // A publish that waits for the disk may be copied to every shard.
  std::size_t& waiting = settings.front.pending_acks.waiting_bytes_max;
  waiting = config::shard_buffer_bytes(config_.cgroup, store_->shard_count(), waiting);
  shards_->use(logins_);
  for (std::uint16_t index = 0; index < config_.io_threads; ++index) {
    settings.front.self = ThreadIndex(index);
    settings.thread.self = ThreadIndex(index);
    shares_.push_back(std::make_unique<IoShare>(
        settings, IoShare::Needs{.policy = files_.access.policy,
                                 .authentication = gate_,
                                 .shards = shards_->port(ThreadIndex(index)),
                                 .clock = needs_.clock,
                                 .log = Log(needs_.sink.of(LogRoom::kFront)),
                                 .net_log = net_log_}));
  }
  shards_->connect(mailboxes(), shares_.front()->thread().waker());
  for (std::size_t index = 0; index < shares_.size(); ++index) {
    shards_->introduce(shares_[index]->front(), ThreadIndex(static_cast<std::uint16_t>(index)));
  }
  for (const std::unique_ptr<IoShare>& share : shares_) {
    share->thread().connect(mailboxes());
  }
  access_.connect(mailboxes());
  guard_access(false);
  build_distributor();
}

std::vector<net::IoReceiver> Node::receivers() const {
  std::vector<net::IoReceiver> all;
  all.reserve(shares_.size());
  for (const std::unique_ptr<IoShare>& share : shares_) {
    all.push_back({&share->thread().mailbox(), &share->thread().probe()});
  }
  return all;
}

void Node::build_distributor() {
  const net::PlacementSettings settings{
      .rule = config_.connection_placement,
      .gather_connections_max = config_.gather_connections_max,
      .first_thread = net::first_thread_for_clients(config_.io_threads, config_.shard_threads)};
  distributor_ = std::make_unique<net::Distributor>(receivers(), settings, needs_.clock.now());
}

std::vector<net::IoMailbox*> Node::mailboxes() const {
  std::vector<net::IoMailbox*> all;
  all.reserve(shares_.size());
  for (const std::unique_ptr<IoShare>& share : shares_) {
    all.push_back(&share->thread().mailbox());
  }
  return all;
}

void Node::build_administration(config::Origins origins) {
  const std::uint16_t front =
      net::first_thread_for_clients(config_.io_threads, config_.shard_threads);
  connectors_ = std::make_unique<Connectors>(
      config_,
      Connectors::Needs{needs_.clock, log_, *shards_, access_, service_, *mailboxes()[front],
                        [this](admin::LetterStep step, const auto& done) {
                          administration_->api().prepare_letters(step, done);
                        },
                        [this](const auto& done) { administration_->api().find_settled(done); }});
  operations_ = std::make_unique<NodeOperations>(
      sheets(), [this] { return health(); }, [this] { return cluster_page(); },
      [this](MetricSheet& sheet) {
        connectors_->add_metrics(sheet);
        chain_.add_metrics(sheet);
        // Only this thread replaces the tenants, so their names outlive the sheet.
        add_tenant_metrics(*access_.state()->tenants, sheet);
      });
  const auto listeners = [this] {
    return describe_listeners(config_, reload_->running().rates, bound_, connections_max_);
  };
  administration_ = std::make_unique<Administration>(
      NodeHost::Needs{needs_.clock, needs_.sink, *shards_, service_, access_, *operations_,
                      steering_.get(), backups_.get(), mailboxes(), config_.cluster.self,
                      [this] { return reload_->everything(); }, [this] { return reload_->shown(); },
                      listeners, connectors_.get()},
      sha256_, chain_, service_metrics_);
  administration_->set_callers(files_.tokens, config_);
  for (net::HttpServer* server : {http_.get(), control_.get()}) {
    if (server != nullptr) {
      administration_->serve_by(*server);
    }
  }
  reload_ = std::make_unique<Reload>(
      config::LoadedConfig{config_, std::move(origins)}, files_, needs_.ticket_key,
      Reload::Needs{needs_.sources, needs_.clock, needs_.sink, log_, access_, *administration_,
                    listeners_, http_.get(), *shards_, *connectors_, chain_, service_metrics_});
  if (config_.tls.reload_check_seconds > 0 && config::uses_tls(files_.certificates)) {
    service_.every(std::chrono::seconds(config_.tls.reload_check_seconds),
                   [this] { reload_->look_at_tls_files(); });
  }
}

// A reader that lists the rows of these sheets must wait until all parts are built.
std::vector<const MetricSheet*> Node::sheets() const {
  std::vector<const MetricSheet*> all = {&service_metrics_, &pool_metrics_, &spans_.metrics()};
  for (const std::unique_ptr<IoShare>& share : shares_) {
    all.push_back(&share->metrics());
  }
  all.push_back(&store_->metrics());
  for (const MetricSheet* sheet : shards_->sheets()) {
    all.push_back(sheet);
  }
  return all;
}

NodeOperations::Health Node::health() const {
  NodePeers* peers = shards_->peers();
  const NodeStore* disk = store_->on_disk();
  return {.shards = shards_->readiness(),
          .is_old_copy = peers != nullptr && peers->old_copies().is_old_copy(),
          .lacks_space = disk != nullptr && disk->lacks_space(),
          .others_have_space = shards_->cluster().others_have_space(),
          .moves_clients = steering_ != nullptr && steering_->moves_clients(),
          .awaits_access = !gate_.is_open(),
          .awaits_connectors = !connectors_->start_wait().is_over()};
}

admin::ClusterFacts Node::cluster_page() const {
  admin::ClusterFacts page = shards_->cluster().snapshot()->page;
  page.role = config_.cluster.is_edge() ? "edge" : "storage";
  page.rebalancing = steering_ != nullptr && steering_->is_rebalancing();
  if (store_->plan().is_alone() && shards_->cluster().level() < membership::kNewestLevel) {
    page.available_level = membership::kNewestLevel;
    page.next_level = shards_->cluster().level() + 1;
  }
  return page;
}

void Node::guard_access(bool knows_all_shards) {
  if (opens_gate_) {
    return;
  }
  if (shards_->is_spread() && gate_.is_open()) {
    gate_.close();
    access_.set_incomplete(true);
  }
  if (knows_all_shards) {
    connectors_->start();
  }
  opens_gate_ = knows_all_shards && (gate_.is_open() || connectors_->knows_letter_topics());
  if (opens_gate_ && !gate_.is_open()) {
    access_.when_in_force([this] {
      access_.set_incomplete(false);
      gate_.open();
      if (config_.cluster.is_edge()) {
        log_.info("edge_serving");
      }
    });
  }
}

void Node::watch_cluster() {
  shards_->announce_delay();
  const admin::Readiness readiness = shards_->readiness();
  const bool is_ready = readiness == admin::Readiness::kReady;
  guard_access(is_ready || readiness == admin::Readiness::kFormerNode);
  steering_->look(is_ready && gate_.is_open());
  connectors_->look();
  if (shards_->cluster().has_retired() && needs_.stop.request("removal")) {
    log_.warn(
        "node_retired",
        {{"detail",
          "the cluster removes this node, and other nodes have its votes. Its directory is of "
          "no use any more; with an empty one, it joins as a new node"}});
  }
}

void Node::keep_progress() {
  if (shards_->peers() != nullptr) {
    shards_->peers()->old_copies().keep();
  }
}

void Node::build_service() {
  service_metrics_
      .add({MetricKind::kGauge, "godwit_memory_budget_bytes",
            "The option limits.memory_budget_bytes."})
      .set(static_cast<std::int64_t>(config_.limits.memory_budget_bytes));
  handlers_ = std::make_unique<admin::Handlers>(*operations_);
  sys_topics_ = std::make_unique<admin::SysTopics>(
      sheets(), built_at_, os::kVersion,
      shards_->settings().is_in_memory ? "memory" : "quorum-fsync");
  service_.on_signals({SIGTERM, SIGINT, SIGHUP}, [this](int signal) { take_signal(signal); });
  service_.every(std::chrono::seconds(1), [this] {
    needs_.sink.report_suppressed();
    distributor_->look(needs_.clock.now());
    sys_topics_->sample();
    access_.count_sessions();
    administration_->look();
    connectors_->look();
    ClusterView& cluster = shards_->cluster();
    store_->look(cluster.is_full());
    cluster.set_client_count(connection_limit_.taken());
    if (const auto known = cluster.snapshot(); known->state) {
      store_->count_nodes(known->state->nodes.size());
    }
    if (const NodeStore* disk = store_->on_disk()) {
      cluster.set_lacks_space(disk->lacks_space());
      shards_->watch().report();
      backups_->look();
    }
    keep_progress();
  });
  if (shards_->peers() != nullptr) {
    service_.every(shard_server::ShardTurn::kWatchInterval, [this] { watch_cluster(); });
  }
  if (config_.sys_interval_seconds > 0) {
    service_.every(std::chrono::seconds(config_.sys_interval_seconds),
                   [this] { publish_sys_topics(); });
  }
  // This thread also serves /livez, so the watchdog is notified exactly as long as /livez answers.
  if (const std::optional<Duration> period = needs_.manager.alive_period()) {
    service_.every(*period, [this] { needs_.manager.alive(); });
  }
}

void Node::build_http() {
  if (config_.http.bind == config::kHttpOff) {
    return;
  }
  net::HttpServerSettings settings{.connections_max = config_.http.connections_max};
  if (!config_.access.sign_on.authenticator.empty()) {
    settings.head_bytes_max = Administration::kSignOnHeadBytesMax;
  }
  http_ = std::make_unique<net::HttpServer>(settings, service_, open_pages_, service_metrics_);
  http_->set_tls(files_.certificates.http);
}

void Node::build_control() {
  if (shards_->peers() != nullptr) {
    steering_ = std::make_unique<ClusterSteering>(
        config_.cluster, ClusterSteering::Needs{shards_->cluster(), receivers(), needs_.clock,
                                                random_, service_metrics_, log_});
  }
  if (store_->on_disk() == nullptr) {
    return;
  }
  backups_ = std::make_unique<BackupJob>(
      BackupJob::Needs{*store_->on_disk(), *shards_, [this] { return reload_->running().access; },
                       needs_.clock, service_metrics_, log_});
  control_ = std::make_unique<net::HttpServer>(
      net::HttpServerSettings{.connections_max = kControlConnectionsMax}, service_, open_pages_,
      control_metrics_);
}

void Node::bind_http(Problems& problems) {
  if (http_ == nullptr) {
    return;
  }
  const auto addresses = config::parse_bind(config_.http.bind).value();
  for (const config::BindAddress& address : addresses) {
    auto bound = http_->listen(address.ip, address.port);
    if (bound) {
      bound_.push_back({"http", *bound});
    } else if (!address.optional || !bound.error().no_such_address) {
      problems.push_back(listen_problem(
          bound.error(), {.section = "http", .flag = "--http-bind", .value = config_.http.bind}));
      return;
    }
  }
}

void Node::publish_sys_topics() {
  net::InternalPublishes publishes;
  for (admin::SysMessage& message : sys_topics_->collect(needs_.clock.now())) {
    publishes.push_back({std::move(message.topic), std::move(message.payload)});
  }
  if (publishes.empty()) {
    return;
  }
  net::IoMail mail(std::move(publishes));
  if (!shares_.front()->thread().mailbox().post(mail)) {
    sys_topics_->forget();  // The mailbox is full, so publish all topics next time.
  }
}

void Node::take_signal(int signal) {
  if (signal == SIGHUP && !needs_.hang_up_ends) {
    needs_.manager.reloading();
    reload_->everything();
    needs_.manager.ready();
    return;
  }
  const std::string_view name = signal_name(signal);
  if (needs_.stop.request(name)) {
    return;
  }
  log_.warn("stopped_at_once", {{"signal", name}});
  std::_Exit(os::kExitFailure);
}

}  // namespace godwit::node
