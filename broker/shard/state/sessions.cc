#include "broker/shard/state/sessions.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/check.h"
#include "broker/records/group_list.h"
#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {
namespace {

using records::SessionNumber;
using storage::Table;

routing::SubscriptionBits bits_of(const records::SubscriptionRecord& options, std::uint32_t place) {
  routing::SubscriptionBits bits;
  bits.qos = static_cast<std::uint32_t>(options.qos) & 3U;
  bits.no_local = options.no_local ? 1 : 0;
  bits.retain_as_published = options.retain_as_published ? 1 : 0;
  bits.all_topics_allowed = options.all_topics_allowed ? 1 : 0;
  bits.has_identifier = options.identifier != 0 ? 1 : 0;
  bits.retained_pending = options.retained_pending ? 1 : 0;
  bits.set_place(place);
  return bits;
}

records::SubscriptionRecord record_of(routing::SubscriptionBits bits,
                                      const DurableSession& session) {
  return {.qos = bits.granted_qos(),
          .no_local = bits.no_local != 0,
          .retain_as_published = bits.retain_as_published != 0,
          .all_topics_allowed = bits.all_topics_allowed != 0,
          .identifier = bits.has_identifier != 0 ? session.subscriptions.identifier(bits.place) : 0,
          .retained_pending = bits.retained_pending != 0};
}

// Returns the name of the session that holds the messages that a group has set aside.
std::string aside_of_group(const std::string& client_id) { return client_id + '+'; }

std::size_t shared_cost(std::string_view filter) {
  constexpr std::size_t kListedBytes = 200;
  return kListedBytes + filter.size();
}

// Merges two matching subscriptions of one session (MQTT-3.3.4-2). The caller collects their
// Subscription Identifiers.
routing::SubscriptionBits together(routing::SubscriptionBits one, routing::SubscriptionBits other) {
  one.qos = other.qos > one.qos ? other.qos : one.qos;
  one.retain_as_published = one.retain_as_published | other.retain_as_published;
  one.all_topics_allowed = one.all_topics_allowed | other.all_topics_allowed;
  return one;
}

}  // namespace

bool brings_messages(const records::Subscribe::One& subscription) {
  return subscription.options.qos != mqtt::Qos::kAtMostOnce;
}

Sessions::Sessions(HashKey hash_key, const records::Keys& keys, StateReader& reader,
                   StateWriter& writer)
    : keys_(keys),
      reader_(reader),
      writer_(writer),
      hash_key_(hash_key),
      index_(hash_key),
      group_index_(hash_key) {}

// --- finding -------------------------------------------------------------------------------------

DurableSession* Sessions::find(SessionNumber number) {
  const auto found = by_number_.find(number);
  return found == by_number_.end() ? nullptr : found->second.get();
}

DurableSession* Sessions::find(TenantId tenant, std::string_view client_id) {
  const auto found = by_key_.find(session::make_key(hash_key_, tenant, client_id));
  return found == by_key_.end() ? nullptr : found->second;
}

DurableSession* Sessions::find(const records::Owned& by) {
  DurableSession* session = find(by.session);
  const bool is_over = session == nullptr || session->row.ended ||
                       (session->row.epoch != by.epoch && !planted(Mutant::kFormerOwnersCount));
  return is_over ? nullptr : session;
}

std::vector<Receiver>& Sessions::match(TenantId tenant, mqtt::TopicName topic,
                                       std::uint64_t publisher) {
  matches_.clear();
  index_.match(tenant, topic, matches_);
  // The order of the tree depends on this process. Sorting puts a session's matches together.
  std::sort(matches_.begin(), matches_.end(), [](const routing::Match& a, const routing::Match& b) {
    return a.subscriber < b.subscriber;
  });
  return merge_matches(topic, publisher);
}

std::vector<Receiver>& Sessions::match(TenantId tenant, mqtt::TopicName topic,
                                       std::uint64_t publisher,
                                       std::span<const SessionNumber> among) {
  matches_.clear();
  std::string filter;
  for (const SessionNumber number : among) {
    const DurableSession* session = find(number);
    if (session == nullptr || session->row.tenant != tenant) {
      continue;
    }
    for (const FilterId id : session->subscriptions.filters()) {
      filter.clear();
      index_.pattern(id, filter);
      if (mqtt::matches(mqtt::TopicFilter::from_checked(filter), topic)) {
        matches_.push_back({session->slot, *index_.bits(id, session->slot)});
      }
    }
  }
  return merge_matches(topic, publisher);
}

