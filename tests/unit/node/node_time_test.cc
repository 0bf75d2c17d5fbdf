#include "broker/node/store/node_time.h"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/testkit/temporary_folder.h"

namespace godwit::node {
namespace {

using std::chrono::hours;

class HandMovedClock final : public Clock {
 public:
  [[nodiscard]] Instant now() const override { return time; }
  Instant time{hours(1)};
};

class HandMovedWall final : public os::WallClock {
 public:
  [[nodiscard]] std::chrono::system_clock::time_point now() const override { return time; }
  std::chrono::system_clock::time_point time{hours(1000)};
};

class NodeTimeTest : public ::testing::Test {
 protected:
  [[nodiscard]] NodeTime open() const { return {folder_.path(""), clock_, wall_}; }
  // Advances both clocks.
  void pass(hours time) {
    clock_.time += time;
    wall_.time += time;
  }
  static std::uint64_t milliseconds(int time) {
    return static_cast<std::uint64_t>(std::chrono::milliseconds(hours(time)).count());
  }

  testkit::TemporaryFolder folder_;
  HandMovedClock clock_;
  HandMovedWall wall_;
};

TEST_F(NodeTimeTest, goes_on_while_nobody_runs) {
  EXPECT_EQ(open().now(), milliseconds(1000));
  pass(hours(5));
  EXPECT_EQ(open().now(), milliseconds(1005));
}

// A machine without a clock battery gets the right time only after the start.
TEST_F(NodeTimeTest, does_not_follow_a_wall_clock_that_is_set_meanwhile) {
  {
    NodeTime time = open();
    wall_.time += hours(9000);
    pass(hours(1));
    EXPECT_EQ(time.now(), milliseconds(1001));
    time.keep();
  }
  pass(hours(2));
  EXPECT_EQ(open().now(), milliseconds(1003));
}

// Here the wall clock is still wrong when the process ends.
TEST_F(NodeTimeTest, does_not_count_what_a_wall_clock_makes_up_for) {
  EXPECT_EQ(open().now(), milliseconds(1000));
  wall_.time -= hours(900);
  EXPECT_EQ(open().now(), milliseconds(1000));
  wall_.time += hours(900);
  EXPECT_EQ(open().now(), milliseconds(1000));
}

TEST_F(NodeTimeTest, never_goes_back) {
  EXPECT_EQ(open().now(), milliseconds(1000));
  wall_.time -= hours(500);
  EXPECT_EQ(open().now(), milliseconds(1000));
}

TEST_F(NodeTimeTest, begins_with_the_wall_when_its_file_is_damaged) {
  static_cast<void>(open());
  std::ofstream(folder_.path("clock")) << "what time is it?";
  EXPECT_EQ(open().now(), milliseconds(1000));
}

}  // namespace
}  // namespace godwit::node
