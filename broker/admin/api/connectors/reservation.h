// A feature reserves its names when it is first used, and never over what a client has stored there
// (docs/adr/0055-reserved-names.md). The functions block, and fail with kRefused for such data.
#pragma once

#include <string>

#include "broker/admin/api/call.h"
#include "broker/admin/api/connectors/letter_step.h"

namespace godwit::admin {

[[nodiscard]] Outcome<bool> take_letter_step(const Call& call, LetterStep step);
// Every connector makes dead letters, so this includes their names.
[[nodiscard]] Outcome<void> reserve_for_connector(const Call& call, const std::string& name);

}  // namespace godwit::admin
