// FirstUser is the value of access.first_user, NAME:PASSWORD. It points into that text.
#pragma once

#include <algorithm>
#include <string_view>

#include "broker/access/passwords/password_file.h"
#include "broker/mqtt/text/user_name.h"

namespace godwit::config {

struct FirstUser {
  std::string_view name;
  std::string_view password;  // It may contain colons.

  [[nodiscard]] static FirstUser of(std::string_view text) {
    const std::size_t colon = mqtt::colon_before_password(text);
    return {text.substr(0, colon), colon == std::string_view::npos ? "" : text.substr(colon + 1)};
  }

  // Returns what is wrong with the text, or nothing. The result never repeats a part of the text.
  [[nodiscard]] static std::string_view refuse(std::string_view text) {
    if (text.empty()) {
      return {};
    }
    if (!text.contains(':')) {
      return "must be NAME:PASSWORD, with a colon between them";
    }
    if (std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == '\x7f'; })) {
      return "must not contain a line end or another control character";
    }
    const FirstUser user = of(text);
    if (!access::PasswordFile::valid_user_name(user.name)) {
      return "must have a name of 1 to 256 bytes before the colon";
    }
    return user.password.empty() ? "must have a password behind the colon" : "";
  }
};

}  // namespace godwit::config
