// A Console is the output of one `godwit ctl` command, and keeps its exit code.
#pragma once

#include <string_view>

#include "base/os/exit_code.h"
#include "broker/cli/common/running_node.h"

namespace godwit::cli {

class Console {
 public:
  // Returns false if the output cannot be written.
  bool print(std::string_view text);
  // Prints the failure on standard error.
  void fail_with(const ApiFailure& failure);
  // Names each missing node of an answer once, on standard error.
  void note_missing(const admin::Json& answer);

  // Returns all missing nodes so far, as the field `missing` has them.
  [[nodiscard]] const admin::Json& missing() const { return missing_; }
  [[nodiscard]] int exit_code() const {
    return exit_code_ == os::kExitOk && !missing_.empty() ? os::kExitIncomplete : exit_code_;
  }

 private:
  admin::Json missing_ = admin::Json::array();
  int exit_code_ = os::kExitOk;
};

// Waits for at most `time`. Returns false once SIGINT or SIGTERM has come. From the first call on,
// these signals no longer end the process.
[[nodiscard]] bool wait_unless_interrupted(Duration time);

}  // namespace godwit::cli