std::vector<Receiver>& Sessions::merge_matches(mqtt::TopicName topic, std::uint64_t publisher) {
  receivers_.clear();
  for (const routing::Match& match : matches_) {
    DurableSession& session = *by_slot_[match.subscriber.value()];
    if (match.bits.no_local != 0 && publisher != 0 && publisher == session.row.client_hash) {
      continue;
    }
    if (!session.row.part.takes(topic.text()) && !planted(Mutant::kEveryPartTakes)) {
      continue;
    }
    if (receivers_.empty() || receivers_.back().session != &session) {
      receivers_.push_back({.session = &session, .bits = match.bits});
    } else {
      receivers_.back().bits = together(receivers_.back().bits, match.bits);
    }
    if (match.bits.has_identifier != 0) {
      receivers_.back().identifiers.push_back(session.subscriptions.identifier(match.bits.place));
    }
  }
  for (Receiver& receiver : receivers_) {
    // Places in the list, and so the order of identifiers, differ between a replica that has
    // restarted and one that has not.
    std::sort(receiver.identifiers.begin(), receiver.identifiers.end());
  }
  return receivers_;
}

std::vector<DurableSession*> Sessions::match_groups(TenantId tenant, mqtt::TopicName topic) {
  matches_.clear();
  group_index_.match(tenant, topic, matches_);
  std::vector<DurableSession*> groups;
  groups.reserve(matches_.size());
  for (const routing::Match& match : matches_) {
    groups.push_back(by_slot_[match.subscriber.value()]);
  }
  std::ranges::sort(groups, {}, &DurableSession::number);
  return groups;
}

void Sessions::find_group_by(DurableSession& group, std::string_view filter) {
  if (group.row.part.index != 0) {
    return;
  }
  group.group_filter =
      group_index_.insert(group.row.tenant, mqtt::TopicFilter::from_checked(filter), group.slot, {})
          .filter;
}

std::size_t Sessions::bytes() const {
  constexpr std::size_t kListedBytes = 200;       // A session's entries in the lookup tables.
  constexpr std::size_t kSubscriptionBytes = 16;  // A subscription's memory outside the index.
  return by_number_.size() * (sizeof(DurableSession) + kListedBytes) + 2 * id_bytes_ +
         index_.bytes() + index_.size() * kSubscriptionBytes + shared_bytes_ + grants_.bytes();
}

// --- creating and ending -------------------------------------------------------------------------

DurableSession& Sessions::add(std::unique_ptr<DurableSession> session) {
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<std::uint32_t>(by_slot_.size()));
    by_slot_.push_back(nullptr);
    queued_.bounds.push_back(0);
    has_shared_.push_back(false);
  }
  session->slot = routing::Subscriber(free_slots_.back());
  free_slots_.pop_back();
  by_slot_[session->slot.value()] = session.get();
  queued_.bounds[session->slot.value()] = static_cast<std::uint32_t>(session->queue.size());
  has_shared_[session->slot.value()] = false;
  if (!session->row.ended) {
    by_key_[session::make_key(hash_key_, session->row.tenant, session->row.client_id)] =
        session.get();
    groups_ += is_of_group(session->row.client_id) ? 1 : 0;
    connected_ += session->connected() && !is_of_group(session->row.client_id) ? 1 : 0;
    id_bytes_ += session->row.client_id.size();
    grants_.hold(session->row.login.grant);
    if (session->is_connector()) {
      connectors_.push_back(session.get());
    }
  }
  if (session->connected()) {
    by_owner_.emplace(session->row.attachment, session->number);
  }
  of_tenants_.count(session->row, session->counts_for_tenant);
  return *by_number_.emplace(session->number, std::move(session)).first->second;
}

DurableSession& Sessions::create(TenantId tenant, std::string_view client_id) {
  last_ = records::after(last_);
  auto session = std::make_unique<DurableSession>();
  session->number = last_;
  session->row.tenant = tenant;
  session->row.client_id = client_id;
  DurableSession& added = add(std::move(session));
  touch(added);
  return added;
}

DurableSession& Sessions::aside_of(DurableSession& group) {
  if (group.aside == nullptr) {
    group.aside = &create(group.row.tenant, aside_of_group(group.row.client_id));
    group.aside->row.queue_messages_max = group.row.queue_messages_max;
    group.aside->row.queue_bytes_max = group.row.queue_bytes_max;
    group.aside->row.refuses = group.row.refuses;
    for (const auto& [filter, options] : group.shared) {
      subscribe(*group.aside, {filter, options});
    }
  }
  return *group.aside;
}

