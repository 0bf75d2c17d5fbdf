add_room_test(amqp LABELS pure parser
  SOURCES connection_test.cc fixture.cc keepers_test.cc links_test.cc message_test.cc
          setbacks_test.cc
  MAY_USE base mqtt testkit
  PACKAGES Proton::core)
