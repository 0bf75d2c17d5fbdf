// godwit_node_sim: a broker with its fronts, its clients and its disk in one thread, over many
// crashes, from one seed.
#include "tests/sim/node/world.h"

int main(int count, char** values) {
  return godwit::testkit::run_seeds(
      count, values,
      {.name = "godwit_node_sim",
       .about = "A broker, MQTT clients and a disk in one thread, over many crashes",
       .run = &godwit::node_sim::run_world});
}
