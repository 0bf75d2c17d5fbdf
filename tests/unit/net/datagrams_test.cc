// These tests cover plain UDP on an I/O thread: addresses, bounds, and when datagrams leave.
#include <gtest/gtest.h>

#include <fcntl.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>

#include <cstring>

#include "tests/unit/net/datagram_loop.h"

namespace godwit::net::test {
namespace {

// These tests listen on all addresses, so their thread gets a network that has only loopback.
class UdpWildcard : public testing::Test {
 protected:
  void SetUp() override {
    if (!outer_ || unshare(CLONE_NEWNET) != 0) {
      GTEST_SKIP() << "this user cannot make a network namespace";
    }
    ifreq loopback{};
    std::memcpy(loopback.ifr_name, "lo", 3);
    loopback.ifr_flags = IFF_UP;
    ASSERT_EQ(
        ioctl(os::Descriptor(::socket(AF_INET, SOCK_DGRAM, 0)).get(), SIOCSIFFLAGS, &loopback), 0);
  }
  void TearDown() override { setns(outer_.get(), CLONE_NEWNET); }

 private:
  const os::Descriptor outer_{::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)};
};

TEST_F(UdpWildcard, answers_from_the_address_that_was_asked) {
  DatagramLoop loop("0.0.0.0");
  for (const char* ip : {"127.0.0.1", "127.0.0.7"}) {
    UdpDevice device(loop, ip);
    device.send(ip);
    EXPECT_EQ(device.receive(), ip);
  }
}

TEST_F(UdpWildcard, serves_ipv6) {
  if (!UdpSocket::open("::1", 0)) {
    GTEST_SKIP() << "the machine has no IPv6";
  }
  for (const char* ip : {"::1", "::"}) {
    DatagramLoop loop(ip);
    UdpDevice device(loop, "::1");
    device.send("six");
    ASSERT_EQ(device.receive(), "six");
    EXPECT_TRUE(loop.port->facts_of(loop.senders[0]).address.starts_with("[::1]:"));
  }
}

TEST_F(UdpWildcard, serves_no_group) {
  EXPECT_FALSE(UdpSocket::open("224.0.1.187", 0));
  DatagramLoop loop("0.0.0.0");
  UdpDevice(loop, "127.255.255.255").send("all");
  EXPECT_TRUE(loop.drops("address", 1));
  EXPECT_TRUE(loop.senders.empty());
}

TEST(Udp, shares_no_port) {
  const DatagramLoop loop;
  const auto second =
      UdpSocket::open("127.0.0.1", static_cast<std::uint16_t>(std::stoi(loop.service)));
  ASSERT_FALSE(second);
  EXPECT_TRUE(second.error().taken);
}

TEST(Udp, drops_a_datagram_that_would_be_cut_off) {
  DatagramLoop loop;
  UdpDevice device(loop);
  device.send(std::string(kDatagramBytesMax + 1, 'a'));
  device.send(std::string(kDatagramBytesMax, 'b'));
  EXPECT_EQ(device.receive(), std::string(kDatagramBytesMax, 'b'));
  EXPECT_TRUE(loop.drops("too_large", 1));
}

TEST(Udp, keeps_the_order_over_several_batches) {
  DatagramLoop loop;
  UdpDevice device(loop);
  for (int i = 0; i < 100; ++i) {
    device.send(std::to_string(i));
  }
  for (int i = 0; i < 100; ++i) {
    ASSERT_EQ(device.receive(), std::to_string(i));
  }
}

TEST(Udp, a_datagram_that_cannot_be_sent_holds_up_no_other) {
  DatagramLoop loop;
  UdpDevice device(loop);
  device.send("here");
  ASSERT_EQ(device.receive(), "here");
  loop.port->send(loop.senders[0], Bytes(70'000));
  loop.port->send(loop.senders[0], as_bytes("next"));
  EXPECT_EQ(device.receive(), "next");
  EXPECT_TRUE(loop.drops("send_failed", 1));
}

TEST(Udp, bounds_the_queue_and_the_sends_of_a_turn) {
  DatagramLoop loop;
  UdpDevice device(loop);
  device.send("here");
  ASSERT_EQ(device.receive(), "here");
  const Bytes large(SendQueue::kBytesMax / 1'024);
  for (int i = 0; i < 1'024; ++i) {
    loop.port->send(loop.senders[0], large);
  }
  const std::int64_t dropped = loop.metric("godwit_udp_dropped_total", "send_queue");
  EXPECT_GT(dropped, 0);
  loop.turn();
  EXPECT_LE(loop.metric("godwit_udp_sent_total"), 1 + 512);
  EXPECT_TRUE(loop.counts("godwit_udp_sent_total", {}, 1 + 1'024 - dropped));
}

TEST(Udp, a_stalled_thread_neither_reads_nor_sends) {
  DatagramLoop loop("127.0.0.1", {.threads = 2, .mailbox_items_max = 1});
  UdpDevice device(loop);
  device.send("here");
  ASSERT_EQ(device.receive(), "here");
  LoopClient remote(loop, "r", 1);
  remote.subscribe("t");
  LoopClient publisher(loop, "p", 0);
  const std::int64_t before = loop.metric("godwit_mailbox_full_total");
  for (int i = 0; i < 1'000 && loop.metric("godwit_mailbox_full_total") == before; ++i) {
    static_cast<void>(publisher.peer().send_some(publish_bytes("t", "x")));
    loop.turn(0);
  }
  loop.port->send(loop.senders[0], as_bytes("answer"));
  device.send("request");
  loop.turn(0);
  EXPECT_EQ(loop.metric("godwit_udp_received_total"), 1);
  EXPECT_EQ(loop.metric("godwit_udp_sent_total"), 1);
  EXPECT_EQ(device.receive(), "answer");
  EXPECT_EQ(device.receive(), "request");
}

}  // namespace
}  // namespace godwit::net::test
