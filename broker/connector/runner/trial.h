// Tries the target of a connector without a session, for `godwit ctl connectors test`.
#pragma once

#include "base/result.h"
#include "broker/connector/runner/surroundings.h"

namespace godwit::runner {

// Blocks the calling thread until the target has accepted, or for about ten seconds.
[[nodiscard]] Result<void> try_target(const connector::Definition& definition,
                                      const Surroundings& node);

}  // namespace godwit::runner
