# Three brokers with their clients, over crashes and bad networks: README.md.
add_simulator(godwit_cluster_sim
  SOURCES brokers.cc main.cc world.cc
  MAY_USE clients_testkit seeds_testkit
  TEST cluster_seeds SEEDS 4)
