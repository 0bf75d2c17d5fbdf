// These tests play a target against the outflow, as an attempt with one message at a time does.
#include <gmock/gmock.h>

#include <functional>
#include <random>
#include <set>

#include "broker/connector/session/outflow.h"

namespace godwit::connector {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class Inquiries : public testing::Test, private Clock {
 public:
  using Takes = std::function<bool(std::uint64_t)>;

  void give(std::uint64_t count) {
    for (; count > 0; --count) {
      out.add({.topic = mqtt::TopicName::from_checked("t"), .qos = mqtt::Qos::kAtLeastOnce}, "life",
              {++given_});
    }
  }
  // Makes attempts until no message is left, or so many have failed. Returns the failures.
  int carry(const Takes& takes, int attempts, bool is_clear = false) {
    int failures = 0;
    while (const Outgoing* message = failures < attempts ? out.next() : nullptr) {
      ++requests;
      if (takes(message->sequence)) {
        taken.push_back(message->sequence);
        out.delivered(*message);
      } else if (out.refused(*message, {"no", is_clear}) == Sequel::kStop) {
        out.interrupt();
        time += std::chrono::seconds(1);
        ++failures;
      }
    }
    return failures;
  }
  [[nodiscard]] std::vector<std::uint64_t> dead() {
    std::vector<std::uint64_t> all;
    for (std::uint64_t ticket = 1; ticket <= given_; ++ticket) {
      if (out.window().at(ticket).fate == Window::Fate::kRejecting) {
        all.push_back(ticket);
      }
    }
    return all;
  }

  Instant time{std::chrono::seconds(1'000)};
  Definition definition{.name = "c", .kind = Kind::kWebhook, .tries_max = 3};
  Tally tally;
  const Routes routes{definition};
  const mqtt::CodecLimits limits{};
  const Shaper shaper{definition, routes, nullptr, limits};
  const std::function<std::uint64_t()> wall_clock = [] { return std::uint64_t{5}; };
  Outflow out{{definition, routes, shaper, tally, *this, wall_clock}};
  std::vector<std::uint64_t> taken;
  int requests = 0;

 private:
  [[nodiscard]] Instant now() const override { return time; }

  std::uint64_t given_ = 0;
};

TEST_F(Inquiries, TheNextMessageIsTheWitnessAndArrivesOnce) {
  give(4);
  EXPECT_EQ(carry([](auto number) { return number != 2; }, 100), 2);
  EXPECT_THAT(taken, ElementsAre(1, 3, 4));
  EXPECT_THAT(dead(), ElementsAre(2));
}

TEST_F(Inquiries, OnlyTheFirstBadMessageCostsPauses) {
  give(1'001);
  EXPECT_EQ(carry([](auto number) { return number % 100 != 0; }, 100), 2);
  EXPECT_EQ(taken.size(), 991);
  EXPECT_EQ(dead().size(), 10);
}

TEST_F(Inquiries, FewTriesGetPastALongRun) {
  give(1'000);
  EXPECT_EQ(carry([](auto number) { return number == 1'000; }, 100), 2);
  EXPECT_EQ(dead().size(), 999);
  EXPECT_LE(requests, 3 * 999 + 40);
}

TEST_F(Inquiries, ATargetThatRefusesEverythingMakesNoLetter) {
  give(2'000);
  carry([](auto) { return false; }, 200);
  EXPECT_THAT(dead(), IsEmpty());
  EXPECT_LE(requests, 200 * 13);
  carry([](auto) { return true; }, 1);
  EXPECT_TRUE(std::ranges::is_sorted(taken));
  EXPECT_EQ(taken.size(), 2'000);
}

TEST_F(Inquiries, AnOutageRightAfterAFarWitnessCostsOneMessage) {
  give(2'000);
  carry([this](auto number) { return number == 2'000 && taken.empty(); }, 50);
  EXPECT_THAT(dead(), ElementsAre(1));
}

TEST_F(Inquiries, ClearRefusalsInARowNeedAWitnessToo) {
  give(100);
  carry([](auto) { return false; }, 50, true);
  EXPECT_EQ(dead().size(), Outflow::kBelievedMax);
}

TEST_F(Inquiries, WithoutALimitOfTriesNothingOvertakes) {
  definition.tries_max = 0;
  give(3);
  carry([](auto number) { return number != 1; }, 50);
  EXPECT_THAT(taken, IsEmpty());
  EXPECT_EQ(out.skip(1), 1);
  carry([](auto number) { return number != 1; }, 1);
  EXPECT_THAT(taken, ElementsAre(2, 3));
}

TEST_F(Inquiries, AWitnessComesAgainAfterAnOutage) {
  give(3);
  carry([this](auto) { return requests > 3; }, 100);
  EXPECT_THAT(taken, ElementsAre(2, 1, 2, 3));
  EXPECT_THAT(dead(), IsEmpty());
}

// Outages begin and end at any request. The last copies are in order, and nothing is lost.
TEST_F(Inquiries, AFlappingTargetKeepsTheOrderOfTheLastCopies) {
  std::minstd_rand chance(7);  // NOLINT(cert-msc*): the test must repeat.
  bool is_up = true;
  give(5'001);
  carry(
      [&](auto number) {
        is_up = is_up != (chance() % (is_up ? 40 : 10) == 0);
        return is_up && number % 50 != 0;
      },
      100'000);
  std::vector<std::uint64_t> last_copies;
  std::set<std::uint64_t> seen;
  std::copy_if(taken.rbegin(), taken.rend(), std::back_inserter(last_copies),
               [&](auto number) { return seen.insert(number).second; });
  EXPECT_TRUE(std::is_sorted(last_copies.rbegin(), last_copies.rend()));
  std::ranges::copy(dead(), std::inserter(seen, seen.end()));
  EXPECT_EQ(seen.size(), 5'001);
  EXPECT_LT(dead().size(), 150);
}

}  // namespace
}  // namespace godwit::connector
