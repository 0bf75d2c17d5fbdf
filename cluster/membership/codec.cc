#include "cluster/membership/codec.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "base/check.h"
#include "proto/membership/v1/membership.pb.h"

namespace godwit::membership {

namespace {

// Only a broken peer sends a larger ballot, version or id. Adding 1 to a smaller one is safe.
constexpr std::uint64_t kNumberMax = std::uint64_t{1} << 56U;
// The state of a thousand shards takes a twentieth of this.
constexpr std::size_t kEncodedBytesMax = std::size_t{1} << 20U;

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

void write(const State& state, v1::State& to) {
  write(state.foundation, *to.mutable_foundation());
  to.set_version(state.version);
  to.set_founders(state.founders);
  to.set_last_node(state.last_node.value());
  for (const Node& node : state.nodes) {
    v1::Node& one = *to.add_nodes();
    one.set_id(node.id.value());
    one.set_place(node.place.value());
    one.set_disk(std::string(as_text(node.disk)));
  }
  for (const raft::Configuration& target : state.placement) {
    to.add_placement(std::string(as_text(target.encode())));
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

bool read_nodes(const v1::State& from, State& state) {
  for (const v1::Node& one : from.nodes()) {
    Node node{NodeId(one.id()), Place(one.place())};
    if (!read(one.disk(), node.disk) || node.place != place_at(state.nodes.size()) ||
        node.id == NodeId() || node.id > state.last_node || state.find(node.id) != nullptr) {
      return false;
    }
    state.nodes.push_back(node);
  }
  return true;
}

bool read_placement(const v1::State& from, State& state) {
  for (const std::string& bytes : from.placement()) {
    auto target = raft::Configuration::decode(as_bytes(bytes));
    const auto has_a_vote = [&](const Node& node) {
      return std::ranges::count(target->voters(), node.id, &raft::Member::node) == 1;
    };
    if (!target || target->joint() || target->members().size() != state.nodes.size() ||
        !std::ranges::all_of(state.nodes, has_a_vote)) {
      return false;
    }
    state.placement.push_back(*std::move(target));
  }
  return true;
}

bool read(const v1::State& from, const Shape& shape, State& state) {
  state.version = from.version();
  state.founders = from.founders();
  state.last_node = NodeId(from.last_node());
  return std::cmp_equal(from.nodes_size(), shape.places) &&
         std::cmp_equal(from.placement_size(), shape.groups) && state.version > 0 &&
         state.version <= kNumberMax && state.last_node.value() <= kNumberMax &&
         state.founders > 0 && state.founders <= shape.places &&
         read(from.foundation(), state.foundation) && read_nodes(from, state) &&
         read_placement(from, state);
}

bool read_conditions(const std::string& from, const Shape& shape, std::vector<Condition>& to) {
  for (const char condition : from) {
    if (static_cast<unsigned char>(condition) >= kConditions) {
      return false;
    }
    to.push_back(static_cast<Condition>(condition));
  }
  return to.size() == shape.groups;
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
  for (const NodeId node : report.reached) {
    message.add_reached(node.value());
  }
  for (const Condition condition : report.replicas) {
    message.mutable_replicas()->push_back(static_cast<char>(condition));
  }
  for (const raft::GroupId group : report.lagging) {
    message.add_lagging(group.value());
  }
  message.set_spare(report.spare.value());
  message.set_copied_bytes(report.copied_bytes);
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
      message.has_state() != (message.node() != 0) ||
      (message.has_state() && !read(message.state(), shape, record.state.emplace()))) {
    return std::nullopt;
  }
  record.node = NodeId(message.node());
  return record;
}

std::optional<Report> decode_report(ByteView bytes, const Shape& shape) {
  v1::Report message;
  if (!parse(bytes, message) || std::cmp_greater(message.reached_size(), shape.places) ||
      std::cmp_greater(message.lagging_size(), shape.groups)) {
    return std::nullopt;
  }
  Report report{.number = message.number(),
                .node = NodeId(message.node()),
                .version = message.version(),
                .has_remains = message.has_remains(),
                .spare = raft::ReplicaId(message.spare()),
                .copied_bytes = message.copied_bytes()};
  for (const std::uint64_t node : message.reached()) {
    report.reached.emplace_back(node);
  }
  for (const std::uint32_t group : message.lagging()) {
    report.lagging.emplace_back(group);
  }
  // The lowest replica ids are the founders', and the highest is that of no replica.
  const bool has_spare = message.spare() > shape.places && message.spare() != UINT64_MAX;
  const bool is_whole =
      read(message.disk(), report.disk) && read(message.foundation(), report.foundation) &&
      read_conditions(message.replicas(), shape, report.replicas) &&
      report.is_applicant() == (report.node == NodeId()) && has_spare &&
      report.disk != kUnknownDisk &&
      (!message.has_state() ||
       (read(message.state(), shape, report.state.emplace()) &&
        report.state->version == report.version && report.state->foundation == report.foundation));
  return is_whole ? std::optional(std::move(report)) : std::nullopt;
}

}  // namespace godwit::membership
