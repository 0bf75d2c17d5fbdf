// Signals that come while a large store is being read, before the node hears them itself.
//
// SIGTERM and SIGINT end the process at once: nobody is connected who could be told. So does SIGHUP
// if whoever closes the terminal means that; else it is kept, for the files may have changed since
// they were read.
//
// Thread: the main one.
#pragma once

namespace godwit::app {

// `nohup` starts a program so. Ask this before a handler is installed.
[[nodiscard]] bool hang_up_is_ignored();

void hear_early_signals(bool hang_up_ends);
// The node hears signals by now, and is sent the SIGHUP that came before.
void pass_on_early_signals();

}  // namespace godwit::app
