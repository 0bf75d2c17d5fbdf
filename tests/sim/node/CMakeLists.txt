# A broker with its clients and crashes: docs/internals/sessions.md.
add_testkit(clients_testkit SOURCES client.cc ledger.cc packet_text.cc MAY_USE testkit client)
add_simulator(godwit_node_sim
  SOURCES main.cc world.cc
  MAY_USE clients_testkit seeds_testkit
  TEST node_seeds SEEDS 20)
