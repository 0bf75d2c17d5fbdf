// A Body is the option `body` after its check. It makes the JSON of a request. The code is pure.
#pragma once

#include <map>
#include <string>

#include "base/result.h"
#include "broker/login/authenticator.h"

namespace godwit::http_login {

class Body {
 public:
  // Fails if the service would not see the password or the user name, and so could not check them.
  [[nodiscard]] static Result<Body> parse(const login::Definition& definition);
  // Fails if a value is no text. Mending it would make different passwords equal.
  [[nodiscard]] Result<access::SecretBytes> fill(const login::Question& question) const;

 private:
  std::map<std::string, std::string> fields_;  // Each value is a placeholder or a fixed text.
  bool sends_user_name_ = false;
};

}  // namespace godwit::http_login
