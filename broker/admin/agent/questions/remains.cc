#include "broker/admin/agent/questions/remains.h"

#include "broker/mqtt/text/tenant_names.h"
#include "broker/records/commands/dead_letter.h"
#include "broker/shard/maintenance/directory.h"

namespace godwit::admin {

void add_remains(shard::Shard& shard, records::ShardTime now, Slots slots, const std::string& user,
                 UserRemains& remains) {
  shard::Directory directory(shard, now);
  remains.spares_connectors = true;
  for (std::uint32_t slot = slots.from; slot < slots.end; ++slot) {
    const session::SessionView* view = directory.at(slot);
    const shard::DurableSession* its = view != nullptr && view->user() == user
                                           ? shard.sessions().find(TenantId(), view->client_id())
                                           : nullptr;
    if (its != nullptr && !its->is_connector() && its->row.by_certificate != true &&
        its->row.login.grant.empty()) {
      ++remains.left;
      if (!its->connected() && remains.absent.size() < UserRemains::kAbsentMax) {
        remains.absent.push_back({its->number.value(), its->row.epoch.value()});
      }
    }
  }
  if (slots.end < directory.slot_count()) {
    return;
  }
  shard.wills().for_each_unpublished([&](auto /*number*/, const records::DueWillRow& will) {
    remains.left += will.user_name == user && will.grant.empty() && will.due <= now ? 1 : 0;
  });
}

void add_remains(shard::Shard& shard, records::ShardTime now, Slots slots,
                 const RemainsQuestion& question, TenantRemains& remains) {
  shard::Directory directory(shard, now);
  for (std::uint32_t slot = slots.from; slot < slots.end; ++slot) {
    const session::SessionView* view = directory.at(slot);
    if (view == nullptr || mqtt::tenant_of(view->client_id()) != question.tenant) {
      continue;
    }
    const shard::DurableSession& its = *shard.sessions().find(TenantId(), view->client_id());
    ++remains.sessions;
    if (!its.connected() && remains.absent.size() < TenantRemains::kListedMax &&
        remains.groups.size() < TenantRemains::kListedMax) {
      remains.absent.push_back({its.number.value(), its.row.epoch.value()});
      for (const auto& [filter, options] : its.shared) {
        remains.groups.push_back(filter);
      }
    }
  }
  if (slots.end < directory.slot_count()) {
    return;
  }
  for (const auto& [number, will] : shard.wills().all()) {
    BigEndianReader reader(as_bytes(will.message));
    const auto message = records::take_record(reader);
    const bool is_below = message && message->topic.text().starts_with(question.root);
    const bool is_its_own = mqtt::tenant_of(will.client_id) == question.tenant;
    if (will.delayed == records::Delayed::kNo || will.places != 0) {
      remains.wills += is_its_own && !records::is_dead_letter(will) ? 1 : 0;
    } else if ((is_below || is_its_own) && remains.delayed++ < TenantRemains::kListedMax) {
      remains.delayed_numbers.push_back(number.value());
    }
  }
  remains.last_entry_milliseconds = records::to_milliseconds(shard.time());
  remains.now_milliseconds = records::to_milliseconds(now);
}

}  // namespace godwit::admin
