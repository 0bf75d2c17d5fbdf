// These commands change the owner of a session and its subscriptions.
#include <algorithm>
#include <utility>

#include "broker/records/group_list.h"
#include "broker/routing/route_table.h"
#include "broker/shard/delivery/full_queue.h"
#include "broker/shard/mutant.h"
#include "broker/shard/shard.h"

namespace godwit::shard {
namespace {

constexpr std::uint32_t kNever = UINT32_MAX;

// If the takeover publishes a will, the will waits for the former owner's reply, because the client
// may have sent DISCONNECT just before. A will with a delay is dropped if the session continues
// (MQTT-3.1.3-9).
records::Former former_of(const DurableSession& there, const records::Open& next) {
  const records::SessionRow& row = there.row;
  records::Former former{row.epoch, row.attachment, row.connection, row.will};
  const bool goes_on = !next.clean_start && row.expiry_interval_seconds != 0;
  const bool is_too_soon = goes_on && row.will && row.will->will.delay_seconds != 0;
  // A connection without a CONNACK leaves no will: no other client has seen its client online.
  if (is_too_soon || !there.deliverable()) {
    former.will.reset();
  }
  if (former.will) {
    former.grant = row.login.grant;
  }
  if (there.deliverable() && row.presence.serial != 0) {
    former.presence = row.presence;
    former.user_name = row.user_name;
  }
  return former;
}

Opened opened_of(const DurableSession& session) {
  return {.owner = session.owner(),
          .session_present = session.row.session_present,
          .serial = session.row.presence.serial,
          .is_counted = session.row.is_counted,
          .queued_qos0 = session.row.queued_qos0};
}

// Reports the route of a subscription that was made, changed or removed, if the route changes.
void tell_route(Effects& effects, const DurableSession& session, std::string_view filter,
                const std::optional<records::SubscriptionRecord>& before,
                const std::optional<records::SubscriptionRecord>& after) {
  const auto brings = [&](const std::optional<records::SubscriptionRecord>& options) {
    return options && brings_messages({std::string(filter), *options});
  };
  if (brings(before) != brings(after)) {
    effects.events.emplace_back(
        RouteChanged{session.tenant_of_route(filter, brings(after) ? *after : *before),
                     std::string(filter), brings(after), session.number});
    for_each_mark(session.row, filter, [&](TenantId marked) {
      effects.events.emplace_back(RouteChanged{marked, std::string(filter), brings(after)});
    });
  }
}

void tell_own_route(Effects& effects, const DurableSession& session, bool add) {
  for (RouteChanged& route : own_routes_of(session)) {
    route.add = add;
    effects.events.emplace_back(std::move(route));
  }
}

void arm_will(DurableSession& session, const std::optional<records::Will>& will,
              records::ShardRow& counters) {
  session.row.will.reset();
  if (will) {
    counters.last_will = records::after(counters.last_will);
    session.row.will = records::WillRow{counters.last_will, *will};
  }
}

void set_login(DurableSession& session, const records::Login& login, HeldGrants& grants,
               Effects& effects) {
  records::Login& own = session.row.login;
  own.end_milliseconds = login.end_milliseconds;
  if (own.grant != login.grant) {
    grants.release(own.grant);
    own.grant = login.grant;
    grants.hold(own.grant);
    effects.regranted.push_back(session.number);
  }
}

void set_queue(DurableSession& session, const records::Open& open, Sessions& sessions,
               Effects& effects) {
  records::SessionRow& row = session.row;
  // The owner of a history may not know yet that the definition has another kind than the session.
  if (session.is_history() && open.choices.keep_seconds == 0) {
    return;
  }
  row.receive_maximum = open.choices.takes_nothing ? std::uint16_t{0} : open.receive_maximum;
  row.queue_messages_max = open.queue_messages_max;
  row.queue_bytes_max = open.queue_bytes_max;
  row.refuses = is_of_group(open.client_id) ? row.refuses : open.choices.refuses;
  row.dead_letters = open.choices.dead_letters;
  choose_qos0(session, open.choices.qos0, sessions, effects);
  review_fullness(session, sessions, effects);
}

}  // namespace

using records::Epoch;
using records::MemberReport;
using records::ShardTime;

// --- opening -------------------------------------------------------------------------------------

void Shard::operator()(const records::Open& open) {
  if (!lanes_.attached(open.attachment)) {
    entry_.tell(OpenRefused{open.attachment, open.connection, OpenRefusal::kAttachmentEnded});
    return;
  }
  DurableSession* there = sessions_.find(open.tenant, open.client_id);
  const bool is_stranger =
      there != nullptr && is_stranger_to(there->row, open) && !planted(Mutant::kServesStrangers);
  if (is_stranger && open.gone_user_name != there->row.user_name) {
    entry_.tell(OpenRefused{open.attachment, open.connection, OpenRefusal::kNotAuthorized});
    return;
  }
  // The request is a repeat, because the reply was lost (P-9).
  if (there != nullptr && !is_stranger && there->row.attachment == open.attachment &&
      there->row.connection == open.connection) {
    if (there->deliverable()) {
      entry_.tell(opened_of(*there));
      // The deliveries of this entry are in the window too, and are resent after the older ones.
      std::erase_if(entry_.effects->deliveries, [&](const Delivery& delivery) {
        return delivery.owner.session == there->number;
      });
      delivery_.tell_again(*there, *entry_.effects);
    }
    return;
  }
  if (open.registered != Epoch() && there != nullptr) {
    entry_.tell(OpenRefused{open.attachment, open.connection, OpenRefusal::kTakenOver});
    return;
  }
  if (!lanes_.may_open(open.attachment, open.number)) {
    // This Open was applied before, and its connection has lost the session since.
    entry_.tell(OpenRefused{open.attachment, open.connection, OpenRefusal::kAttachmentEnded});
    return;
  }
  lanes_.opened(open.attachment, open.number);
  connect(is_stranger ? replace_abandoned(*there, open) : session_for(open), open);
}

DurableSession& Shard::replace_abandoned(DurableSession& there, records::Open open) {
  ++entry_.effects->sessions_abandoned;
  // A will that waited for the fence would be published in the name of the new user.
  if (there.row.will && there.deliverable()) {
    leave_will(there, *there.row.will, there.row.login.grant, counters_.time);
  }
  there.row.will.reset();
  for (records::Former& former : there.row.formers) {
    if (const auto will = std::exchange(former.will, std::nullopt)) {
      leave_will(there, *will, std::exchange(former.grant, {}), counters_.time);
    }
  }
  open.clean_start = true;
  return session_for(open);
}

DurableSession& Shard::session_for(const records::Open& open) {
  DurableSession* there = sessions_.find(open.tenant, open.client_id);
  std::vector<records::Former> formers;
  const bool is_over = there != nullptr && there->waits_for_formers();
  if (there != nullptr) {
    formers = std::exchange(there->row.formers, {});
    taken_over_.erase(there->number);
    if (there->connected()) {
      formers.push_back(former_of(*there, open));
      end_connection(*there, false);
      there = there->row.ended ? nullptr : there;
    }
  }
  if (there != nullptr && (open.clean_start || is_over)) {
    end_session(*there);
    there = nullptr;
  }
  DurableSession& session =
      there != nullptr ? *there : sessions_.create(open.tenant, open.client_id);
  if (!formers.empty()) {
    taken_over_.insert(session.number);
  }
  session.row.formers = std::move(formers);
  return session;
}

void Shard::connect(DurableSession& session, const records::Open& open) {
  expiries_.stop(session);
  // The client is back, so wills of this session that are not due yet are cancelled (MQTT-3.1.3-9).
  wills_.cancel(session.number, counters_.time);
  session.row.session_present = session.row.epoch != Epoch();  // A new session has no epoch.
  if (!session.row.session_present) {
    session.row.has_clean_routes =
        entry_.is_level_4 && routing::is_of_clean(routing::toggle_clean(open.tenant)) &&
        (open.expiry_interval_seconds == 0 || planted(Mutant::kAllRoutesAreClean));
    if (!open.choices.part.is_whole() || open.choices.keep_seconds != 0) {
      session.row.part = open.choices.part;
      session.row.history.keep_seconds = open.choices.keep_seconds;
      tell_own_route(*entry_.effects, session, true);
    }
  } else if (session.is_history() && open.choices.keep_seconds != 0) {
    session.row.history.keep_seconds = open.choices.keep_seconds;
  }
  raise_epoch(session);
  session.row.user_name = open.user_name;
  session.row.is_counted = open.choices.is_counted;
  set_login(session, open.login, sessions_.grants(), *entry_.effects);
  // The values are ordered: "yes" replaces "no", and both replace "unknown".
  session.row.by_certificate = std::max(session.row.by_certificate, open.by_certificate);
  session.row.is_name_ignored = open.is_name_ignored;
  session.row.client_hash = open.client_hash;
  if (open.announced_address && open.registered == Epoch()) {
    // The time keeps the order over a restore, and over the restart of a node without a disk.
    counters_.last_serial =
        std::max(counters_.last_serial + 1, records::to_milliseconds(counters_.time));
    session.row.presence = {counters_.last_serial, *open.announced_address};
  }
  sessions_.attach(session, open.attachment);
  session.row.connection = open.connection;
  session.row.expiry_interval_seconds = open.expiry_interval_seconds;
  sessions_.of_tenants().count(session.row, session.counts_for_tenant);
  expiry_seconds_max_ = std::max(expiry_seconds_max_, open.expiry_interval_seconds);
  set_queue(session, open, sessions_, *entry_.effects);
  session.awaits_wills = wills_.has_any_of(open.tenant, open.client_id);
  arm_will(session, open.will, counters_);
  sessions_.touch(session);
  for (const records::Former& former : session.row.formers) {
    entry_.tell(session.fence_of(former));
  }
  if (session.deliverable()) {
    begin_connection(session);
  }
}

void Shard::begin_connection(DurableSession& session) {
  entry_.tell(opened_of(session));
  delivery_.begin_connection(session);
  groups_.tell_groups(session, standing_of(session));
  if (session.row.is_crowded) {
    tell_room(session, setup_, *entry_.effects);
  }
}

std::size_t Shard::end_formers(DurableSession& session, const HasEnded& has_ended,
                               bool keeps_will) {
  const bool is_over = session.waits_for_formers();
  const std::size_t gone = std::erase_if(session.row.formers, [&](const records::Former& former) {
    const bool ended = has_ended(former);
    if (ended && keeps_will && former.will) {
      leave_will(session, *former.will, former.grant, counters_.time);
    }
    return ended;
  });
  if (session.row.formers.empty()) {
    taken_over_.erase(session.number);
  }
  if (is_over && session.row.formers.empty()) {
    end_session(session);
  } else if (gone > 0) {
    sessions_.touch(session);
  }
  return gone;
}

void Shard::operator()(const records::Fenced& fenced) {
  // A former owner's reply counts even if the connection that awaited it has lost the session.
  DurableSession* session = sessions_.find(fenced.by.session);
  if (session == nullptr || session->row.ended) {
    return;
  }
  const auto is_fenced = [&](const records::Former& former) {
    return former.epoch == fenced.former_epoch;
  };
  const std::size_t gone = end_formers(*session, is_fenced, !fenced.said_goodbye);
  if (gone > 0 && session->deliverable()) {
    begin_connection(*session);
  }
}

void Shard::operator()(const records::Renew& renew) {
  if (DurableSession* session = sessions_.find(renew.by);
      session != nullptr && session->connected()) {
    set_login(*session, renew.login, sessions_.grants(), *entry_.effects);
    sessions_.touch(*session);
  }
}

// --- closing -------------------------------------------------------------------------------------

void Shard::operator()(const records::Close& close) {
  DurableSession* session = sessions_.find(close.by);
  if (session == nullptr || !session->connected()) {
    return;
  }
  if (close.expiry_interval_seconds) {
    session->row.expiry_interval_seconds = *close.expiry_interval_seconds;
    expiry_seconds_max_ = std::max(expiry_seconds_max_, *close.expiry_interval_seconds);
  }
  end_connection(*session, close.keeps_will);
}

void Shard::end_connection(DurableSession& session, bool keeps_will) {
  sessions_.touch(session);
  if (session.row.will && (keeps_will || planted(Mutant::kWillAfterDisconnect))) {
    const std::uint32_t delay_seconds = session.row.will->will.delay_seconds;
    leave_will(session, *session.row.will, session.row.login.grant,
               counters_.time + std::chrono::seconds(delay_seconds));
  }
  session.row.will.reset();
  sessions_.attach(session, {});
  session.row.connection = {};
  session.row.presence = {};
  delivery_.straight().give_up(session);
  groups_.tell_groups(session, MemberReport::Kind::kAway);
  if (planted(Mutant::kWindowEndsAtClose)) {
    session.window.clear();
  }
  const std::uint32_t interval = session.row.expiry_interval_seconds;
  if (session.waits_for_formers() && !planted(Mutant::kForgetsFormers)) {
    wills_.hasten(session.number, counters_.time);  // The session ends with its last former owner.
  } else if (interval == 0) {
    end_session(session);
  } else if (interval != kNever) {
    expiries_.start(session, counters_.time + std::chrono::seconds(interval));
  } else {
    session.row.absent_since = counters_.time;
  }
}

Epoch Shard::next_epoch() const {
  return std::max(records::after(counters_.last_epoch),
                  Epoch(setup_.is_clustered ? entry_.index * kEpochsAnEntry : 0));
}

void Shard::raise_epoch(DurableSession& session) {
  counters_.last_epoch = next_epoch();
  session.row.epoch = counters_.last_epoch;
  session.row.retained_taken = 0;
}

void Shard::end_session(DurableSession& session) {
  expiries_.stop(session);
  // MQTT-3.1.2-8: the will is published at the latest when the session ends.
  wills_.hasten(session.number, counters_.time);
  entry_.tell(SessionEnded{session.number});
  for (const records::Subscribe::One& one : sessions_.subscriptions(session)) {
    tell_route(*entry_.effects, session, one.filter, one.options, std::nullopt);
  }
  delivery_.straight().give_up(session);
  groups_.tell_groups(session, MemberReport::Kind::kLeft);
  tell_own_route(*entry_.effects, session, false);
  if (session.aside != nullptr) {
    tell_own_route(*entry_.effects, *session.aside, false);
    sessions_.end(*std::exchange(session.aside, nullptr));
  }
  taken_over_.erase(session.number);
  sessions_.end(session);
}

void Shard::operator()(const records::Purge& purge) {
  DurableSession* session = sessions_.find(purge.by.session);
  if (session == nullptr || session->row.ended) {
    return;
  }
  if (!purge.ends_session) {
    if (!session->is_history()) {  // Only its limits shorten a history.
      delivery_.purge(*session, purge);
    }
  } else if (session->row.epoch == purge.by.epoch && !session->connected() &&
             session->row.formers.empty()) {
    // The backlog of a removed connector is discarded without dead letters.
    if (session->is_connector()) {
      session->row.dead_letters = false;
    }
    end_session(*session);
  }
}

// --- wills and subscriptions ---------------------------------------------------------------------

void Shard::leave_will(DurableSession& session, const records::WillRow& will,
                       const access::Grant& grant, ShardTime due) {
  wills_.add(will.number, {.session = session.number,
                           .message = will.will.message,
                           .due = due,
                           .client_id = session.row.client_id,
                           .user_name = session.row.user_name,
                           .tenant = session.row.tenant,
                           .by_password = session.row.by_certificate == false,
                           .grant = grant});
  session.awaits_wills = true;
}

void Shard::will_arrived(records::WillNumber number) {
  const auto will = wills_.arrived(number);
  DurableSession* session = will ? sessions_.find(will->tenant, will->client_id) : nullptr;
  if (session == nullptr || !session->awaits_wills ||
      wills_.has_any_of(will->tenant, will->client_id)) {
    return;
  }
  session->awaits_wills = false;
  if (session->deliverable()) {
    begin_connection(*session);
  }
}

void Shard::operator()(const records::WillSet& set) {
  if (DurableSession* session = sessions_.find(set.by);
      session != nullptr && session->connected()) {
    arm_will(*session, set.will, counters_);
    sessions_.touch(*session);
  }
}

void Shard::operator()(const records::Subscribe& subscribe) {
  DurableSession* session = sessions_.find(subscribe.by);
  if (session == nullptr) {
    return;
  }
  for (const records::Subscribe::One& one : subscribe.subscriptions) {
    if (is_of_group(session->row.client_id)) {
      choose_when_full(*session, one.filter, one.options.when_full, sessions_, *entry_.effects);
      continue;
    }
    const auto before = sessions_.subscription(*session, one.filter);
    // A member keeps its parts. Fronts would write to further ones before these know it.
    std::optional<records::Subscribe::One> with_parts;
    if (before && before->group && before->qos != mqtt::Qos::kAtMostOnce && one.options.group) {
      with_parts.emplace(one).options.group->parts = before->group->parts;
    }
    const records::Subscribe::One& made = with_parts ? *with_parts : one;
    sessions_.subscribe(*session, made);
    histories_.note_filter(*session, made.filter, true);
    tell_route(*entry_.effects, *session, made.filter, before, made.options);
    groups_.change_member(*session, made.filter, before, made.options);
  }
}

void Shard::operator()(const records::Unsubscribe& unsubscribe) {
  DurableSession* session = sessions_.find(unsubscribe.by);
  if (session == nullptr) {
    return;
  }
  delivery_.straight().give_up(*session);
  for (const std::string& filter : unsubscribe.filters) {
    const auto before = sessions_.subscription(*session, filter);
    sessions_.unsubscribe(*session, filter);
    histories_.note_filter(*session, filter, false);
    tell_route(*entry_.effects, *session, filter, before, std::nullopt);
    groups_.change_member(*session, filter, before, std::nullopt);
  }
}

}  // namespace godwit::shard
