add_room_test(client LABELS pure
  SOURCES ../routing/allocation_count.cc allocation_test.cc bad_input_test.cc connect_test.cc exchange_test.cc fixture.cc keep_alive_test.cc
          publish_test.cc receive_test.cc resume_test.cc send_window_test.cc settings_test.cc
          subscribe_test.cc
  MAY_USE base mqtt testkit
  PACKAGES fmt::fmt)
