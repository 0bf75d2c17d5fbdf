#include "cluster/membership/codec.h"

#include <gtest/gtest.h>

#include <functional>

#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

constexpr std::uint64_t kHuge = UINT64_MAX;

Report full_report() {
  Report report = member(with_third_replaced(), kThird).report;
  report.number = 7;
  report.reached = {NodeId(1), NodeId(2)};
  report.replicas = {Condition::kLearns, Condition::kReceives, Condition::kMissing};
  report.lagging = {raft::GroupId(1), raft::GroupId(2)};
  report.unsettled = {raft::GroupId(2)};
  report.removal = {NodeId(2), true};
  report.zone = "east";
  report.known_level = kNewestLevel + 1;
  report.promised_level = kNewestLevel;
  report.is_stopping = report.lacks_space = report.needs_level = true;
  report.copied_bytes = std::uint64_t{1} << 40U;
  report.state = with_third_replaced();
  return report;
}

// A state is refused wherever it appears.
bool refuses_state(const std::function<void(State&)>& change) {
  State state = founded();
  change(state);
  Report report = full_report();
  report.state = state;
  report.version = state.version;
  report.foundation = state.foundation;
  return !decode_state(encode(state), kShape) &&
         !decode_record(encode(Record{.node = NodeId(1), .state = state}), kShape) &&
         !decode_report(encode(report), kShape);
}

bool refuses_report(const std::function<void(Report&)>& change) {
  Report report = full_report();
  change(report);
  return !decode_report(encode(report), kShape);
}

TEST(MembershipCodec, keeps_a_level_that_it_knows_and_refuses_any_other) {
  const Record record{
      .node = NodeId(1), .state = with_level_raised(), .promised_level = kNewestLevel};
  EXPECT_EQ(decode_record(encode(record), kShape), record);
  EXPECT_TRUE(refuses_state([](State& state) { state.stored_level = kChangesLevel; }));
  EXPECT_TRUE(refuses_state([](State& state) { state.stored_level = kNewestLevel + 1; }));
}

TEST(MembershipCodec, reads_what_it_has_written) {
  for (const State& state : {founded(), founded({}), with_third_replaced(), with_added(kFourth)}) {
    EXPECT_EQ(decode_state(encode(state), kShape), state);
  }
  for (const Record& record : {Record(), Record{.has_data = true}, Record{.pledge = {3, disk(1)}},
                               Record{{1, disk(1)}, NodeId(3), with_third_replaced()}}) {
    EXPECT_EQ(decode_record(encode(record), kShape), record);
  }
  Report with_remains = applicant(9, {3, disk(1)}).report;
  with_remains.has_remains = true;
  for (const Report& report : {full_report(), with_remains}) {
    EXPECT_EQ(decode_report(encode(report), kShape), report);
  }
}

TEST(MembershipCodec, skips_the_fields_of_later_versions) {
  Bytes bytes = encode(founded());
  append(bytes, as_bytes("\xa2\x06\x02hi"));  // Field 100.
  EXPECT_EQ(decode_state(bytes, kShape), founded());
}

TEST(MembershipCodec, refuses_garbage_and_every_beginning_of_a_state) {
  for (const Bytes& bytes : {Bytes(), Bytes(100, std::byte{0xff}), Bytes(std::size_t{2} << 20U)}) {
    EXPECT_FALSE(decode_state(bytes, kShape));
    EXPECT_FALSE(decode_record(bytes, kShape));
    EXPECT_FALSE(decode_report(bytes, kShape));
  }
  const Bytes whole = encode(founded());
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(decode_state(ByteView(whole).first(size), kShape)) << size;
  }
}

TEST(MembershipCodec, refuses_a_state_of_another_shape) {
  EXPECT_FALSE(refuses_state([](State& /*state*/) {}));
  EXPECT_TRUE(refuses_state([](State& state) { state.placement.pop_back(); }));
  EXPECT_TRUE(refuses_state([](State& state) { state.placement.push_back(state.placement[0]); }));
  EXPECT_FALSE(decode_state(encode(founded()), {{kFirst, kFirst, kThird}, kShape.groups}));
  EXPECT_FALSE(decode_state(encode(founded()), {{kFirst, kSecond}, kShape.groups}));
}

TEST(MembershipCodec, refuses_a_state_with_impossible_numbers) {
  EXPECT_TRUE(refuses_state([](State& state) { state.version = 0; }));
  EXPECT_TRUE(refuses_state([](State& state) { state.version = kHuge; }));
  EXPECT_TRUE(refuses_state([](State& state) { state.foundation.ballot = kHuge; }));
  EXPECT_TRUE(refuses_state([](State& state) { state.last_node = NodeId(kHuge); }));
  EXPECT_TRUE(refuses_state([](State& state) { state.last_node = NodeId(2); }));
  EXPECT_TRUE(refuses_state([](State& state) { state.founders = 0; }));
  EXPECT_TRUE(refuses_state([](State& state) { state.founders = 4; }));
}

