// godwit_session_sim: a node alone with its clients in one thread, over many crashes, from one
// seed.
#include "tests/sim/session/world.h"

int main(int count, char** values) {
  return godwit::testkit::run_seeds(
      count, values,
      {.name = "godwit_session_sim",
       .about = "A node, its clients and its disk in one thread, over many crashes",
       .run = [](std::uint64_t seed, bool /*readable*/) {
         return godwit::shard_server::run_world(seed);
       }});
}
