add_room_test(shard LABELS pure
  SOURCES delivery_test.cc group_test.cc members_test.cc ownership_test.cc publish_test.cc
          purge_test.cc qos2_test.cc random_test.cc retained_test.cc shard_kit.cc
          full_queue_test.cc slices_test.cc storage_test.cc subscription_test.cc will_test.cc
          history_test.cc login_test.cc
          level_4_test.cc
  MAY_USE base mqtt session routing records storage
  PACKAGES fmt::fmt)
