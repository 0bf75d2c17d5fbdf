// Remembers the connections that had a QoS 2 publish refused. Their later QoS 2 publishes are
// refused too until the connection ends, because they would overtake the publish that the client
// resends (P-22).
//
// Part of a leadership or a shard client; used on its thread. Pure.
#pragma once

#include <set>
#include <utility>
#include <variant>

#include "broker/records/commands/command.h"

namespace godwit::shard_server {

class RefusedPublishers {
 public:
  [[nodiscard]] bool includes(const records::Command& command) const {
    const auto* receive = std::get_if<records::Qos2Receive>(&command);
    return receive != nullptr && all_.contains(key_of(receive->by));
  }
  void refused(const records::Command& command) {
    if (const auto* receive = std::get_if<records::Qos2Receive>(&command)) {
      all_.insert(key_of(receive->by));
    }
  }
  void taken(const records::Command& command) {
    if (const auto* close = std::get_if<records::Close>(&command)) {
      all_.erase(key_of(close->by));
    }
  }

 private:
  using Key = std::pair<records::SessionNumber, records::Epoch>;
  [[nodiscard]] static Key key_of(const records::Owned& by) { return {by.session, by.epoch}; }

  std::set<Key> all_;
};

}  // namespace godwit::shard_server
