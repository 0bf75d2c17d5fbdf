#include "broker/front/connections/session_opens.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/shards/message_bytes.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/mqtt/text/gateway_names.h"

namespace godwit::front {

using mqtt::ReasonCode;

namespace {

QueueLimits queue_for(const Connection& connection, const PendingConnect& connect,
                      const FrontSettings& settings) {
  if (!connect.own_queue && settings.queue_rules.empty()) {
    return {settings.limits.queue_messages_max, settings.limits.queue_bytes_max};
  }
  return connect.own_queue ? *connect.own_queue
                           : queue_limits_of({connect.principal, connect.key.client_id.view(),
                                              settings.listener_name(connection.listener)},
                                             settings.queue_rules, settings.limits);
}

// A session that ends with its connection has no use for a queue of QoS 0.
records::QueuedQos0 qos0_choice_for(const PendingConnect& connect, const QueueLimits& queue) {
  if (queue.queues_qos0 && connect.session_expiry_seconds != 0) {
    return records::QueuedQos0::kAll;
  }
  return connect.queues_retained ? records::QueuedQos0::kRetained : records::QueuedQos0::kNone;
}

records::QueueChoices choices_for(const PendingConnect& connect, const QueueLimits& queue) {
  const records::QueuedQos0 qos0 = qos0_choice_for(connect, queue);
  return {.is_counted = connect.own_queue || connect.takes_nothing || queue.refuses ||
                        queue.dead_letters || qos0 != records::QueuedQos0::kNone,
          .refuses = queue.refuses,
          .dead_letters = queue.dead_letters,
          .takes_nothing = connect.takes_nothing,
          .qos0 = qos0,
          .part = queue.part,
          .keep_seconds = queue.keep_seconds};
}

// Returns the options of a queue that the shard has not accepted, or an empty text.
std::string_view ignored_options(const records::QueueChoices& asked,
                                 const records::Opened& opened) {
  if (asked.qos0 != opened.queued_qos0) {
    return "queue_qos0 needs a higher feature level";
  }
  return asked.is_counted && !opened.is_counted
             ? "when_full and dead_letters need a higher feature level"
             : "";
}

bool is_of_former_mount(const Connection& connection, const records::Opened& opened) {
  return connection.is_mounted &&
         !std::ranges::all_of(opened.subscriptions, [&](const records::Subscribe::One& one) {
           return !planted(Mutant::kMountSeemsChanged) &&
                  connection.membership().mount().contains(
                      mqtt::TopicFilter::from_checked(one.filter).pattern());
         });
}

// Returns a text for the refusal if a shard would take this client for a connector.
std::string_view why_taken_for_connector(const Connection& connection,
                                         const PendingConnect& connect,
                                         const FrontSettings& settings) {
  if (connect.principal.user_name != mqtt::kConnectorUser || connect.own_queue) {
    return {};
  }
  if (settings.leaders_go_by_user && settings.leaders_go_by_user()) {
    return "this user name is reserved while a node of 0.3.0 runs";
  }
  return choices_for(connect, queue_for(connection, connect, settings)).is_counted
             ? "when_full, dead_letters and queue_qos0 are not offered to this user name"
             : "";
}

}  // namespace

void SessionOpens::begin(Connection& connection, std::unique_ptr<PendingConnect> connect,
                         std::uint64_t epoch, Instant now) {
  needs_.client_ids.begin_open(connect->key, epoch);
  if (const auto why = why_taken_for_connector(connection, *connect, needs_.settings);
      !why.empty()) {
    needs_.client_ids.cancel_open(connect->key);
    needs_.lifecycle.refuse(connection, connect->key.client_id.view(), ReasonCode::kNotAuthorized,
                            why);
    return;
  }
  connection.state = AwaitShard{std::move(connect)};
  connection.last_packet = now;
  if (needs_.admission.enter(connection.id, now)) {
    ask_shard(connection);
  }
}

void SessionOpens::admit_waiting(Instant now) {
  while (const auto next = needs_.admission.next(now)) {
    Connection& connection = *needs_.connections.find(next->connection);
    const auto* waiting = std::get_if<AwaitShard>(&connection.state);
    if (waiting == nullptr) {  // The connection has ended in this turn.
      needs_.admission.answered(number_of(needs_.settings.self, connection.id));
    } else if (next->is_too_late) {
      needs_.client_ids.cancel_open(waiting->connect->key);
      needs_.lifecycle.refuse(connection, ReasonCode::kServerBusy, kTooManyWait);
    } else {
      connection.last_packet = now;  // The session deadline starts now.
      ask_shard(connection);
    }
  }
}

void SessionOpens::ask_shard(Connection& connection) {
  const std::unique_ptr<PendingConnect>& connect = std::get<AwaitShard>(connection.state).connect;
  const session::SessionLimits& limits = needs_.settings.limits;
  const records::ConnectionNumber number = number_of(needs_.settings.self, connection.id);
  const QueueLimits queue = queue_for(connection, *connect, needs_.settings);
  connection.queue_refuses = queue.refuses;
  records::Open open{.tenant = connect->key.tenant,
                     .client_id = std::string(connect->key.client_id.view()),
                     .user_name = std::string(connect->principal.user_name.view()),
                     .client_hash = client_hash(connect->key, needs_.settings),
                     .connection = number,
                     .clean_start = connect->clean_start,
                     .expiry_interval_seconds = connect->session_expiry_seconds,
                     .receive_maximum = connect->own_queue ? connect->receive_maximum
                                                           : std::min(connect->receive_maximum,
                                                                      limits.send_window_max),
                     .queue_messages_max = queue.messages_max,
                     .queue_bytes_max = queue.bytes_max,
                     .choices = choices_for(*connect, queue)};
  if (connect->principal.anonymous()) {
    open.is_name_ignored = connect->has_user_name;
  } else {
    open.by_certificate = !connection.certificate_name().empty();
  }
  if (!connect->principal.grant.empty()) {
    open.login = {connect->principal.grant, connect->login_end.milliseconds_since_1970};
  }
  if (has_events(connection, needs_.settings)) {
    open.announced_address = connection.address;
  }
  if (connect->will) {
    const mqtt::Message& will = *connect->will->message;
    open.will = records::Will{
        to_record(mqtt::to_publish(will, will.received()), open.tenant, open.client_hash),
        connect->will->delay_seconds};
  }
  const ShardId shard = needs_.link.shard_of(open.client_hash);
  needs_.session_end.close_now(connect->key);
  // The request expires, because a late Open could fence the client's newer connection elsewhere.
  needs_.link.request(shard, std::move(open), {ShardWaiter::Kind::kOpen, number.value()},
                      add_saturating(connection.last_packet, limits.session_deadline));
}

void SessionOpens::opened(ShardId shard, const records::Opened& opened, Instant now) {
  Connection* connection = needs_.connections.find(opened.owner.connection);
  const records::Owned by{opened.owner.session, opened.owner.epoch};
  const bool is_in_shard = by.session != records::SessionNumber();
  auto* waiting = connection == nullptr ? nullptr : std::get_if<AwaitShard>(&connection->state);
  if (waiting == nullptr) {
    needs_.admission.answered(opened.owner.connection);
    opened_late(shard, opened, connection == nullptr ? nullptr : connection->slot());
    return;
  }
  if (is_of_former_mount(*connection, opened)) {
    needs_.session_end.end_unused(shard, opened.owner);
    refused(opened.owner.connection, ReasonCode::kServerUnavailable,
            "the mount of the tenant has changed, so the session has ended; connect again");
    return;
  }
  needs_.admission.opened(connection->id, now - connection->last_packet, is_in_shard, now);
  const std::unique_ptr<PendingConnect> connect = std::move(waiting->connect);
  if (SessionSlot* other = needs_.sessions.find(connect->key)) {
    // Two clean clients with the same id have connected, and the later one takes over.
    needs_.lifecycle.take_over(*other);
  }
  const QueueLimits queue = queue_for(*connection, *connect, needs_.settings);
  if (const auto ignored = ignored_options(choices_for(*connect, queue), opened);
      !ignored.empty()) {
    needs_.log.client_event(LogLevel::kWarn, "queue_rule_ignored",
                            {{"client", connect->key.client_id}, {"detail", ignored}});
  }
  std::unique_ptr<InShard> in_shard;
  const bool is_clustered = needs_.settings.shards.is_clustered;
  if (is_in_shard || is_clustered) {
    // A resumed session stays entirely in the shard, even if it is to end with this connection.
    const bool outlasts = connect->session_expiry_seconds != 0 ||
                          (opened.session_present && !planted(Mutant::kResumedAsClean));
    in_shard = std::make_unique<InShard>(
        InShard{.shard = shard,
                .by = by,
                .connection = opened.owner.connection,
                .opened = now,
                .serial = opened.serial,
                .opened_expiry_seconds = connect->session_expiry_seconds,
                .holds_session = is_in_shard && (outlasts || is_clustered || opened.is_counted),
                .is_counted = opened.is_counted,
                .queued_qos0 = opened.queued_qos0,
                .will = connect->will});
  }
  if (connect->own_queue) {
    for (const records::Subscribe::One& one : opened.subscriptions) {
      connect->stored_filters.push_back(one.filter);
    }
  } else if (connection->is_local && !opened.subscriptions.empty() &&
             mqtt::own_client_id(connect->key.client_id.view())
                 .starts_with(mqtt::kAmqpClientPrefix)) {
    connect->stored_filters.emplace_back();  // The gateway needs to know only that there are some.
  }
  const std::uint64_t epoch = needs_.client_ids.end_open(connect->key);
  SessionSlot& slot = needs_.session_start.make_session(*connect, epoch, std::move(in_shard));
  needs_.session_start.take_subscriptions(slot, opened.subscriptions);
  needs_.rate_gate.connected(*connection, *connect, now);
  const bool is_told = opened.session_present && !planted(Mutant::kSessionNeverPresent);
  needs_.session_start.begin(*connection, *connect, slot, is_told, now);
}

void SessionOpens::opened_late(ShardId shard, const records::Opened& opened, SessionSlot* slot) {
  const records::Owned by{opened.owner.session, opened.owner.epoch};
  const bool is_in_shard = by.session != records::SessionNumber();
  const bool is_told_again =
      slot != nullptr && slot->in_shard != nullptr && slot->in_shard->by == by;
  if (is_in_shard && slot != nullptr && slot->is_registered()) {
    needs_.on_demand.entered(*slot, by);
  } else if (slot != nullptr && slot->is_registered()) {
    slot->in_shard->by = by;  // Another leader has registered the client again.
  } else if (!is_in_shard || !is_told_again) {
    needs_.session_end.undo_open(shard, opened.owner);  // The connection has closed meanwhile.
  }
}

void SessionOpens::refused(records::ConnectionNumber number, ReasonCode reason,
                           std::string_view explanation) {
  needs_.admission.answered(number);
  Connection* connection = needs_.connections.find(number);
  auto* waiting = connection == nullptr ? nullptr : std::get_if<AwaitShard>(&connection->state);
  if (waiting != nullptr) {
    needs_.client_ids.cancel_open(waiting->connect->key);
    if (reason == ReasonCode::kClientIdentifierNotValid) {
      explanation = kSessionOfAnotherUser;
    } else if (reason == ReasonCode::kQuotaExceeded) {
      reason = code_of_limit(*connection, reason);
      explanation = "the tenant has all sessions that its sessions_max allows";
    }
    needs_.lifecycle.refuse(*connection, reason, explanation);
  }
}

}  // namespace godwit::front
