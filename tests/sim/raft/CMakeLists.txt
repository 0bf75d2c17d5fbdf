# The simulator: docs/internals/raft.md says how to use it.
add_simulator(godwit_sim
  SOURCES admin.cc client.cc disk.cc image.cc linearizable.cc machine.cc main.cc nemesis.cc
          network.cc node.cc node_ports.cc oracle.cc plan.cc search.cc world.cc
  MAY_USE base raft replica
  PACKAGES CLI11::CLI11)

add_test_suite(sim_checkers LABELS pure
  SOURCES linearizable.cc linearizable_test.cc MAY_USE base PACKAGES fmt::fmt)
