# The simulators: README.md. Their worlds share two libraries, so that the compiler reads the
# headers of the broker only twice for them.
add_testkit(shard_worlds
  SOURCES member/invariants.cc member/operator.cc member/world.cc scale/invariants.cc scale/world.cc
          server/world.cc
          session/clients.cc session/clients_hear.cc session/judge.cc session/surroundings.cc session/world.cc
          spread/invariants.cc spread/stage.cc spread/tour.cc spread/world.cc
  MAY_USE host_testkit seeds_testkit)
foreach(world member scale server session spread)
  add_simulator(godwit_${world}_sim SOURCES ${world}/main.cc MAY_USE shard_worlds)
endforeach()

add_testkit(broker_worlds
  SOURCES cluster/brokers.cc cluster/world.cc node/client.cc node/ledger.cc node/packet_text.cc node/world.cc
          storm/crowd.cc storm/slow_cluster.cc storm/storm.cc
  MAY_USE client testkit seeds_testkit)
add_simulator(godwit_cluster_sim SOURCES cluster/main.cc MAY_USE broker_worlds TEST cluster_seeds SEEDS 4)
add_simulator(godwit_node_sim SOURCES node/main.cc MAY_USE broker_worlds TEST node_seeds SEEDS 20)
add_simulator(godwit_storm_sim SOURCES storm/main.cc MAY_USE broker_worlds)

add_subdirectory(raft)
add_subdirectory(scenarios)
