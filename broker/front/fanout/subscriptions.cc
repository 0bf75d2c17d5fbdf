#include "broker/front/fanout/subscriptions.h"

#include <string>
#include <utility>

#include "base/check.h"
#include "broker/front/common/mutant.h"
#include "broker/front/common/weighing.h"

namespace godwit::front {
namespace {

// The bytes that a session itself uses for a subscription. The topic index and the routes count
// their own bytes.
constexpr std::int64_t kListedBytes = 2 * sizeof(FilterId);  // Includes an identifier or slack.
// A shared subscription costs about two tree nodes with one string each.
constexpr std::int64_t kSharedBytes = 200;

std::int64_t shared_cost(mqtt::TopicFilter filter) {
  return kSharedBytes + static_cast<std::int64_t>(filter.text().size());
}

std::uint32_t bit_of(access::FilterAccess allowed) {
  return allowed == access::FilterAccess::kAll ? 1 : 0;
}

routing::SubscriptionBits to_bits(const mqtt::SubscriptionOptions& options,
                                  access::FilterAccess allowed) {
  routing::SubscriptionBits bits;
  bits.qos = static_cast<std::uint32_t>(options.qos) & 3U;
  bits.no_local = options.no_local ? 1 : 0;
  bits.retain_as_published = options.retain_as_published ? 1 : 0;
  bits.all_topics_allowed = bit_of(allowed) & 1U;
  return bits;
}

bool has_two_ways(const SessionSlot& slot, mqtt::TopicFilter filter) {
  return slot.is_durable() && !filter.is_shared() && !planted(Mutant::kClosesOldWayAtOnce);
}

// Tells the shard server of a single node whether messages may go straight to a member (P-11).
// Without a filter, the member leaves.
void report_member(ShardLink& link, const FrontSettings& settings, SessionSlot& slot,
                   std::optional<mqtt::TopicFilter> filter, std::uint16_t number) {
  if (!settings.shards.is_alone_on_disk()) {
    return;
  }
  const session::Share& share = slot.session.shares.at(number);
  records::MemberHere& here = link.mail().members_here.emplace_back(records::MemberHere{
      records::GroupId(share.group),
      std::uint64_t{settings.self.value()} << 32U | slot.subscriber.value(), !filter});
  if (filter && slot.is_durable() && share.qos != mqtt::Qos::kAtMostOnce &&
      share.all_topics_allowed && slot.connection != nullptr && !slot.connection->is_local &&
      slot.connection->maximum_packet_size > records::kRecordBytesMax) {
    here.shard = slot.in_shard->shard;
    here.client_id = slot.session.key.client_id.view();
    here.filter = filter->text();
  }
}

}  // namespace

bool Subscriptions::add(SessionSlot& slot, const mqtt::FilterRequest& request,
                        std::uint32_t identifier, access::FilterAccess allowed) {
  const bool is_new = request.filter.is_shared() ? add_shared(slot, request, identifier, allowed)
                                                 : add_plain(slot, request, identifier, allowed);
  if (is_new) {
    count(slot, 1);
    tell_routes(slot, request.filter, true);
  }
  return is_new;
}

bool Subscriptions::change(SessionSlot& slot, mqtt::FilterRequest request, std::uint32_t identifier,
                           access::FilterAccess allowed, WayChange& way) {
  if (!has_two_ways(slot, request.filter)) {
    return add(slot, request, identifier, allowed);
  }
  const TenantId tenant = slot.session.key.tenant;
  const auto before = index_->bits(index_->find(tenant, request.filter), slot.subscriber);
  const bool was_direct = before && before->granted_qos() == mqtt::Qos::kAtMostOnce;
  const bool is_direct = request.options.qos == mqtt::Qos::kAtMostOnce;
  const bool is_unconfirmed =
      !is_direct && (before ? before->is_unconfirmed != 0 : overlaps_direct(slot, request.filter));
  // With No Local, a filter leaves the client's own messages to an overlapping one at QoS 0.
  const bool was_stored = before && !was_direct;
  const bool moves_own = was_stored && !is_direct &&
                         (before->no_local != 0) != request.options.no_local &&
                         overlaps_direct(slot, request.filter);
  const bool keeps_no_local = moves_own && !request.options.no_local;
  way.keeps_no_local = way.keeps_no_local || keeps_no_local;
  way.leaves_shard =
      way.leaves_shard || (was_stored && is_direct) || (moves_own && request.options.no_local);
  if (is_unconfirmed || keeps_no_local || (was_direct && !is_direct)) {
    way.rises[std::string(request.filter.text())] = request.options;
  } else if (!way.rises.empty()) {
    way.rises.erase(std::string(request.filter.text()));  // A packet may name a filter twice.
  }
  request.options.qos = was_direct ? mqtt::Qos::kAtMostOnce : request.options.qos;
  request.options.no_local = request.options.no_local || keeps_no_local;
  const bool is_new = add(slot, request, identifier, allowed);
  if (is_unconfirmed) {
    const FilterId number = index_->find(tenant, request.filter);
    routing::SubscriptionBits bits = *index_->bits(number, slot.subscriber);
    bits.is_unconfirmed = 1;
    index_->set_bits(number, slot.subscriber, bits);
  }
  return is_new;
}

void Subscriptions::confirm(SessionSlot& slot, const WayChange& way) {
  const TenantId tenant = slot.session.key.tenant;
  for (const auto& [filter, options] : way.rises) {
    const FilterId number = index_->find(tenant, mqtt::TopicFilter::from_checked(filter));
    if (auto bits = index_->bits(number, slot.subscriber)) {  // An operator may have ended it.
      link_->tell_nodes(tenant, filter, options.qos, true);
      link_->tell_nodes(tenant, filter, bits->granted_qos(), false);
      bits->qos = static_cast<std::uint32_t>(options.qos) & 3U;
      bits->no_local = options.no_local ? 1 : 0;
      bits->is_unconfirmed = 0;
      index_->set_bits(number, slot.subscriber, *bits);
    }
  }
}

bool Subscriptions::hides_direct(const SessionSlot& slot, mqtt::TopicFilter filter) const {
  if (!has_two_ways(slot, filter)) {
    return false;
  }
  const auto bits = index_->bits(index_->find(slot.session.key.tenant, filter), slot.subscriber);
  return bits && bits->granted_qos() != mqtt::Qos::kAtMostOnce && overlaps_direct(slot, filter);
}

bool Subscriptions::overlaps_direct(const SessionSlot& slot, mqtt::TopicFilter filter) const {
  // Comparing more would cost the square of a session's filters, and a needless drain does no harm.
  constexpr std::size_t kComparedMax = 100;
  if (!slot.in_shard->has_had_direct || slot.session.subscriptions.size() > kComparedMax) {
    return slot.in_shard->has_had_direct;
  }
  std::string pattern;
  for (const FilterId number : slot.session.subscriptions.filters()) {
    if (index_->bits(number, slot.subscriber)->granted_qos() == mqtt::Qos::kAtMostOnce) {
      index_->pattern(number, pattern);
      if (mqtt::patterns_overlap(pattern, filter.text())) {
        return true;
      }
    }
  }
  return false;
}

void Subscriptions::count(const SessionSlot& slot, std::int64_t change) {
  if (!slot.is_durable()) {  // Otherwise the session's shard counts the subscriptions.
    probe_->subscriptions_changed(change);
  }
}

bool Subscriptions::add_plain(SessionSlot& slot, const mqtt::FilterRequest& request,
                              std::uint32_t identifier, access::FilterAccess allowed) {
  session::SubscriptionList& list = slot.session.subscriptions;
  routing::SubscriptionBits bits = to_bits(request.options, allowed);
  bits.has_identifier = identifier != 0 ? 1 : 0;
  bits.set_place(list.size());
  if (slot.in_shard != nullptr && request.options.qos == mqtt::Qos::kAtMostOnce) {
    slot.in_shard->has_had_direct = true;
  }
  const Weighing weighing(*index_, *probe_);
  const auto [filter, replaced] =
      index_->insert(slot.session.key.tenant, request.filter, slot.subscriber, bits);
  const TenantId tenant = slot.session.key.tenant;
  link_->tell_nodes(tenant, request.filter.text(), bits.granted_qos(), true);
  if (replaced) {
    link_->tell_nodes(tenant, request.filter.text(), replaced->granted_qos(), false);
    bits.place = replaced->place;
    index_->set_bits(filter, slot.subscriber, bits);
    list.set_identifier(bits.place, identifier);
    return false;
  }
  list.add(filter, identifier);
  probe_->subscription_bytes_changed(kListedBytes);
  return true;
}

bool Subscriptions::add_shared(SessionSlot& slot, const mqtt::FilterRequest& request,
                               std::uint32_t identifier, access::FilterAccess allowed) {
  session::Session& session = slot.session;
  std::uint16_t number = session.shares.number_of(request.filter.text());
  const bool is_new = number == 0;
  // In a cluster, the shards learn of a group's members without the front.
  const bool keeps =
      slot.is_durable() && !link_->is_clustered() && request.options.qos != mqtt::Qos::kAtMostOnce;
  if (is_new) {
    number = shared_->join(slot, request.filter, keeps);
    session.shares.subscribe(request.filter.text(), number);
    if (!session.shares.at(number).is_barred) {
      link_->tell_nodes(session.key.tenant, request.filter.text(), mqtt::Qos::kAtMostOnce, true);
    }
    probe_->subscription_bytes_changed(shared_cost(request.filter));
  }
  session::Share& share = session.shares.at(number);
  if (keeps && share.qos == mqtt::Qos::kAtMostOnce && !is_new) {
    shared_->keep(slot, number);
  }
  share.qos = request.options.qos;
  share.retain_as_published = request.options.retain_as_published;
  share.all_topics_allowed = allowed == access::FilterAccess::kAll;
  share.identifier = identifier;
  report_member(*link_, *settings_, slot, request.filter, number);
  return is_new;
}

bool Subscriptions::contains(const SessionSlot& slot, mqtt::TopicFilter filter) const {
  if (filter.is_shared()) {
    return slot.session.shares.number_of(filter.text()) != 0;
  }
  return index_->bits(index_->find(slot.session.key.tenant, filter), slot.subscriber).has_value();
}

void Subscriptions::tell_routes(SessionSlot& slot, mqtt::TopicFilter filter, bool add) {
  const TenantId tenant = slot.session.key.tenant;
  // Publishes for a shared group go to its home, from this front too.
  const ThreadIndex to =
      filter.is_shared() ? shared_->home(SharedSubscriptions::group_of(tenant, filter, *settings_))
                         : settings_->self;
  for (std::uint16_t thread = 0; thread < settings_->thread_count; ++thread) {
    if (ThreadIndex(thread) == to) {
      continue;
    }
    mailroom_->control(
        ThreadIndex(thread),
        RouteChange{
            .tenant = tenant, .filter = std::string(filter.text()), .from = to, .add = add});
  }
}

bool Subscriptions::remove(SessionSlot& slot, mqtt::TopicFilter filter) {
  session::Session& session = slot.session;
  if (filter.is_shared()) {
    const std::uint16_t number = session.shares.number_of(filter.text());
    if (number == 0) {
      return false;
    }
    session.shares.unsubscribe(filter.text());
    take_out_shared(slot, filter, number);
    return true;
  }
  const FilterId number = index_->find(session.key.tenant, filter);
  const auto bits = index_->bits(number, slot.subscriber);
  if (!bits) {
    return false;
  }
  if (const auto moved = session.subscriptions.remove(bits->place)) {
    routing::SubscriptionBits its = *index_->bits(*moved, slot.subscriber);
    its.place = bits->place;
    index_->set_bits(*moved, slot.subscriber, its);
  }
  take_out(slot, filter, number);
  return true;
}

void Subscriptions::remove_all(SessionSlot& slot) {
  session::Session& session = slot.session;
  session.shares.for_each_filter([&](std::string_view text, std::uint16_t number) {
    take_out_shared(slot, mqtt::TopicFilter::from_checked(text), number);
  });
  session.shares.unsubscribe_all();
  std::string pattern;
  for (const FilterId number : session.subscriptions.filters()) {
    index_->pattern(number, pattern);
    take_out(slot, mqtt::TopicFilter::from_checked(pattern), number);
  }
  session.subscriptions = {};
}

void Subscriptions::take_out(SessionSlot& slot, mqtt::TopicFilter filter, FilterId number) {
  const auto bits = index_->bits(number, slot.subscriber);
  CHECK(bits);
  link_->tell_nodes(slot.session.key.tenant, filter.text(), bits->granted_qos(), false);
  const Weighing weighing(*index_, *probe_);
  index_->erase(number, slot.subscriber);
  probe_->subscription_bytes_changed(-kListedBytes);
  count(slot, -1);
  tell_routes(slot, filter, false);
}

void Subscriptions::take_out_shared(SessionSlot& slot, mqtt::TopicFilter filter,
                                    std::uint16_t share) {
  if (!slot.session.shares.at(share).is_barred) {
    link_->tell_nodes(slot.session.key.tenant, filter.text(), mqtt::Qos::kAtMostOnce, false);
  }
  report_member(*link_, *settings_, slot, std::nullopt, share);
  shared_->leave(slot, share);
  probe_->subscription_bytes_changed(-shared_cost(filter));
  count(slot, -1);
  tell_routes(slot, filter, false);
}

// The check uses "#", not the session's filters: a queued message may have come through a
// subscription that has ended.
void Subscriptions::note_allowed(const SessionSlot& slot) {
  if (slot.is_durable()) {
    const auto all = mqtt::TopicFilter::from_checked("#");
    slot.in_shard->all_topics_allowed =
        policy_->authorize_filter(slot.session.subject(), all) == access::FilterAccess::kAll;
  }
}

// In a cluster, a group picks a member without checking which topics that member may see. So the
// group skips members that may not see all of its topics.
void Subscriptions::authorize_shared(SessionSlot& slot, mqtt::TopicFilter filter,
                                     std::uint16_t number) {
  const auto allowed = policy_->authorize_filter(slot.session.subject(), filter);
  const bool is_barred = allowed == access::FilterAccess::kNone ||
                         SharedSubscriptions::is_keeper(slot) ||
                         (allowed == access::FilterAccess::kSome && link_->is_clustered());
  const session::Share& share = slot.session.shares.at(number);
  const bool has_changed = share.is_barred != is_barred;
  shared_->authorize(slot, number, allowed == access::FilterAccess::kAll, is_barred);
  report_member(*link_, *settings_, slot, filter, number);
  const std::uint8_t chosen = share.when_full;
  if (slot.connection != nullptr && slot.is_durable()) {
    choose_when_full(slot, filter);
  }
  if (has_changed && link_->is_clustered()) {
    link_->tell_nodes(slot.session.key.tenant, filter.text(), mqtt::Qos::kAtMostOnce, !is_barred);
  }
  if ((has_changed && link_->is_clustered()) || share.when_full != chosen) {
    subscribe_again(slot, filter, share);
  }
}

bool Subscriptions::keeps_queue_of_sender(const SessionSlot& slot, mqtt::TopicFilter filter) const {
  return SharedSubscriptions::is_keeper(slot) && filter.is_shared() && !filter.has_wildcard() &&
         policy_->authorize(slot.session.subject(),
                            access::Request::to_publish(mqtt::Qos::kAtLeastOnce, false),
                            mqtt::TopicName::from_checked(filter.pattern()));
}

// A refusal stops all publishers of the topics. So without the operator's word, only a user who
// could flood the topic anyway may ask for it.
records::WhenFull Subscriptions::choose_when_full(SessionSlot& slot, mqtt::TopicFilter filter) {
  using records::WhenFull;
  if (link_->is_clustered() && !settings_->shards.has_versions) {
    return WhenFull::kUnsaid;  // The cluster is below feature level 4.
  }
  WhenFull choice = group_rule_of(filter.text(), settings_->group_rules).when_full;
  if (choice == WhenFull::kUnsaid && slot.connection->is_local &&
      keeps_queue_of_sender(slot, filter)) {
    choice = WhenFull::kRefuse;
  }
  const std::uint16_t number = slot.session.shares.number_of(filter.text());
  slot.session.shares.at(number).when_full = static_cast<std::uint8_t>(choice);
  if (!link_->is_clustered()) {
    shared_->choose(slot, number, choice);
  }
  return choice;
}

void Subscriptions::subscribe_again(SessionSlot& slot, mqtt::TopicFilter filter,
                                    const session::Share& share) {
  if (!slot.is_durable() || share.qos == mqtt::Qos::kAtMostOnce) {
    return;
  }
  const records::GroupId group(share.group);
  records::Subscribe::One one{
      std::string(filter.text()),
      {.qos = share.qos,
       .retain_as_published = share.retain_as_published,
       .all_topics_allowed = share.all_topics_allowed,
       .identifier = share.identifier,
       .group = records::GroupPlace{group, records::shard_of(group, settings_->shards.count),
                                    settings_->share_strategy},
       .is_barred = share.is_barred,
       .when_full = records::to_when_full(share.when_full)}};
  if (!link_->is_clustered()) {
    one.options.group.reset();
    one.options.is_barred = false;
  }
  link_->send_deferred(*slot.in_shard);
  // If the shard refuses the request, the client is disconnected and has to reconnect.
  link_->request(slot.in_shard->shard, records::Subscribe{slot.in_shard->by, {std::move(one)}},
                 {ShardWaiter::Kind::kSession, slot.in_shard->connection.value()});
}

void Subscriptions::resume_shared(SessionSlot& slot, mqtt::TopicFilter filter,
                                  const records::SubscriptionRecord& stored) {
  session::Share& share = slot.session.shares.at(slot.session.shares.number_of(filter.text()));
  share.when_full = static_cast<std::uint8_t>(stored.when_full);
  if (stored.is_barred && !std::exchange(share.is_barred, true)) {
    link_->tell_nodes(slot.session.key.tenant, filter.text(), mqtt::Qos::kAtMostOnce, false);
  }
}

// A subscription that the rules no longer allow stays: the same rules refuse each delivery.
void Subscriptions::authorize_again(SessionSlot& slot) {
  session::Session& session = slot.session;
  session.shares.for_each_filter([&](std::string_view text, std::uint16_t number) {
    authorize_shared(slot, mqtt::TopicFilter::from_checked(text), number);
  });
  std::string pattern;
  access::FilterBudget budget;
  for (const FilterId number : session.subscriptions.filters()) {
    index_->pattern(number, pattern);
    const auto filter = mqtt::TopicFilter::from_checked(pattern);
    routing::SubscriptionBits bits = *index_->bits(number, slot.subscriber);
    bits.all_topics_allowed =
        bit_of(policy_->authorize_filter(session.subject(), filter, budget)) & 1U;
    index_->set_bits(number, slot.subscriber, bits);
  }
  note_allowed(slot);
}

}  // namespace godwit::front
