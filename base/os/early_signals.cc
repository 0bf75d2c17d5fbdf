#include "base/os/early_signals.h"

#include <csignal>
#include <cstdlib>

#include "base/os/exit_code.h"

namespace godwit::os {
namespace {

// A signal handler can write only to a global variable.
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
volatile std::sig_atomic_t hung_up = 0;

void end(int /*signal*/) { std::_Exit(kExitOk); }
void keep(int /*signal*/) { hung_up = 1; }

}  // namespace

bool hang_up_is_ignored() {
  struct sigaction action{};
  return ::sigaction(SIGHUP, nullptr, &action) == 0 && action.sa_handler == SIG_IGN;
}

void hear_early_signals(bool hang_up_ends) {
  std::signal(SIGTERM, &end);
  std::signal(SIGINT, &end);
  std::signal(SIGHUP, hang_up_ends ? &end : &keep);
}

void pass_on_early_signals() {
  if (hung_up != 0) {
    std::raise(SIGHUP);
  }
}

}  // namespace godwit::os
