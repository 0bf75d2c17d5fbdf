# A cluster that grows and shrinks: README.md.
add_simulator(godwit_scale_sim
  SOURCES invariants.cc main.cc world.cc
  MAY_USE host_testkit seeds_testkit)
