// Lists the options of a mosquitto.conf that an import knows. Each has the note that the user gets
// if the option is not carried over.
#pragma once

#include <cstdint>
#include <string_view>

#include "broker/cli/import/notes.h"

namespace godwit::cli {

struct MosquittoOption {
  enum class Scope : std::uint8_t {
    kGlobal,
    kListener,
    kSecurity,  // Per listener if per_listener_settings is on, otherwise global.
    kBridge,
  };
  enum class Type : std::uint8_t { kText, kBoolean, kNumber };

  std::string_view name;  // A trailing `*` matches all names with this prefix.
  Scope scope = Scope::kGlobal;
  Type type = Type::kText;
  NoteKind kind = NoteKind::kNotNeeded;
  std::string_view why = "it has no effect in this configuration";
  std::string_view as_godwit = {};  // The value that makes Mosquitto behave like Godwit.
};

inline constexpr std::string_view kWhyUnknownOption =
    "the import does not know this option, so whatever it restricted is allowed now";

// Returns null for an unknown name.
[[nodiscard]] const MosquittoOption* find_mosquitto_option(std::string_view name);

}  // namespace godwit::cli
