#include "cluster/membership/contacts/founding.h"

#include <gtest/gtest.h>

#include <utility>

#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

class Founding : public testing::Test {
 protected:
  [[nodiscard]] FoundingStep step(const Address& self) const { return found(self, peers_, kShape); }
  [[nodiscard]] bool rests(const Address& self) const {
    const FoundingStep next = step(self);
    return !next.pledge && !next.founded && !next.wait;
  }
  void pledge(const Address& place, const Foundation& to) { peers_[place].report.foundation = to; }
  void all_pledge() {
    for (const Address& place : {kFirst, kSecond, kThird}) {
      pledge(place, offer_);
    }
  }

  const Foundation offer_{1, disk(1)};
  Peers peers_{{kFirst, applicant(1)}, {kSecond, applicant(2)}, {kThird, applicant(3)}};
};

TEST_F(Founding, begins_with_an_offer_of_the_first_node_alone) {
  EXPECT_EQ(step(kFirst).pledge, offer_);
  EXPECT_FALSE(step(kFirst).founded);
  EXPECT_TRUE(rests(kSecond));
  EXPECT_TRUE(rests(kThird));
}

TEST_F(Founding, is_forbidden_by_any_seed_unless_one_has_data) {
  all_pledge();
  peers_[kThird].report.forbids_founding = true;
  EXPECT_FALSE(step(kFirst).founded);
  EXPECT_EQ(step(kFirst).wait, (Wait{Obstacle::kFoundingForbidden, kThird}));
  peers_[kFirst].report.has_data = true;
  peers_[kFirst].report.founded_at = 70;
  EXPECT_EQ(step(kFirst).founded.value().founded_at, 0U);
}

TEST_F(Founding, stores_its_time_only_if_all_seeds_know_level_4) {
  all_pledge();
  peers_[kFirst].report.founded_at = 70;
  EXPECT_EQ(step(kFirst).founded.value().founded_at, 0U);
  for (auto& [place, peer] : peers_) {
    peer.report.known_level = kNewestLevel;
  }
  EXPECT_EQ(decode_state(encode(step(kFirst).founded.value()), kShape).value().founded_at, 70U);
}

TEST(Yielding, needs_a_storage_node_of_an_older_cluster_at_a_further_address) {
  State young = founded({1, disk(7)});
  young.founded_at = 70;
  Report other = member(with_added(kFourth), kFourth).report;
  EXPECT_TRUE(is_of_older_cluster(young, kFourth, other));
  EXPECT_FALSE(is_of_older_cluster(young, kThird, other));
  EXPECT_FALSE(is_of_older_cluster(young, kFourth, applicant(4).report));
  other.founded_at = 71;
  EXPECT_FALSE(is_of_older_cluster(young, kFourth, other));
  other.founded_at = 69;
  other.is_edge = true;
  EXPECT_FALSE(is_of_older_cluster(young, kFourth, other));
}

TEST(Yielding, follows_the_report_of_any_member) {
  Peers peers = members(founded());
  EXPECT_FALSE(yielding_of(founded(), peers));
  Report& report = peers[kSecond].report;
  report.older_cluster = kFourth;
  report = decode_report(encode(report), kShape).value();
  EXPECT_EQ(yielding_of(founded(), peers), (Wait{Obstacle::kOlderCluster, kFourth}));
}

TEST_F(Founding, needs_the_pledge_of_every_node) {
  pledge(kFirst, offer_);
  EXPECT_TRUE(rests(kFirst));
  EXPECT_EQ(step(kSecond).pledge, offer_);
  pledge(kSecond, offer_);
  EXPECT_TRUE(rests(kFirst));
  pledge(kThird, offer_);
  EXPECT_EQ(step(kFirst).founded, founded());
  EXPECT_TRUE(rests(kSecond));
  EXPECT_TRUE(rests(kThird));
}

TEST_F(Founding, begins_at_the_last_level_only_if_all_founders_know_it) {
  all_pledge();
  for (const Address& place : {kFirst, kSecond, kThird}) {
    EXPECT_EQ(step(kFirst).founded.value().level(), kFirstLevel);
    peers_[place].report.known_level = kNewestLevel;
  }
  EXPECT_EQ(step(kFirst).founded.value().level(), kNewestLevel);
}

