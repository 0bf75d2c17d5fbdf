// Authenticates a client: turns the credentials of a CONNECT into a proven principal.
//
// Thread: any. The password hash is slow on purpose, so calls come from a bounded pool and never
// from an I/O thread. The result goes back as a value. In any doubtful case the client is refused.
#pragma once

#include <cstdint>
#include <string_view>

#include "broker/access/authentication/authentication.h"
#include "broker/access/authentication/users.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/sha256.h"

namespace godwit::access {

// Says which clients are accepted without proof of their identity.
enum class Anonymous : std::uint8_t {
  kNobody,
  kWithoutName,  // A client that sends a user name has to prove it.
  kEverybody,    // There is no password file, so user name and password are ignored.
};

// Authenticates against a password file and the stored users. It is immutable, so one object serves
// all threads; a change gives a new object.
class PasswordAuthenticator {
 public:
  struct Ports {
    const PasswordHasher& hasher;
    const Sha256& sha256;
  };
  // The objects in `ports` outlive the authenticator.
  PasswordAuthenticator(PasswordFile file, const Ports& ports, Anonymous anonymous);
  // Returns an authenticator for the same file and other stored users, in constant time.
  [[nodiscard]] PasswordAuthenticator with(StoredUsers stored, Anonymous anonymous) const;

  // A client with a certificate is the user that the certificate names. It may omit its user name
  // but not give a different one, and its password is ignored. If there is a password file, a
  // missing or empty user name means anonymous, and such a client is refused if it sends a
  // password. The password of an unknown user is verified too, so that timing does not reveal which
  // users exist.
  [[nodiscard]] AuthenticationResult authenticate(const Credentials& credentials) const;
  // Says whether `authenticate` needs a password hash, which takes milliseconds. The right drawn
  // secret needs none. A wrong one is treated like the password of an unknown user.
  [[nodiscard]] bool is_slow(const Credentials& credentials) const;
  // Returns a keyed hash of the credentials and of the user's line in the file, for a LoginCache.
  // The credentials are those of a slow login (is_slow). The hash changes if either input changes.
  [[nodiscard]] Digest256 fingerprint(const Credentials& credentials, const Digest256& key) const;
  // Says whether this user can log in by password or SCRAM. The empty name stands for anonymous.
  [[nodiscard]] bool knows(std::string_view user_name) const;
  [[nodiscard]] bool ignores_names() const { return anonymous_ == Anonymous::kEverybody; }
  [[nodiscard]] const Users& users() const { return users_; }

 private:
  [[nodiscard]] bool verify(std::string_view hash, std::string_view password) const;

  Users users_;
  Ports ports_;
  Anonymous anonymous_;
};

}  // namespace godwit::access
