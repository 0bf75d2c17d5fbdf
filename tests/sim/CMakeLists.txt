# The simulators: README.md.
add_simulator(godwit_session_sim
  SOURCES session/clients.cc session/clients_hear.cc session/judge.cc session/main.cc session/surroundings.cc session/world.cc
  MAY_USE host_testkit seeds_testkit)
add_simulator(godwit_storm_sim
  SOURCES storm/crowd.cc storm/main.cc storm/slow_cluster.cc storm/storm.cc
  MAY_USE client testkit seeds_testkit)

add_subdirectory(cluster)
add_subdirectory(raft)
add_subdirectory(scenarios)
