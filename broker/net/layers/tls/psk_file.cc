#include "broker/net/layers/tls/psk_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"
#include "base/os/user_file.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::net {
namespace {

constexpr std::size_t kPskFileBytesMax = std::size_t{64} << 20U;
constexpr std::size_t kPskProblemsMax = 20;

// Text that was copied from a web page has no-break and zero-width spaces.
std::string_view without_outer_spaces(std::string_view text) {
  for (std::size_t before = 0; std::exchange(before, text.size()) != text.size();) {
    for (const std::string_view space : {" ", "\t", "\r", "\xC2\xA0", "\xE2\x80\x8B"}) {
      text.remove_prefix(text.starts_with(space) ? space.size() : 0);
      text.remove_suffix(text.ends_with(space) ? space.size() : 0);
    }
  }
  return text;
}

Result<Bytes> psk_of_digits(std::string_view digits) {
  if (digits.starts_with("0x") || digits.starts_with("0X")) {
    digits.remove_prefix(2);
  }
  if (digits.find_first_not_of("0123456789abcdefABCDEF") != std::string_view::npos) {
    return fail(
        Error{"the key must be hexadecimal digits, without blanks or quotes; "
              "`printf %s TEXT | xxd -p -c 256` converts a key that is a text"});
  }
  if (digits.size() % 2 != 0) {
    return fail(Error{"the key has an odd number of digits; each byte needs two"});
  }
  // A single byte is the end of a key that is written as 1a:2b:3c.
  if (digits.size() < 4 || digits.size() > 2 * kPskBytesMax) {
    return fail(
        Error{fmt::format("the key must have 2 to {} bytes, with no colons between them; "
                          "`openssl rand -hex 16` makes one",
                          kPskBytesMax)});
  }
  Bytes key(digits.size() / 2);
  for (std::size_t at = 0; at < key.size(); ++at) {
    unsigned value = 0;
    std::from_chars(digits.data() + 2 * at, digits.data() + 2 * at + 2, value, 16);
    key[at] = static_cast<std::byte>(value);
  }
  return key;
}

// `echo … >> FILE` continues a last line that has no line end. The rest then looks like an identity
// with a colon, or like a comment.
bool has_inner_key(std::string_view text, std::size_t key_digits, std::size_t letters_behind) {
  const std::size_t least = std::clamp<std::size_t>(key_digits, 8, 32);
  const std::vector<std::string_view> parts = split(text, ':');
  return parts.size() > 1 &&
         std::any_of(parts.begin() + 1, parts.end(), [&](std::string_view part) {
           part = without_outer_spaces(part);
           part.remove_prefix(part.starts_with("0x") ? 2 : 0);
           return part.size() >= least + letters_behind &&
                  part.find_first_not_of("0123456789abcdefABCDEF") >= least;
         });
}

std::string doubt_about_psk_line(std::string_view identity, const Bytes& key,
                                 std::string_view comment) {
  if (has_inner_key(identity, 2 * key.size(), 1) || has_inner_key(comment, 2 * key.size(), 0)) {
    return "two lines seem to be joined, because a second key stands in this one";
  }
  if (identity.contains('"') || identity.starts_with('\'')) {
    return "the quotes are a part of the identity, and a client has to send them";
  }
  const std::string_view odd = odd_character_in(identity);
  return odd.empty() ? "" : "a client has to send exactly this identity, but " + std::string(odd);
}

// Returns what is doubtful about a line that it has added.
Result<std::string> add_psk_line(std::string_view line, PreSharedKeys& keys) {
  const std::size_t first_colon = line.find(':');
  if (first_colon == std::string_view::npos) {
    return fail(Error{"the colon is missing; a line has the form identity:key"});
  }
  const std::string_view whole = line;
  line = line.substr(0, std::min(line.find(" #", first_colon), line.find("\t#", first_colon)));
  // An identity may have colons, as urn:imei:490154203237518 has.
  const std::size_t colon = line.rfind(':');
  const std::string_view identity = without_outer_spaces(line.substr(0, colon));
  if (identity.empty() || identity.size() > kPskIdentityBytesMax) {
    return fail(Error{fmt::format("the identity must have 1 to {} bytes", kPskIdentityBytesMax)});
  }
  if (mqtt::find_invalid_utf8(identity) || std::ranges::any_of(identity, [](char one) {
        return static_cast<unsigned char>(one) < ' ';
      })) {
    return fail(
        Error{"the identity must be UTF-8 without control characters; save the file as UTF-8"});
  }
  const Result<Bytes> key = psk_of_digits(without_outer_spaces(line.substr(colon + 1)));
  if (!key) {
    return fail(key.error());
  }
  if (keys.emplace(identity, *key).first->second != *key) {
    return fail(Error{"an earlier line gives this identity another key; remove one of the two"});
  }
  return doubt_about_psk_line(identity, *key, whole.substr(line.size()));
}

}  // namespace

Result<PreSharedKeys, Problems> parse_psk_file(std::string_view text, const std::string& name,
                                               std::vector<std::string>* doubts) {
  PreSharedKeys keys;
  Problems problems;
  const std::vector<std::string_view> lines = split(text, '\n');
  for (std::size_t at = 0; at < lines.size() && problems.size() < kPskProblemsMax; ++at) {
    const std::string_view line = without_outer_spaces(lines[at]);
    if (line.empty() || line.starts_with('#')) {
      continue;
    }
    if (const auto added = add_psk_line(line, keys); !added) {
      problems.push_back(Error{fmt::format("{}:{}: {}", name, at + 1, added.error().text)});
    } else if (!added->empty() && doubts != nullptr && doubts->size() < kPskProblemsMax) {
      doubts->push_back(fmt::format("{}:{}: {}", name, at + 1, *added));
    }
  }
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return keys;
}

Result<PreSharedKeys, Problems> read_psk_file(const std::string& file,
                                              std::vector<std::string>& doubts) {
  const Result<std::string> text = os::read_text_file(file, kPskFileBytesMax);
  if (!text) {
    return fail(Problems{text.error()});
  }
  return parse_psk_file(*text, file, &doubts);
}

}  // namespace godwit::net
