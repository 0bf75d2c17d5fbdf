#include "cluster/membership/codec.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "base/check.h"
#include "proto/membership/v1/membership.pb.h"

namespace godwit::membership {

namespace {

// Only a broken peer sends a larger ballot or version. Adding 1 to a smaller one is safe.
constexpr std::uint64_t kNumberMax = std::uint64_t{1} << 56U;
// The state of a thousand shards takes less than a tenth of this.
constexpr std::size_t kEncodedBytesMax = std::size_t{1} << 20U;

constexpr std::size_t kAddressBytesMax = 300;
constexpr std::size_t kReachedMax = kSeeds + kNodesMax + kStrangersMax + kEdgesMax;

// --- writing -------------------------------------------------------------------------------------

template <class Message>
Bytes serialize(const Message& message) {
  Bytes bytes(message.ByteSizeLong());
  CHECK(message.SerializeToArray(bytes.data(), static_cast<int>(bytes.size())));
  return bytes;
}

void write(const Foundation& foundation, v1::Foundation& to) {
  to.set_ballot(foundation.ballot);
  to.set_founder(std::string(as_text(foundation.founder)));
}

std::string indexes_of(const std::vector<NodeId>& nodes, const State& state) {
  std::string indexes;
  for (const NodeId node : nodes) {
    indexes.push_back(
        static_cast<char>(std::ranges::find(state.nodes, node, &Node::id) - state.nodes.begin()));
  }
  return indexes;
}

void write(const State& state, v1::State& to) {
  write(state.foundation, *to.mutable_foundation());
  to.set_version(state.version);
  to.set_founders(state.founders);
  to.set_stored_level(state.stored_level);
  to.set_last_node(state.last_node.value());
  for (const Node& node : state.nodes) {
    v1::Node& one = *to.add_nodes();
    one.set_id(node.id.value());
    one.set_place(node.place.value());
    one.set_disk(std::string(as_text(node.disk)));
    one.set_address(index_of(node.place) < kSeeds ? Address() : node.address);
    one.set_is_retiring(node.is_retiring);
    one.set_zone(node.zone);
  }
  for (const raft::Configuration& target : state.placement) {
    to.add_placement(std::string(as_text(target.encode())));
  }
  for (const Node& edge : state.edges) {
    v1::Edge& one = *to.add_edges();
    one.set_id(edge.id.value());
    one.set_disk(std::string(as_text(edge.disk)));
    one.set_address(edge.address);
  }
  to.set_last_edge(state.last_edge.value());
  to.set_edge_changes(state.edge_changes);
  to.set_has_five_copies(state.copies == kMostVoters);
  to.set_founded_at(state.founded_at);
  to.set_ring(indexes_of(state.ring, state));
  for (const Goal& goal : state.goals) {
    to.add_goals(indexes_of(goal, state));
  }
}

// --- reading -------------------------------------------------------------------------------------

template <class Message>
bool parse(ByteView bytes, Message& message) {
  return bytes.size() <= kEncodedBytesMax &&
         message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

bool read(const std::string& from, DiskId& disk) {
  if (from.size() != disk.size()) {
    return false;
  }
  std::ranges::copy(as_bytes(from), disk.begin());
  return true;
}

bool read(const v1::Foundation& from, Foundation& foundation) {
  foundation.ballot = from.ballot();
  return foundation.ballot <= kNumberMax && read(from.founder(), foundation.founder);
}

bool is_address(const std::string& text) {
  const auto is_visible = [](char letter) { return letter > ' ' && letter <= '~'; };
  return !text.empty() && text.size() <= kAddressBytesMax && std::ranges::all_of(text, is_visible);
}

// Returns an empty address if the node has none that fits its place.
Address address_of(const v1::Node& node, const Shape& shape) {
  if (node.place() <= kSeeds) {
    const bool is_seed = node.place() > 0 && node.place() <= shape.seeds.size();
    return is_seed ? shape.seeds[node.place() - 1] : Address();
  }
  const bool fits = node.place() <= kSeeds + kNodesMax && is_address(node.address());
  return fits ? node.address() : Address();
}

bool read_nodes(const v1::State& from, const Shape& shape, State& state) {
  for (const v1::Node& one : from.nodes()) {
    Node node{NodeId(one.id()),       Place(one.place()), {},
              address_of(one, shape), one.is_retiring(),  one.zone()};
    const bool is_in_order = state.nodes.empty() || node.place > state.nodes.back().place;
    if (!read(one.disk(), node.disk) || !is_in_order || node.address.empty() ||
        state.find(node.address) != nullptr || node.id == NodeId() || node.id > state.last_node ||
        state.find(node.id) != nullptr || node.zone.size() > kZoneBytesMax) {
      return false;
    }
    state.nodes.push_back(std::move(node));
  }
  return true;
}

// A changed configuration may give a seed the address of an edge node, so that is no damage.
bool read_edges(const v1::State& from, State& state) {
  state.last_edge = NodeId(from.last_edge());
  state.edge_changes = from.edge_changes();
  const bool may_have_edges = is_edge(state.last_edge) && state.has(Feature::kEdgeNodes);
  if (std::cmp_greater(from.edges_size(), kEdgesMax) || state.edge_changes >= state.version ||
      (state.last_edge != NodeId() && !may_have_edges)) {
    return false;
  }
  for (const v1::Edge& one : from.edges()) {
    Node edge{.id = NodeId(one.id()), .address = one.address()};
    const bool is_in_order = state.edges.empty() || edge.id > state.edges.back().id;
    if (!read(one.disk(), edge.disk) || edge.disk == kUnknownDisk || !is_in_order ||
        !is_edge(edge.id) || edge.id > state.last_edge || !is_address(edge.address) ||
        state.find_edge(edge.address) != nullptr) {
      return false;
    }
    state.edges.push_back(std::move(edge));
  }
  return true;
}

bool read_indexes(const std::string& from, const State& state, std::vector<NodeId>& nodes) {
  for (const char byte : from) {
    const std::size_t index = static_cast<unsigned char>(byte);
    if (index >= state.nodes.size() || state.nodes[index].is_retiring ||
        std::ranges::count(nodes, state.nodes[index].id) > 0) {
      return false;
    }
    nodes.push_back(state.nodes[index].id);
  }
  return true;
}

// A shard may have more voters than `copies` on its way back from five.
bool fits_spread_group(std::size_t voters, std::size_t group, const State& state) {
  const bool may_have_five = group == kMetaGroup.value() || state.has(Feature::kFiveCopies);
  return voters >= kVoters && voters <= (may_have_five ? kMostVoters : kVoters);
}

bool read_ring(const v1::State& from, State& state) {
  if (from.ring().empty()) {
    return from.goals().empty() && state.copies == kVoters &&
           state.nodes.size() <= kEverywhereNodesMax &&
           (state.nodes.empty() ||
            state.nodes.back().place.value() <= kSeeds + kEverywhereNodesMax);
  }
  if (!state.has(Feature::kSpread) || from.goals_size() != from.placement_size() ||
      !read_indexes(from.ring(), state, state.ring)) {
    return false;
  }
  for (const std::string& bytes : from.goals()) {
    const auto is_in_ring = [&](char index) { return from.ring().contains(index); };
    if (!fits_spread_group(bytes.size(), state.goals.size(), state) ||
        (!state.goals.empty() && bytes.size() != state.copies) ||
        !std::ranges::all_of(bytes, is_in_ring) ||
        !read_indexes(bytes, state, state.goals.emplace_back())) {
      return false;
    }
  }
  return true;
}

bool read_placement(const v1::State& from, State& state) {
  for (const std::string& bytes : from.placement()) {
    auto target = raft::Configuration::decode(as_bytes(bytes));
    if (!target || target->joint()) {
      return false;
    }
    const std::vector<raft::Member> members = target->members();
    const auto has_own_node = [&](const raft::Member& one) {
      return state.find(one.node) != nullptr &&
             std::ranges::count(members, one.node, &raft::Member::node) == 1;
    };
    const std::size_t voters = target->voters().size();
    const bool fits = state.is_spread() ? fits_spread_group(voters, state.placement.size(), state)
                                        : (voters == 1 || voters == kVoters) &&
                                              members.size() == state.nodes.size();
    if (!fits || !std::ranges::all_of(members, has_own_node)) {
      return false;
    }
    state.placement.push_back(*std::move(target));
  }
  return true;
}

bool read(const v1::State& from, const Shape& shape, State& state) {
  state.version = from.version();
  state.founders = from.founders();
  state.stored_level = from.stored_level();
  state.copies = from.has_five_copies() ? kMostVoters : kVoters;
  state.founded_at = from.founded_at();
  state.last_node = NodeId(from.last_node());
  return std::cmp_less_equal(from.nodes_size(), kNodesMax) &&
         std::cmp_equal(from.placement_size(), shape.groups) && state.version > 0 &&
         state.version <= kNumberMax && state.last_node < kFirstEdgeNode && state.founders > 0 &&
         state.founders <= shape.seeds.size() &&
         (state.stored_level == 0 || state.stored_level > kChangesLevel) &&
         state.stored_level <= kNewestLevel && read(from.foundation(), state.foundation) &&
         read_nodes(from, shape, state) && read_ring(from, state) && read_placement(from, state) &&
         read_edges(from, state);
}

bool read_conditions(const std::string& from, std::size_t groups, std::vector<Condition>& to) {
  for (const char condition : from) {
    if (static_cast<unsigned char>(condition) >= kConditions) {
      return false;
    }
    to.push_back(static_cast<Condition>(condition));
  }
  return to.size() == groups;
}

bool fits_role(const v1::Report& report) {
  return (report.node() == 0 || is_edge(NodeId(report.node())) == report.is_edge()) &&
         !(report.is_edge() && report.has_state());
}

}  // namespace

Bytes encode(const State& state) {
  v1::State message;
  write(state, message);
  return serialize(message);
}

Bytes encode(const Record& record) {
  v1::Record message;
  write(record.pledge, *message.mutable_pledge());
  message.set_node(record.node.value());
  if (record.state) {
    write(*record.state, *message.mutable_state());
  }
  message.set_has_data(record.has_data);
  message.set_promised_level(record.promised_level);
  message.set_known_removals(record.known_removals);
  message.set_route_epochs(std::string(as_text(record.route_epochs)));
  return serialize(message);
}

Bytes encode(const Report& report) {
  v1::Report message;
  message.set_number(report.number);
  message.set_disk(std::string(as_text(report.disk)));
  message.set_node(report.node.value());
  write(report.foundation, *message.mutable_foundation());
  message.set_version(report.version);
  message.set_has_remains(report.has_remains);
  message.set_has_data(report.has_data);
  message.set_is_stopping(report.is_stopping);
  message.set_lacks_space(report.lacks_space);
  message.set_zone(report.zone);
  for (const NodeId node : report.reached) {
    message.add_reached(node.value());
  }
  for (const Condition condition : report.replicas) {
    message.mutable_replicas()->push_back(static_cast<char>(condition));
  }
  for (const raft::GroupId group : report.lagging) {
    message.add_lagging(group.value());
  }
  for (const raft::GroupId group : report.unsettled) {
    message.add_unsettled(group.value());
  }
  if (report.removal) {
    message.mutable_removal()->set_node(report.removal->node.value());
    message.mutable_removal()->set_to_one(report.removal->to_one);
  }
  message.set_needs_level(report.needs_level);
  message.set_known_level(report.known_level);
  message.set_promised_level(report.promised_level);
  message.set_spare(report.spare.value());
  message.set_copied_bytes(report.copied_bytes);
  message.set_is_edge(report.is_edge);
  message.set_edge_changes(report.edge_changes);
  message.set_needs_spread(report.needs_spread);
  message.set_wanted_copies(report.wanted_copies);
  message.set_founded_at(report.founded_at);
  message.set_forbids_founding(report.forbids_founding);
  message.set_older_cluster(report.older_cluster);
  if (report.state) {
    write(*report.state, *message.mutable_state());
  }
  return serialize(message);
}

std::optional<State> decode_state(ByteView bytes, const Shape& shape) {
  v1::State message;
  State state;
  return parse(bytes, message) && read(message, shape, state) ? std::optional(std::move(state))
                                                              : std::nullopt;
}

std::optional<Record> decode_record(ByteView bytes, const Shape& shape) {
  v1::Record message;
  Record record;
  if (!parse(bytes, message) || !read(message.pledge(), record.pledge) ||
      message.has_state() != (message.node() != 0) || (message.has_state() && message.has_data()) ||
      (message.has_state() && !read(message.state(), shape, record.state.emplace()))) {
    return std::nullopt;
  }
  record.node = NodeId(message.node());
  record.has_data = message.has_data();
  record.promised_level = message.promised_level();
  record.known_removals = message.known_removals();
  std::ranges::copy(as_bytes(message.route_epochs()), std::back_inserter(record.route_epochs));
  return record;
}

std::optional<Report> decode_report(ByteView bytes, const Shape& shape) {
  v1::Report message;
  if (!parse(bytes, message) || std::cmp_greater(message.reached_size(), kReachedMax) ||
      std::cmp_greater(std::max(message.lagging_size(), message.unsettled_size()), shape.groups) ||
      message.zone().size() > kZoneBytesMax || !fits_role(message)) {
    return std::nullopt;
  }
  Report report{.number = message.number(),
                .node = NodeId(message.node()),
                .version = message.version(),
                .has_remains = message.has_remains(),
                .has_data = message.has_data(),
                .is_stopping = message.is_stopping(),
                .lacks_space = message.lacks_space(),
                .zone = message.zone(),
                .needs_level = message.needs_level(),
                .known_level = message.known_level(),
                .promised_level = message.promised_level(),
                .spare = raft::ReplicaId(message.spare()),
                .copied_bytes = message.copied_bytes(),
                .is_edge = message.is_edge(),
                .edge_changes = message.edge_changes(),
                .needs_spread = message.needs_spread(),
                .wanted_copies = message.wanted_copies(),
                .founded_at = message.founded_at(),
                .forbids_founding = message.forbids_founding(),
                .older_cluster = message.older_cluster()};
  for (const std::uint64_t node : message.reached()) {
    report.reached.emplace_back(node);
  }
  for (const std::uint32_t group : message.lagging()) {
    report.lagging.emplace_back(group);
  }
  for (const std::uint32_t group : message.unsettled()) {
    report.unsettled.emplace_back(group);
  }
  if (message.has_removal()) {
    report.removal = {NodeId(message.removal().node()), message.removal().to_one()};
  }
  // The lowest replica ids are the founders', and the highest is that of no replica.
  const bool has_spare = message.spare() > kSeeds && message.spare() != UINT64_MAX;
  const bool is_valid =
      read(message.disk(), report.disk) && read(message.foundation(), report.foundation) &&
      read_conditions(message.replicas(), report.is_edge ? 0 : shape.groups, report.replicas) &&
      report.is_applicant() == (report.node == NodeId()) && has_spare &&
      report.disk != kUnknownDisk &&
      (report.older_cluster.empty() || is_address(report.older_cluster)) &&
      (!message.has_state() ||
       (read(message.state(), shape, report.state.emplace()) &&
        report.state->version == report.version && report.state->foundation == report.foundation));
  return is_valid ? std::optional(std::move(report)) : std::nullopt;
}

}  // namespace godwit::membership
