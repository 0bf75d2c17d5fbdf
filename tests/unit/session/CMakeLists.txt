add_room_test(session LABELS pure
  SOURCES message_queue_test.cc packet_id_set_test.cc send_window_random_test.cc
          send_window_test.cc spans_test.cc subscription_identifiers_test.cc
          subscription_list_test.cc
  MAY_USE base mqtt)
