#include "broker/shard_server/peers/node_routes.h"

#include <gtest/gtest.h>
#include <algorithm>
#include <map>
#include <string>

#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

constexpr NodeId kFirst{1};
constexpr NodeId kSecond{2};

// A Side is one node of a pair. The other node reads what it writes.
struct Side {
  Side(NodeId its_node, NodeId its_partner, std::uint8_t number)
      : node(its_node), partner(its_partner), peer_sessions(process(number)) {
    peer_sessions.add(partner);
  }

  void write_to(Side& other) {
    std::vector<BatchTo> written;
    routes.answer_barriers(answers);
    peer_sessions.take(now += PeerSessions::kRetryInterval, written);
    for (BatchTo& one : written) {
      other.read(one.peer_batch);
    }
  }
  void change(const records::NodeRoute& change) { routes.change(change, node, answers); }
  void read(const records::PeerBatch& peer_batch) {
    if (peer_sessions.hear(partner, peer_batch, now).opens) {
      routes.meet(partner);
    }
    if (peer_batch.node_routes.version > 0) {
      routes.hear(partner, peer_batch.node_routes, answers);
    }
    routes.known(partner, peer_batch.knows_version);
  }
  // The node's fronts confirm the routes that they were told, and count them.
  void read_answers() {
    for (const Answers::One& one : std::exchange(answers.all, {})) {
      if (const auto* told = std::get_if<records::RoutesTold>(&one.answer)) {
        routes.heard(std::get<NodeId>(told->of), *told);
      } else if (const auto* route = std::get_if<records::NodeRouteTold>(&one.answer)) {
        by_generation[route->generation] += route->route.add ? 1 : -1;
      } else if (const auto* swept = std::get_if<records::RoutesSwept>(&one.answer)) {
        by_generation.erase(by_generation.lower_bound(std::max(swept->first, 1U)),
                            by_generation.lower_bound(swept->generation));
      } else {
        ++done;
      }
    }
    known = 0;
    for (const auto& [generation, count] : by_generation) {
      known += count;
    }
  }

  NodeId node;
  NodeId partner;
  Instant now{};
  PeerSessions peer_sessions;
  NodeRoutes routes{process(static_cast<std::uint8_t>(node.value())), 2, peer_sessions};
  Answers answers;
  std::map<std::uint32_t, int> by_generation;  // Shared groups are at 0, once for each front.
  int known = 0;                               // Number of routes of all generations.
  int done = 0;                                // Number of completed barriers.
};

class NodeRoutesTest : public testing::Test {
 protected:
  void exchange(int times = 4) {
    while (times-- > 0) {
      here_.write_to(there_);
      there_.read_answers();
      there_.write_to(here_);
      here_.read_answers();
    }
  }

  Side here_{kFirst, kSecond, 1};
  Side there_{kSecond, kFirst, 2};
};

TEST_F(NodeRoutesTest, tells_others_what_is_subscribed_to_first_and_no_more) {
  here_.change({.filter = "a"});
  exchange();
  EXPECT_EQ(there_.known, 1);
  here_.change({.filter = "a"});
  here_.change({.filter = "b", .takes_all = true});
  exchange();
  EXPECT_EQ(there_.known, 2);
  here_.change({.filter = "a", .add = false});
  exchange();
  EXPECT_EQ(there_.known, 2);
  here_.change({.filter = "a", .add = false});
  exchange();
  EXPECT_EQ(there_.known, 1);
}

TEST_F(NodeRoutesTest, are_done_when_every_front_over_there_knows_them) {
  exchange();
  here_.change({.filter = "a"});
  here_.routes.wait({});
  here_.write_to(there_);
  there_.write_to(here_);
  here_.write_to(there_);
  here_.read_answers();
  EXPECT_EQ(here_.done, 0);  // The remote fronts have not confirmed the route yet.
  exchange();
  EXPECT_EQ(here_.done, 1);
}

TEST_F(NodeRoutesTest, wait_for_nobody_who_does_not_answer) {
  exchange();
  here_.peer_sessions.lost(kSecond);
  here_.change({.filter = "a"});
  here_.routes.wait({});
  here_.routes.answer_barriers(here_.answers);
  here_.read_answers();
  EXPECT_EQ(here_.done, 1);
  exchange();
  EXPECT_EQ(there_.known, 1);  // The node gets all routes when it is back.
}

TEST_F(NodeRoutesTest, begin_anew_after_a_loss) {
  here_.change({.filter = "a"});
  here_.change({.filter = "b"});
  exchange();
  here_.peer_sessions.lost(kSecond);
  here_.change({.filter = "a", .add = false});
  exchange();
  EXPECT_EQ(there_.known, 1);
}

TEST_F(NodeRoutesTest, of_a_former_member_leave_every_front) {
  here_.change({.filter = "a"});
  exchange();
  here_.change({.filter = "b"});
  here_.write_to(there_);  // The fronts confirm this route only after the removal.
  there_.peer_sessions.remove(kFirst);
  there_.routes.forget(kFirst, there_.answers);
  there_.read_answers();
  EXPECT_EQ(there_.known, 0);
  EXPECT_TRUE(there_.peer_sessions.partners().empty());
}

class ManyNodeRoutes : public NodeRoutesTest {
 protected:
  static constexpr int kSlices = 3;
  static constexpr int kMany = kSlices * static_cast<int>(NodeRoutes::kSliceRoutesMax);

