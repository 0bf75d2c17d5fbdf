// Defines authentication requests and results. These values travel between an I/O thread and the
// code that authenticates.
//
// A value belongs to the thread that holds it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "base/bytes.h"
#include "base/time.h"
#include "broker/access/principal.h"
#include "broker/access/secret_bytes.h"

namespace godwit::access {

enum class AuthenticationVerdict : std::uint8_t {
  kAccepted,
  kContinue,        // 0x18: the client must send more. Enhanced authentication only.
  kBadCredentials,  // 0x86
  kNotAuthorized,   // 0x87: the client is anonymous, and anonymous access is off.
  kUnknownMethod,   // 0x8C
  kBusy,            // 0x89: the pool is full. The pool gives this verdict.
  kUnavailable,     // 0x88: a backend does not reply. Its caller gives this verdict.
};

// Holds the result of one step of an exchange. `data` goes to the client, also on acceptance.
struct ExchangeAnswer {
  AuthenticationVerdict verdict = AuthenticationVerdict::kBadCredentials;
  Principal principal = {};  // Set only if the client is accepted.
  Bytes data = {};
};

// An exchange is one client's run of an enhanced authentication method (section 4.12). It belongs
// to one connection and is used by one thread at a time. A step is pure apart from its ports, and
// quick: it may run on an I/O thread. Any answer other than kContinue ends the exchange.
class AuthenticationExchange {
 public:
  virtual ~AuthenticationExchange() = default;
  // `data` is the client's Authentication Data, or empty if it sent none. It is untrusted.
  [[nodiscard]] virtual ExchangeAnswer step(ByteView data) = 0;
};

// Says where a client comes from.
struct Origin {
  std::string address = {};     // Such as "192.0.2.7:40312".
  std::uint16_t listener = 0;   // This is a position in config::listener_names.
  bool is_local = false;        // A gateway has made the client and its id.
  std::string thumbprint = {};  // This is the SHA-256 of its certificate in base64, if it has one.
};

// Holds the credentials of a CONNECT without an Authentication Method. The struct owns its data,
// because it travels to another thread. Its destructor wipes the password.
struct Credentials {
  std::string client_id;
  std::optional<std::string> user_name = {};
  std::optional<SecretBytes> password = {};
  // A client certificate has proven this name, on a listener that takes names from certificates. It
  // is empty otherwise.
  std::string certificate_name = {};
  Origin origin = {};
};

// Holds the data of an AUTH packet, or of a CONNECT with an Authentication Method.
struct ExchangeStep {
  std::string method;
  Bytes data;
  std::unique_ptr<AuthenticationExchange> exchange = nullptr;  // Null begins a new exchange.
  std::string client_id = {};
  Origin origin = {};
};

using AuthenticationQuestion = std::variant<Credentials, ExchangeStep>;

// A login by a token or a service may have an end.
struct LoginEnd {
  std::uint64_t milliseconds_since_1970 = 0;  // This is the end as it was given; 0 means none.
  Instant disconnect_at = kNever;             // The connection ends then, with 0xA0.
  Instant reuse_until = kNever;  // From then on, a gateway logs in again for a new request.
};

struct AuthenticationResult {
  AuthenticationVerdict verdict = AuthenticationVerdict::kNotAuthorized;
  Principal principal = {};  // Anonymous after a refusal, and then not to be used.
  // Only enhanced authentication uses these fields.
  Bytes data = {};                                             // Data for the client.
  std::unique_ptr<AuthenticationExchange> exchange = nullptr;  // Set if the exchange continues.

  LoginEnd end = {};
  std::string cause = {};  // It may say for the log why the client is refused. It has no secret.
};

}  // namespace godwit::access
