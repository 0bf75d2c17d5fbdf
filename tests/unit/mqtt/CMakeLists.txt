add_room_test(mqtt LABELS pure parser
  SOURCES annex_a.cc decode_connack_test.cc decode_connect_test.cc decode_disconnect_test.cc
          decode_publish_ack_test.cc decode_publish_test.cc decode_subscribe_test.cc
          decode_unsubscribe_test.cc describe.cc encoder_test.cc every_packet_test.cc expect.cc
          frame_test.cc history_test.cc message_test.cc properties_test.cc property_test.cc reason_code_test.cc
          rows.cc strings_test.cc tailored_publish_test.cc topic_matches_test.cc topic_test.cc utf8_test.cc wire.cc)
