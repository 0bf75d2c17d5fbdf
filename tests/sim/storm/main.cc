// godwit_storm_sim runs three slow brokers and thousands of clients in one thread, from one seed.
#include "tests/sim/storm/storm.h"

int main(int count, char** values) {
  return godwit::testkit::run_seeds(
      count, values,
      {.name = "godwit_storm_sim",
       .about = "Thousands of clients come back at once to three brokers with slow processors",
       .run = &godwit::storm_sim::run_storm});
}
