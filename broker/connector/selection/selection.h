// Compiles the `select` of a definition. Thread: any; one thread uses the result.
#pragma once

#include <memory>
#include <optional>

#include "broker/connector/shaper.h"
#include "broker/outbound/checks.h"

namespace godwit::selection {

// Returns null for a definition without `select`.
[[nodiscard]] Result<std::unique_ptr<connector::Selection>, outbound::Flaw> compile(
    const connector::Definition& definition);

[[nodiscard]] inline std::optional<outbound::Flaw> flaw_of(
    const connector::Definition& definition) {
  const auto compiled = compile(definition);
  return compiled ? std::nullopt : std::optional(compiled.error());
}

}  // namespace godwit::selection
