#include "broker/tenancy/definition.h"

#include <algorithm>

#include "broker/mqtt/text/topic.h"

namespace godwit::tenancy {
namespace {

bool is_letter_or_digit(char one) {
  return (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') || (one >= '0' && one <= '9');
}

}  // namespace

std::string_view flaw_of_mount(std::string_view mount) {
  if (mount.size() > kMountBytesMax) {
    return "must have at most 256 bytes";
  }
  if (mqtt::TopicName::check(mount, {.topic_levels_max = UINT16_MAX})) {
    return "must be a topic in UTF-8, without + and #";
  }
  if (!mount.ends_with('/')) {
    return "must end in /, or acme would be the beginning of acme2";
  }
  if (mount.starts_with('$') || mount.starts_with('%')) {
    return "must not begin with $ or a placeholder";
  }
  std::string_view level;
  for (mqtt::TopicLevels levels(mount); levels.next(level);) {
    if (level.contains('%') && level != "%c" && level != "%u") {
      return "may have % only in %c and %u, which stand for whole levels";
    }
  }
  return {};
}

std::string Definition::root() const {
  std::string whole = full_mount();
  whole.resize(std::min(whole.size(), whole.find('%')));
  return whole;
}

bool is_tenant_name(std::string_view name) {
  const auto fits = [](char one) {
    return is_letter_or_digit(one) || one == '.' || one == '_' || one == '-';
  };
  return !name.empty() && name.size() <= kNameBytesMax && is_letter_or_digit(name.front()) &&
         std::ranges::all_of(name, fits);
}

std::optional<Flaw> flaw_of(const Definition& definition) {
  if (!is_tenant_name(definition.name)) {
    return Flaw{"name",
                "must have 1 to 64 of the characters a-z A-Z 0-9 . _ -, and begin with a letter or "
                "digit"};
  }
  if (const std::string_view text = flaw_of_mount(definition.full_mount()); !text.empty()) {
    return Flaw{"mount", text};
  }
  return std::nullopt;
}

}  // namespace godwit::tenancy
