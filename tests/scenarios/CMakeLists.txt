# Scripts against the consensus core: README.md.
add_room_executable(
  raft_scenarios
  SOURCES commands_cluster.cc commands_messages.cc commands_raft.cc main.cc print.cc replica.cc script.cc stage.cc
  MAY_USE base raft replica folders_testkit
  PACKAGES fmt::fmt CLI11::CLI11
)
leave_unoptimised(raft_scenarios)
if(TARGET raft_scenarios)
  add_test(NAME raft_scenarios COMMAND raft_scenarios)
  set_tests_properties(raft_scenarios PROPERTIES LABELS pure)
  add_dependencies(unit_tests raft_scenarios)
  add_dependencies(simulators raft_scenarios)
endif()
