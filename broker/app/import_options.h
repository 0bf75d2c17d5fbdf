// The options of a mosquitto.conf that an import knows, and what it says about each of them when
// it does not carry it over.
#pragma once

#include <cstdint>
#include <string_view>

#include "broker/app/import_notes.h"

namespace godwit::app {

struct MosquittoOption {
  enum class Scope : std::uint8_t {
    kGlobal,
    kListener,
    kSecurity,  // It belongs to a listener with per_listener_settings, and is global without.
    kBridge,
  };
  enum class Type : std::uint8_t { kText, kBoolean, kNumber };

  std::string_view name;  // With `*` at the end it stands for all names that begin so.
  Scope scope = Scope::kGlobal;
  Type type = Type::kText;
  NoteKind kind = NoteKind::kNotNeeded;
  std::string_view why = "it has no effect in this configuration";
  std::string_view as_godwit = {};  // The value with which Mosquitto does what Godwit does.
};

// Null for an unknown name.
[[nodiscard]] const MosquittoOption* find_mosquitto_option(std::string_view name);

}  // namespace godwit::app
