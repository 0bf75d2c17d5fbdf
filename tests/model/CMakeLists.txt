add_testkit(model_testkit
  SOURCES bytes.cc ear.cc heard.cc nodes.cc reference_messages.cc reference_sessions.cc reference_subscriptions.cc rules.cc seeds_check.cc store_node.cc trace.cc trace_backlog.cc trace_check.cc trace_messages.cc trace_rules.cc trace_rush.cc trace_talk.cc
  HEADERS actions.h broker.h bytes.h ear.h heard.h nodes.h reference.h rules.h store_node.h trace.h vocabulary.h
  MAY_USE testkit seeds_testkit
  PACKAGES fmt::fmt)

add_simulator(model_check_nodes
  SOURCES nodes_check.cc
  MAY_USE model_testkit)
add_simulator(model_check_store
  SOURCES store_check.cc
  MAY_USE model_testkit)

add_simulator(model_check_rights
  SOURCES rights/main.cc rights/play.cc rights/print.cc rights/venue.cc
  MAY_USE rights_testkit tenancy testkit seeds_testkit)
