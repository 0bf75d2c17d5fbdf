// These tests follow bytes through an I/O thread: reading, parsing, gathering and sending.
#include "broker/net/io/io_thread.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "broker/mqtt/codec/encoder.h"
#include "tests/testkit/shorthand.h"
#include "tests/unit/net/broker_loop.h"

// The sanitizers replace malloc and define this function. In other builds its address is null.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] std::size_t __sanitizer_get_current_allocated_bytes();

namespace godwit::net::test {
namespace {

using mqtt::PacketType;

constexpr std::size_t kMiB = std::size_t{1} << 20U;

// Returns a payload that reveals lost, swapped or repeated bytes.
std::string patterned_text(std::size_t size) {
  const Bytes bytes = patterned_bytes(size);
  return std::string(as_text(bytes));
}

TEST(IoThread, passes_a_publish_on) {
  BrokerLoop loop;
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("a/#");
  LoopClient publisher(loop, "p");
  publisher.publish("a/b", "hello");
  EXPECT_EQ(subscriber.expect_publish(), "hello");
  EXPECT_EQ(loop.sockets(), 2);
}

TEST(IoThread, counts_bytes_both_ways) {
  BrokerLoop loop;
  LoopClient client(loop, "c");
  const std::int64_t before = loop.metric("godwit_network_received_bytes_total");
  const std::int64_t sent_before = loop.metric("godwit_network_sent_bytes_total");
  client.send(testkit::bytes({0xC0, 0x00}));
  client.expect(PacketType::kPingresp);
  EXPECT_EQ(loop.metric("godwit_network_received_bytes_total"), before + 2);
  EXPECT_EQ(loop.metric("godwit_network_sent_bytes_total"), sent_before + 2);
}

TEST(IoThread, time_outside_the_wait_is_counted_as_busy) {
  BrokerLoop loop;
  loop.turn();
  const std::int64_t before = loop.metric("godwit_io_busy_seconds_total", "0");
  loop.turn();
  EXPECT_EQ(loop.metric("godwit_io_busy_seconds_total", "0"), before) << "it has only waited";
  const Duration work = std::chrono::milliseconds(30);
  loop.clock.advance(work);
  loop.turn();
  EXPECT_EQ(loop.metric("godwit_io_busy_seconds_total", "0"), before + work.count());
}

// Checks that every client is served within `turns` turns, however long each client takes and
// however much the others send.
void expect_turns_for_all(std::size_t client_count, std::size_t turns) {
  BrokerLoop loop;
  std::deque<LoopClient> clients;
  for (std::size_t i = 0; i < client_count; ++i) {
    clients.emplace_back(loop, "c" + std::to_string(i));
  }
  loop.clock.advance_by_each_look(std::chrono::milliseconds(25));
  for (std::size_t turn = 0; turn < turns; ++turn) {
    for (LoopClient& client : clients) {
      client.send(testkit::bytes({0xC0, 0x00}));
    }
    loop.turn();
  }
  loop.clock.advance_by_each_look({});
  for (LoopClient& client : clients) {
    EXPECT_TRUE(client.has_received());
  }
}

// A turn serves eight clients.
TEST(IoThread, every_client_has_its_turn) { expect_turns_for_all(50, 7); }

// This also holds when more sockets are ready than one wait reports.
TEST(IoThread, every_one_of_very_many_clients_has_its_turn) { expect_turns_for_all(384, 96); }

// The machine was paused, and the packets that the clients have sent since lie in their sockets.
TEST(IoThread, nobody_is_late_because_the_process_stood_still) {
  BrokerLoop loop;
  std::deque<LoopClient> clients;
  for (std::size_t i = 0; i < Poller::kEventsMax + 50; ++i) {
    clients.emplace_back(loop, "c" + std::to_string(i), 0,
                         testkit::ConnectSpec{.keep_alive_seconds = 10});
  }
  for (LoopClient& client : clients) {
    client.peer().send(testkit::bytes({0xC0, 0x00}));
  }
  loop.clock.advance(std::chrono::seconds(20));
  for (LoopClient& client : clients) {
    client.expect(PacketType::kPingresp);
  }
  // A client that sends nothing does time out.
  loop.clock.advance(std::chrono::seconds(15));
  loop.turn();
  loop.clock.advance(std::chrono::milliseconds(1'100));
  for (LoopClient& client : clients) {
    client.expect(PacketType::kDisconnect);
  }
}

// If many requests wait, the old client's request is answered after its successor's
// (AuthenticationPool).
TEST(IoThread, a_client_that_has_given_up_waiting_takes_nothing_from_the_next) {
  BrokerLoop loop;
  loop.authentication.hold = true;
  {
    Peer gone = loop.connect();
    gone.send(testkit::connect_bytes("same", {}));
    for (int turn = 0; turn < 5; ++turn) {
      loop.turn();
    }
  }
  loop.authentication.hold = false;
  LoopClient next(loop, "same");
  loop.authentication.answer_all();
  EXPECT_TRUE(loop.run_until([&] { return loop.sockets() == 1; }));
  next.send(testkit::bytes({0xC0, 0x00}));
  next.expect(PacketType::kPingresp);
}

TEST(IoThread, the_login_of_a_client_that_hangs_up_is_withdrawn) {
  const std::function<void(Peer&)> endings[] = {[](Peer& peer) { peer.close(); },
                                                [](Peer& peer) { peer.reset(); },
                                                [](Peer& peer) {
                                                  peer.send(testkit::bytes({0xE0, 0x00}));
                                                  peer.close();
                                                }};
  for (const auto& hang_up : endings) {
    BrokerLoop loop;
    loop.authentication.hold = true;
    Peer peer = loop.connect();
    peer.send(testkit::connect_bytes("c", {}));
    ASSERT_TRUE(loop.run_until([&] { return loop.authentication.waiting() == 1; }));
    hang_up(peer);
    EXPECT_TRUE(loop.run_until([&] { return loop.sockets() == 0; }));
    EXPECT_EQ(loop.authentication.waiting(), 0U);
  }
}

TEST(IoThread, a_client_that_publishes_and_closes_during_its_login_is_served) {
  BrokerLoop loop;
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("t");
  loop.authentication.hold = true;
  Peer peer = loop.connect();
  peer.send(testkit::connect_bytes("c", {}));
  ASSERT_TRUE(loop.run_until([&] { return loop.authentication.waiting() == 1; }));
  peer.send(publish_bytes("t", "one"));
  peer.shutdown_write();
  for (int turn = 0; turn < 5; ++turn) {
    loop.turn();
  }
  loop.authentication.answer_all();
  EXPECT_EQ(subscriber.expect_publish(), "one");
}

TEST(IoThread, a_client_that_has_sent_more_and_closed_does_not_wait_for_ever) {
  BrokerLoop loop;
  loop.authentication.hold = true;
  Peer stays = loop.connect();
  Peer leaves = loop.connect();
  for (Peer* peer : {&stays, &leaves}) {
    peer->send(testkit::connect_bytes("c", {}));
    peer->send(subscribe_bytes("t"));
  }
  ASSERT_TRUE(loop.run_until([&] { return loop.authentication.waiting() == 2; }));
  leaves.close();
  EXPECT_TRUE(loop.run_until([&] {
    loop.clock.advance(std::chrono::seconds(1));
    return loop.sockets() == 1;
  }));
  EXPECT_EQ(loop.authentication.waiting(), 1U);
}

TEST(IoThread, packets_may_come_byte_by_byte) {
  BrokerLoop loop;
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("t");
  LoopClient publisher(loop, loop.connect());
  Bytes bytes = testkit::connect_bytes("p", {});
  append(bytes, publish_bytes("t", "one"));
  append(bytes, testkit::bytes({0xC0, 0x00}));
  append(bytes, publish_bytes("t", std::string(300, 'x')));
  for (const std::byte& byte : bytes) {
    publisher.send({&byte, 1});
    loop.turn();
  }
  publisher.expect(PacketType::kConnack);
  publisher.expect(PacketType::kPingresp);
  EXPECT_EQ(subscriber.expect_publish(), "one");
  EXPECT_EQ(subscriber.expect_publish(), std::string(300, 'x'));
}

TEST(IoThread, many_packets_in_one_read_are_answered_with_one_send) {
  BrokerLoop loop;
  LoopClient client(loop, "c");
  const std::int64_t flushes = loop.metric("godwit_network_flushes_total");
  Bytes pings;
  for (int i = 0; i < 100; ++i) {
    append(pings, testkit::bytes({0xC0, 0x00}));
  }
  client.send(pings);
  for (int i = 0; i < 100; ++i) {
    client.expect(PacketType::kPingresp);
  }
  EXPECT_EQ(loop.metric("godwit_network_flushes_total"), flushes + 1);
}

TEST(IoThread, packets_longer_than_the_read_buffer_arrive_whole) {
  LoopOptions options;
  options.read_buffer_bytes = 4'096;
  options.limits.codec.maximum_packet_size = 8U << 20U;
  options.limits.write_buffer_max = 16U << 20U;
  BrokerLoop loop(options);
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("t");
  LoopClient publisher(loop, "p");
  for (const std::size_t size : {4'000UL, 4'096UL, 5'000UL, 100'000UL, 4 * kMiB, 10UL}) {
    const std::string payload = patterned_text(size);
    Bytes packets = publish_bytes("t", payload);
    // Another packet follows in the same stream.
    append(packets, publish_bytes("t", "next"));
    publisher.send(packets);
    EXPECT_EQ(subscriber.expect_publish(), payload) << size;
    EXPECT_EQ(subscriber.expect_publish(), "next") << size;
  }
}

// Returns the bytes that the process has allocated and not freed.
std::size_t heap_bytes_in_use() {
  if (__sanitizer_get_current_allocated_bytes != nullptr) {
    return __sanitizer_get_current_allocated_bytes();
  }
  const auto heap = mallinfo2();
  return heap.uordblks + heap.hblkhd;
}

// The bytes of an unfinished packet are copied whenever their buffer is replaced by a larger one.
TEST(IoThread, a_long_packet_in_small_pieces_costs_linear_work) {
  constexpr std::size_t kPieceBytes = 1'024;
  LoopOptions options;
  options.limits.codec.maximum_packet_size = 32U << 20U;
  BrokerLoop loop(options);
  LoopClient publisher(loop, "p");
  const Bytes packet = publish_bytes("t", patterned_text(4 * kMiB));
  std::size_t copied = 0;
  std::size_t in_use = heap_bytes_in_use();
  for (std::size_t at = 0; at < packet.size(); at += kPieceBytes) {
    publisher.send(ByteView(packet).subspan(at, std::min(kPieceBytes, packet.size() - at)));
    loop.turn();
    const std::size_t before = std::exchange(in_use, heap_bytes_in_use());
    copied += in_use > before ? at : 0;
  }
  publisher.send(testkit::bytes({0xC0, 0x00}));
  publisher.expect(PacketType::kPingresp);
  EXPECT_GT(copied, 0U);
  // A buffer that grows by a third copies the packet up to four times. One that grows by a piece
  // copies it 2,000 times, and one that grows by 64 KiB 32 times.
  EXPECT_LT(copied, 16 * packet.size());
}

TEST(IoThread, a_slow_reader_gets_everything_in_order_after_short_sends) {
  LoopOptions options;
  options.limits.write_buffer_max = 8 * kMiB;
  BrokerLoop loop(options);
  LoopClient subscriber(loop, loop.connect(0, nullptr, 8'192));
  subscriber.send(testkit::connect_bytes("s", {}));
  subscriber.expect(PacketType::kConnack);
  subscriber.subscribe("t");
  LoopClient publisher(loop, "p");
  constexpr int kMessages = 200;
  for (int i = 0; i < kMessages; ++i) {
    publisher.publish("t", std::to_string(i) + std::string(5'000, 'x'));
  }
  EXPECT_TRUE(loop.run_until([&] { return loop.metric("godwit_network_short_sends_total") > 0; }));
  for (int i = 0; i < kMessages; ++i) {
    EXPECT_EQ(subscriber.expect_publish(), std::to_string(i) + std::string(5'000, 'x'));
  }
  EXPECT_TRUE(loop.run_until([&] { return loop.metric("godwit_outbox_bytes") == 0; }));
}

TEST(IoThread, much_output_is_flushed_before_more_input_is_read) {
  LoopOptions options;
  options.limits.write_buffer_max = 64 * kMiB;
  BrokerLoop loop(options);
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("t");
  std::vector<LoopClient> publishers;
  for (int i = 0; i < 3; ++i) {
    publishers.emplace_back(loop, "p" + std::to_string(i));
  }
  const std::int64_t flushes = loop.metric("godwit_network_flushes_total");
  // One turn has three reads, and each is large enough for a flush.
  const Bytes packet = publish_bytes("t", std::string(400'000, 'x'));
  for (LoopClient& publisher : publishers) {
    static_cast<void>(publisher.peer().send_some(packet));
  }
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(subscriber.expect_publish().size(), 400'000U);
  }
  EXPECT_GE(loop.metric("godwit_network_flushes_total"), flushes + 3);
}

TEST(IoThread, input_waits_for_authentication_and_is_not_lost) {
  BrokerLoop loop;
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("t");
  loop.authentication.hold = true;
  LoopClient client(loop, loop.connect());
  Bytes bytes = testkit::connect_bytes("p", {});
  append(bytes, publish_bytes("t", "early"));
  client.send(bytes);
  for (int i = 0; i < 5; ++i) {
    loop.turn();
  }
  // This further input is not even read.
  client.send(publish_bytes("t", "late"));
  for (int i = 0; i < 5; ++i) {
    loop.turn();
  }
  EXPECT_FALSE(client.has_received());
  EXPECT_FALSE(subscriber.has_received());

  loop.authentication.answer_all();
  client.expect(PacketType::kConnack);
  EXPECT_EQ(subscriber.expect_publish(), "early");
  EXPECT_EQ(subscriber.expect_publish(), "late");
}

TEST(IoThread, publishes_of_the_broker_itself_reach_subscribers) {
  BrokerLoop loop;
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("$SYS/#");
  loop.thread(0).mailbox().post_always(
      InternalPublishes{{"$SYS/broker/uptime", "1"}, {"$SYS/broker/clients", "2"}});
  EXPECT_EQ(subscriber.expect_publish(), "1");
  EXPECT_EQ(subscriber.expect_publish(), "2");
}

TEST(IoThread, deadlines_fire_without_any_input) {
  BrokerLoop loop;
  LoopClient silent(loop, loop.connect());
  EXPECT_TRUE(loop.run_until([&] { return loop.sockets() == 1; }));
  // The turn is late by less than a second; otherwise the process would count as paused.
  loop.clock.advance(std::chrono::milliseconds(5'500));
  EXPECT_TRUE(silent.closed_by_broker());
}

}  // namespace
}  // namespace godwit::net::test
