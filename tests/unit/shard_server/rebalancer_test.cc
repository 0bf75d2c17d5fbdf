#include "broker/shard_server/members/rebalancer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <random>
#include <vector>

namespace godwit::shard_server {
namespace {

using std::chrono::seconds;
using testing::Each;

// Each node sees the counts of two seconds ago, and its clients are away for one second.
class Rebalances : public testing::Test {
 protected:
  static constexpr Duration kTick = std::chrono::milliseconds(100);
  // Returns the node at which a client connects that has left `from` with this reference.
  using Landing = std::function<std::size_t(std::size_t from, const std::string& reference)>;

  void begin(const std::vector<std::uint64_t>& clients, std::uint32_t rate) {
    clients_ = clients;
    nodes_.resize(clients.size());
    views_.assign(20, statuses());
    nodes_.back().order({7, rate}, now_);
  }

  [[nodiscard]] std::vector<records::NodeStatus> statuses() const {
    std::vector<records::NodeStatus> all;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      all.push_back({.node = NodeId(node + 1), .clients = clients_[node]});
      all.back().rebalancing = nodes_[node].status();
      all.back().rebalancing.client_address = std::to_string(node);
    }
    return all;
  }

  void tick(const Landing& landing) {
    now_ += kTick;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      const auto move = nodes_[node].look(views_.front(), NodeId(node + 1), now_);
      for (std::uint32_t left = move ? move->count : 0; left > 0; --left) {
        --clients_[node];
        ++moved_;
        away_.emplace_back(now_ + seconds(1), landing(node, move->server_reference));
      }
    }
    for (; !away_.empty() && away_.front().first <= now_; away_.pop_front()) {
      ++clients_[away_.front().second];
    }
    views_.pop_front();
    views_.push_back(statuses());
  }

  // Returns how long it took until no node rebalances.
  Duration finish(const Landing& landing) {
    const Instant began = now_;
    while (std::ranges::any_of(nodes_, &Rebalancer::current) && now_ < began + seconds(3600)) {
      tick(landing);
    }
    return now_ - began;
  }

  static std::size_t follow(std::size_t /*from*/, const std::string& reference) {
    return std::stoul(reference);
  }

  Instant now_{std::chrono::hours(1)};
  std::vector<Rebalancer> nodes_;
  std::vector<std::uint64_t> clients_;
  std::deque<std::vector<records::NodeStatus>> views_;
  std::deque<std::pair<Instant, std::size_t>> away_;
  std::uint64_t moved_ = 0;
};

TEST_F(Rebalances, move_no_more_clients_than_needed_and_keep_the_rate) {
  begin({5'000, 4'000, 1'000, 0, 0}, 100);
  const Duration took = finish(follow);
  EXPECT_THAT(clients_, Each(2'000));
  EXPECT_EQ(moved_, 5'000U);
  EXPECT_THAT(took, testing::AllOf(testing::Gt(seconds(30)), testing::Lt(seconds(55))));
}

TEST_F(Rebalances, leave_numbers_alone_that_are_within_a_tenth) {
  begin({1'000, 1'100, 1'050}, 100);
  finish(follow);
  EXPECT_EQ(moved_, 0U);
}

TEST_F(Rebalances, take_more_rounds_if_clients_land_anywhere) {
  std::mt19937 random(1);
  begin({3'000, 3'000, 3'000, 0, 0}, 1'000);
  finish([&](std::size_t, const std::string&) { return random() % clients_.size(); });
  EXPECT_TRUE(is_balanced(std::ranges::min(clients_), std::ranges::max(clients_)))
      << testing::PrintToString(clients_);
}

TEST_F(Rebalances, end_if_clients_always_come_back) {
  begin({90, 0, 0}, 100);
  EXPECT_LT(finish([](std::size_t from, const std::string&) { return from; }), seconds(60));
  EXPECT_EQ(moved_, 120U);
}

TEST_F(Rebalances, send_no_client_to_a_node_that_has_gone) {
  begin({9'000, 0, 0}, 100);
  while (moved_ == 0) {
    tick(follow);
  }
  std::vector<records::NodeStatus> two = views_.front();
  two.pop_back();
  for (int left = 20; left > 0; --left) {
    now_ += kTick;
    EXPECT_EQ(nodes_[0].look(two, NodeId(1), now_).value().server_reference, "1");
  }
}

}  // namespace
}  // namespace godwit::shard_server
