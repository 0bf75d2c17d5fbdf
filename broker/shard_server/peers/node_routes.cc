#include "broker/shard_server/peers/node_routes.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/check.h"
#include "base/encoding/siphash.h"
#include "base/telemetry/rare_branch.h"
#include "broker/mqtt/text/topic.h"
#include "broker/shard_server/common/first_number.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

using records::NodeRoute;

namespace {

constexpr unsigned kCountBits = 32;

bool is_of_same_process(std::uint64_t one, std::uint64_t other) {
  return one >> kCountBits == other >> kCountBits;
}

bool is_of_shared_group(const NodeRoute& route) {
  return mqtt::TopicFilter::from_checked(route.filter).is_shared();
}

}  // namespace

NodeRoutes::NodeRoutes(const records::LaneId& process, std::uint16_t thread_count,
                       PeerSessions& peer_sessions)
    : thread_count_(thread_count),
      peer_sessions_(peer_sessions),
      first_version_((first_number(process, 32) << kCountBits) + 1),
      version_(first_version_) {}

std::uint64_t NodeRoutes::hash_of(const Route& route) {
  const auto& [tenant, filter, takes_all] = route;
  // Every node has the same key, which is no secret.
  return siphash({tenant.value(), takes_all ? 1U : 0U}, as_bytes(filter));
}

// --- routes of this node -------------------------------------------------------------------------

void NodeRoutes::change(const NodeRoute& change, NodeId self, Answers& answers) {
  const Route route = route_of(change);
  std::uint32_t& count = ours_[route];
  CHECK(change.add || count > 0);
  count += change.add ? 1 : planted(Mutant::kCountsNodeRoutesOnce) ? -count : -1U;
  const bool begins_or_ends = count == (change.add ? 1U : 0U);
  if (begins_or_ends) {
    digest_ += change.add ? hash_of(route) : -hash_of(route);
  }
  if (count == 0) {
    ours_.erase(route);
  }
  if (begins_or_ends || is_of_shared_group(change)) {
    announce(route, self, answers);
  }
}

// The home and the members may be on different threads, so their reports come in any order.
void NodeRoutes::set_full(const records::FullMembers& full, NodeId self, Answers& answers) {
  const Route route{full.tenant, full.filter, true};
  if (full.count == 0) {
    full_.erase(route);
  } else {
    full_[route] = full.count;
  }
  if (ours_.contains(route)) {
    announce(route, self, answers);
  }
}

NodeRoute NodeRoutes::state_of(const Route& route) const {
  const auto& [tenant, filter, takes_all] = route;
  const auto subscribed = ours_.find(route);
  NodeRoute state{tenant, filter, takes_all, subscribed != ours_.end()};
  if (state.add && is_of_shared_group(state)) {
    const auto full = full_.find(route);
    state.members = subscribed->second;
    state.full = full == full_.end() ? 0 : full->second;
  }
  return state;
}

void NodeRoutes::announce(const Route& route, NodeId self, Answers& answers) {
  const NodeRoute change = state_of(route);
  // The leaders here need the other routes, for RETAIN messages (common/late_receivers.h).
  if (is_of_shared_group(change) || change.takes_all) {
    answers.tell_every(thread_count_, records::NodeRouteTold{self, change});
  }
  ++version_;
  for (const NodeId node : peer_sessions_.partners()) {
    const auto telling = telling_.find(node);
    const bool comes_later = telling != telling_.end() && *telling->second.last < route;
    if (peer_sessions_.is_open(node) && !comes_later) {
      records::NodeRoutes& routes = peer_sessions_.to(node).node_routes;
      routes.version = version_for(node);
      routes.changes.push_back(change);
    }
  }
}

void NodeRoutes::meet(NodeId node) {
  known_[node] = 0;
  if (planted(Mutant::kForgetsNodeRoutes)) {
    return;
  }
  for (Barrier& barrier : barriers_) {
    barrier.version = version_;  // All slices but the last carry lower versions.
  }
  peer_sessions_.to(node).node_routes = {};
  telling_[node] = {};
  tell_more(node);
}

void NodeRoutes::tell_more(NodeId node) {
  Telling& telling = telling_.at(node);
  records::NodeRoutes::Slice slice{.is_first = telling.slices == 0};
  auto next = telling.last ? ours_.upper_bound(*telling.last) : ours_.begin();
  for (; next != ours_.end() && slice.routes.size() < kSliceRoutesMax; ++next) {
    slice.routes.push_back(state_of(next->first));
    telling.last = next->first;
  }
  ++telling.slices;
  slice.is_last = next == ours_.end();
  if (slice.is_last) {
    telling_.erase(node);
  }
  records::NodeRoutes& routes = peer_sessions_.to(node).node_routes;
  routes.version = version_for(node);
  routes.slice = std::move(slice);
}

std::uint64_t NodeRoutes::version_for(NodeId node) const {
  const auto telling = telling_.find(node);
  return telling == telling_.end() ? version_ : first_version_ + telling->second.slices;
}

void NodeRoutes::known(NodeId by, std::uint64_t version) {
  if (!is_of_same_process(version, version_)) {
    return;
  }
  known_[by] = version;
  if (telling_.contains(by) && version == version_for(by)) {
    tell_more(by);
  }
}

bool NodeRoutes::is_known(std::uint64_t version) const {
  return std::ranges::all_of(known_, [&](const auto& one) {
    return one.second >= version || !peer_sessions_.is_open(one.first);
  });
}

