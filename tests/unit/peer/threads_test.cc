// These tests run real streams on several threads of a node.
#include <gtest/gtest.h>

#include "cluster/peer/security/seats.h"
#include "tests/unit/peer/test_node.h"

namespace godwit::peer::test {
namespace {

Settings on_threads(std::uint64_t number, std::size_t threads) {
  Settings settings = settings_of(number);
  settings.threads = threads;
  return settings;
}

TEST(Seats, stay_while_they_are_held_and_fill_the_emptiest_thread) {
  Seats seats(2);
  const Members::One second{"b:1", NodeId(2), {}};
  const Seat held =
      seats.take_all({.all = {{"self:1", NodeId(9), {}}, {"a:1", NodeId(1), {}}, second}}, "self:1")
          .at("b:1");
  EXPECT_EQ(seats.thread_of(NodeId(1)), 0U);
  EXPECT_EQ(seats.thread_of(NodeId(2)), 1U);
  EXPECT_EQ(seats.thread_of(guest_at("b:1")), 1U);

  EXPECT_TRUE(seats.take_all({}, "self:1").empty());
  EXPECT_EQ(seats.take_all({.all = {second}}, "self:1").at("b:1"), held);
  const Seat third = seats.take("c:1");
  EXPECT_EQ(*third, 0U);
  EXPECT_EQ(*seats.take("d:1"), 0U);
}

TEST(PeerThreads, each_serve_their_nodes_in_both_directions_and_in_order) {
  constexpr std::size_t kCount = 1'000;
  TestNode hub(on_threads(1, 3));
  TestNode two(on_threads(2, 1));
  TestNode three(on_threads(3, 2));
  TestNode four(on_threads(4, 8));
  introduce({&hub, &two, &three, &four});
  for (std::size_t i = 0; i < kCount; ++i) {
    const auto stream = static_cast<StreamKind>(i % kStreams);
    for (TestNode* other : {&two, &three, &four}) {
      hub.send(other->id(), stream, std::to_string(i / kStreams));
      other->send(hub.id(), stream, std::to_string(i / kStreams));
    }
  }
  for (TestNode* node : {&hub, &two, &three, &four}) {
    node->wait_for_messages(node == &hub ? 3 * kCount : kCount);
    std::map<std::pair<NodeId, StreamKind>, std::size_t> next;
    for (const Message& message : node->messages()) {
      ASSERT_EQ(message.body, std::to_string(next[std::pair(message.from, message.stream)]++));
    }
  }
  using Names = std::set<std::string>;
  EXPECT_EQ(hub.threads_of(two.id()), Names{"peers-0"});
  EXPECT_EQ(hub.threads_of(three.id()), Names{"peers-1"});
  EXPECT_EQ(hub.threads_of(four.id()), Names{"peers-2"});
  EXPECT_EQ(two.threads_of(hub.id()), Names{"peers"});
  EXPECT_EQ(hub.metric("godwit_peers_up"), 3);
  hub.stop();
  EXPECT_EQ(hub.metric("godwit_peer_sends_total", "delivered") +
                hub.metric("godwit_peer_sends_total", "lost"),
            static_cast<std::int64_t>(3 * kCount));
}

TEST(PeerThreads, refuse_a_second_process_whichever_of_them_takes_its_calls) {
  TestNode hub(on_threads(1, 8));
  TestNode two(on_threads(2, 1));
  introduce({&hub, &two});
  Settings settings = on_threads(2, 1);
  settings.self.address = two.address();
  TestNode copy(settings);
  copy.connect({hub.member()});
  copy.wait_for_dial_refused(hub.address(), Refusal::kNodeTwice);
  copy.wait_for_failed_dial(5);
  EXPECT_TRUE(copy.processes(hub.id()).empty());
}

TEST(PeerThreads, stop_while_streams_move_between_them) {
  TestNode two(on_threads(2, 2));
  TestNode three(on_threads(3, 2));
  for (std::uint64_t number = 10; number < 20; ++number) {
    TestNode hub(on_threads(number, 4));
    hub.connect({two.member(), three.member()});
    two.connect({hub.member()});
    three.connect({hub.member()});
    two.wait_for_peer(hub.id());
    const SendToken token = hub.send(three.id(), StreamKind::kData, "x");
    hub.stop();
    EXPECT_NE(hub.wait_for_outcome(token), Outcome::kCount);
    two.wait_for_peer_gone(hub.id());
  }
}

}  // namespace
}  // namespace godwit::peer::test
