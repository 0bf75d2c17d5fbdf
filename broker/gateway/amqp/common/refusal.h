// A Refusal is what a client is told when its message, link or connection is turned down.
#pragma once

#include <string>
#include <utility>

#include "base/result.h"
#include "broker/gateway/amqp/common/counters.h"

namespace godwit::amqp {

struct Refusal {
  Reason reason = Reason::kUnavailable;
  std::string text;

  [[nodiscard]] const char* condition() const {
    return kReasons[static_cast<std::size_t>(reason)].condition;
  }
};

using Verdict = Result<void, Refusal>;

[[nodiscard]] inline auto refuse(Reason reason, std::string text) {
  return fail(Refusal{reason, std::move(text)});
}

}  // namespace godwit::amqp
