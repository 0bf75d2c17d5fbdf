add_room_test(membership LABELS pure
  SOURCES codec_test.cc edges_test.cc features_test.cc founding_test.cc golden_test.cc membership_test.cc
          next_configuration_test.cc plan_random_test.cc plan_test.cc removal_test.cc
          copies_test.cc goals_test.cc moves_test.cc spread_node_test.cc votes_test.cc
  MAY_USE base raft)
