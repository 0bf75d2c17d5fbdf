#include "broker/access/passwords/password_edit.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "base/encoding/plain_text.h"
#include "broker/access/lines.h"
#include "broker/access/passwords/password_line.h"

namespace godwit::access {
namespace {

struct EditedLine {
  std::string_view text;
  std::optional<PasswordLine> user;

  [[nodiscard]] bool is_exactly(std::string_view name) const { return user && user->name == name; }
  [[nodiscard]] bool is_for(std::string_view name) const {
    return is_exactly(name) || (user && without_blanks(user->name) == name);
  }
  [[nodiscard]] std::string with_hash(std::string_view hash) const {
    const auto at = static_cast<std::size_t>(user->hash.data() - text.data());
    return std::string(text).replace(at, user->hash.size(), hash);
  }
};

std::vector<EditedLine> lines_to_edit(std::string_view text) {
  std::vector<EditedLine> all;
  Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    all.push_back({line, PasswordLine::parse(line)});
  }
  return all;
}

std::string joined_lines(const std::vector<EditedLine>& lines) {
  std::string text;
  for (const EditedLine& line : lines) {
    text.append(line.text).append("\n");
  }
  return text;
}

}  // namespace

std::string with_user(std::string_view text, std::string_view user_name, std::string_view hash) {
  std::vector<EditedLine> lines = lines_to_edit(text);
  auto found = std::ranges::find_if(lines, [&](auto& line) { return line.is_exactly(user_name); });
  if (found == lines.end()) {
    found = std::ranges::find_if(lines, [&](auto& line) { return line.is_for(user_name); });
  }
  if (found != lines.end()) {
    const std::string changed = found->with_hash(hash);
    found->text = changed;
    return joined_lines(lines);
  }
  const bool has_comments = std::ranges::any_of(
      lines, [](auto& line) { return !line.user && !without_blanks(line.text).empty(); });
  const auto place = std::ranges::find_if(
      lines, [&](auto& line) { return !has_comments && line.user && line.user->name > user_name; });
  const std::string added = std::string(user_name).append(":").append(hash);
  lines.insert(place, {added, std::nullopt});
  return joined_lines(lines);
}

std::string without_user(std::string_view text, std::string_view user_name) {
  std::vector<EditedLine> lines = lines_to_edit(text);
  std::erase_if(lines, [&](const EditedLine& line) { return line.is_for(user_name); });
  return joined_lines(lines);
}

std::string with_new_hashes(std::string_view text, const NewHashes& hashes) {
  std::string changed;
  for (const EditedLine& line : lines_to_edit(text)) {
    const auto found = line.user ? hashes.find(line.user->hash) : hashes.end();
    changed += found == hashes.end() ? std::string(line.text) : line.with_hash(found->second);
    changed += '\n';
  }
  return changed;
}

}  // namespace godwit::access
