// Every kind of authenticator implements this interface. It takes questions from a Desk and answers
// them. Threads, queue, cache, counters and the checks of names are the chain's job.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/access/authentication/authentication.h"
#include "broker/access/grant.h"
#include "broker/login/definition.h"
#include "broker/outbound/credentials.h"

namespace godwit::login {

// Only kNotMine goes on to the next authenticator.
enum class Outcome : std::uint8_t { kAccepted, kRefused, kNotMine, kUnavailable };

// The issuer has meant a login only for a client that has these. An empty text demands nothing.
struct Binding {
  std::string client_id = {};
  std::string thumbprint = {};  // See access::Origin.
};

struct Answer {
  Outcome outcome = Outcome::kUnavailable;
  std::string cause =
      {};  // This goes to the log, so it quotes no secret and no answer of a server.
  // The following fields count only if the client is accepted.
  std::string user_name = {};
  access::GrantTerms terms = {};
  std::optional<std::uint64_t> ends_milliseconds_since_1970 = {};
  Binding binding = {};
  // A refusal with this mark goes on to a later authenticator for the same issuer, if there is one.
  bool has_other_audience = false;
};

// The password is present and not empty, but may be any bytes. Except for a JWT authenticator, the
// user name is present and not empty too.
struct Question {
  virtual ~Question() = default;
  access::Credentials credentials;
  std::string_view listener;  // The name lives as long as the question.
};

// Thread: any of the authenticator's.
class Desk {
 public:
  virtual ~Desk() = default;

  // Returns the oldest question, or null. It never waits.
  [[nodiscard]] virtual std::unique_ptr<Question> take() = 0;
  // A question that is destroyed without an answer counts as kUnavailable.
  virtual void answer(std::unique_ptr<Question> question, Answer answer) = 0;
  // Answers all queued questions with kUnavailable, so that they do not each wait for a dead
  // server.
  virtual void fail_waiting(std::string_view cause) = 0;

  // The caller polls these descriptors and never reads them. The first is readable while a question
  // waits, and the second from the moment when `serve` must return.
  [[nodiscard]] virtual int question_descriptor() const = 0;
  [[nodiscard]] virtual int stop_descriptor() const = 0;
  [[nodiscard]] virtual bool is_stopping() const = 0;

  // Reports how a request to the server ended, for metrics and log. An empty text means success.
  virtual void report(std::string_view fault) = 0;
  [[nodiscard]] virtual const Log& log() const = 0;
  [[nodiscard]] virtual Instant now() const = 0;
  [[nodiscard]] virtual std::uint64_t milliseconds_since_1970() const = 0;
  // The desk keeps one text, under the authenticator's name, over a reload. A node with a disk also
  // keeps it over a restart. After a new text, the gateways reuse no earlier login.
  virtual void keep(std::string_view text) = 0;
  [[nodiscard]] virtual std::string kept() const = 0;
};

// An authenticator is made from a definition and the files that it names, without the network. So a
// bad key stops the start or the reload. The object is immutable.
class Authenticator {
 public:
  // `keys` is the content of a file that the kind has read itself.
  Authenticator(Definition definition, outbound::Credentials credentials, std::string keys = {})
      : definition_(std::move(definition)),
        credentials_(std::move(credentials)),
        keys_(std::move(keys)) {}
  virtual ~Authenticator() = default;

  [[nodiscard]] const Definition& definition() const { return definition_; }
  [[nodiscard]] const outbound::Credentials& credentials() const { return credentials_; }
  // A reload keeps an authenticator whose definition and files are the same.
  [[nodiscard]] bool is_same_as(const Authenticator& other) const {
    const auto parts = [](const Authenticator& one) {
      const outbound::Credentials& its = one.credentials_;
      return std::tie(one.definition_, one.keys_, its.password, its.token, its.signing_keys,
                      its.tls.authorities, its.tls.certificate, its.tls.key);
    };
    return parts(*this) == parts(other);
  }
  [[nodiscard]] virtual std::size_t threads() const = 0;
  // Runs on each of the threads until the desk stops.
  virtual void serve(Desk& desk) const = 0;

 private:
  Definition definition_;
  outbound::Credentials credentials_;
  std::string keys_;
};

}  // namespace godwit::login
