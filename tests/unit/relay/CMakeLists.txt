add_room_test(relay
  SOURCES ../net/broker_loop.cc ../net/loopback.cc frame_test.cc host_test.cc relay_test.cc
          sandbox_test.cc
  MAY_USE base mqtt access front door net crypto amqp child testkit)
