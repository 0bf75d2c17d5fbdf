// Handles signals that arrive before the node has its own handlers, for example while a large store
// is read.
//
// SIGTERM and SIGINT end the process at once, because no client is connected yet. SIGHUP does the
// same if `hang_up_ends` is set, so that closing the terminal ends the broker. Otherwise SIGHUP is
// saved for later, because the files may have changed since they were read.
//
// Thread: main.
#pragma once

namespace godwit::os {

// Returns whether SIGHUP is ignored, as under `nohup`. Call this before installing a handler.
[[nodiscard]] bool hang_up_is_ignored();

void hear_early_signals(bool hang_up_ends);
// Raises a saved SIGHUP again. Call this once the node handles signals itself.
void pass_on_early_signals();

}  // namespace godwit::os
