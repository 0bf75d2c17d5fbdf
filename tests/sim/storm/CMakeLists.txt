# Thousands of clients come back at once to three brokers with slow processors: README.md.
add_simulator(godwit_storm_sim
  SOURCES crowd.cc main.cc slow_cluster.cc storm.cc
  MAY_USE testkit seeds_testkit)
