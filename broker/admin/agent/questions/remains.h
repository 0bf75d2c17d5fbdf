// These functions find what a shard still has of a user or a tenant that is being removed. The call
// for the last slots also looks at the messages that have left their sessions.
//
// Thread: the shard's.
#pragma once

#include <cstdint>
#include <string>

#include "broker/admin/agent/questions/tenant_questions.h"
#include "broker/shard/shard.h"

namespace godwit::admin {

struct Slots {
  std::uint32_t from;
  std::uint32_t end;
};

void add_remains(shard::Shard& shard, records::ShardTime now, Slots slots, const std::string& user,
                 UserRemains& remains);
void add_remains(shard::Shard& shard, records::ShardTime now, Slots slots,
                 const RemainsQuestion& question, TenantRemains& remains);

}  // namespace godwit::admin