void NodeRoutes::answer_barriers(Answers& answers) {
  std::erase_if(barriers_, [&](const Barrier& barrier) {
    const bool is_over = is_known(barrier.version);
    if (is_over) {
      answers.tell(barrier.asked.from, Done{barrier.asked.token});
    }
    return is_over;
  });
}

// --- routes of other nodes -----------------------------------------------------------------------

void NodeRoutes::hear(NodeId node, const records::NodeRoutes& routes, Answers& answers) {
  Others& its = others_[node];
  if (routes.slice) {
    hear(node, *routes.slice, answers);
  }
  its.heard.resize(thread_count_);
  for (const NodeRoute& change : routes.changes) {
    hear(node, change, answers);
  }
  its.told = routes.version;
  its.words.push_back({++its.last_word, routes.version});
  answers.tell_every(thread_count_, records::RoutesTold{{}, node, its.last_word});
}

void NodeRoutes::hear(NodeId node, const records::NodeRoutes::Slice& slice, Answers& answers) {
  Others& its = others_[node];
  if (slice.is_first) {
    its.last.reset();
    its.words.clear();
    its.plain_digest = 0;
    const std::uint32_t before = its.generation++;
    // The table holds at most the last whole generation and the newest one. No barrier has relied
    // on an unfinished one, because only the last slice has the version that barriers wait for.
    if (!std::exchange(its.is_whole, false)) {
      answers.tell_every(thread_count_, records::RoutesSwept{node, its.generation, before});
    }
  }
  end_missing_groups(node, slice, answers);
  for (const NodeRoute& route : slice.routes) {
    hear(node, route, answers);
  }
  if (slice.is_last) {
    its.is_whole = true;
    answers.tell_every(thread_count_, records::RoutesSwept{node, its.generation});
  }
}

void NodeRoutes::end_missing_groups(NodeId node, const records::NodeRoutes::Slice& slice,
                                    Answers& answers) {
  Others& its = others_[node];
  std::set<Route> wanted;
  for (const NodeRoute& route : slice.routes) {
    if (is_of_shared_group(route)) {
      wanted.insert(route_of(route));
    }
  }
  auto next = its.last ? its.groups.upper_bound(*its.last) : its.groups.begin();
  if (!slice.routes.empty()) {
    its.last = route_of(slice.routes.back());
  }
  while (next != its.groups.end() && (slice.is_last || (its.last && next->first <= *its.last))) {
    const Route& route = (next++)->first;
    if (!wanted.contains(route)) {
      rare_branch<"a resend of routes ends a shared group">();
      const auto& [tenant, filter, takes_all] = route;
      hear(node, NodeRoute{tenant, filter, takes_all, false}, answers);
    }
  }
}

void NodeRoutes::hear(NodeId node, const NodeRoute& change, Answers& answers) {
  Others& its = others_[node];
  const Route route = route_of(change);
  const std::uint64_t difference = change.add ? hash_of(route) : -hash_of(route);
  if (!is_of_shared_group(change)) {
    // A node tells only the beginning and the end of such a route. A repetition spoils the digest,
    // and so causes a resend.
    its.plain_digest += difference;
    answers.tell(ThreadIndex(0), records::NodeRouteTold{node, change, its.generation});
    return;
  }
  if (its.groups.contains(route) != change.add) {
    its.groups_digest += difference;
  }
  if (change.add ? std::exchange(its.groups[route], change) != change
                 : its.groups.erase(route) > 0) {
    tell_fronts(node, change, answers);
  }
}

void NodeRoutes::tell_fronts(NodeId node, NodeRoute route, Answers& answers) const {
  if (route.add) {
    route.members = std::max(route.members, 1U);  // A node that does not say counts as one member.
    route.full = others_.at(node).is_linked ? route.full : route.members;
  }
  answers.tell_every(thread_count_, records::NodeRouteTold{node, std::move(route)});
}

void NodeRoutes::follow_links(Answers& answers) {
  for (auto& [node, its] : others_) {
    const bool is_linked = peer_sessions_.is_open(node);
    if (std::exchange(its.is_linked, is_linked) == is_linked) {
      continue;
    }
    for (const auto& [route, heard] : its.groups) {
      tell_fronts(node, heard, answers);
    }
  }
}

bool NodeRoutes::differ(const records::NodeStatus& status) const {
  const auto found = others_.find(status.node);
  return found != others_.end() && found->second.told == status.routes_version &&
         found->second.plain_digest + found->second.groups_digest != status.routes_digest;
}

void NodeRoutes::forget(NodeId node, Answers& answers) {
  hear(node, records::NodeRoutes::Slice{.is_first = true, .is_last = true}, answers);
  others_.erase(node);
  known_.erase(node);
  telling_.erase(node);
}

void NodeRoutes::heard(NodeId node, const records::RoutesTold& told) {
  const auto found = others_.find(node);
  if (found == others_.end()) {
    return;  // The node has left the cluster since the front was told.
  }
  Others& its = found->second;
  its.heard.at(told.to.value()) = told.index;
  const std::uint64_t all = *std::ranges::min_element(its.heard);
  for (; !its.words.empty() && its.words.front().number <= all; its.words.pop_front()) {
    if (peer_sessions_.is_open(node)) {
      peer_sessions_.to(node).knows_version = its.words.front().version;
    }
  }
}

}  // namespace godwit::shard_server
