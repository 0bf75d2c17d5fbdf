add_room_test(records LABELS pure parser
  SOURCES command_codec_test.cc golden_test.cc keys_test.cc message_record_test.cc
          peer_batch_codec_test.cc row_codec_test.cc samples.cc itinerary_test.cc
          cutoff_test.cc
          level_4_codec_test.cc
  MAY_USE base mqtt
  PACKAGES fmt::fmt)
