// Usage: floor_relay PORT [turn|each], or floor_relay PORT turn DIRECTORY to store messages there.
// With floor_relay PORT copies DIRECTORY, three processes store them.
#include <signal.h>
#include <sys/resource.h>

#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>

#include "tests/bench/floor/copies.h"
#include "tests/bench/floor/relay.h"
#include "tests/bench/floor/store.h"

int main(int argc, char** argv) {
  using godwit::bench::Relay;
  int port = 0;
  if (argc >= 2) {
    std::from_chars(argv[1], argv[1] + std::strlen(argv[1]), port);
  }
  const bool each = argc == 3 && std::strcmp(argv[2], "each") == 0;
  const bool turn = argc == 2 || (argc >= 3 && argc <= 4 && std::strcmp(argv[2], "turn") == 0);
  const bool copies = argc == 4 && std::strcmp(argv[2], "copies") == 0;
  if (port <= 0 || port > 65535 || (!each && !turn && !copies)) {
    std::fputs("usage: floor_relay PORT [each|turn [DIRECTORY]|copies DIRECTORY]\n", stderr);
    return 2;
  }
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  ::signal(SIGPIPE, SIG_IGN);
  std::unique_ptr<godwit::bench::Keeper> store;
  if (copies) {
    store = std::make_unique<godwit::bench::Copies>(argv[3]);
  } else if (argc == 4) {
    store = std::make_unique<godwit::bench::Store>(argv[3]);
  }
  Relay relay(each ? Relay::Sending::kEach : Relay::Sending::kPerTurn, store.get());
  if (!relay.listen(static_cast<std::uint16_t>(port))) {
    std::perror("floor_relay: listen");
    return 1;
  }
  relay.run();
}
