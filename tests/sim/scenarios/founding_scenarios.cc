// Seeds that have all lost their disks serve nobody beside the cluster that they belonged to.
#include <utility>

#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

// A cluster of four has a retained message. All its nodes are down.
class EmptySeeds : public Scenario {
 protected:
  static constexpr std::size_t kFurther = membership::kSeeds;

  EmptySeeds() {
    cluster_.start(kFurther);
    cluster_.await_ready(kFurther);
    pass(5);
    publish(client(0, 0), "kept", "x", true);
    for (std::size_t place = 0; place <= kFurther; ++place) {
      cluster_.kill(place);
    }
  }

  void start_empty(bool may_found) {
    for (std::size_t place = 0; place < kFurther; ++place) {
      shard_server::Disk& disk = cluster_.disk(place);
      former_.push_back(std::exchange(
          disk, {.node = disk.node, .members = disk.members, .serial = 2, .may_found = may_found}));
      cluster_.start(place);
    }
    pass(10);
  }
  void expect_wait(membership::Obstacle obstacle) {
    for (std::size_t place = 0; place < kFurther; ++place) {
      const auto& wait = server(place).members().wait();
      EXPECT_TRUE(wait && wait->obstacle == obstacle) << place;
      EXPECT_FALSE(server(place).is_ready()) << place;
    }
  }
  void expect_service_with_former_disks() {
    for (std::size_t place = 0; place < kFurther; ++place) {
      cluster_.kill(place);
      cluster_.disk(place) = std::move(former_[place]);
      cluster_.disk(place).may_found = false;
      cluster_.start(place);
    }
    pass(20);
    TestClient& reader = client(0, 1);
    push_subscribe(reader, "kept");
    pass(10);
    reader.expect<mqtt::Suback>();
    EXPECT_EQ(received(reader).size(), 1U);
  }

 private:
  std::vector<shard_server::Disk> former_;
};

TEST_F(EmptySeeds, found_nothing_if_that_is_forbidden) {
  start_empty(false);
  expect_wait(membership::Obstacle::kFoundingForbidden);
  cluster_.start(kFurther);
  expect_service_with_former_disks();
}

TEST_F(EmptySeeds, yield_for_as_long_as_they_hear_the_older_cluster) {
  start_empty(true);
  ASSERT_TRUE(server(0).is_ready());
  cluster_.start(kFurther);
  for (int look = 0; look < 10; ++look) {
    pass(2);
    expect_wait(membership::Obstacle::kOlderCluster);
  }
  // The node that has the data must not be told to give up its disk.
  const auto& wait = server(kFurther).members().wait();
  EXPECT_TRUE(wait && wait->address != server(kFurther).members().membership().self().address);
  expect_service_with_former_disks();
}

TEST_F(EmptySeeds, serve_again_when_the_older_node_has_ended) {
  start_empty(true);
  cluster_.start(kFurther);
  pass(10);
  cluster_.kill(kFurther);
  pass(10);
  TestClient& publisher = client(0, 0);
  publish(publisher, "new", "x", true);
  EXPECT_TRUE(is_accepted(publisher));
}

}  // namespace
}  // namespace godwit::testkit