TEST_F(Founding, with_data_has_the_last_level_only_if_the_store_has_it) {
  peers_[kSecond].report.has_data = true;
  peers_[kSecond].report.known_level = kNewestLevel;
  EXPECT_EQ(step(kSecond).founded.value().level(), kChangesLevel);
  peers_[kSecond].report.promised_level = kNewestLevel;
  EXPECT_EQ(step(kSecond).founded.value().level(), kNewestLevel);
}

// P-18: the node that does not report may have the data of a cluster.
TEST_F(Founding, never_takes_silence_for_consent) {
  for (const auto& [contact, obstacle] : {std::pair(Contact::kSilent, Obstacle::kSilent),
                                          std::pair(Contact::kRefuses, Obstacle::kRefuses),
                                          std::pair(Contact::kOutdated, Obstacle::kOutdated)}) {
    all_pledge();
    peers_[kThird] = {contact, {}};
    for (const Address& self : {kFirst, kSecond}) {
      EXPECT_EQ(step(self).wait, (Wait{obstacle, kThird}));
      EXPECT_FALSE(step(self).founded);
      EXPECT_FALSE(step(self).pledge);
    }
  }
}

TEST_F(Founding, does_not_happen_on_the_remains_of_a_store) {
  all_pledge();
  for (const Address& place : {kFirst, kSecond, kThird}) {
    peers_[place].report.has_remains = true;
    EXPECT_EQ(step(kFirst).wait, (Wait{Obstacle::kRemains, place}));
    EXPECT_FALSE(step(kFirst).founded);
    peers_[place].report.has_remains = false;
  }
}

TEST_F(Founding, outbids_the_pledges_to_a_former_disk_of_the_first_node) {
  pledge(kSecond, {4, disk(7)});
  pledge(kThird, {6, disk(8)});
  EXPECT_EQ(step(kFirst).pledge, (Foundation{7, disk(1)}));
}

TEST_F(Founding, outbids_a_pledge_with_its_own_ballot_and_another_founder) {
  all_pledge();
  pledge(kThird, {1, disk(7)});
  EXPECT_TRUE(rests(kThird));
  EXPECT_EQ(step(kFirst).pledge, (Foundation{2, disk(1)}));
  EXPECT_FALSE(step(kFirst).founded);
}

TEST_F(Founding, moves_a_pledge_only_to_a_higher_ballot) {
  pledge(kSecond, {5, disk(7)});
  pledge(kFirst, {4, disk(1)});
  EXPECT_TRUE(rests(kSecond));
  pledge(kFirst, {6, disk(1)});
  EXPECT_EQ(step(kSecond).pledge, (Foundation{6, disk(1)}));
}

TEST_F(Founding, follows_no_offer_but_that_of_the_first_node) {
  pledge(kThird, {9, disk(3)});
  EXPECT_TRUE(rests(kSecond));
}

TEST_F(Founding, is_left_to_the_seeds) {
  all_pledge();
  peers_[kFourth] = applicant(4);
  EXPECT_TRUE(rests(kFourth));
  EXPECT_EQ(step(kFirst).founded, founded());
}

TEST_F(Founding, is_left_to_a_seed_with_data_as_soon_as_the_others_are_empty) {
  all_pledge();
  peers_[kSecond].report.has_data = true;
  EXPECT_TRUE(rests(kFirst));
  EXPECT_EQ(step(kSecond).founded.value().nodes,
            (std::vector{Node{NodeId(1), Place(2), disk(2), kSecond}}));
  peers_[kThird].report.has_data = true;
  EXPECT_EQ(step(kSecond).wait, (Wait{Obstacle::kHasData, kThird}));
  peers_[kThird] = {};
  EXPECT_EQ(step(kSecond).wait, (Wait{Obstacle::kSilent, kThird}));
}

}  // namespace
}  // namespace godwit::membership
