// A node gives these things to all its connectors. They do not change while it runs.
#pragma once

#include <functional>
#include <string>

#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/connector/session/parts.h"
#include "broker/mqtt/types/limits.h"
#include "broker/net/sockets/owned_socket.h"

namespace godwit::runner {

struct Surroundings {
  const Clock& clock;
  Log log;
  // Hands one end of a socket pair to a front, as a connector's. Any thread may call it.
  std::function<void(net::OwnedSocket)> connect;
  std::string cluster_name;
  std::string directory;  // It is empty without a disk.
  mqtt::CodecLimits limits;
};

// A Task is what one thread has to do. A changed task gets a new thread.
struct Task {
  connector::Definition definition;
  connector::Definition letters;  // This defines the queue of dead letters.
  bool is_paused = false;
  bool counts_filtered = false;  // As in connector::Session::Needs.

  [[nodiscard]] std::string name() const {
    return connector::name_of_part(definition.name, definition.part.index);
  }
  // Such a task only sets up the queue of dead letters.
  [[nodiscard]] bool is_for_letters() const { return definition.name == letters.name; }
  friend bool operator==(const Task&, const Task&) = default;
};

}  // namespace godwit::runner
