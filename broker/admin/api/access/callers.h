// Callers tells who has sent a request to the administration: a local process, the owner of a
// token, or a person whom a proxy has signed on (ADR 0074).
//
// The Api owns it. Thread: the service thread.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/admin/agent/problem.h"
#include "broker/admin/tokens.h"
#include "broker/http/service.h"

namespace godwit::admin {

// A signed token says this about its bearer.
struct Person {
  std::string name;
  std::vector<std::string> roles;  // These are the provider's, such as its groups.
};

struct SignOn {
  std::string authenticator = {};  // Empty: nobody signs on.
  std::string header = {};
  // These roles of the provider give kLook, kSteer and kAll.
  std::array<std::vector<std::string>, 3> roles = {};
  std::function<Outcome<Person>(std::string_view token)> verify = {};
};

class Callers {
 public:
  struct Settings {
    Tokens tokens = {};
    SignOn sign_on = {};
    // Programs of this machine need no token. The server then listens on loopback only.
    bool is_open = false;
  };

  explicit Callers(const access::Sha256& sha256) : sha256_(sha256) {}

  void set(Settings settings) { settings_ = std::move(settings); }
  [[nodiscard]] Outcome<Operator> identify(const http::Request& request,
                                           const http::Peer& peer) const;
  // Returns the value of WWW-Authenticate for a request that `identify` has refused.
  [[nodiscard]] std::string challenge_for(const http::Request& request) const;

 private:
  // Returns an empty text if the request has none, or nobody signs on.
  [[nodiscard]] std::string_view signed_token_in(const http::Request& request) const;
  [[nodiscard]] Outcome<Operator> identify_person(const http::Request& request) const;

  const access::Sha256& sha256_;
  Settings settings_;
};

}  // namespace godwit::admin
