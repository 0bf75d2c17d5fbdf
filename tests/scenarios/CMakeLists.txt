# Scripts against the consensus core: README.md.
add_room_executable(
  raft_scenarios
  SOURCES commands_cluster.cc commands_messages.cc commands_raft.cc main.cc print.cc replica.cc script.cc stage.cc
  MAY_USE base raft replica
  PACKAGES fmt::fmt CLI11::CLI11
)
if(TARGET raft_scenarios)
  target_compile_definitions(
    raft_scenarios PRIVATE GODWIT_SCENARIOS="${PROJECT_SOURCE_DIR}/tests/data/raft"
  )
  add_test(NAME raft_scenarios COMMAND raft_scenarios)
  add_dependencies(unit_tests raft_scenarios)
  add_dependencies(simulators raft_scenarios)
endif()
