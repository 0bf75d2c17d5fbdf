// SignOn verifies the tokens of people who come to the administration. It answers at once, by the
// keys that its authenticator has now, so no request waits for a provider, and no body is read
// before its sender is known (ADR 0074).
//
// The node's administration owns it. Thread: the service thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "broker/login/chain/chain.h"

namespace godwit::jwt {
struct KeySet;
}  // namespace godwit::jwt

namespace godwit::chain {

class SignOn {
 public:
  explicit SignOn(const Chain& chain) : chain_(chain) {}

  // The outcome is never kNotMine. A token with an unknown key is kUnavailable, and makes the
  // authenticator fetch the keys again.
  [[nodiscard]] login::Answer verify(std::string_view token);

 private:
  [[nodiscard]] const jwt::KeySet& keys_of(const std::shared_ptr<QueueDesk>& desk);
  void ask_for_keys(QueueDesk& desk, std::string_view token);

  const Chain& chain_;
  // The keys were read from this desk, while it kept this text.
  std::weak_ptr<QueueDesk> source_;
  std::string kept_;
  std::shared_ptr<const jwt::KeySet> keys_;
  Instant may_ask_at_;
};

}  // namespace godwit::chain
