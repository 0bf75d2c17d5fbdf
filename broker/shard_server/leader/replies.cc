#include "broker/shard_server/leader/replies.h"

#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

namespace {

void add_shards_of(const records::GroupPlace& group, std::uint16_t shard_count, Goal& goal) {
  for (std::uint8_t index = 0; index < group.parts; ++index) {
    const ShardId shard = group.shard_of(index, shard_count);
    if (std::ranges::count(goal.groups, shard) == 0) {
      goal.groups.push_back(shard);
    }
  }
}

}  // namespace

Goal goal_of(const records::Command& command, NodeId asker, std::uint16_t shard_count) {
  Goal goal;
  goal.has_time = std::holds_alternative<records::Acks>(command);
  if (const auto* unsubscribe = std::get_if<records::Unsubscribe>(&command)) {
    goal.routes = unsubscribe->by.session;
  }
  if (const auto* subscribe = std::get_if<records::Subscribe>(&command)) {
    goal.routes = subscribe->by.session;
    for (const records::Subscribe::One& one : subscribe->subscriptions) {
      if (one.options.group) {
        add_shards_of(*one.options.group, shard_count, goal);
      }
    }
  }
  if (const auto* batch = std::get_if<records::RetainedBatch>(&command)) {
    goal.fills = batch->by;
  }
  if (const auto* release = std::get_if<records::Qos2Release>(&command);
      release != nullptr && asker != NodeId()) {
    goal.exchange = {release->by, release->packet_id, true};
  }
  if (const auto* receive = std::get_if<records::Qos2Receive>(&command);
      receive != nullptr && asker != NodeId()) {
    goal.exchange = {receive->by, receive->packet_id, false};
  }
  if (const auto* open = std::get_if<records::Open>(&command);
      open != nullptr && asker != NodeId() && !planted(Mutant::kOpenDoneTooEarly)) {
    goal.opens = open->connection;
  }
  if (const auto* await = std::get_if<records::AwaitArrival>(&command)) {
    goal.arrival = Goal::Arrival{{}, await->session, await->packet_id};
    const auto add = [&](auto to) { goal.arrival->last.push_back({to, {}}); };
    std::ranges::for_each(await->outboxes.shards, add);
    std::ranges::for_each(await->outboxes.nodes, add);
  }
  return goal;
}

void Replies::add(PendingRequest request, Instant now, Answers& answers) {
  if (request.token == Token()) {
    return;
  }
  if (request.goal.arrival) {
    for (records::OutboxDone& last : request.goal.arrival->last) {
      last.sequence = replica_.shard().outboxes().last(last.destination);
    }
  }
  if (request.goal.opens) {
    // A process that has since asked to attach again resends its request.
    if (AttachedProcess* process = processes_.find(request.node);
        process != nullptr && process->registration == request.registration) {
      process->pending_opens[*request.goal.opens] = {request.thread, request.token};
    }
  } else if (request.goal.routes) {
    answer_when_known(std::move(request), now, answers);
  } else if (is_under_way(request.goal)) {
    under_way_.push_back(std::move(request));
  } else {
    answer(request, answers);
  }
}

void Replies::answer(const PendingRequest& request, Answers& answers) {
  if (request.node == NodeId() || is_heard(request)) {
    answers.tell(request.thread, Done{.token = request.token, .has_time = request.goal.has_time},
                 request.node);
  }
}

// A process that asks to attach again has missed the effects of earlier entries, and resends its
// requests. It must resend all subscription changes of a session, because their order matters: if a
// SUBSCRIBE were done and the UNSUBSCRIBE before it were resent, the SUBSCRIBE would be undone.
bool Replies::is_heard(const PendingRequest& request) {
  if (planted(Mutant::kAnswersNewcomers)) {
    return true;
  }
  return request.goal.routes ? processes_.registration_of(request.node) == request.registration
                             : processes_.attachment_of(request.node) != records::Attachment();
}

void Replies::abandon(Answers& answers) const {
  for (const PendingRequest& request : under_way_) {
    request.abandon(answers);
  }
  for (const Subscribed& one : subscribed_) {
    one.request.abandon(answers);
  }
}

// --- goals in the shard --------------------------------------------------------------------------

bool Replies::is_under_way(const Goal::Arrival& arrival) const {
  if (const shard::DurableSession* session = replica_.shard().sessions().find(arrival.session);
      session != nullptr && !session->row.ended) {
    return session->has_under_way(arrival.packet_id);
  }
  return std::ranges::any_of(arrival.last, [&](const records::OutboxDone& last) {
    const auto taken = taken_.find(last.destination);
    return (taken == taken_.end() || taken->second < last.sequence) &&
           replica_.shard().outboxes().is_awaited(last.destination, last.sequence);
  });
}

bool Replies::is_under_way(const Goal& goal) const {
  if (goal.arrival) {
    return is_under_way(*goal.arrival);
  }
  shard::Sessions& sessions = replica_.shard().sessions();
  if (goal.exchange) {
    const shard::DurableSession* session = sessions.find(goal.exchange->by);
    if (session == nullptr) {
      return false;
    }
    if (!goal.exchange->is_release) {
      return session->withholds_pubrec(goal.exchange->packet_id);
    }
    // If the id is present but not released, the client has used it for a new message.
    const auto found = session->received_qos2.find(goal.exchange->packet_id);
    return found != session->received_qos2.end() && found->second.released;
  }
  const shard::DurableSession* session = goal.fills ? sessions.find(*goal.fills) : nullptr;
  return session != nullptr && session->connected() && !session->queue.empty();
}

