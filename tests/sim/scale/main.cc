// godwit_scale_sim: a cluster that grows and shrinks, in one thread, from one seed.

#include "tests/sim/scale/world.h"

int main(int count, char** values) {
  return godwit::testkit::run_seeds(count, values,
                                    {.name = "godwit_scale_sim",
                                     .about = "One to five nodes that come, stop and are removed",
                                     .run = godwit::scale_sim::run_world});
}
