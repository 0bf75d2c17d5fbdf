// ClientIds requests client ids from their homes (connections/registry.h) and gives them back. This
// front owns an id while it has a session with that id, or while a connection here is opening one.
// Several connections may be opening with one id; the front keeps the id until the last is done.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>

#include "broker/front/connections/registry.h"
#include "broker/front/delivery/mailroom.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class ClientIds {
 public:
  ClientIds(const FrontSettings& settings, SessionTable& sessions, ClientRegistry& registry,
            Mailroom& mailroom)
      : settings_(settings), sessions_(sessions), registry_(registry), mailroom_(mailroom) {}

  // Asks the home for the id. Returns the answer if this front is the home; otherwise the answer
  // comes by mail.
  [[nodiscard]] std::optional<OpenAnswer> request(const session::SessionKey& key,
                                                  ConnectionId connection);
  // Handles an answer whose connection has closed.
  void unwanted(const OpenAnswer& answer);
  // Tells the home that the session of this epoch is gone, unless a connection is opening another.
  void give_back(const session::SessionKey& key, std::uint64_t epoch);

  // Records that a connection waits for admission or for its shard. `epoch` numbers this front's
  // ownership of the id, and grows with each request.
  void begin_open(const session::SessionKey& key, std::uint64_t epoch);
  // Records that such a connection gets its session now, and returns the epoch for that session.
  [[nodiscard]] std::uint64_t end_open(const session::SessionKey& key);
  // Records that such a connection gets no session.
  void cancel_open(const session::SessionKey& key);

 private:
  struct Opening {
    std::uint32_t count = 0;
    std::uint64_t epoch = 0;
  };

  // Gives the newest epoch to whatever still uses the id here, or gives the id back.
  void keep_or_give_back(const session::SessionKey& key, std::uint64_t epoch);

  const FrontSettings& settings_;
  SessionTable& sessions_;
  ClientRegistry& registry_;
  Mailroom& mailroom_;
  std::unordered_map<session::SessionKey, Opening, session::SessionKeyHash> opening_;
};

}  // namespace godwit::front
