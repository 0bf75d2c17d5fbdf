# Three nodes with replicas of the same shards, over bad networks, disks and crashes: README.md.
add_simulator(godwit_server_sim
  SOURCES main.cc world.cc
  MAY_USE host_testkit seeds_testkit)