  ManyNodeRoutes() {
    for (int i = 0; i < kMany; ++i) {
      change(i, true);
    }
  }
  void change(int number, bool add) {
    here_.change({.filter = std::to_string(number), .add = add});
  }
  void expect_equal() {
    EXPECT_FALSE(there_.routes.differ({.node = kFirst,
                                       .routes_version = here_.routes.version(),
                                       .routes_digest = here_.routes.digest()}));
    EXPECT_TRUE(there_.routes.differ({.node = kFirst,
                                      .routes_version = here_.routes.version(),
                                      .routes_digest = here_.routes.digest() + 1}));
  }
};

TEST_F(ManyNodeRoutes, are_told_in_slices) {
  exchange(2);
  EXPECT_GT(there_.known, 0);
  EXPECT_LE(there_.known, kMany / 2);
  here_.routes.wait({});
  exchange(2);
  EXPECT_EQ(here_.done, 0);
  exchange(2 * kSlices);
  EXPECT_EQ(here_.done, 1);
  EXPECT_EQ(there_.known, kMany);
  expect_equal();
}

// A front's confirmation of routes from an earlier peer session is ignored.
TEST_F(ManyNodeRoutes, are_told_on_though_a_front_answers_late) {
  exchange(3 * kSlices);
  change(kMany, true);
  here_.write_to(there_);
  here_.peer_sessions.lost(kSecond);
  for (int peer_batch = 0; peer_batch < 3; ++peer_batch) {
    here_.write_to(there_);
    there_.write_to(here_);
  }
  here_.routes.wait({});
  exchange(3 * kSlices);
  EXPECT_EQ(here_.done, 1);
  expect_equal();
}

TEST_F(ManyNodeRoutes, may_change_meanwhile) {
  int next = 0;
  for (int round = 0; round < 3 * kSlices; ++round) {
    exchange(1);
    for (int i = 0; i < 50; ++i, next += 97) {
      change(next % kMany, false);
      change(kMany + next, true);
    }
  }
  exchange(2 * kSlices);
  EXPECT_EQ(there_.known, kMany);
  expect_equal();
}

TEST_F(ManyNodeRoutes, neither_vanish_nor_pile_up_while_resends_are_interrupted) {
  exchange(3 * kSlices);
  for (int resend = 0; resend < 2 * kSlices; ++resend) {
    here_.peer_sessions.lost(kSecond);
    change(resend, false);
    exchange(3);
    EXPECT_GT(there_.known, kMany);
    EXPECT_LT(there_.known, 2 * kMany);
  }
  exchange(3 * kSlices);
  EXPECT_EQ(there_.known, kMany - 2 * kSlices);
  expect_equal();
}

TEST_F(ManyNodeRoutes, of_shared_groups_are_news_only_where_they_differ) {
  for (const char* filter : {"$share/a/t", "$share/b/t"}) {
    here_.change({.filter = filter});
    here_.change({.tenant = TenantId(1), .filter = filter});  // This is in the last slice.
  }
  exchange(4 * kSlices);
  here_.peer_sessions.lost(kSecond);
  here_.change({.filter = "$share/a/t", .add = false});
  here_.change({.tenant = TenantId(1), .filter = "$share/b/t", .add = false});
  exchange(3);
  EXPECT_EQ(there_.by_generation[0], 2 * 3);
  exchange(4 * kSlices);
  EXPECT_EQ(there_.by_generation[0], 2 * 2);
  expect_equal();
}

TEST_F(NodeRoutesTest, are_compared_with_what_their_node_says) {
  here_.change({.filter = "a"});
  here_.change({.filter = "b"});
  here_.change({.filter = "a", .add = false});
  exchange();
  const records::NodeStatus status{.node = kFirst,
                                   .routes_version = here_.routes.version(),
                                   .routes_digest = here_.routes.digest()};
  EXPECT_FALSE(there_.routes.differ(status));
  const auto tell = [&](std::uint64_t version, std::string filter) {
    there_.routes.hear(
        kFirst, records::NodeRoutes{version, {{true, true, {{.filter = std::move(filter)}}}}, {}},
        there_.answers);
  };
  tell(status.routes_version, "a");
  EXPECT_TRUE(there_.routes.differ(status));
  tell(status.routes_version - 1, "a");  // The change is still in flight.
  EXPECT_FALSE(there_.routes.differ(status));
  tell(status.routes_version, "b");
  EXPECT_FALSE(there_.routes.differ(status));
}

// --- the limit on bytes in flight ----------------------------------------------------------------

TEST_F(NodeRoutesTest, messages_go_while_there_is_room) {
  const std::string message(std::size_t{1} << 20U, 'x');
  EXPECT_FALSE(here_.peer_sessions.bring(kSecond, message));  // The peer does not read.
  exchange();
  std::size_t brought = 0;
  while (here_.peer_sessions.bring(kSecond, message)) {
    ++brought;
  }
  EXPECT_EQ(brought, PeerSessions::kUnreadBytesMax / message.size());
  std::vector<BatchTo> written;
  here_.peer_sessions.take(here_.now, written);
  EXPECT_FALSE(here_.peer_sessions.bring(kSecond, message));  // The peer batch is in flight.
  for (BatchTo& one : written) {
    there_.read(one.peer_batch);
  }
  there_.write_to(here_);  // The acknowledgement alone is reason enough for a peer batch.
  EXPECT_TRUE(here_.peer_sessions.bring(kSecond, message));
}

}  // namespace
}  // namespace godwit::shard_server
