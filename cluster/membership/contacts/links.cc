#include "cluster/membership/contacts/links.h"

#include <algorithm>
#include <set>

namespace godwit::membership {

namespace {

// A stranger that this node cannot reach stays for as long as it repeats its report.
constexpr Duration kStrangerPatience = Links::kRepeatInterval + std::chrono::seconds(2);

}  // namespace

void Links::expect(const std::vector<Address>& addresses) {
  for (auto& [address, link] : links_) {
    link.is_expected = false;
  }
  for (const Address& address : addresses) {
    if (address != self_) {
      links_[address].is_expected = true;
    }
  }
}

void Links::look(const State* state, Instant now) {
  for (auto& [address, link] : links_) {
    link.quiet_since = link.quiet_since.value_or(now);
    if (const Node* node = state != nullptr ? state->find(address) : nullptr) {
      look_for_member(link, *state, *node, now);
    }
  }
  std::erase_if(links_, [&](const auto& one) {
    const Link& link = one.second;
    return !link.is_expected && link.report() == nullptr &&
           (!link.heard || link.heard->is_stopping || now >= *link.quiet_since + kStrangerPatience);
  });
}

// A member is gone at once if it has said that it stops, or if an empty node has its address.
void Links::look_for_member(Link& link, const State& state, const Node& node, Instant now) const {
  const Report* report = link.report();
  if (report != nullptr && (is_member(state, node, *report) || report->disk == node.disk)) {
    link.absent_since.reset();
    link.is_gone = false;
    return;
  }
  link.absent_since = link.absent_since.value_or(now);
  const bool has_stopped =
      link.heard && link.heard->is_stopping && is_member(state, node, *link.heard);
  link.is_gone = has_stopped || (report != nullptr && report->is_applicant() && !report->is_edge) ||
                 now - *link.absent_since >= patience_;
}

bool Links::is_cut_off(const State& state) const {
  const std::vector<raft::Member>& voters = state.placement.at(kMetaGroup.value()).voters();
  const auto heard = std::ranges::count_if(state.nodes, [&](const Node& node) {
    return std::ranges::count(voters, node.id, &raft::Member::node) > 0 &&
           (node.address == self_ || report_of(state, node) != nullptr);
  });
  return 2 * heard <= std::ssize(voters);
}

void Links::look_for_lost(const State& state, Duration patience, Instant now) {
  const bool is_deaf = is_cut_off(state);
  for (auto& [address, link] : links_) {
    const bool is_missed = link.absent_since && !is_deaf && state.find(address) != nullptr;
    link.missed_since = is_missed ? std::optional(link.missed_since.value_or(now)) : std::nullopt;
    link.is_lost = link.missed_since && now - *link.missed_since >= patience;
  }
}

void Links::look_for_edges(const State& state, Duration patience, Instant now) {
  std::set<NodeId> reached;
  for (const Node& node : state.nodes) {
    if (const Report* report = state.edges.empty() ? nullptr : report_of(state, node)) {
      reached.insert(report->reached.begin(), report->reached.end());
    }
  }
  const bool is_deaf = is_cut_off(state);
  for (auto& [address, link] : links_) {
    const Node* edge = state.find_member(address);
    const NodeId id = edge != nullptr && is_edge(edge->id) ? edge->id : NodeId();
    if (std::exchange(link.edge, id) != id) {
      link.absent_since.reset();
      link.is_gone = false;
    }
    if (edge == nullptr || id == NodeId()) {
      continue;
    }
    const bool was_heard = link.heard && link.heard->disk == edge->disk;
    const bool may_run = is_deaf || reached.contains(id) || (was_heard && link.report() != nullptr);
    link.absent_since = may_run ? std::nullopt : std::optional(link.absent_since.value_or(now));
    link.is_gone =
        link.absent_since && (link.report() != nullptr || (was_heard && link.heard->is_stopping) ||
                              now - *link.absent_since >= patience);
  }
}

const Report* Links::report_of(const State& state, const Node& node) const {
  const Report* report = report_from(node.address);
  return report != nullptr && is_member(state, node, *report) ? report : nullptr;
}

std::uint32_t Links::highest_promise(const State& state) const {
  std::uint32_t level = 0;
  for (const Node& node : state.nodes) {
    const Report* report = report_of(state, node);
    level = std::max(level, report != nullptr ? report->promised_level : 0);
  }
  return level;
}

Links::Link* Links::find(const Address& address) {
  const auto found = links_.find(address);
  return found == links_.end() ? nullptr : &found->second;
}

void Links::connected(const Address& address, const ProcessId& process) {
  if (Link* link = find(address)) {
    link->contact = Contact::kReports;
    link->process = process;
    link->told.reset();
  }
}

void Links::disconnected(const Address& address, Contact why) {
  // A node that was last seen with an earlier version may come back with that version.
  Link* link = find(address);
  if (link != nullptr && (link->contact != Contact::kOutdated || why != Contact::kSilent)) {
    link->contact = why;
  }
}

bool Links::has_room_for(const Address& address, const Report& report) const {
  const auto is_such_a_stranger = [&](const auto& one) {
    return !one.second.is_expected && one.second.heard &&
           one.second.heard->is_edge == report.is_edge;
  };
  const auto known = links_.find(address);
  return (known != links_.end() && (known->second.is_expected || is_such_a_stranger(*known))) ||
         std::cmp_less(std::ranges::count_if(links_, is_such_a_stranger),
                       report.is_edge ? kEdgeStrangersMax : kStrangersMax);
}

void Links::hear(const Address& from, const ProcessId& process, Report report) {
  if (from == self_ || !has_room_for(from, report)) {
    return;
  }
  Link& link = links_[from];
  const bool is_late = link.heard && link.reporter == process && link.heard->number > report.number;
  if (is_late || (link.report() != nullptr && link.process != process)) {
    return;
  }
  if (link.heard && link.heard->version != report.version) {
    link.state_due.reset();
  }
  link.reporter = process;
  link.heard = std::move(report);
  link.quiet_since.reset();
}

void Links::lost(const Address& address) {
  if (Link* link = find(address)) {
    link->told.reset();
  }
}

void Links::forget_state(const Address& address) {
  if (Link* link = find(address); link != nullptr && link->heard) {
    link->heard->state.reset();
  }
}

bool Links::shows_state(Link& link, const State& state, NodeId self, Instant now) {
  const bool is_news =
      link.shown_version != state.version && votes_on(state.placement.at(kMetaGroup.value()), self);
  link.state_due = link.state_due.value_or(now + kStateInterval);
  if (!is_news && now < *link.state_due) {
    return false;
  }
  link.shown_version = state.version;
  link.state_due = now + kStateInterval;
  return true;
}

std::vector<std::pair<Address, Report>> Links::take_reports(const Report& own,
                                                            const std::optional<State>& state,
                                                            Instant now) {
  std::vector<std::pair<Address, Report>> reports;
  for (auto& [address, link] : links_) {
    if (link.contact != Contact::kReports) {
      continue;
    }
    // An earlier version would take the state, and drop its level.
    const Report* heard = link.report();
    const bool is_behind = !own.is_edge && heard != nullptr && heard->version < own.version &&
                           state && heard->knows(state->level());
    // An applicant keeps no state, so each report to it has one.
    const bool is_paced = is_behind && state->is_spread() && !heard->is_applicant();
    const bool shows = is_paced ? shows_state(link, *state, own.node, now) : is_behind;
    if (!is_paced) {
      link.state_due.reset();
    }
    const bool is_state_due = is_paced ? shows : std::exchange(link.has_told_state, shows) != shows;
    if (link.told != own || is_state_due || now >= link.repeat_at) {
      link.told = own;
      link.repeat_at = now + kRepeatInterval;
      Report report = own;
      if (shows) {
        report.state = state;
      }
      report.number = ++reports_;
      reports.emplace_back(address, std::move(report));
    }
  }
  return reports;
}

std::vector<Address> Links::addresses() const {
  std::vector<Address> all;
  all.reserve(links_.size());
  for (const auto& [address, link] : links_) {
    all.push_back(address);
  }
  return all;
}

const Report* Links::report_from(const Address& address) const {
  const auto found = links_.find(address);
  return found == links_.end() ? nullptr : found->second.report();
}

void Links::for_each_report(const std::function<void(const Report&)>& visit) const {
  for (const auto& [address, link] : links_) {
    if (const Report* report = link.report()) {
      visit(*report);
    }
  }
}

Peers Links::peers() const {
  Peers all;
  for (const auto& [address, link] : links_) {
    Peer& peer = all[address];
    peer.is_gone = link.is_gone;
    peer.is_lost = link.is_lost;
    if (const Report* report = link.report()) {
      peer.contact = Contact::kReports;
      peer.report = *report;
    } else if (link.contact != Contact::kReports) {
      peer.contact = link.contact;
    }
  }
  return all;
}

}  // namespace godwit::membership