void Sessions::find_asides() {
  for (const auto& [number, session] : by_number_) {
    if (records::group_of(session->row.client_id) && !session->row.ended) {
      session->aside = find(session->row.tenant, aside_of_group(session->row.client_id));
    }
  }
}

void Sessions::attach(DurableSession& session, records::Attachment attachment) {
  const bool counts = !session.row.ended && !is_of_group(session.row.client_id);
  connected_ -= counts && session.connected() ? 1 : 0;
  by_owner_.erase({session.row.attachment, session.number});
  session.row.attachment = attachment;
  if (session.connected()) {
    by_owner_.emplace(attachment, session.number);
    if (session.is_connector() && std::ranges::count(connectors_, &session) == 0) {
      connectors_.push_back(&session);
    }
  }
  connected_ += counts && session.connected() ? 1 : 0;
}

std::vector<SessionNumber> Sessions::owned_by(records::Attachment attachment,
                                              std::size_t count) const {
  std::vector<SessionNumber> numbers;
  for (auto one = by_owner_.lower_bound({attachment, {}});
       one != by_owner_.end() && one->first == attachment && numbers.size() < count; ++one) {
    numbers.push_back(one->second);
  }
  return numbers;
}

void Sessions::end(DurableSession& session) {
  if (!session.is_history()) {
    queued_.messages -= static_cast<std::int64_t>(session.queue.size());
    queued_.bytes -= static_cast<std::int64_t>(session.row.queued_bytes);
  }
  attach(session, {});
  session.row.ended = true;
  of_tenants_.count(session.row, session.counts_for_tenant);
  std::erase(connectors_, &session);
  session.row.formers.clear();
  session.row.will.reset();
  grants_.release(session.row.login.grant);
  session.row.login = {};
  by_key_.erase(session::make_key(hash_key_, session.row.tenant, session.row.client_id));
  groups_ -= is_of_group(session.row.client_id) ? 1 : 0;
  id_bytes_ -= session.row.client_id.size();
  while (session.subscriptions.size() > 0) {
    std::string filter;
    index_.pattern(session.subscriptions.filters().back(), filter);
    unsubscribe(session, filter);
  }
  while (!session.shared.empty()) {
    unsubscribe(session, std::string(session.shared.begin()->first));
  }
  for (const auto& [packet_id, row] : std::exchange(session.received_qos2, {})) {
    writer_.remove(Table::kQueue, keys_.received_qos2(session.number, packet_id));
  }
  write_members(session, keys_, writer_);
  if (session.members != nullptr && session.row.part.index == 0) {
    group_index_.erase(session.group_filter, session.slot);
  }
  session.members = nullptr;
  (session.row.dead_letters ? ended_with_letters_ : ended_).insert(session.number);
  touch(session);
}

bool Sessions::take_back(bool of_letters, std::size_t rows, const LetGo& let_go) {
  std::set<SessionNumber>& ended = of_letters ? ended_with_letters_ : ended_;
  while (!ended.empty()) {
    DurableSession& session = *by_number_.at(*ended.begin());
    if (!take_back(session, rows, let_go)) {
      touch(session);
      return true;
    }
    if (session.stored) {
      writer_.remove(Table::kSession, keys_.session(session.number));
    }
    by_slot_[session.slot.value()] = nullptr;
    free_slots_.push_back(session.slot.value());
    by_number_.erase(*ended.begin());
    ended.erase(ended.begin());
  }
  return false;
}

bool Sessions::take_back(DurableSession& session, std::size_t& rows, const LetGo& let_go) {
  for (; !session.window.empty(); session.window.pop_front()) {
    if (rows == 0) {
      return false;
    }
    --rows;
    const InFlight& entry = session.window.front();
    if (entry.row.state != records::WindowState::kAwaitPubcomp) {
      let_go(session, entry.row.message, true);
    }
    if (entry.stored) {
      writer_.remove(Table::kQueue, keys_.window(session.number, entry.sequence));
    }
  }
  while (!session.queue.empty()) {
    if (rows == 0 || session.queue.front(store_of(session)) == nullptr) {
      return false;
    }
    --rows;
    let_go(session, session.queue.pop(store_of(session)).message, false);
  }
  return true;
}

// --- subscriptions -------------------------------------------------------------------------------