void Replies::answer_reached(Answers& answers) {
  for (const shard::Event& event : replica_.effects().events) {
    if (const auto* opened = std::get_if<shard::Opened>(&event)) {
      answer_opened(opened->owner.attachment, opened->owner.connection, answers);
    } else if (const auto* refused = std::get_if<shard::OpenRefused>(&event)) {
      answer_opened(refused->attachment, refused->connection, answers);
    } else if (const auto* fence = std::get_if<shard::Fence>(&event)) {
      answer_opened(fence->former.attachment, fence->former.connection, answers);
    }
  }
  std::erase_if(under_way_, [&](const PendingRequest& request) {
    if (is_under_way(request.goal)) {
      return false;
    }
    answer(request, answers);
    return true;
  });
}

void Replies::answer_taken(const records::OutboxDone& taken, Answers& answers) {
  taken_[taken.destination] = taken.sequence;
  // Other goals are left alone: this may be called before the events of an entry are sent.
  std::erase_if(under_way_, [&](const PendingRequest& request) {
    const bool is_done =
        request.goal.arrival && !request.goal.arrival->last.empty() && !is_under_way(request.goal);
    if (is_done) {
      answer(request, answers);
    }
    return is_done;
  });
}

void Replies::answer_opened(records::Attachment attachment, records::ConnectionNumber connection,
                            Answers& answers) {
  AttachedProcess* process =
      attachment == records::Attachment() ? nullptr : processes_.find(attachment);
  if (process == nullptr) {
    return;
  }
  if (const auto opening = process->pending_opens.extract(connection)) {
    answers.tell(opening.mapped().thread, Done{opening.mapped().token}, process->node);
  }
}

// --- goals at other nodes ------------------------------------------------------------------------

// P-1: a node that lacks a route sends every publish to this shard once its lease has expired. Only
// attached nodes get that lease, and they may outlast their replicas. A leader of an earlier
// version grants it to every member, so the voters count as well. An enrolled node may rely on
// witnesses beyond its lease and its attachment.
bool Replies::all_know(raft::LogIndex routes, Instant now) const {
  const auto knows = [&](NodeId node) {
    return node == self_ ? replica_.known_routes() >= routes
                         : granted_leases_.knows_routes(node, routes, now);
  };
  const std::set<NodeId>& enrolled = replica_.shard().lanes().enrolled();
  const auto relies_on_less = [&](NodeId node) {
    return node != self_ &&
           granted_leases_.may_rely_on_less(node, routes, replica_.shard().lanes().witnesses());
  };
  return std::ranges::none_of(enrolled, relies_on_less) &&
         std::ranges::all_of(replica_.shard().lanes().attachments(),
                             [&](const auto& one) { return knows(one.second.node); }) &&
         std::ranges::all_of(replica_.configuration().voters(), knows, &raft::Member::node);
}

// P-11: if the sender of a message does not know the group, the group's shard picks among the
// members that it knows. So that shard must know a new member before the SUBACK.
bool Replies::all_know(const Subscribed& one, Instant now) const {
  return all_know(one.routes, now) &&
         std::ranges::none_of(one.news, [&](const shard::OutboxAdded& news) {
           return replica_.shard().outboxes().is_awaited(news.destination, news.sequence);
         });
}

bool Replies::waits_for(NodeId node, Instant now, Duration age_min) const {
  const shard::Lanes& lanes = replica_.shard().lanes();
  return std::ranges::any_of(subscribed_, [&](const Subscribed& one) {
    if (now < one.since + age_min) {
      return false;
    }
    // A lease that has ended meanwhile still counts, or its renewal would begin the wait anew.
    return !granted_leases_.knows_routes(node, one.routes, one.since) ||
           (lanes.enrolled().contains(node) &&
            granted_leases_.may_rely_on_less(node, one.routes, lanes.witnesses()));
  });
}

// The requests of a session are answered in order. A request without a reply is resent to the next
// leader, and would undo a later request that is already done.
void Replies::answer_when_known(PendingRequest request, Instant now, Answers& answers) {
  const records::SessionNumber session = *request.goal.routes;
  Subscribed one{now, replica_.routes_changed_at(), {}, std::move(request)};
  // A group's shard knows of this entry when it has taken the last message of its outbox.
  for (const ShardId group : one.request.goal.groups) {
    one.news.push_back({group, replica_.shard().outboxes().last(group)});
  }
  if (all_know(one, now) && !subscribing_.contains(session)) {
    answer(one.request, answers);
  } else {
    subscribing_.insert(session);
    subscribed_.push_back(std::move(one));
  }
}

void Replies::answer_subscribed(Instant now, Answers& answers) {
  std::set<records::SessionNumber> waiting;
  bool are_routes_known = true;
  std::erase_if(subscribed_, [&](const Subscribed& one) {
    // The routes of later requests cannot be known earlier.
    are_routes_known = are_routes_known && all_know(one.routes, now);
    if (!are_routes_known) {
      return false;
    }
    const records::SessionNumber session = *one.request.goal.routes;
    if (waiting.contains(session) || !all_know(one, now)) {
      waiting.insert(session);
      return false;
    }
    subscribing_.erase(subscribing_.find(session));
    answer(one.request, answers);
    return true;
  });
}

}  // namespace godwit::shard_server
