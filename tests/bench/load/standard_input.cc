#include "tests/bench/load/standard_input.h"

#include <poll.h>
#include <unistd.h>

namespace godwit::bench {

Input read_input() {
  pollfd standard_input{STDIN_FILENO, POLLIN, 0};
  if (::poll(&standard_input, 1, 0) <= 0) {
    return Input::kNothing;
  }
  char byte = 0;
  if (::read(STDIN_FILENO, &byte, 1) <= 0) {
    return Input::kEnded;
  }
  return byte == '\n' ? Input::kLine : Input::kNothing;
}

}  // namespace godwit::bench
