// Who is this? From what a CONNECT carries to a proven principal.
//
// Thread: any; slow on purpose (the password hash), so called from a bounded pool and never from an
// I/O thread. The answer goes back as a value. Every doubt is a refusal.
#pragma once

#include <cstdint>
#include <string_view>

#include "broker/access/authentication.h"
#include "broker/access/password_file.h"
#include "broker/access/sha256.h"
#include "broker/access/stand_ins.h"

namespace godwit::access {

// Says which clients are let in without proving who they are.
enum class Anonymous : std::uint8_t {
  kNobody,
  kWithoutName,  // A client that sends a user name has to prove it.
  kEverybody,    // There is no password file, so user name and password are ignored.
};

// Against a password file. Immutable, so one serves all threads; a new file is a new object.
class PasswordAuthenticator {
 public:
  struct Ports {
    const PasswordHasher& hasher;
    const Sha256& sha256;
  };
  // What `ports` names outlives the authenticator.
  PasswordAuthenticator(PasswordFile file, const Ports& ports, Anonymous anonymous);

  // A client with a certificate is whom that names; it may leave its user name out, but not give
  // another, and its password is not looked at. Where there is a password file, no user name or an
  // empty one is anonymous, and then a password is a mistake and refused. The password of an
  // unknown user is verified too, so that time does not tell who exists.
  [[nodiscard]] AuthenticationResult authenticate(const Credentials& credentials) const;
  // Whether that takes a password hash, and so milliseconds.
  [[nodiscard]] bool is_slow(const Credentials& credentials) const;
  // Returns a keyed hash of slow credentials and of the user's line in the file, for a LoginCache.
  // It is the same only as long as neither changes.
  [[nodiscard]] Digest256 fingerprint(const Credentials& credentials, const Digest256& key) const;
  // Says whether this user can log in by password or SCRAM. The empty name stands for anonymous.
  [[nodiscard]] bool knows(std::string_view user_name) const;

 private:
  [[nodiscard]] bool verify(std::string_view hash, std::string_view password) const;

  PasswordFile file_;
  StandIns stand_ins_;
  Ports ports_;
  Anonymous anonymous_;
};

}  // namespace godwit::access
