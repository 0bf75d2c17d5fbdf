#include "broker/node/shards/cluster_steering.h"

#include <algorithm>
#include <utility>

#include "cluster/peer/wire/hello.h"

namespace godwit::node {
namespace {

using membership::RemovalRefusal;

constexpr std::string_view kNoMemberYet =
    "this node is no member of a cluster yet. Run the command on a node that is ready.";

// The ids of rebalances are odd.
constexpr std::uint64_t kDrainId = 2;

// A name is an address, or the host or the first label of exactly one address.
const membership::Node* node_named(std::string_view name,
                                   const std::vector<membership::Node>& nodes) {
  const auto has_name = [&](const membership::Node& node) {
    const std::string_view host = peer::host_of(node.address);
    return node.address == name || host == name || host.substr(0, host.find('.')) == name;
  };
  return std::ranges::count_if(nodes, has_name) == 1 ? &*std::ranges::find_if(nodes, has_name)
                                                     : nullptr;
}

}  // namespace

ClusterSteering::ClusterSteering(config::ClusterConfig config, Needs needs)
    : config_(std::move(config)),
      needs_(std::move(needs)),
      rebalancing_(needs_.metrics.add({MetricKind::kGauge, "godwit_cluster_rebalancing",
                                       "1 while this node takes part in a rebalance."})),
      awaits_start_(config_.rebalance_on_start) {
  for (std::size_t one = 0; one < refusals_.size(); ++one) {
    refusals_.at(one) =
        &needs_.metrics.add({MetricKind::kCounter, "godwit_cluster_removals_refused_total",
                             "Requests to remove a node that this node has refused.", "reason",
                             name_of(static_cast<RemovalRefusal::Reason>(one))});
  }
}

bool ClusterSteering::raise_level() {
  const auto known = needs_.view.snapshot();
  if (known->state && known->state->has(membership::Feature::kChanges)) {
    return true;
  }
  needs_.view.ask_for_level();
  return false;
}

// --- removals ------------------------------------------------------------------------------------

Result<std::string> ClusterSteering::remove(std::string_view name, bool to_one) {
  const auto known = needs_.view.snapshot();
  if (!known->state) {
    return fail(Error{std::string(kNoMemberYet)});
  }
  const membership::Node* node = node_named(name, known->state->nodes);
  if (node == nullptr && node_named(name, known->state->edges) != nullptr) {
    refusals_.at(static_cast<std::size_t>(RemovalRefusal::Reason::kNoMember))->increment();
    return fail(
        Error{"that is an edge node, which needs no removal. It leaves the cluster when it stops, "
              "or a minute after it has fallen silent."});
  }
  if (node == nullptr) {
    return fail(refuse({RemovalRefusal::Reason::kNoMember, std::string(name)}));
  }
  const membership::Removal removal{node->id, to_one};
  const Instant now = needs_.clock.now();
  std::erase_if(removing_, [&](const auto& one) { return now >= one.second; });
  // The requests that are still on their way to the meta leader count as granted.
  membership::State expected = *known->state;
  for (membership::Node& other : expected.nodes) {
    other.is_retiring = other.is_retiring || (other.id != node->id && removing_.contains(other.id));
  }
  if (const auto refusal = judge(removal, expected, known->peers)) {
    return fail(refuse(*refusal));
  }
  removing_[node->id] = now + membership::Membership::kRemovalPatience;
  needs_.view.ask_for(removal);
  return node->address;
}

Error ClusterSteering::refuse(const RemovalRefusal& refusal) {
  refusals_.at(static_cast<std::size_t>(refusal.reason))->increment();
  Error error{describe(refusal)};
  needs_.log.info("removal_refused", {{"reason", name_of(refusal.reason)}, {"detail", error.text}});
  return error;
}

// --- rebalances ----------------------------------------------------------------------------------

Result<void> ClusterSteering::rebalance(std::optional<std::uint32_t> rate) {
  const auto known = needs_.view.snapshot();
  if (std::ranges::count(known->serving, known->self, &records::NodeStatus::node) == 0) {
    return fail(Error{"this node takes no clients now. Run the command on a node that is ready."});
  }
  rebalancer_.order({needs_.random.next_u64() | 1U, rate.value_or(config_.rebalance_per_second)},
                    needs_.clock.now());
  return {};
}

void ClusterSteering::look(bool is_ready) {
  if (drain_) {
    continue_drain(is_ready);
    return;
  }
  if (awaits_start_ && is_ready) {
    awaits_start_ = !rebalance(std::nullopt);
  }
  const auto known = needs_.view.snapshot();
  follow_edges(*known);
  auto next = rebalancer_.look(known->sharing, known->self, needs_.clock.now());
  if (std::exchange(noted_, rebalancer_.current()) != rebalancer_.current()) {
    note_rebalance(*known);
  }
  if (next) {
    move(*std::move(next));
  }
  records::Rebalancing status = rebalancer_.status();
  if (is_ready || !config_.is_edge()) {
    status.client_address = config_.client_address;
  }
  if (status != told_) {
    told_ = status;
    needs_.view.set_rebalancing(std::move(status));
  }
}

void ClusterSteering::follow_edges(const ClusterView::Snapshot& known) {
  if (!config_.is_edge()) {
    edges_rebalance_ = std::ranges::any_of(known.sharing, [&](const records::NodeStatus& one) {
      return is_edge(one.node) &&
             (one.rebalancing.moves_clients || one.rebalancing.order.rate != 0 ||
              rebalancer_.status().order.rate != 0);
    });
    return;
  }
  const std::vector<std::uint64_t> heard = std::exchange(storage_orders_, {});
  for (const records::NodeStatus& one : known.serving) {
    const records::RebalanceOrder& order = one.rebalancing.order;
    if (!is_edge(one.node) && order.id != 0 &&
        std::ranges::count(heard, storage_orders_.emplace_back(order.id)) == 0) {
      rebalancer_.order(order, needs_.clock.now());
    }
  }
}

void ClusterSteering::note_rebalance(const ClusterView::Snapshot& known) {
  for (const net::IoReceiver& front : needs_.fronts) {
    front.mailbox->post_always(net::ShardAnswers{{records::MoveClients{.rebalance = noted_}}});
  }
  rebalancing_.set(noted_ != 0 ? 1 : 0);
  std::string clients;
  for (const records::NodeStatus& status : known.sharing) {
    clients += (clients.empty() ? "" : ",") + std::to_string(status.clients);
  }
  if (noted_ != 0) {
    needs_.log.info("rebalance_started", {{"clients", clients}});
  } else {
    needs_.log.info("rebalance_ended", {{"clients", clients}});
  }
}

// The front with the most connections gives some up, which evens the threads out as well.
void ClusterSteering::move(shard_server::Rebalancer::Move move) {
  const auto fullest = std::ranges::max_element(
      needs_.fronts, {}, [](const net::IoReceiver& one) { return one.probe->load().sockets; });
  fullest->mailbox->post_always(net::ShardAnswers{
      {records::MoveClients{noted_, move.count, std::move(move.server_reference)}}});
}

// --- the stop of an edge node --------------------------------------------------------------------

void ClusterSteering::drain(Duration time_max, std::function<void()> done) {
  std::vector<std::uint32_t> clients;
  clients.reserve(needs_.fronts.size());
  for (const net::IoReceiver& front : needs_.fronts) {
    clients.push_back(static_cast<std::uint32_t>(front.probe->load().sockets));
  }
  drain_.emplace(std::move(clients), config_.rebalance_per_second, time_max, needs_.clock.now());
  drained_ = std::move(done);
  needs_.view.set_rebalancing({});  // No other node refers its clients here any more.
  needs_.log.info(
      "edge_draining",
      {{"clients", std::to_string(drain_->total())},
       {"milliseconds", std::to_string(drain_->length() / std::chrono::milliseconds(1))}});
}

void ClusterSteering::continue_drain(bool is_ready) {
  if (!drained_) {
    return;
  }
  // The last clients have had the time since the last look to leave. Those of a node that cannot
  // serve them gain nothing by waiting.
  if (drain_->is_over() || !is_ready) {
    std::exchange(drained_, nullptr)();
    return;
  }
  const std::vector<std::uint32_t> due = drain_->take_due(needs_.clock.now());
  for (std::size_t front = 0; front < due.size(); ++front) {
    needs_.fronts[front].mailbox->post_always(
        net::ShardAnswers{{records::MoveClients{kDrainId, due[front], needs_.view.successor()}}});
  }
}

}  // namespace godwit::node
