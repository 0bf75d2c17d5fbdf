// Says what a refused reload has failed to take away: tokens, passwords, rules and options. Each
// file is read by itself, so that a mistake in one hides nothing of another.
//
// Thread: one that may block.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/config/files/access_load.h"

namespace godwit::config {

struct InForce {
  const Config& config;
  const admin::Tokens& tokens;
  const access::PasswordFile& users;
  const std::optional<std::string>& rules;
};

// Returns a phrase for each kind, with names and without secrets. `wanted` is null if the
// configuration cannot be read; the files of the running one are then compared.
[[nodiscard]] std::vector<std::string> still_in_force(const InForce& running, const Config* wanted);

}  // namespace godwit::config
