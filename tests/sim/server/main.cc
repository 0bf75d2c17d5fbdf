// godwit_server_sim: three nodes that have replicas of the same shards, in one thread, from one
// seed.
#include "tests/sim/server/world.h"

int main(int count, char** values) {
  return godwit::testkit::run_seeds(
      count, values,
      {.name = "godwit_server_sim",
       .about = "Three nodes with replicas of the same shards, which fall behind and come back",
       .run = [](std::uint64_t seed, bool /*readable*/) {
         return godwit::shard_server::server_sim::run_world(seed);
       }});
}
