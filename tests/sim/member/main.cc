// godwit_member_sim: three nodes whose disks vanish, in one thread, from one seed.

#include "tests/sim/member/world.h"

int main(int count, char** values) {
  return godwit::testkit::run_seeds(
      count, values,
      {.name = "godwit_member_sim",
       .about = "Three nodes that found a cluster, lose their disks and are replaced",
       .run = godwit::member_sim::run_world});
}