TEST(MembershipCodec, refuses_a_state_whose_nodes_contradict_each_other) {
  EXPECT_TRUE(refuses_state([](State& state) { state.nodes[2].place = Place(2); }));
  EXPECT_TRUE(refuses_state([](State& state) { state.nodes[0].place = Place(); }));
  for (const NodeId id : {NodeId(), NodeId(2)}) {
    EXPECT_TRUE(refuses_state([&](State& state) { state.nodes[2].id = id; }));
  }
}

TEST(MembershipCodec, refuses_a_further_node_without_an_address_of_its_own_and_a_sixth_node) {
  for (const Address& address : {Address(), kFirst, Address("d 1"), Address(301, 'd')}) {
    EXPECT_TRUE(refuses_state([&](State& state) {
      state = with_added(kFourth);
      state.nodes.back().address = address;
    }));
  }
  EXPECT_TRUE(refuses_state(
      [](State& state) { state = with_added("f:1", with_added(kFifth, with_added(kFourth))); }));
}

TEST(MembershipCodec, refuses_a_placement_that_is_empty_joint_or_on_a_stranger) {
  EXPECT_TRUE(refuses_state([](State& state) { state.placement[1] = {}; }));
  EXPECT_TRUE(refuses_state([](State& state) {
    state.placement[1] = state.placement[1].step_towards(first_configuration(2)).value();
  }));
  EXPECT_TRUE(refuses_state([](State& state) { state.placement[1] = first_configuration(4); }));
}

// The plan would find no replica to renew for such a node, and would raise the version for ever.
TEST(MembershipCodec,
     refuses_a_placement_with_two_votes_or_without_exactly_one_replica_for_each_node) {
  const std::vector two{replica_at(1, 1), replica_at(2, 2)};
  for (const raft::Configuration& target :
       {configuration(two), configuration(two, {replica_at(3, 3)}),
        configuration({two[0], two[1], replica_at(3, 4)}),
        configuration({two[0], two[1], replica_at(3, 3)}, {replica_at(9, 4)})}) {
    EXPECT_TRUE(refuses_state([&](State& state) { state.placement[1] = target; }));
  }
}

TEST(MembershipCodec, refuses_a_record_with_an_id_or_a_state_but_not_both) {
  EXPECT_FALSE(decode_record(encode(Record{.node = NodeId(1)}), kShape));
  EXPECT_FALSE(decode_record(encode(Record{.state = founded()}), kShape));
  EXPECT_FALSE(decode_record(encode(Record{.pledge = {.ballot = kHuge}}), kShape));
}

TEST(MembershipCodec, refuses_a_report_that_contradicts_itself_or_the_shape) {
  EXPECT_FALSE(refuses_report([](Report& /*report*/) {}));
  EXPECT_TRUE(refuses_report([](Report& report) { report.node = {}; }));
  EXPECT_TRUE(refuses_report([](Report& report) {
    report.state.reset();
    report.version = 0;
  }));
  EXPECT_TRUE(refuses_report([](Report& report) { report.spare = {}; }));
  EXPECT_TRUE(refuses_report([](Report& report) { ++report.version; }));
  EXPECT_TRUE(refuses_report([](Report& report) { ++report.foundation.ballot; }));
  EXPECT_TRUE(refuses_report([](Report& report) { report.reached.resize(100); }));
  EXPECT_TRUE(refuses_report([](Report& report) { report.replicas.pop_back(); }));
  EXPECT_TRUE(refuses_report([](Report& report) { report.replicas.emplace_back(); }));
  EXPECT_TRUE(refuses_report(
      [](Report& report) { report.replicas[0] = static_cast<Condition>(kConditions); }));
}

TEST(MembershipCodec, refuses_a_report_without_a_disk) {
  EXPECT_TRUE(refuses_report([](Report& report) { report.disk = {}; }));
}

TEST(MembershipCodec, refuses_a_spare_id_that_is_a_founders_or_that_of_no_replica) {
  const auto refuses_spare = [](std::uint64_t id) {
    return refuses_report([&](Report& report) { report.spare = raft::ReplicaId(id); });
  };
  EXPECT_TRUE(refuses_spare(1));
  EXPECT_TRUE(refuses_spare(kSeeds));
  EXPECT_FALSE(refuses_spare(kSeeds + 1));
  EXPECT_FALSE(refuses_spare(kHuge - 1));
  EXPECT_TRUE(refuses_spare(kHuge));
}

TEST(MembershipCodec, refuses_more_lagging_replicas_than_there_are_groups) {
  EXPECT_FALSE(refuses_report([](Report& report) { report.lagging.resize(kShape.groups); }));
  EXPECT_TRUE(refuses_report([](Report& report) { report.lagging.resize(kShape.groups + 1); }));
}

}  // namespace
}  // namespace godwit::membership
