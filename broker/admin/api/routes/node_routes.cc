// These routes show and change nodes: their health, configuration and logs, the cluster, and
// backups.
#include "base/encoding/edge_ids.h"
#include "broker/admin/api/call.h"
#include "broker/admin/api/cluster/level_rise.h"
#include "broker/admin/api/cluster/shard_reader.h"
#include "broker/admin/api/masked_options.h"
#include "broker/admin/cluster_page.h"

namespace godwit::admin {

struct Caller {
  std::string name;
  std::string role;
  std::string node;
};
GODWIT_FIELDS(Caller, name, role, node);

struct Configuration {
  std::string node;
  std::string toml;
};
GODWIT_FIELDS(Configuration, node, toml);

struct NodeReload {
  std::string node;
  ReloadFacts reload;
};
GODWIT_FIELDS(NodeReload, node, reload);

struct NodeLogLevel {
  std::string node;
  std::string room;
  std::string level;
};
GODWIT_FIELDS(NodeLogLevel, node, room, level);

struct RemovalBegun {
  std::string address;
};
GODWIT_FIELDS(RemovalBegun, address);

struct BackupBegun {
  std::uint64_t id = 0;
  bool takes_offset = true;  // A node of 0.2.0 refuses that argument.
};
GODWIT_FIELDS(BackupBegun, id, takes_offset);

namespace {

// Asks the node that the argument `node` names, or all, and makes a list of the replies.
template <class Item, class Question, class Add>
Outcome<Page<Item>> list_by_node(const Call& call, const Question& question, const Add& add) {
  const auto only = call.chosen_node();
  if (!only) {
    return fail(only.error());
  }
  auto gathered = call.ask(question, *only);
  Page<Item> page{.missing = std::move(gathered.missing)};
  for (auto& [node, reply] : gathered.replies) {
    add(node, std::move(reply), page.items);
  }
  return page;
}

Outcome<Caller> show_caller(const Call& call) {
  return Caller{call.who().name, std::string(name_of(call.who().role)), call.own_name()};
}

Outcome<Page<NodeFacts>> list_nodes(const Call& call) {
  auto page = list_by_node<NodeFacts>(call, StatusQuestion(),
                                      [](const std::string& node, NodeFacts facts, auto& items) {
                                        for (AlarmFacts& alarm : facts.alarms) {
                                          alarm.node = node;
                                        }
                                        items.emplace_back(std::move(facts)).node = node;
                                      });
  if (page && call.text("node").empty()) {
    note_unowned_connectors(page->items);
  }
  return page;
}

Outcome<Page<AlarmFacts>> list_alarms(const Call& call) {
  auto nodes = list_nodes(call);
  if (!nodes) {
    return fail(nodes.error());
  }
  Page<AlarmFacts> page{.missing = nodes->missing};
  for (const Missing& away : nodes->missing) {
    page.items.push_back({"node_away", away.node, away.reason});
  }
  for (const NodeFacts& node : nodes->items) {
    page.items.append_range(node.alarms);
  }
  return page;
}

Outcome<Configuration> show_configuration(const Call& call) {
  const auto only = call.chosen_node();
  if (!only) {
    return fail(only.error());
  }
  auto gathered = call.ask(ConfigurationQuestion(), only->empty() ? call.own_name() : *only);
  if (gathered.replies.empty()) {
    return problem(kUnavailable, "There is no answer." + sentences_about(gathered.missing));
  }
  const auto& [node, reply] = gathered.replies.front();
  return Configuration{
      node, call.who().role == Role::kAll ? reply.toml : masked_configuration(reply.toml)};
}

Outcome<Page<NodeReload>> reload_nodes(const Call& call) {
  return list_by_node<NodeReload>(call, ReloadQuestion(),
                                  [](const std::string& node, ReloadFacts reload, auto& items) {
                                    items.push_back({node, std::move(reload)});
                                  });
}

Outcome<Page<NodeLogLevel>> log_levels(const Call& call) {
  if (call.has("component") && call.has("room")) {
    return problem(kInvalid, "Give `component` or `room`, not both.");
  }
  const std::string room = call.text("component") + call.text("room");
  LogLevelsQuestion question;
  if (call.has("level")) {
    question.change = {room.empty() ? "all" : room, call.text("level")};
  }
  return list_by_node<NodeLogLevel>(
      call, question, [&](const std::string& node, const LogLevelsReply& reply, auto& items) {
        for (const LogLevelFacts& one : reply.levels) {
          if (room.empty() || one.room == room) {
            items.push_back({node, one.room, one.level});
          }
        }
      });
}

// --- the cluster ---------------------------------------------------------------------------------

Outcome<ClusterFacts> show_cluster(const Call& call) {
  ClusterFacts page;
  return after(call.visits().service([&] { page = call.host().operations().cluster(); }), page);
}

Outcome<Page<ShardFacts>> list_shards(const Call& call) {
  auto own = call.visits().describe_shards();
  if (!own) {
    return fail(own.error());
  }
  Page<ShardFacts> page{.items = *std::move(own)};
  const auto lacks = [&](const ShardFacts& one) {
    return std::ranges::count(page.items, one.shard, &ShardFacts::shard) == 0;
  };
  // The table matters most in an outage, so a shard that cannot be read leaves a note.
  ShardReader shards(call);
  const Instant until = call.host().now() + kWholeScanTime;
  for (std::uint16_t shard = 0; shard < call.host().shape().shard_count; ++shard) {
    if (!lacks({.shard = shard})) {
      continue;
    }
    const Outcome<std::vector<ShardFacts>> some =
        call.host().now() < until ? shards.ask(shard, TableQuestion()) : std::vector<ShardFacts>();
    if (some) {
      std::ranges::copy_if(*some, std::back_inserter(page.items), lacks);
    }
    if (lacks({.shard = shard})) {
      page.missing.push_back(
          {call.own_name(), some ? "Shard " + std::to_string(shard) + " was not read in time."
                                 : some.error().detail});
    }
  }
  std::ranges::sort(page.items, {}, &ShardFacts::shard);
  call.note_if_behind(page.missing);
  return page;
}

// Calls `use` with a port of the service thread. `port_of` returns null if the node lacks it.
template <class Port, class Use>
auto use_port(const Call& call, Port* (Host::*port_of)(), const char* lacking, const Use& use)
    -> Outcome<typename decltype(use(std::declval<Port&>()))::value_type> {
  decltype(use(std::declval<Port&>())) result = fail(Error{lacking});
  const auto visited = call.visits().service([&] {
    if (Port* port = (call.host().*port_of)()) {
      result = use(*port);
    }
  });
  if (!visited || !result) {
    return visited ? problem(kRefused, std::move(result.error().text)) : fail(visited.error());
  }
  return *std::move(result);
}

constexpr const char* kNoCluster = "this node runs alone, and is no node of a cluster";
constexpr const char* kNoStore = "storage.enabled is false, so the node has no store to back up";

Outcome<RemovalBegun> remove_node(const Call& call) {
  return use_port(call, &Host::steering, kNoCluster, [&](Steering& port) -> Result<RemovalBegun> {
    auto address = port.remove(call.text("name"), call.flag("to_one"));
    return address ? Result<RemovalBegun>(RemovalBegun{*address}) : fail(address.error());
  });
}

Outcome<Done> rebalance_clients(const Call& call) {
  return use_port(call, &Host::steering, kNoCluster, [&](Steering& port) -> Result<Done> {
    const auto begun =
        port.rebalance(call.has("rate") ? std::optional(call.number("rate")) : std::nullopt);
    return begun ? Result<Done>(Done{"The nodes follow within some seconds."})
                 : fail(begun.error());
  });
}

Outcome<LevelRaised> raise_feature_level(const Call& call) {
  return rise_to(call, membership::kNewestLevel);
}

// Returns why the cluster cannot keep so many, which is checked before the level rises for good.
std::string obstacle_to_copies(const Call& call, const ClusterFacts& page, std::uint32_t copies) {
  if (page.version == 0) {
    return "This node runs alone, or is no member of a cluster yet.";
  }
  if (copies == kFiveCopies) {
    return call.host().hindrance_of_five_copies();
  }
  const auto members = std::ranges::count_if(
      page.nodes, [](const MemberFacts& node) { return node.id && node.state != "being removed"; });
  return !page.is_spread && std::cmp_less(members, copies)
             ? "Three copies need three storage nodes. Add nodes first."
             : "";
}

Outcome<CopiesSet> set_copies(const Call& call) {
  using membership::Feature;
  const std::uint32_t copies = call.number("copies");
  if (!is_choice_of_copies(copies)) {
    return problem(kInvalid, kOnlyThreeOrFiveCopies);
  }
  auto page = show_cluster(call);
  const auto differs = [&] { return page && (!page->is_spread || page->copies != copies); };
  const bool changes = differs();
  if (changes) {
    if (const std::string obstacle = obstacle_to_copies(call, *page, copies); !obstacle.empty()) {
      return problem(kRefused, "Nothing is changed. " + obstacle);
    }
    const Feature needed = copies == kFiveCopies ? Feature::kFiveCopies : Feature::kSpread;
    if (auto raised = rise_to(call, level_of(needed)); !raised) {
      raised.error().detail += " The copies stay as they are until this command is repeated.";
      return fail(std::move(raised.error()));
    }
    call.host().ask_for_copies(copies);
  }
  for (const Instant until = call.host().now() + kChangeTime; differs();
       page = show_cluster(call)) {
    if (!call.visits().pause(until)) {
      return problem(kUnconfirmed,
                     "The cluster has not confirmed " + copies_in_words(copies) +
                         ". Repeat the command when `godwit cluster status` shows all nodes up.");
    }
  }
  if (!page) {
    return fail(page.error());
  }
  return CopiesSet{copies, changes, page->replicas_to_move,
                   "The cluster keeps " + copies_in_words(copies) + " of each shard " +
                       (changes ? "from now on." : "already.")};
}

std::uint64_t first_backup_id_of(const Member& member) {
  return member.id.value() % 256 * kBackupIdsOfNode;
}

// Returns the id by which this node knows the backup of the call.
Outcome<std::uint64_t> own_backup(const Call& call) {
  const std::uint64_t id = call.long_number("id");
  Problem elsewhere{kRefused, "no member of the cluster has begun that backup"};
  for (const Member& member : call.host().members()) {
    if (is_edge(member.id) || id - first_backup_id_of(member) >= kBackupIdsOfNode) {
      continue;
    }
    if (member.is_self) {
      return id % kBackupIdsOfNode;
    }
    elsewhere.begun_at = member.name;
  }
  return fail(std::move(elsewhere));
}

Outcome<BackupBegun> begin_backup(const Call& call) {
  const std::vector<Member> members = call.host().members();
  const std::uint64_t first = first_backup_id_of(*std::ranges::find_if(members, &Member::is_self));
  return use_port(call, &Host::backups, kNoStore, [&](Backups& port) -> Result<BackupBegun> {
    const auto id = port.begin();
    return id ? Result<BackupBegun>(BackupBegun{first + *id}) : fail(id.error());
  });
}

Outcome<Response> continue_backup(const Call& call) {
  const auto id = own_backup(call);
  if (!id) {
    return fail(id.error());
  }
  const auto offset = call.has("offset") ? std::optional(call.long_number("offset")) : std::nullopt;
  auto bytes = use_port(call, &Host::backups, kNoStore,
                        [&](Backups& port) { return port.next(*id, offset); });
  if (!bytes || !*bytes) {
    return bytes ? problem(kGone, "The backup is whole.") : fail(bytes.error());
  }
  return Response{200, "application/octet-stream", **std::move(bytes)};
}

Outcome<Done> cancel_backup(const Call& call) {
  const auto id = own_backup(call);
  if (!id) {
    return fail(id.error());
  }
  return use_port(call, &Host::backups, kNoStore, [&](Backups& port) -> Result<Done> {
    const auto ended = port.cancel(*id);
    return ended ? Result<Done>(Done{"The backup has ended."}) : fail(ended.error());
  });
}

std::vector<Route> health_routes() {
  return {
      {.method = "GET",
       .path = "me",
       .summary = "Show name and role of the caller, and the node that answers",
       .handler = &kHandler<show_caller>},
      {.method = "GET",
       .path = "nodes",
       .command = "nodes",
       .summary = "Show how each node is",
       .parameters = {kNodeParameter},
       .columns = "node version ready uptime_seconds connections sessions queued_messages "
                  "shards_led memory_bytes alarms",
       .handler = &kHandler<list_nodes>},
      {.method = "GET",
       .path = "alarms",
       .command = "alarms",
       .summary = "List the alarms in force",
       .parameters = {kNodeParameter},
       .columns = "name node detail",
       .handler = &kHandler<list_alarms>},
      {.method = "GET",
       .path = "shards",
       .command = "shards",
       .summary = "List the shards with their leaders and voters, as this node knows them",
       .columns = "shard leader term applied sessions queued_messages voters",
       .handler = &kHandler<list_shards>,
       .needs_storage = true},
      {.method = "GET",
       .path = "cluster",
       .summary = "Show the members and their replicas, as /cluster does",
       .handler = &kHandler<show_cluster>},
  };
}

std::vector<Route> setting_routes() {
  constexpr Parameter kComponent{.name = "component",
                                 .type = Parameter::Type::kChoice,
                                 .help = "Only this part of the broker",
                                 .choices = kLogRooms};
  constexpr Parameter kRoom{.name = "room",
                            .type = Parameter::Type::kChoice,
                            .help = "Another name of `component`",
                            .choices = kLogRooms};
  return {
      {.method = "GET",
       .path = "config",
       .command = "config show",
       .summary = "Show the configuration with which a node runs, without secrets",
       .parameters = {{.name = "node", .help = "The node with this address; else the one asked"}},
       .handler = &kHandler<show_configuration>},
      {.method = "POST",
       .path = "config/reload",
       .role = Role::kAll,
       .command = "config reload",
       .summary = "Make all nodes read their configuration and files again, as SIGHUP does",
       .parameters = {kNodeParameter},
       .columns = "node reload.applied reload.changed reload.need_restart reload.problems",
       .handler = &kHandler<reload_nodes>},
      {.method = "GET",
       .path = "log-levels",
       .command = "log show",
       .summary = "Show the log levels",
       .parameters = {kComponent, kRoom, kNodeParameter},
       .columns = "node room level",
       .handler = &kHandler<log_levels>},
      {.method = "PUT",
       .path = "log-levels",
       .role = Role::kSteer,
       .command = "log set",
       .summary = "Set the log level of all nodes until their next reload or start",
       .parameters = {{.name = "level",
                       .type = Parameter::Type::kChoice,
                       .help = "The least important lines that are written",
                       .is_required = true,
                       .choices = "trace debug info warn error off"},
                      kComponent,
                      kRoom,
                      kNodeParameter},
       .columns = "node room level",
       .handler = &kHandler<log_levels>},
  };
}

// `godwit cluster` and `godwit backup` use these routes, and follow the work to its end.
std::vector<Route> long_work_routes() {
  using enum Parameter::Type;
  constexpr std::uint64_t kOffsetMax = (std::uint64_t{1} << 53U) - 1;  // JSON is exact up to here.
  constexpr Parameter kId{
      .name = "id", .type = kNumber, .help = "The id of the backup", .is_required = true};
  return {
      {.method = "POST",
       .path = "cluster/remove",
       .role = Role::kAll,
       .summary = "Begin to take a node out of the cluster for good",
       .parameters = {{"name", kText, "Its address, its host, or the first label of that", true},
                      {"to_one", kFlag, "Agree to fewer than three nodes"}},
       .handler = &kHandler<remove_node>,
       .needs_storage = true},
      {.method = "POST",
       .path = "cluster/rebalance",
       .role = Role::kSteer,
       .summary = "Begin to spread the clients evenly over the nodes",
       .parameters = {{.name = "rate",
                       .type = kNumber,
                       .help = "Clients that each node moves in a second; 0 ends the rebalance",
                       .max = kRebalanceRateMax}},
       .handler = &kHandler<rebalance_clients>},
      {.method = "POST",
       .path = "cluster/raise-level",
       .role = Role::kAll,
       .summary = "Raise the feature level, after which no earlier version starts with the data",
       .handler = &kHandler<raise_feature_level>,
       .needs_storage = true},
      {.method = "POST",
       .path = "cluster/copies",
       .role = Role::kAll,
       .summary = "Keep three or five copies of each shard, instead of one on every node",
       .parameters = {{"copies", kNumber, "The number of copies: 3 or 5", true}},
       .handler = &kHandler<set_copies>,
       .needs_storage = true},
      {.method = "POST",
       .path = "backups",
       .role = Role::kAll,
       .summary = "Begin a backup, which any node continues",
       .handler = &kHandler<begin_backup>,
       .needs_storage = true,
       .serves_backups = true},
      {.method = "POST",
       .path = "backups/{id}/next",
       .role = Role::kAll,
       .summary = "Fetch the next bytes of a backup, which may be none yet; 410 follows the last",
       .parameters =
           {kId,
            {.name = "offset",
             .type = kNumber,
             .help = "The bytes received so far; what is missing of the last answer comes again",
             .max = kOffsetMax}},
       .handler = &kHandler<continue_backup>,
       .is_audited = false,
       .is_continued = true,
       .serves_backups = true},
      {.method = "DELETE",
       .path = "backups/{id}",
       .role = Role::kAll,
       .summary = "Give up a backup",
       .parameters = {kId},
       .handler = &kHandler<cancel_backup>,
       .is_continued = true,
       .serves_backups = true},
  };
}

}  // namespace

std::vector<Route> node_routes() {
  return joined({health_routes(), setting_routes(), long_work_routes()});
}

}  // namespace godwit::admin
