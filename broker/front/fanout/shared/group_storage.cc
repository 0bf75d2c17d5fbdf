#include "broker/front/fanout/shared/group_storage.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/weighing.h"
#include "broker/front/shards/message_bytes.h"
#include "broker/records/group_list.h"

namespace godwit::front {
namespace {

// At most this many messages of a group are in flight from its shard to members. They stay in the
// home's memory while no member has room.
constexpr std::uint16_t kWindow = 512;
constexpr Duration kOpenAgainAfter = std::chrono::milliseconds(100);

// This bit marks the connections of groups to shards. Clients' connections have lower numbers
// (number_of).
constexpr std::uint64_t kGroupMark = std::uint64_t{1} << 47U;

}  // namespace

// --- every front ---------------------------------------------------------------------------------

void GroupStorage::name(const GroupNamed& named) {
  const auto filter = mqtt::TopicFilter::from_checked(named.filter);
  const auto destination = routing::Destination::of_group(named.group);
  const Weighing weighing(*routes_, *probe_);
  if (named.add && named_.insert(named.group).second) {
    routes_->add(named.tenant, filter, destination);
  } else if (!named.add && named_.erase(named.group) > 0) {
    routes_->remove(named.tenant, filter, destination);
  }
  if (named.add && named.from != settings_->self) {
    mailroom_->control(named.from, GroupKnown{named.group, named.version});
  }
}

// --- the home: beginning and end -----------------------------------------------------------------

void GroupStorage::store(std::uint64_t group, TenantId tenant, const std::string& filter,
                         bool is_start) {
  const auto [at, is_new] = stored_.try_emplace(group);
  if (!is_new) {
    return;
  }
  Stored& stored = at->second;
  stored.tenant = tenant;
  stored.filter = filter;
  stored.version = ++openings_;
  stored.is_told = is_start;
  if (is_start) {
    stored.waits_to_open = true;
    open_again_at_ = Instant::min();
  } else {
    open(group, stored, false);
  }
}

void GroupStorage::found(std::uint64_t group) { stored_.at(group).waits_to_open = false; }

void GroupStorage::serve(std::uint64_t group, bool has_members) {
  const auto found = stored_.find(group);
  if (found == stored_.end() || found->second.has_members == has_members) {
    return;
  }
  Stored& stored = found->second;
  stored.has_members = has_members;
  if (has_members && stored.connection == records::ConnectionNumber()) {
    open(group, stored, true);
  } else if (!has_members && stored.session.by != records::Owned()) {
    close(stored, std::nullopt);
  }
}

void GroupStorage::choose(std::uint64_t group, records::WhenFull when_full) {
  const auto found = stored_.find(group);
  if (found == stored_.end() || std::exchange(found->second.when_full, when_full) == when_full) {
    return;
  }
  Stored& stored = found->second;
  if (stored.session.by != records::Owned()) {
    tell_choice(stored);
  } else if (stored.connection == records::ConnectionNumber()) {
    open(group, stored, true);
  }
}

void GroupStorage::tell_choice(const Stored& stored) {
  if (stored.when_full != records::WhenFull::kUnsaid) {
    link_->request(
        stored.session.shard,
        records::Subscribe{stored.session.by, {{stored.filter, {.when_full = stored.when_full}}}},
        waiter_of(stored));
  }
}

std::uint32_t GroupStorage::opening(std::uint64_t group) const {
  const auto found = stored_.find(group);
  return found == stored_.end() || found->second.session.by == records::Owned()
             ? 0
             : static_cast<std::uint32_t>(found->second.connection.value());
}

void GroupStorage::close(Stored& stored, std::optional<std::uint32_t> expiry_interval_seconds) {
  link_->request(
      stored.session.shard,
      records::Close{.by = stored.session.by, .expiry_interval_seconds = expiry_interval_seconds});
  by_connection_.erase(stored.connection);
  stored.connection = {};
  stored.session.by = {};
}

records::ConnectionNumber GroupStorage::new_connection() {
  return records::connection_number(settings_->self, kGroupMark | (++openings_ & (kGroupMark - 1)));
}

bool GroupStorage::is_of_group(records::ConnectionNumber connection) {
  return (connection.value() & kGroupMark) != 0;
}

void GroupStorage::open(std::uint64_t group, Stored& stored, bool goes_on) {
  const session::SessionLimits& limits = settings_->limits;
  stored.waits_to_open = false;
  stored.session = {.shard = shard_of(group, *settings_)};
  stored.connection = new_connection();
  by_connection_.emplace(stored.connection, group);
  link_->request(stored.session.shard,
                 records::Open{.tenant = stored.tenant,
                               .client_id = records::client_id_of(records::GroupId(group)),
                               .connection = stored.connection,
                               // A new group inherits nothing from a former one of this name.
                               .clean_start = !goes_on,
                               .expiry_interval_seconds = session::kNeverExpires,
                               .receive_maximum = kWindow,
                               .queue_messages_max = limits.queue_messages_max,
                               .queue_bytes_max = limits.queue_bytes_max},
                 waiter_of(stored));
}

void GroupStorage::opened(ShardId shard, const records::Opened& opened) {
  const records::Owned by{opened.owner.session, opened.owner.epoch};
  const auto group = find(opened.owner.connection);
  if (!group) {
    link_->request(shard, records::Close{.by = by, .expiry_interval_seconds = 0});
    return;
  }
  Stored& stored = stored_.at(*group);
  stored.session.by = by;
  tell_choice(stored);
  if (!std::exchange(stored.is_told, true)) {
    tell_fronts(*group, stored);
  }
  if (!stored.has_members) {
    close(stored, std::nullopt);
  }
}

void GroupStorage::tell_fronts(std::uint64_t group, Stored& stored) {
  GroupNamed named{.group = group,
                   .version = stored.version,
                   .tenant = stored.tenant,
                   .filter = stored.filter,
                   .from = settings_->self};
  name(named);
  mailroom_->control_to_others([&] { return named; });
  stored.unconfirmed = static_cast<std::uint16_t>(settings_->thread_count - 1U);
  answer_waiting(stored);
}

void GroupStorage::known(const GroupKnown& known) {
  const auto found = stored_.find(known.group);
  if (found != stored_.end() && found->second.version == known.version) {
    --found->second.unconfirmed;
    answer_waiting(found->second);
  }
}

void GroupStorage::barrier(const GroupBarrier& barrier) {
  const auto found = stored_.find(barrier.group);
  if (found == stored_.end()) {
    mailroom_->control(barrier.from, RouteConfirmed{barrier.barrier});
    return;
  }
  found->second.waiting.push_back(barrier);
  answer_waiting(found->second);
}

void GroupStorage::answer_waiting(Stored& stored) {
  if (stored.is_told && stored.unconfirmed == 0) {
    for (const GroupBarrier& barrier : std::exchange(stored.waiting, {})) {
      mailroom_->control(barrier.from, RouteConfirmed{barrier.barrier});
    }
  }
}

void GroupStorage::end(std::uint64_t group) {
  const auto found = stored_.find(group);
  if (found == stored_.end()) {
    return;
  }
  Stored stored = std::move(found->second);
  stored_.erase(found);
  stored.is_told = true;
  stored.unconfirmed = 0;
  answer_waiting(stored);
  GroupNamed ended{.group = group,
                   .tenant = stored.tenant,
                   .filter = stored.filter,
                   .from = settings_->self,
                   .add = false};
  name(ended);
  mailroom_->control_to_others([&] { return ended; });
  if (stored.session.by != records::Owned()) {
    close(stored, 0);
  } else if (by_connection_.erase(stored.connection) == 0) {
    discard(group, stored.tenant);  // A session that is still opening ends in `opened`.
  }
}

void GroupStorage::discard(std::uint64_t group, TenantId tenant) {
  link_->request(shard_of(group, *settings_),
                 records::Open{.tenant = tenant,
                               .client_id = records::client_id_of(records::GroupId(group)),
                               .connection = new_connection(),
                               .clean_start = true,
                               .receive_maximum = 1});
}

std::optional<std::uint64_t> GroupStorage::find(records::ConnectionNumber connection) const {
  const auto found = by_connection_.find(connection);
  return found == by_connection_.end() ? std::nullopt : std::optional(found->second);
}

void GroupStorage::refused(records::ConnectionNumber connection, Instant now) {
  if (const auto group = find(connection)) {
    refused(*group, now);
  }
}

void GroupStorage::refused(std::uint64_t group, Instant now) {
  if (const auto found = stored_.find(group); found != stored_.end()) {
    found->second.waits_to_open = true;
    open_again_at_ = std::min(open_again_at_, now + kOpenAgainAfter);
  }
}

void GroupStorage::tick(Instant now) {
  if (now < open_again_at_) {
    return;
  }
  open_again_at_ = kNever;
  for (auto& [group, stored] : stored_) {
    if (stored.waits_to_open) {
      by_connection_.erase(stored.connection);
      open(group, stored, true);
    }
  }
}

// --- the home: messages --------------------------------------------------------------------------

void GroupStorage::say(std::uint64_t group, records::Ack ack) {
  if (const auto found = stored_.find(group); found != stored_.end()) {
    link_->acknowledge(found->second.session, ack, waiter_of(found->second));
  }
}

void GroupStorage::ask_again(std::uint64_t group) {
  if (opening(group) != 0) {  // Otherwise the shard retries when the session opens.
    say(group, {records::AckKind::kAskAgain, mqtt::PacketId(1)});
  }
}

void GroupStorage::settle_first(std::uint64_t group, mqtt::PacketId packet_id,
                                std::uint64_t claim) {
  const InShard& session = stored_.at(group).session;
  link_->request(session.shard,
                 records::Acks{session.by, {{records::AckKind::kSettled, packet_id}}},
                 {ShardWaiter::Kind::kClaim, claim});
}

void GroupStorage::assign(std::uint64_t group, mqtt::PacketId packet_id,
                          const std::string& client_id) {
  const auto found = stored_.find(group);
  if (found == stored_.end()) {
    return;
  }
  const Stored& stored = found->second;
  link_->request(stored.session.shard,
                 records::GroupAssign{.by = stored.session.by,
                                      .packet_id = packet_id,
                                      .member_shard = link_->shard_of(stored.tenant, client_id),
                                      .client_id = client_id,
                                      .filter = stored.filter},
                 waiter_of(stored));
}

void GroupStorage::put(std::uint64_t group, TenantId tenant, const mqtt::Publish& publish,
                       std::uint32_t publisher) {
  link_->enqueue(
      shard_of(group, *settings_),
      records::for_group_only(to_record(publish, tenant, publisher), records::GroupId(group)), {});
}

}  // namespace godwit::front