void Sessions::index(DurableSession& session, mqtt::TopicFilter filter,
                     const records::SubscriptionRecord& options) {
  if (filter.is_shared()) {
    const bool is_new = session.shared.insert_or_assign(std::string(filter.text()), options).second;
    has_shared_[session.slot.value()] = true;
    shared_bytes_ += is_new ? shared_cost(filter.text()) : 0;
    return;
  }
  if (options.retained_pending) {
    session.reads.begin(filter.text(), options.retained_since, options.retained_read);
  }
  routing::SubscriptionBits bits = bits_of(options, session.subscriptions.size());
  const auto [id, replaced] = index_.insert(session.row.tenant, filter, session.slot, bits);
  if (!replaced) {
    session.subscriptions.add(id, options.identifier);
    return;
  }
  bits.place = replaced->place;
  index_.set_bits(id, session.slot, bits);
  session.subscriptions.set_identifier(bits.place, options.identifier);
}

std::optional<records::SubscriptionRecord> Sessions::subscription(const DurableSession& session,
                                                                  std::string_view filter) const {
  const auto parsed = mqtt::TopicFilter::from_checked(filter);
  if (parsed.is_shared()) {
    const auto found = session.shared.find(filter);
    return found == session.shared.end() ? std::nullopt : std::optional(found->second);
  }
  const auto bits = index_.bits(index_.find(session.row.tenant, parsed), session.slot);
  if (!bits) {
    return std::nullopt;
  }
  records::SubscriptionRecord options = record_of(*bits, session);
  options.retained_since = session.reads.since(filter);
  options.retained_read = session.reads.read(filter);
  return options;
}

std::vector<records::Subscribe::One> Sessions::subscriptions(const DurableSession& session) const {
  std::vector<records::Subscribe::One> all;
  all.reserve(session.subscriptions.size() + session.shared.size());
  for (const FilterId id : session.subscriptions.filters()) {
    records::Subscribe::One& one = all.emplace_back();
    index_.pattern(id, one.filter);
    one.options = record_of(*index_.bits(id, session.slot), session);
    one.options.retained_read = session.reads.read(one.filter);
  }
  for (const auto& [filter, options] : session.shared) {
    all.push_back({filter, options});
  }
  // Places in the list differ between a replica that has restarted and one that has not.
  std::sort(all.begin(), all.end(),
            [](const auto& a, const auto& b) { return a.filter < b.filter; });
  return all;
}

// The end of the last read clears the live topics, which changes the session's row.
void Sessions::end_reads(DurableSession& session, std::string_view filter) {
  if (!session.reads.live_topics().empty()) {
    touch(session);
  }
  session.reads.end(filter);
}

void Sessions::subscribe(DurableSession& session, const records::Subscribe::One& one) {
  records::SubscriptionRecord options = one.options;
  if (options.retained_pending) {
    const records::QueueSequence waits_since = session.reads.since(one.filter);
    options.retained_since =
        waits_since == records::QueueSequence() ? session.row.next_sequence : waits_since;
  } else {
    end_reads(session, one.filter);
  }
  index(session, mqtt::TopicFilter::from_checked(one.filter), options);
  if (!planted(Mutant::kSubscriptionNotWritten)) {
    writer_.put(Table::kSession, keys_.subscription(session.number, one.filter),
                records::encode(options));
  }
}

void Sessions::unsubscribe(DurableSession& session, std::string_view filter) {
  const auto parsed = mqtt::TopicFilter::from_checked(filter);
  if (parsed.is_shared()) {
    if (session.shared.erase(std::string(filter)) > 0) {
      shared_bytes_ -= shared_cost(filter);
      writer_.remove(Table::kSession, keys_.subscription(session.number, filter));
    }
    return;
  }
  const FilterId id = index_.find(session.row.tenant, parsed);
  const auto bits = index_.bits(id, session.slot);
  if (!bits) {
    return;
  }
  // The last subscription of the list moves into the free place.
  if (const auto moved = session.subscriptions.remove(bits->place)) {
    routing::SubscriptionBits there = *index_.bits(*moved, session.slot);
    there.place = bits->place;
    index_.set_bits(*moved, session.slot, there);
  }
  index_.erase(id, session.slot);
  end_reads(session, filter);
  writer_.remove(Table::kSession, keys_.subscription(session.number, filter));
}

void Sessions::touch(DurableSession& session) {
  if (!std::exchange(session.dirty, true)) {
    dirty_.push_back(session.number);
  }
}

}  // namespace godwit::shard
