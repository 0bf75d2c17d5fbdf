// An edge node starts without the stored users, rules and bans, and a node of a spread cluster with
// only some. The LoginGate refuses every login as "server unavailable" until they are in force. It
// then stays open.
//
// The node owns it. Thread: any.
#pragma once

#include <atomic>
#include <optional>
#include <utility>

#include "broker/net/io/authentication_service.h"

namespace godwit::node {

class LoginGate final : public net::AuthenticationService {
 public:
  // `behind` outlives the gate.
  LoginGate(net::AuthenticationService& behind, bool is_open)
      : behind_(behind), is_open_(is_open) {}

  void open() { is_open_ = true; }
  void close() { is_open_ = false; }
  [[nodiscard]] bool is_open() const { return is_open_; }

  [[nodiscard]] std::optional<access::AuthenticationResult> request(
      front::Authenticate&& question, net::AuthenticationReply& later) override {
    if (!is_open_) {
      return access::AuthenticationResult{.verdict = access::AuthenticationVerdict::kUnavailable};
    }
    return behind_.request(std::move(question), later);
  }
  void withdraw(front::ConnectionId connection, const net::AuthenticationReply& later) override {
    behind_.withdraw(connection, later);
  }
  void follow(std::optional<std::size_t> departures) override { behind_.follow(departures); }

 private:
  net::AuthenticationService& behind_;
  std::atomic<bool> is_open_;
};

}  // namespace godwit::node
