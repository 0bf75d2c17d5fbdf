// The leader's part of a shard replica. It decides which processes may own sessions, and tracks
// which routes other nodes know.
#include <algorithm>
#include <set>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/replica/shard_replica.h"

namespace godwit::shard_server {

void ShardReplica::lead(Answers& answers, raft::LogIndex last, Instant now) {
  now_ = now;
  step_down(answers);
  leads_ = true;
  follows_ = false;
  led_since_ = now;
  knows_clients_ = !identity_.is_clustered;
  leads_from_ = last;
  routes_ = last;
  granted_leases_.begin(now);
  lost_.clear();
  processes_.add(identity_.node, identity_.process, {});
  clock_.lead(shard().time(), now);
}

void ShardReplica::follow(Answers& answers) {
  if (leads_) {
    step_down(answers);
  }
  follows_ = true;
}

void ShardReplica::step_down(Answers& answers) {
  leads_ = false;
  attachment_ = {};
  processes_.clear();
  registered_.clear();
  guard_.forget();
  early_.clear();  // The shard clients resend these to the next leader.
  for (InFlight& entry : std::exchange(in_flight_, {})) {
    answer(entry.told, answers, false);
  }
  bytes_in_flight_ = 0;
  std::vector<Waiting> waiting(std::make_move_iterator(waiting_.begin()),
                               std::make_move_iterator(waiting_.end()));
  waiting_.clear();
  waiting_bytes_ = 0;
  refused_publishers_.clear();
  answer(waiting, answers, false);
  subscribing_.clear();
  for (Subscribed& one : std::exchange(subscribed_, {})) {
    under_way_.push_back(std::move(one.told));
  }
  std::vector<Waiting> under_way = std::exchange(under_way_, {});
  answer(under_way, answers, false);
  lane_.rewind();
}

// --- owners of sessions --------------------------------------------------------------------------

AttachedProcess* ShardReplica::attach_reply(const shard::Attached& attached, Answers& answers) {
  AttachedProcess* attached_process = processes_.find(attached.process);
  if (attached_process == nullptr) {
    return nullptr;
  }
  attached_process->attachment = attached.attachment;
  attached_process->first_message = attached.first_message;
  if (attached_process->process == identity_.process) {
    attachment_ = attached.attachment;
    lane_.take_attach_reply(attached.last, answers);
  }
  return attached_process;
}

bool ShardReplica::may_open(records::Attachment attachment) const {
  return shard().lanes().attached(attachment) && !is_lost(attachment);
}

void ShardReplica::dismiss_lost_owners(Instant now) {
  for (const auto& [attachment, row] : shard().lanes().attachments()) {
    if (row.node != identity_.node && granted_leases_.has_lost_sessions(row.node, now) &&
        lost_.insert(attachment).second) {
      propose(records::OwnerLost{attachment});
      if (planted(Mutant::kForgetsAttachRequests)) {
        processes_.leave(row.node);
      }
      processes_.leave(attachment);
      registered_.leave(row.node);
    }
  }
}

// --- what other nodes know -----------------------------------------------------------------------

// P-1: a node that lacks a route sends every publish to this shard once its lease has expired.
bool ShardReplica::all_know(raft::LogIndex routes, Instant now) const {
  return std::ranges::all_of(applied_.configuration.members(), [&](const raft::Member& member) {
    return member.node == identity_.node ? known_routes() >= routes
                                         : granted_leases_.knows_routes(member.node, routes, now);
  });
}

std::vector<shard::OutboxAdded> ShardReplica::news_for(const std::vector<ShardId>& groups) const {
  std::vector<shard::OutboxAdded> news;
  news.reserve(groups.size());
  for (const ShardId group : groups) {
    news.push_back({group, shard().outboxes().last(group)});
  }
  return news;
}

// P-11: if the sender of a message does not know the group, the group's shard picks among the
// members that it knows. So that shard must know a new member before the SUBACK.
bool ShardReplica::all_know(const Subscribed& one, Instant now) const {
  return all_know(one.routes, now) &&
         std::ranges::none_of(one.news, [&](const shard::OutboxAdded& news) {
           return shard().outboxes().find(news.destination, news.sequence) != nullptr;
         });
}

bool ShardReplica::waits_for(NodeId node, Instant now) const {
  return std::ranges::any_of(subscribed_, [&](const Subscribed& one) {
    return !granted_leases_.knows_routes(node, one.routes, now);
  });
}

// The requests of a session are answered in order. A request without a reply is resent to the next
// leader, and would undo a later request that is already done.
void ShardReplica::answer_when_known(Subscribed one, Answers& answers) {
  const records::SessionNumber session = *one.told.goal.routes;
  if (all_know(one, now_) && !subscribing_.contains(session)) {
    answer_done(one.told, answers);
  } else {
    subscribing_.insert(session);
    subscribed_.push_back(std::move(one));
  }
}

void ShardReplica::answer_subscribed(Instant now, Answers& answers) {
  std::set<records::SessionNumber> waiting;
  bool are_routes_known = true;
  std::erase_if(subscribed_, [&](const Subscribed& one) {
    // The routes of later requests cannot be known earlier.
    are_routes_known = are_routes_known && all_know(one.routes, now);
    if (!are_routes_known) {
      return false;
    }
    const records::SessionNumber session = *one.told.goal.routes;
    if (waiting.contains(session) || !all_know(one, now)) {
      waiting.insert(session);
      return false;
    }
    subscribing_.erase(subscribing_.find(session));
    answer_done(one.told, answers);
    return true;
  });
}

}  // namespace godwit::shard_server
