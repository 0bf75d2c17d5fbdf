// A Link runs the session of a connector over a socket pair to a front. Thread: the connector's.
#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "broker/connector/port.h"
#include "broker/connector/runner/surroundings.h"
#include "broker/connector/session/session.h"
#include "broker/net/client/client_connection.h"

namespace godwit::runner {

class Link {
 public:
  struct Needs {
    const Surroundings& node;
    const connector::Definition& definition;
    bool takes = true;
    connector::Tally& tally;
    int stop = -1;  // This descriptor becomes readable when the connector has to stop.
    connector::Selection* selection = nullptr;
    bool counts_filtered = false;
  };
  explicit Link(const Needs& needs);
  // Sends the last acknowledgements, bookmarks and DISCONNECT, and waits briefly for the front to
  // take them.
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  // Returns when the session has its subscriptions.
  [[nodiscard]] Result<void> open();
  // These two work as those of Port.
  [[nodiscard]] bool wait(Instant until, std::span<pollfd> others = {});
  [[nodiscard]] connector::Port::Awaited awaited();
  [[nodiscard]] bool is_over() const { return is_over_ || !session_.ending().empty(); }
  [[nodiscard]] connector::Session& session() { return session_; }

 private:
  // Returns when the next wait must end.
  [[nodiscard]] Instant tick();

  const Surroundings& node_;
  const int stop_;
  connector::Session session_;
  net::ClientConnection connection_;
  std::vector<pollfd> polled_;
  std::array<pollfd, 2> awaited_{};
  bool is_over_ = false;
};

// Makes sure that the session of the dead letters exists, with its subscription and limits.
[[nodiscard]] Result<void> set_up_letters(const Surroundings& node, const Task& task, int stop);

}  // namespace godwit::runner
