#include "broker/admin/tokens.h"

#include <algorithm>
#include <set>

#include "base/encoding/hex.h"
#include "broker/access/lines.h"

namespace godwit::admin {
namespace {

std::string_view take_token_part(std::string_view& line) {
  const std::string_view part = line.substr(0, line.find(':'));
  line.remove_prefix(std::min(line.size(), part.size() + 1));
  return without_blanks(part);
}

}  // namespace

std::optional<Role> role_named(std::string_view name) {
  for (std::size_t role = 0; role < kRoleNames.size(); ++role) {
    if (name == kRoleNames.at(role) || name == kUsualRoleNames.at(role)) {
      return static_cast<Role>(role);
    }
  }
  return std::nullopt;
}

bool Tokens::is_name(std::string_view name) {
  constexpr std::size_t kBytesMax = 64;
  return !name.empty() && name.size() <= kBytesMax &&
         in_lower_case(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._@-") ==
             std::string::npos;
}

std::vector<Error> Tokens::add(std::string_view text, std::string_view file_name,
                               std::optional<Role> only) {
  std::set<std::string_view> names;
  for (const auto& [hash, who] : by_hash_) {
    names.insert(who.name);
  }
  std::vector<Error> errors;
  access::Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    std::string_view rest = without_blanks(line);
    if (rest.empty() || rest.starts_with('#')) {
      continue;
    }
    const std::string_view name = take_token_part(rest);
    const std::optional<Role> role = role_named(take_token_part(rest));
    const std::string hash = in_lower_case(without_blanks(rest));
    const char* fault = nullptr;
    if (!is_name(name) || hash.size() != 2 * sizeof(access::Digest256) ||
        hash.find_first_not_of("0123456789abcdef") != std::string::npos) {
      fault = "this is no line of `godwit token`, which writes NAME:ROLE:HASH";
    } else if (!role) {
      fault = "the role must be look, steer or all, or viewer, operator, admin or backup";
    } else if (role != only.value_or(*role)) {
      fault = "this file takes only the role backup";
    } else if (!names.insert(name).second ||
               !by_hash_.emplace(hash, Operator{std::string(name), *role}).second) {
      fault = "an earlier line has the same name or the same token";
    }
    if (fault != nullptr) {
      errors.push_back(
          access::error_at(file_name, lines.number(), access::with_odd_character(fault, line)));
    }
  }
  return errors;
}

std::string Tokens::line_of(const Operator& who, const access::Digest256& hash) {
  return who.name + ':' + std::string(name_of(who.role)) + ':' + to_hex(hash) + '\n';
}

std::string Tokens::without(std::string_view text, std::string_view name) {
  std::string kept;
  access::Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    if (std::string_view rest = line; take_token_part(rest) != name) {
      kept.append(line).append("\n");
    }
  }
  return kept;
}

const Operator* Tokens::find(const access::Digest256& hash) const {
  const auto found = by_hash_.find(to_hex(hash));
  return found == by_hash_.end() ? nullptr : &found->second;
}

std::size_t Tokens::count(Role role) const {
  return static_cast<std::size_t>(
      std::ranges::count(by_hash_, role, [](const auto& one) { return one.second.role; }));
}

std::vector<std::string> Tokens::revoked_by(const Tokens& next) const {
  std::vector<std::string> names;
  for (const auto& [hash, who] : by_hash_) {
    const auto found = next.by_hash_.find(hash);
    if (found == next.by_hash_.end() || !includes(found->second.role, who.role)) {
      names.push_back(who.name);
    }
  }
  std::ranges::sort(names);
  return names;
}

}  // namespace godwit::admin
