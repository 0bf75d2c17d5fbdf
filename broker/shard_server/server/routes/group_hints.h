// GroupHints answers the queries about the shared groups of the shards that are led here. It only
// reads their state, so a hint costs no entry. A query that waits too long gets no answer.
//
// Owned by the group exchange, used on its thread. Pure.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "broker/records/peers/group_hint.h"
#include "broker/shard_server/server/local_shards.h"

namespace godwit::shard_server {

class GroupHints {
 public:
  explicit GroupHints(LocalShards& shards) : shards_(shards) {}

  void hear(records::MemberHere member);
  void ask(NodeId from, records::GroupQuery query);
  // Returns the hints that are due, each with the node that has asked.
  [[nodiscard]] std::vector<std::pair<NodeId, records::GroupHint>> take(Instant now);
  [[nodiscard]] bool empty() const { return asked_.empty(); }

 private:
  struct Asked {
    NodeId from;
    records::GroupQuery query;
    Instant until;
    // These were the last messages of the outboxes when the group's queue was first seen empty.
    std::optional<std::vector<records::OutboxDone>> given = {};
    records::QueueSequence queued_before = {};  // On a single node, the group's next one then.
  };

  // Returns nothing if the query has to wait.
  [[nodiscard]] std::optional<records::GroupHint> answer(Asked& asked, shard::Shard& shard) const;
  // Adds the members with room on a single node, where no shard has a list of them. Returns false
  // if the group cannot be served straight.
  [[nodiscard]] bool name_members_here(TenantId tenant, records::GroupHint& hint) const;
  // Says whether the home of a single node surely has credit for one of these members.
  [[nodiscard]] bool has_idle_member(TenantId tenant, const records::GroupHint& hint) const;
  [[nodiscard]] bool has_arrived(Asked& asked, const shard::Outboxes& outboxes) const;

  LocalShards& shards_;
  std::vector<Asked> asked_;
  std::map<records::GroupId, std::map<std::uint64_t, records::MemberHere>> members_here_;
};

}  // namespace godwit::shard_server
