// This table holds all options. The file format, the command line, --help and
// docs/operations/configuration.md are derived from it. An option exists only if it has a row.
//
// Thread: any; the table is constant.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "broker/admin/api/masked_options.h"
#include "broker/config/config.h"

namespace godwit::config {

enum class OptionType : std::uint8_t {
  kBoolean,
  kInteger,
  kSeconds,  // An integer.
  kBytes,    // An integer, or text such as "64 MiB".
  kChoice,   // One of Option::choices.
  kAddress,  // HOST:PORT, see config/address.h.
  kText,     // An MQTT string: UTF-8 without U+0000, at most text_bytes_max().
  kTexts,    // A list of at most kTextsMax such texts.
  kPath,     // Relative paths in a file are taken from the folder of that file.
  kFolder,   // Like kPath, but names a folder.
};

inline constexpr std::size_t kTextBytesMax = 1'024;
inline constexpr std::size_t kTextsMax = 256;
// This number stands for "auto" while a configuration is loaded. A loaded one never has it.
inline constexpr std::int64_t kAutoNumber = 0;

[[nodiscard]] constexpr bool is_path(OptionType type) {
  return type == OptionType::kPath || type == OptionType::kFolder;
}

using Texts = std::vector<std::string>;
// The value of an option. The option's type determines the alternative.
using OptionValue = std::variant<bool, std::int64_t, std::string, Texts>;

// Reads and writes one field of a Config. `instance` is the index within a repeatable section, and
// otherwise 0. The Config must have that instance.
struct OptionField {
  OptionValue (*read)(const Config& config, std::size_t instance) = nullptr;
  void (*write)(Config& config, std::size_t instance, const OptionValue& value) = nullptr;
};

struct Option {
  std::string_view name;  // "limits.queue_messages_max": the section's name, a dot, the key.
  OptionType type = OptionType::kInteger;
  std::int64_t min = 0;  // `min` and `max` apply to integers, seconds and bytes.
  std::int64_t max = 0;
  bool takes_auto = false;        // An integer may be given as "auto".
  std::string_view choices = {};  // Separated by blanks: "trace debug info".
  bool reloadable = false;        // May change without a restart.
  bool secret = false;            // Never shown: not in messages, logs or `godwit config show`.
  std::string_view flag = {};     // A flag of `serve` besides --set, such as "--bind".
  std::string_view help;          // One or more sentences.
  // An extra check for a text. Returns the end of a sentence, such as "must begin with /", or an
  // empty text if the value is valid.
  std::string_view (*refuse)(std::string_view text) = nullptr;
  OptionField field;

  // A URL, the body of a request or a query may hold a secret, so logs and messages do not quote
  // it.
  [[nodiscard]] bool may_hold_token() const {
    return admin::may_hold_key(name.substr(name.rfind('.') + 1));
  }
  [[nodiscard]] std::size_t text_bytes_max() const {
    return max > 0 ? static_cast<std::size_t>(max) : kTextBytesMax;
  }
};

// A Section is a table of the TOML file. The section without a name holds the options at the top.
struct Section {
  std::string_view name;
  std::string_view help;
  // Sets the number of instances to `count`. Null unless the section is repeatable.
  void (*resize)(Config& config, std::size_t count) = nullptr;
  // Returns the number of instances. Null unless the section is repeatable.
  std::size_t (*size)(const Config& config) = nullptr;
  bool reloadable = false;  // A reload may add and remove instances.

  [[nodiscard]] bool repeatable() const { return resize != nullptr; }
};

// The maximum number of instances of a repeatable section.
inline constexpr std::size_t kSectionInstancesMax = 64;

[[nodiscard]] std::span<const Section> sections();
// Returns all options in the order of their sections.
[[nodiscard]] std::span<const Option> options();

// Both functions return null for an unknown name.
[[nodiscard]] const Option* find_option(std::string_view name);
[[nodiscard]] const Section* find_section(std::string_view name);
[[nodiscard]] const Section& section_of(const Option& option);
// Returns "queue_messages_max" for "limits.queue_messages_max".
[[nodiscard]] std::string_view key_of(const Option& option);
// Returns the value that the option has when no source sets it.
[[nodiscard]] OptionValue default_value(const Option& option);
// Returns the default value as it is written in a file.
[[nodiscard]] std::string default_text(const Option& option);
// Returns the allowed values, such as "1 to 65535" or "true, false".
[[nodiscard]] std::string bounds_text(const Option& option);
[[nodiscard]] std::string_view type_text(OptionType type);

// Returns the text as it is written in a file: in quotes, with escapes where needed.
[[nodiscard]] std::string quoted_text(std::string_view text);
// Returns the value as it is written in a file. Bytes get the largest unit that divides them.
[[nodiscard]] std::string value_text(const Option& option, const OptionValue& value);

}  // namespace godwit::config
