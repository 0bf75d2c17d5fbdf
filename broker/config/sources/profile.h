// A profile is a group of settings for one purpose. Its settings override the defaults; a file, the
// environment or a flag overrides them. config/check.cc holds a profile's restrictions, which no
// setting can override.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"

namespace godwit::config {

inline constexpr std::string_view kDevelopmentDirectory = "godwit-data";

struct ProfileSetting {
  std::string_view option;  // In a repeatable section, it is set in every instance.
  std::string_view value;   // The value in the syntax of `--set`.
};

struct ProfileDescription {
  Profile profile;
  std::string_view name;
  std::string_view help;  // Sentences that say what the profile is for and what it forbids.
  std::span<const ProfileSetting> settings;
};

[[nodiscard]] std::span<const ProfileDescription> profiles();
[[nodiscard]] const ProfileDescription& description_of(Profile profile);
// Returns nothing if no profile has that name.
[[nodiscard]] std::optional<Profile> parse_profile(std::string_view name);
// Returns "development, default, hardened".
[[nodiscard]] std::string profile_names();

// Applies the settings of config.profile to each option that no other source has set, according to
// `origins`. All instances of listeners must exist already.
void apply_profile(Config& config, Origins& origins);

}  // namespace godwit::config
