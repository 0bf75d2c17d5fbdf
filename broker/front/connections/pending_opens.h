// PendingOpens holds the client ids whose session this front is opening: a connection waits for
// admission, or for the reply of its shard. Several connections may wait with one id. The front
// keeps the id until the last of them has its reply, even if a session or connection ends
// meanwhile.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>

#include "broker/session/session_key.h"

namespace godwit::front {

class PendingOpens {
 public:
  explicit PendingOpens(HashKey hash_key) : by_key_(0, session::SessionKeyHash(hash_key)) {}

  // Records that one more connection waits. `epoch` numbers this front's ownership of the id
  // (connections/registry.h), and grows with each request.
  void begin(const session::SessionKey& key, std::uint64_t epoch) {
    Opening& opening = by_key_[key];
    ++opening.count;
    opening.epoch = epoch;
  }
  // Records that one connection has its reply or has gone. Returns the newest epoch if it was the
  // last connection that waited.
  std::optional<std::uint64_t> end(const session::SessionKey& key) {
    const auto found = by_key_.find(key);
    if (--found->second.count > 0) {
      return std::nullopt;
    }
    const std::uint64_t epoch = found->second.epoch;
    by_key_.erase(found);
    return epoch;
  }
  // Records that the id was granted again. Returns false if no connection waits for a reply.
  bool renew(const session::SessionKey& key, std::uint64_t epoch) {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) {
      return false;
    }
    found->second.epoch = epoch;
    return true;
  }
  // Returns the newest epoch, or nothing if no connection waits for a reply.
  [[nodiscard]] std::optional<std::uint64_t> epoch(const session::SessionKey& key) const {
    const auto found = by_key_.find(key);
    return found == by_key_.end() ? std::nullopt : std::optional(found->second.epoch);
  }

 private:
  struct Opening {
    std::uint32_t count = 0;
    std::uint64_t epoch = 0;
  };
  std::unordered_map<session::SessionKey, Opening, session::SessionKeyHash> by_key_;
};

}  // namespace godwit::front
