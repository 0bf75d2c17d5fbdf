// Shows what a connector would make of a message, for `godwit ctl connectors try`. Thread: any.
#pragma once

#include "broker/connector/control.h"
#include "broker/connector/runner/surroundings.h"

namespace godwit::runner {

// Nothing is sent. The error is about the sample or the statement.
[[nodiscard]] Result<connector::Tried> try_sample(connector::Definition definition,
                                                  const connector::Sample& sample,
                                                  const Surroundings& node);

}  // namespace godwit::runner
