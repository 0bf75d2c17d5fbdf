# Scripted races and outages of edge nodes, moves and witnesses, which random seeds hardly ever hit.
add_simulator(cluster_scenarios
  SOURCES beat_scenarios.cc lone_group_scenarios.cc steady_scenarios.cc
          edge_scenarios.cc group_scenarios.cc judge_scenarios.cc lease_scenarios.cc level_scenarios.cc main.cc
          key_scenarios.cc letter_scenarios.cc outage_scenarios.cc spread_scenarios.cc takeover_scenarios.cc worker_scenarios.cc
          founding_scenarios.cc lost_shard_scenarios.cc old_write_scenarios.cc
  MAY_USE cluster_judge folders_testkit testkit)
