#include "broker/outbound/reader/secret.h"

#include <algorithm>
#include <optional>

#include "base/encoding/plain_text.h"
#include "base/os/text_decode.h"

namespace godwit::reader {

namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

std::string without_line_end(std::string_view bytes) {
  bytes.remove_suffix(bytes.ends_with("\r\n") ? 2 : bytes.ends_with('\n') ? 1 : 0);
  return std::string(bytes);
}

std::string without_mark_and_line_end(std::string_view bytes) {
  bytes.remove_prefix(bytes.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
  return bytes.ends_with('\r') ? std::string(bytes.substr(0, bytes.size() - 1))
                               : without_line_end(bytes);
}

// Returns the text without its last line ends, or nothing if the bytes have control characters.
std::optional<std::string> text_in(std::string_view bytes) {
  auto text = os::decode_text(bytes);
  if (!text || std::ranges::any_of(*text, [](unsigned char one) {
        return one < ' ' && one != '\n' && one != '\t';
      })) {
    return std::nullopt;
  }
  return text->erase(text->find_last_not_of('\n') + 1);
}

// Random bytes are hardly ever ASCII throughout.
bool is_nearly_text(std::string_view bytes) {
  return os::is_wide_text(bytes) ||
         std::ranges::all_of(bytes, [](unsigned char one) { return one < 0x80; });
}

// Says why the text differs from the bytes that are `kept`.
std::string cause_of_difference(std::string_view bytes, std::string_view kept) {
  if (os::is_wide_text(bytes)) {
    return "is UTF-16 or UTF-32";
  }
  if (kept.starts_with(kByteOrderMark)) {
    return "begins with a byte order mark";
  }
  return kept.ends_with('\n') ? "ends with an empty line" : "has a carriage return";
}

std::string doubt_about_text(const std::string& text) {
  if (text.empty()) {
    return "is empty";
  }
  if (text.contains('\n')) {
    return "has several lines, and the secret is all of them with their line ends";
  }
  if (without_blanks(text) != text) {
    return "begins or ends with a blank, which is a part of the secret";
  }
  if (text.size() > 1 && text.front() == text.back() &&
      (text.front() == '"' || text.front() == '\'')) {
    return "stands in quotes, which are a part of the secret";
  }
  const std::string_view odd = odd_character_in(text);
  return odd.empty() ? "" : "is taken as it is, but " + std::string(odd);
}

std::string both(const std::string& first, const std::string& second) {
  return second.empty() ? first : first + "; it also " + second;
}

}  // namespace

Result<Secret> password_in(std::string_view bytes, outbound::SecretForm form) {
  using enum outbound::SecretForm;
  const std::string kept = without_mark_and_line_end(bytes);
  const std::optional<std::string> text = text_in(bytes);
  const bool is_line = text && text->find_first_of("\n\t") == std::string::npos;
  Secret secret{{is_line ? *text : kept}, text ? doubt_about_text(*text) : ""};
  const std::string& value = secret.readings.front();
  if (form >= kSomeBytes && value.empty()) {
    return fail(Error{"is empty, and must hold one line"});
  }
  if (form == kWord &&
      std::ranges::any_of(value, [](char one) { return one <= ' ' || one > '~'; })) {
    return fail(Error{"must hold one line of visible ASCII without blanks"});
  }
  if (form == kLine && !is_line) {
    return fail(Error{"must hold one line without control characters"});
  }
  if (value != kept) {
    // Version 0.3.0 sent these bytes, and an account may have been made with them.
    const bool tries_both = form < kLine;
    secret.doubt = both(cause_of_difference(bytes, kept) +
                            (tries_both ? ", so its text is tried, and after a refusal its bytes; "
                                          "save it as one line of UTF-8"
                                        : ", and only its line of text counts"),
                        secret.doubt);
    if (tries_both) {
      secret.readings.push_back(kept);
    }
  } else if (!text) {
    secret.doubt = "is no text, so its bytes are taken as they are";
  }
  return secret;
}

Result<Secret> signing_key_in(std::string_view bytes, bool verifies) {
  // The two differ because each keeps the key that version 0.3.0 read.
  const std::string kept = verifies ? without_line_end(bytes) : without_mark_and_line_end(bytes);
  const std::optional<std::string> text = text_in(bytes);
  if (kept.empty()) {
    return fail(Error{"is empty"});
  }
  Secret secret{{kept}, text ? doubt_about_text(*text) : ""};
  if (text && *text != kept) {
    secret.doubt = both(
        cause_of_difference(bytes, kept) +
            (verifies ? ", so both its bytes and its text count as keys, if they are long enough"
                      : ", and the key is these bytes, not their text; if the text is meant, save "
                        "it as one line of UTF-8"),
        secret.doubt);
    if (verifies) {
      secret.readings.push_back(*text);
    }
  } else if (!text && is_nearly_text(bytes)) {
    secret.doubt =
        "is broken UTF-16 or a text with a control character, and the key is these bytes";
  }
  return secret;
}

}  // namespace godwit::reader
