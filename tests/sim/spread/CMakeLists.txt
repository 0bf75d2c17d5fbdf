# A cluster with three copies of each shard: README.md.
add_simulator(godwit_spread_sim
  SOURCES invariants.cc main.cc stage.cc tour.cc world.cc
  MAY_USE host_testkit seeds_testkit)
