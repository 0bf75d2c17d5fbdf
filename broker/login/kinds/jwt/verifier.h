// A Verifier answers the questions of a desk, and decides when keys are fetched. A token with an
// unknown key is refused only after a fetch that began later than the token came, so a rotation
// never makes a good token look bad.
//
// The code is pure: the time comes from the desk, and the caller fetches. It belongs to one thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "broker/login/authenticator.h"
#include "broker/login/kinds/jwt/key_set.h"

namespace godwit::jwt {

// Unknown keys cause at most one fetch in this time. It is also the longest pause after a failure.
inline constexpr Duration kFetchPause = std::chrono::seconds(10);
// These bound the logins that wait for a fetch. Further ones are answered as unavailable.
inline constexpr std::size_t kHeldLoginsMax = 16'384;
inline constexpr std::size_t kHeldBytesMax = 16'777'216;

// Returns the keys in a text that a desk has kept, if they have come from the `jwks_url`.
[[nodiscard]] KeySet kept_keys(const login::Definition& definition, std::string_view kept);

class Verifier {
 public:
  // With a `jwks_url`, the verifier starts with the keys that the desk has kept for that URL.
  Verifier(const login::Definition& definition, KeySet keys, login::Desk& desk);

  // Answers one question, or holds it back until a fetch ends. Returns false if there was none.
  bool step();

  // Returns kNever while a fetch is under way, and if the keys come from a file.
  [[nodiscard]] Instant fetch_at() const;
  void fetch_began();
  void fetch_ended(const Result<std::string>& jwks);

 private:
  struct Login {
    std::unique_ptr<login::Question> question;
    std::uint64_t deciding_fetch = 0;  // This is the number of the first fetch after it came.
  };

  void decide(Login asked);
  // Returns the fault, or the empty text.
  [[nodiscard]] std::string adopt(const std::string& jwks);

  const login::Definition& definition_;
  login::Desk& desk_;
  KeySet set_;
  std::string jwks_;
  std::string fault_;  // It is empty unless the last fetch failed.

  std::uint64_t fetches_begun_ = 0;
  std::uint64_t fetches_ended_ = 0;
  Instant refresh_at_ = kNever;
  Instant may_ask_at_;  // From then on, an unknown key may cause a fetch.
  Duration retry_pause_{};

  std::deque<Login> held_;
  std::size_t held_bytes_ = 0;
  std::size_t to_judge_again_ = 0;  // So many at the front were held before the last fetch ended.
};

}  // namespace godwit::jwt
