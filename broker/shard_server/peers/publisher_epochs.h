// Remembers the clients that have published lately, each with the newest epoch of its session
// (P-8). QoS 0 messages go directly from node to node. If that link stalls, a message may arrive
// after one that its client has since published at another node. The late message is then dropped
// (P-22).
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <unordered_map>
#include <utility>

#include "base/time.h"
#include "broker/records/ids.h"

namespace godwit::shard_server {

class PublisherEpochs {
 public:
  // Records the epoch of `client`, a hash (message_record.h). Returns false if a later epoch of
  // that client is known.
  bool hear(std::uint64_t client, records::Epoch epoch, Instant now) {
    if (now - rotated_at_ >= kMemory || newest_.size() >= kClientsMax) {
      before_ = std::exchange(newest_, {});
      rotated_at_ = now;
    }
    const auto [at, is_new] = newest_.try_emplace(client, epoch);
    if (is_new) {
      const auto before = before_.find(client);
      at->second = before == before_.end() ? epoch : before->second;
    }
    at->second = std::max(at->second, epoch);
    return at->second == epoch;
  }

 private:
  // A link that stalls for longer counts as lost, and so do the messages on it.
  static constexpr Duration kMemory = std::chrono::seconds(30);
  static constexpr std::size_t kClientsMax = 1'000'000;

  // These maps hold the newest epoch by client, for the current half minute and the one before.
  std::unordered_map<std::uint64_t, records::Epoch> newest_;
  std::unordered_map<std::uint64_t, records::Epoch> before_;
  Instant rotated_at_{};
};

}  // namespace godwit::shard_server
