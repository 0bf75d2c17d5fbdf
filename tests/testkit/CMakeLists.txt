# Several programs share each of these libraries, so that no source is compiled twice.

configure_file(folders.cc.in folders.cc @ONLY)
add_testkit(folders_testkit SOURCES "${CMAKE_CURRENT_BINARY_DIR}/folders.cc" HEADERS folders.h)

add_testkit(host_testkit
  SOURCES cluster_traffic.cc describe_member.cc node_kit.cc server_cluster.cc server_network.cc state_rows.cc
  HEADERS cluster_traffic.h node_kit.h server_cluster.h server_network.h
  MAY_USE base mqtt session routing records storage shard raft membership replica
          shard_server
  PACKAGES fmt::fmt)

add_testkit(testkit
  SOURCES broker_cluster.cc connect_spec.cc front_world.cc front_world_turn.cc shorthand.cc
          test_client.cc world_shards.cc
  HEADERS broker_cluster.h connect_spec.h front_world.h shorthand.h test_client.h two_step_method.h
          following_clock.h world_shards.h
  MAY_USE access front host_testkit
  PACKAGES GTest::gtest)

add_testkit(coap_testkit SOURCES coap_world.cc HEADERS coap_world.h MAY_USE gateway coap testkit)

add_testkit(store_testkit
  SOURCES store_files.cc store_script.cc
  HEADERS lossy_store.h store_files.h store_script.h
  MAY_USE base storage folders_testkit
  PACKAGES fmt::fmt)

add_testkit(seeds_testkit
  SOURCES seeds.cc
  HEADERS seeds.h
  MAY_USE base
  PACKAGES fmt::fmt CLI11::CLI11 Threads::Threads)

add_testkit(layers_testkit
  SOURCES ../unit/net/stream_pair.cc ../unit/net/test_certificates.cc
  MAY_USE base net
  PACKAGES OpenSSL::SSL OpenSSL::Crypto)

add_testkit(fuzz_testkit SOURCES ../fuzz/script.cc MAY_USE base mqtt)
add_testkit(fuzz_replay_main SOURCES ../fuzz/replay_main.cc)

add_testkit(rights_testkit
  SOURCES ../model/rights/reading.cc ../model/rights/real.cc ../model/rights/scene.cc
  MAY_USE base mqtt access)

foreach(kit coap_testkit layers_testkit fuzz_testkit fuzz_replay_main)
  leave_unoptimised(${kit})
endforeach()
