// PubSubSession is the common part of `pub` and `sub`: one connection from CONNECT to DISCONNECT,
// signals, and error messages on standard error. The commands do not reconnect; a script that wants
// to reconnect runs them again.
//
// Thread: main.
#pragma once

#include <poll.h>

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/cli/pub_sub/pub_sub.h"
#include "broker/client/client.h"
#include "broker/net/client/client_connection.h"

namespace godwit::cli {

class PubSubSession : protected client::ClientEvents {
 public:
  PubSubSession(const PubSubSession&) = delete;
  PubSubSession& operator=(const PubSubSession&) = delete;
  ~PubSubSession() override;

 protected:
  // `name` is the name of the subcommand, which error messages show.
  PubSubSession(std::string_view name, const PubSubConnection& connection);

  // Connects, and waits until `deadline` for a successful CONNACK. Returns false after a reported
  // error, a signal or the deadline.
  [[nodiscard]] bool connect(Instant deadline = kNever);
  // Runs one turn of the connection, and also waits for `others`. Returns false if the connection
  // has ended or failed, or a signal has arrived; the caller then calls `finish`.
  [[nodiscard]] bool turn(Instant until = kNever, std::span<pollfd> others = {});
  // Sends DISCONNECT if still connected, writes the remaining output, and returns the exit code.
  [[nodiscard]] int finish();

  // Prints `text` on standard error, and sets the exit code to kExitFailure.
  void report(std::string_view text);
  // Prints `text` on standard error, and leaves the exit code as it is.
  void warn(std::string_view text) const;
  void set_exit_code(int code) { exit_code_ = code; }

  [[nodiscard]] client::Client& client() { return client_; }
  [[nodiscard]] Random& chance() { return random_; }
  [[nodiscard]] Instant now() const { return clock_.now(); }
  // Returns true if SIGINT, SIGTERM or SIGHUP has arrived.
  [[nodiscard]] bool interrupted() const { return interrupted_; }
  [[nodiscard]] bool failed() const { return exit_code_ != os::kExitOk; }

  // `refused` and `disconnected` report an error. The other handlers do nothing by default.
  void connected(const client::Connected& connected) override;
  void refused(const client::Refusal& refusal) final;
  void message(const mqtt::Publish& message) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;
  void discarded(mqtt::PacketId id) final;
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void disconnected(const client::Ending& ending) final;

 private:
  void take_signals();
  [[nodiscard]] std::string where() const;

  const std::string_view name_;
  const PubSubConnection& settings_;
  os::BootClock clock_;
  crypto::KernelRandom random_;
  client::Client client_;
  std::optional<net::ClientConnection> connection_;
  std::vector<pollfd> others_;
  int signals_ = -1;  // `connect` opens this signalfd; until then a signal ends the process.
  bool interrupted_ = false;
  int exit_code_ = os::kExitOk;
};

}  // namespace godwit::cli
