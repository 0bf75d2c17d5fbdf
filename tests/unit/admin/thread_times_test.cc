#include "broker/admin/metrics/thread_times.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace godwit::admin {
namespace {

class ThreadTimesTest : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(tasks_); }

  void add_task(const char* name, const char* file, const char* text) {
    const std::filesystem::path task = tasks_ / std::to_string(++count_);
    std::filesystem::create_directories(task);
    std::ofstream(task / "comm") << name << '\n';
    std::ofstream(task / file) << text << '\n';
  }
  [[nodiscard]] std::vector<ThreadTimes> times() const { return read_thread_times(tasks_.c_str()); }

 private:
  std::filesystem::path tasks_ = testing::TempDir() + "godwit-tasks-" + std::to_string(getpid());
  int count_ = 0;
};

TEST_F(ThreadTimesTest, adds_up_the_pool_of_the_store_and_leaves_out_namesakes_and_strangers) {
  for (const char* name : {"shard-12", "io-0", "io-0", "rocksdb:low", "rocksdb:high", "io-x", ""}) {
    add_task(name, "schedstat", "5000 2000 1");
  }
  EXPECT_EQ(times(),
            (std::vector<ThreadTimes>{{"io-0", 5, 2}, {"rocksdb", 10, 4}, {"shard-12", 5, 2}}));
}

TEST_F(ThreadTimesTest, takes_clock_ticks_where_the_scheduler_does_not_count) {
  add_task("commit", "stat", "7 (commit) S 4 5 6 7 8 9 10 11 12 13 200 100 16");
  EXPECT_EQ(times(), (std::vector<ThreadTimes>{{"commit", 3'000'000, 0}}));
}

TEST_F(ThreadTimesTest, is_empty_without_proc) { EXPECT_TRUE(times().empty()); }

}  // namespace
}  // namespace godwit::admin
