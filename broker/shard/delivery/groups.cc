// This file moves the messages of shared groups that have persistent members (P-11). Such a message
// is in exactly one place at any time: the session of its group, the lane to a member's shard, that
// member's session, or the lane back.
#include <algorithm>
#include <utility>

#include "broker/shard/delivery/groups.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::GroupId;
using records::MessageRecord;

namespace {

struct Member {
  DurableSession* session = nullptr;
  std::optional<records::SubscriptionRecord> options;  // Empty if the member has left the group.
};

// Finds the member that is the target of the message.
Member find_member(Sessions& sessions, const MessageRecord& message) {
  DurableSession* session = sessions.find(message.tenant, message.target->client_id);
  return {session, session == nullptr ? std::nullopt
                                      : sessions.subscription(*session, message.target->filter)};
}

}  // namespace

void Groups::assign(const records::GroupAssign& assign) {
  DurableSession* session = needs_.sessions.find(assign.by);
  const auto group = session == nullptr ? std::nullopt : records::group_of(session->row.client_id);
  const auto body = group ? needs_.delivery.take_out(*session, assign.packet_id) : std::nullopt;
  auto message = body ? age(*body) : std::nullopt;
  if (message) {  // An expired message is sent too: it counts for its member until free_member().
    message->target = records::Target{.client_id = assign.client_id,
                                      .filter = assign.filter,
                                      .group = *group,
                                      .group_shard = needs_.setup.shard};
    needs_.itineraries.pass_on(*message, assign.member_shard);
  }
}

std::optional<MessageRecord> Groups::age(const Bodies::View& body) {
  BigEndianReader reader(body.record);
  auto message = needs_.entry.take_message(reader);
  if (message) {
    records::grow_older(*message, needs_.counters.time - body.time);
    message->groups = {};
    message->is_for_groups_only = false;
  }
  return message;
}

std::optional<MessageRecord> Groups::take_waited(const Bodies::View& body) {
  auto message = age(body);
  if (message && message->qos == mqtt::Qos::kAtMostOnce) {
    ++needs_.entry.effects->dropped.expired;
    return std::nullopt;
  }
  return message;
}

void Groups::give_to_member(ByteView record, const MessageRecord& message, bool is_straight) {
  const auto [session, options] = find_member(needs_.sessions, message);
  records::QueuedMessage copy = options ? copy_by(*options, message) : records::QueuedMessage();
  const bool has_room = options && SessionDelivery::sends_at_once(*session);
  const bool may_wait = options && !has_room && is_straight &&
                        (needs_.entry.is_level_4 || !needs_.setup.is_clustered) &&
                        needs_.delivery.straight().may_queue(*session, cost_of(record, copy));
  if (options && (needs_.setup.is_clustered || is_straight) && !may_wait &&
      (!has_room || session->is_behind())) {
    needs_.delivery.straight().count(*session);
  }
  // A member gets no new message if it is not deliverable(), has left, or may not see the message.
  // A straight one may have expired (QoS 0).
  if (options && options->qos != mqtt::Qos::kAtMostOnce && session->deliverable() &&
      !options->is_barred &&
      (!is_straight || ((has_room || may_wait) && message.qos == mqtt::Qos::kAtLeastOnce))) {
    copy.of_group = !is_straight;
    needs_.copies.give(*session, record, std::move(copy));
    if (may_wait) {
      needs_.delivery.straight().queued(*session);
    }
    return;
  }
  if (is_straight) {
    const bool is_alive = message.qos != mqtt::Qos::kAtMostOnce;
    const bool has_older = is_alive && session != nullptr && session->row.straight.queued > 0;
    if (has_older) {
      needs_.delivery.straight().give_up(*session);
    }
    tell_crowding();  // The group must know that the member is full before it chooses again.
    if (has_older) {
      std::ranges::for_each(needs_.delivery.take_unwanted(),
                            [&](auto& one) { let_go(one, false); });
    }
    needs_.entry.effects->returned += static_cast<unsigned>(is_alive);
  } else {
    free_member(message);
  }
  if (!planted(is_straight ? Mutant::kStraightIsLost : Mutant::kReturnIsLost)) {
    give_back({record, needs_.counters.time});
  }
}

const DurableSession* Groups::free_member(const MessageRecord& message) {
  const auto [session, options] = find_member(needs_.sessions, message);
  if (!options) {
    return nullptr;
  }
  tell_group(*session, {std::string(message.target->filter), message.target->group}, *options,
             {.kind = records::MemberReport::Kind::kFinished, .finished = 1});
  return session;
}

void Groups::give_back(const Bodies::View& body, bool later) {
  auto message = take_waited(body);
  if (!message) {
    return;
  }
  const records::Target from = *std::exchange(message->target, std::nullopt);
  pass_to_group(*message, from.group, from.group_shard, later);
}

void Groups::pass_to_group(MessageRecord message, GroupId group, ShardId shard, bool later) {
  Bytes named;
  records::add_group(named, group);
  message.groups = records::GroupList(named);
  message.is_for_groups_only = true;
  needs_.itineraries.pass_on(message, shard, later);
}

void Groups::give_to_groups(const MessageRecord& message, Published& published) {
  const auto give_to = [&](DurableSession& group) {
    needs_.copies.give_copy(published, group, {.qos = message.qos, .retain = message.retain});
    serve(group);
  };
  message.groups.for_each([&](GroupId group) {
    if (group == records::kMatchingGroups) {
      std::ranges::for_each(needs_.sessions.match_groups(message.tenant, message.topic),
                            [&](DurableSession* matching) { give_to(*matching); });
      return;
    }
    if (needs_.setup.is_clustered &&
        records::shard_of(group, needs_.setup.shard_count) != needs_.setup.shard) {
      return;  // The group's own shard gets the same message.
    }
    DurableSession* session =
        needs_.setup.is_clustered && !message.is_for_groups_only
            ? &group_session(message.tenant, group)
            : needs_.sessions.find(message.tenant, records::client_id_of(group));
    if (session != nullptr) {
      give_to(*session);
    } else if (message.is_for_groups_only) {
      ++needs_.entry.effects->dropped.session_ended;
    }
  });
}

bool Groups::let_go(const records::QueuedMessage& message, bool in_flight, bool later) {
  // MQTT-4.8.2-5: a message that a client may have received at QoS 2 goes to no other client.
  const bool goes_back = message.of_group && !(in_flight && message.qos == mqtt::Qos::kExactlyOnce);
  if (const auto body = goes_back ? needs_.bodies.read(message.body) : std::nullopt) {
    give_back(*body, later);
  }
  needs_.bodies.release(message.body);
  return goes_back;
}

}  // namespace godwit::shard
