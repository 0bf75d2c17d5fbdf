// godwit_cluster_sim: three brokers with their clients, disks and the network between them in one
// thread, from one seed.
#include "tests/sim/cluster/world.h"

int main(int count, char** values) {
  return godwit::testkit::run_seeds(
      count, values,
      {.name = "godwit_cluster_sim",
       .about = "Three brokers, MQTT clients and disks in one thread, over crashes and partitions",
       .run = &godwit::cluster_sim::run_world});
}
