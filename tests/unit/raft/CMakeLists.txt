add_room_test(raft LABELS pure
  SOURCES bad_input_test.cc configuration_test.cc deadline_test.cc delay_test.cc leader_test.cc lost_leader_test.cc
          log_random_test.cc log_test.cc
          message_check_test.cc paper_election_test.cc paper_replication_test.cc paper_terms_test.cc
          progress_test.cc quorum_test.cc rounds_test.cc thesis_test.cc
  MAY_USE base)
