#include "broker/front/group_keeper.h"

#include <algorithm>
#include <utility>

#include "broker/front/message_bytes.h"
#include "broker/front/weighing.h"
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

void GroupKeeper::name(const GroupNamed& named) {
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

void GroupKeeper::keep(std::uint64_t group, TenantId tenant, const std::string& filter,
                       bool is_start) {
  const auto [at, is_new] = kept_.try_emplace(group);
  if (!is_new) {
    return;
  }
  Kept& kept = at->second;
  kept.tenant = tenant;
  kept.filter = filter;
  kept.version = ++openings_;
  kept.is_told = is_start;
  if (is_start) {
    kept.waits_to_open = true;
    open_again_at_ = Instant::min();
  } else {
    open(group, kept, false);
  }
}

void GroupKeeper::found(std::uint64_t group) { kept_.at(group).waits_to_open = false; }

void GroupKeeper::serve(std::uint64_t group, bool has_members) {
  const auto found = kept_.find(group);
  if (found == kept_.end() || found->second.has_members == has_members) {
    return;
  }
  Kept& kept = found->second;
  kept.has_members = has_members;
  if (has_members && kept.connection == records::ConnectionNumber()) {
    open(group, kept, true);
  } else if (!has_members && kept.session.by != records::Owned()) {
    close(kept, std::nullopt);
  }
}

std::uint32_t GroupKeeper::opening(std::uint64_t group) const {
  const auto found = kept_.find(group);
  return found == kept_.end() || found->second.session.by == records::Owned()
             ? 0
             : static_cast<std::uint32_t>(found->second.connection.value());
}

void GroupKeeper::close(Kept& kept, std::optional<std::uint32_t> expiry_interval_seconds) {
  link_->request(
      kept.session.shard,
      records::Close{.by = kept.session.by, .expiry_interval_seconds = expiry_interval_seconds});
  by_connection_.erase(kept.connection);
  kept.connection = {};
  kept.session.by = {};
}

records::ConnectionNumber GroupKeeper::new_connection() {
  return records::connection_number(settings_->self, kGroupMark | (++openings_ & (kGroupMark - 1)));
}

bool GroupKeeper::is_of_group(records::ConnectionNumber connection) {
  return (connection.value() & kGroupMark) != 0;
}

void GroupKeeper::open(std::uint64_t group, Kept& kept, bool goes_on) {
  const session::SessionLimits& limits = settings_->limits;
  kept.waits_to_open = false;
  kept.session = {.shard = shard_of(group, *settings_)};
  kept.connection = new_connection();
  by_connection_.emplace(kept.connection, group);
  link_->request(kept.session.shard,
                 records::Open{.tenant = kept.tenant,
                               .client_id = records::client_id_of(records::GroupId(group)),
                               .connection = kept.connection,
                               // A new group inherits nothing from a former one of this name.
                               .clean_start = !goes_on,
                               .expiry_interval_seconds = session::kNeverExpires,
                               .receive_maximum = kWindow,
                               .queue_messages_max = limits.queue_messages_max,
                               .queue_bytes_max = limits.queue_bytes_max},
                 waiter_of(kept));
}

void GroupKeeper::opened(ShardId shard, const records::Opened& opened) {
  const records::Owned by{opened.owner.session, opened.owner.epoch};
  const auto group = find(opened.owner.connection);
  if (!group) {
    link_->request(shard, records::Close{.by = by, .expiry_interval_seconds = 0});
    return;
  }
  Kept& kept = kept_.at(*group);
  kept.session.by = by;
  if (!std::exchange(kept.is_told, true)) {
    tell_fronts(*group, kept);
  }
  if (!kept.has_members) {
    close(kept, std::nullopt);
  }
}

void GroupKeeper::tell_fronts(std::uint64_t group, Kept& kept) {
  const GroupNamed named{.group = group,
                         .version = kept.version,
                         .tenant = kept.tenant,
                         .filter = kept.filter,
                         .from = settings_->self};
  name(named);
  mailroom_->control_to_others([&] { return named; });
  kept.unconfirmed = static_cast<std::uint16_t>(settings_->thread_count - 1U);
  answer_waiting(kept);
}

void GroupKeeper::known(const GroupKnown& known) {
  const auto found = kept_.find(known.group);
  if (found != kept_.end() && found->second.version == known.version) {
    --found->second.unconfirmed;
    answer_waiting(found->second);
  }
}

void GroupKeeper::barrier(const GroupBarrier& barrier) {
  const auto found = kept_.find(barrier.group);
  if (found == kept_.end()) {
    mailroom_->control(barrier.from, RouteConfirmed{barrier.barrier});
    return;
  }
  found->second.waiting.push_back(barrier);
  answer_waiting(found->second);
}

void GroupKeeper::answer_waiting(Kept& kept) {
  if (kept.is_told && kept.unconfirmed == 0) {
    for (const GroupBarrier& barrier : std::exchange(kept.waiting, {})) {
      mailroom_->control(barrier.from, RouteConfirmed{barrier.barrier});
    }
  }
}

void GroupKeeper::end(std::uint64_t group) {
  const auto found = kept_.find(group);
  if (found == kept_.end()) {
    return;
  }
  Kept kept = std::move(found->second);
  kept_.erase(found);
  kept.is_told = true;
  kept.unconfirmed = 0;
  answer_waiting(kept);
  const GroupNamed ended{.group = group,
                         .tenant = kept.tenant,
                         .filter = kept.filter,
                         .from = settings_->self,
                         .add = false};
  name(ended);
  mailroom_->control_to_others([&] { return ended; });
  if (kept.session.by != records::Owned()) {
    close(kept, 0);
  } else if (by_connection_.erase(kept.connection) == 0) {
    discard(group, kept.tenant);  // A session that is still opening ends in `opened`.
  }
}

void GroupKeeper::discard(std::uint64_t group, TenantId tenant) {
  link_->request(shard_of(group, *settings_),
                 records::Open{.tenant = tenant,
                               .client_id = records::client_id_of(records::GroupId(group)),
                               .connection = new_connection(),
                               .clean_start = true,
                               .receive_maximum = 1});
}

std::optional<std::uint64_t> GroupKeeper::find(records::ConnectionNumber connection) const {
  const auto found = by_connection_.find(connection);
  return found == by_connection_.end() ? std::nullopt : std::optional(found->second);
}

void GroupKeeper::refused(records::ConnectionNumber connection, Instant now) {
  if (const auto group = find(connection)) {
    refused(*group, now);
  }
}

void GroupKeeper::refused(std::uint64_t group, Instant now) {
  if (const auto found = kept_.find(group); found != kept_.end()) {
    found->second.waits_to_open = true;
    open_again_at_ = std::min(open_again_at_, now + kOpenAgainAfter);
  }
}

void GroupKeeper::tick(Instant now) {
  if (now < open_again_at_) {
    return;
  }
  open_again_at_ = kNever;
  for (auto& [group, kept] : kept_) {
    if (kept.waits_to_open) {
      by_connection_.erase(kept.connection);
      open(group, kept, true);
    }
  }
}

// --- the home: messages --------------------------------------------------------------------------

void GroupKeeper::say(std::uint64_t group, records::Ack ack) {
  if (const auto found = kept_.find(group); found != kept_.end()) {
    link_->acknowledge(found->second.session, ack, waiter_of(found->second));
  }
}

void GroupKeeper::ask_again(std::uint64_t group) {
  if (opening(group) != 0) {  // Otherwise the shard retries when the session opens.
    say(group, {records::AckKind::kAskAgain, mqtt::PacketId(1)});
  }
}

void GroupKeeper::settle_first(std::uint64_t group, mqtt::PacketId packet_id, std::uint64_t claim) {
  const InShard& session = kept_.at(group).session;
  link_->request(session.shard,
                 records::Acks{session.by, {{records::AckKind::kSettled, packet_id}}},
                 {ShardWaiter::Kind::kClaim, claim});
}

void GroupKeeper::assign(std::uint64_t group, mqtt::PacketId packet_id,
                         const std::string& client_id) {
  const auto found = kept_.find(group);
  if (found == kept_.end()) {
    return;
  }
  const Kept& kept = found->second;
  link_->request(kept.session.shard,
                 records::GroupAssign{.by = kept.session.by,
                                      .packet_id = packet_id,
                                      .member_shard = link_->shard_of(kept.tenant, client_id),
                                      .client_id = client_id,
                                      .filter = kept.filter},
                 waiter_of(kept));
}

void GroupKeeper::put(std::uint64_t group, TenantId tenant, const mqtt::Publish& publish,
                      std::uint32_t publisher) {
  link_->publish(
      shard_of(group, *settings_),
      records::for_group_only(to_record(publish, tenant, publisher), records::GroupId(group)), {});
}

}  // namespace godwit::front
