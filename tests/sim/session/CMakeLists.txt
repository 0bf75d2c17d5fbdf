# A node alone with simulated clients, crashes and disks: docs/internals/sessions.md.
add_simulator(godwit_session_sim
  SOURCES clients.cc clients_hear.cc judge.cc main.cc surroundings.cc world.cc
  MAY_USE host_testkit seeds_testkit)
