// The records and reports of earlier versions stay readable, and the encoding matches
// tests/data/golden/membership-1.txt. An encoding that changes gets a new file beside the old one.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <string>

#include "base/encoding/hex.h"
#include "cluster/membership/codec.h"
#include "tests/testkit/folders.h"
#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

std::map<std::string, std::string> golden() {
  std::ifstream file(testkit::data_path("golden/membership-1.txt"));
  std::map<std::string, std::string> samples;
  std::string name;
  std::string bytes;
  while (file >> name >> bytes) {
    samples[name] = bytes;
  }
  return samples;
}

std::map<std::string, Bytes> samples_of_today() {
  Report of_member = member(with_third_replaced(), kSecond).report;
  of_member.number = 7;
  of_member.reached = {NodeId(1), NodeId(4)};
  of_member.replicas = {Condition::kVotes, Condition::kLearns, Condition::kReceives};
  of_member.copied_bytes = 1'000;
  of_member.state = with_third_replaced();
  Report of_applicant = applicant(9).report;
  of_applicant.has_remains = true;
  Report of_lagging = member(founded(), kSecond).report;
  of_lagging.lagging = {raft::GroupId(1), raft::GroupId(2)};
  State grown = with_added(kFourth);
  grown.nodes.back().is_retiring = true;
  Report of_stopping = member(grown, kFourth).report;
  of_stopping.is_stopping = of_stopping.lacks_space = true;
  of_stopping.zone = "east";
  of_stopping.unsettled = {raft::GroupId(1)};
  of_stopping.removal = {NodeId(4), true};
  return {{"state_grown", encode(grown)},
          {"record_with_data", encode(Record{.has_data = true})},
          {"report_stopping", encode(of_stopping)},
          {"state_first", encode(founded())},
          {"state_replaced", encode(with_third_replaced())},
          {"record_empty", encode(Record())},
          {"record_pledged", encode(Record{.pledge = {1, disk(1)}})},
          {"record_founder", encode(Record{{1, disk(1)}, NodeId(1), founded()})},
          {"record_earlier_store", encode(Record{.node = NodeId(1), .state = founded({})})},
          {"report_member", encode(of_member)},
          {"report_lagging", encode(of_lagging)},
          {"report_applicant", encode(of_applicant)}};
}

// The bytes are unchanged, so the codec's own tests cover reading them.
TEST(MembershipGolden, states_records_and_reports_are_written_as_ever) {
  std::map<std::string, std::string> expected = golden();
  const std::map<std::string, Bytes> today = samples_of_today();
  EXPECT_EQ(today.size(), expected.size());
  for (const auto& [name, bytes] : today) {
    EXPECT_TRUE(expected[name] == to_hex(bytes)) << "today: " << name << " " << to_hex(bytes);
  }
}

}  // namespace
}  // namespace godwit::membership
