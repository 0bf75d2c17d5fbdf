#include "broker/cli/ctl/console.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <cstdio>

#include "broker/cli/common/table_text.h"

namespace godwit::cli {

bool Console::print(std::string_view text) {
  const bool is_written = print_text(std::string(text)) == os::kExitOk;
  exit_code_ = is_written ? exit_code_ : os::kExitFailure;
  return is_written;
}

void Console::fail_with(const ApiFailure& failure) {
  exit_code_ = complain(failure.text);
  if (failure.status == 400) {
    exit_code_ = os::kExitUsage;
  } else if (failure.status == 401 || failure.status == 403) {
    exit_code_ = os::kExitDenied;
  } else if (failure.status == 404) {
    exit_code_ = os::kExitNotFound;
  }
}

void Console::note_missing(const admin::Json& answer) {
  for (const admin::Json& one : answer.value("missing", admin::Json::array())) {
    // The field of this name in a connector is a number of messages.
    if (one.is_object() && std::find(missing_.begin(), missing_.end(), one) == missing_.end()) {
      missing_.push_back(one);
      fmt::print(stderr, "godwit: node {} is missing. {}\n", cell_of(one, "node"),
                 cell_of(one, "reason"));
    }
  }
}

bool wait_unless_interrupted(Duration time) {
  sigset_t ending;
  sigemptyset(&ending);
  sigaddset(&ending, SIGINT);
  sigaddset(&ending, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &ending, nullptr);
  const timespec timeout{time / std::chrono::seconds(1), (time % std::chrono::seconds(1)).count()};
  return sigtimedwait(&ending, nullptr, &timeout) < 0;
}

}  // namespace godwit::cli
