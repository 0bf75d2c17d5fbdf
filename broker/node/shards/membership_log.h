// Tells operators how the members of the cluster change, what a change waits for, and how far this
// node has copied its replicas.
//
// Owner: NodeShards. Thread: the shard server's, and the owner's before that thread starts.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/shard_server/members/stored_member.h"
#include "cluster/membership/membership.h"

namespace godwit::node {

class MembershipLog {
 public:
  static constexpr Duration kProgressInterval = std::chrono::seconds(5);
  static constexpr Duration kWaitInterval = std::chrono::minutes(1);

  explicit MembershipLog(Log log) : log_(std::move(log)) {}

  void start(const membership::Record& record, bool has_remains = false);
  // Writes one line for all damaged replicas among these.
  void found(std::span<const shard_server::FoundReplica> replicas) const;
  // Takes each record that this node has stored since.
  void changed(const membership::Record& record);
  void level_raised(std::uint32_t level) const;
  // Call these two about once a second.
  void look(const std::optional<membership::Wait>& wait, Instant now);
  void look(const membership::Report& own, Instant now);

 private:
  struct Copy {
    Instant since;
    Instant next_line;
    std::uint64_t bytes_before = 0;
  };

  void compare_rings(const membership::State& former, const membership::State& state) const;
  void compare_replicas(const membership::State& former, const membership::State& state) const;
  void compare_edges(const membership::State& former, const membership::State& state) const;
  void compare(const membership::State& former, const membership::State& state) const;

  const Log log_;
  membership::Record record_;
  std::optional<membership::Wait> wait_;
  Instant next_wait_line_;
  std::optional<Copy> copy_;  // Set while this node has new replicas that do not vote yet.
};

}  // namespace godwit::node
