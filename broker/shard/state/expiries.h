// Expiries orders the sessions of a shard by the time at which they end.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <set>
#include <utility>

#include "broker/shard/state/durable_session.h"

namespace godwit::shard {

class Expiries {
 public:
  using One = std::pair<records::ShardTime, records::SessionNumber>;

  void start(DurableSession& session, records::ShardTime end) {
    session.row.expires = end;
    all_.emplace(end, session.number);
  }
  void stop(DurableSession& session) {
    session.row.absent_since.reset();
    if (const auto end = std::exchange(session.row.expires, std::nullopt)) {
      all_.erase({*end, session.number});
    }
  }
  [[nodiscard]] bool empty() const { return all_.empty(); }
  [[nodiscard]] One first() const { return *all_.begin(); }

 private:
  std::set<One> all_;
};

}  // namespace godwit::shard
