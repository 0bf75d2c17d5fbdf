# Three nodes that found a cluster, lose disks and get them back: README.md.
add_simulator(godwit_member_sim
  SOURCES invariants.cc main.cc operator.cc world.cc
  MAY_USE host_testkit seeds_testkit)
