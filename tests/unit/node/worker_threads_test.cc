#include "broker/node/shards/workers/worker_threads.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <condition_variable>
#include <mutex>
#include <set>
#include <thread>

#include "broker/node/shards/workers/mail_budget.h"

namespace godwit::node {
namespace {

class WorkerThreadsTest : public testing::Test, public Clock, public Waker {
 protected:
  static constexpr std::size_t kThreadCount = 4;
  static constexpr std::size_t kKeyCount = 16;

  // Each reading moves the clock, so every job seems to take at least `job_time_`.
  [[nodiscard]] Instant now() const override { return Instant(++readings_ * job_time_); }
  void wake() override {
    change([&] { ++rounds_; });
  }

  void change(const std::function<void()>& how) {
    const std::lock_guard lock(mutex_);
    how();
    changed_.notify_all();
  }
  void await(const std::function<bool()>& is_so) {
    std::unique_lock lock(mutex_);
    EXPECT_TRUE(changed_.wait_for(lock, std::chrono::minutes(1), is_so));
  }
  [[nodiscard]] WorkerThreads::Needs doing(std::function<void(std::size_t, std::size_t)> work) {
    const auto job_of = [this, its = std::move(work)](std::size_t thread, std::size_t job) {
      its(thread, job);
      return finishes_;
    };
    return {"test", kThreadCount, kKeyCount, job_of, *this, *this};
  }
  [[nodiscard]] static std::vector<WorkerThreads::Job> jobs(std::size_t count, std::size_t homes) {
    std::vector<WorkerThreads::Job> all;
    for (std::size_t key = 0; key < count; ++key) {
      all.push_back({key, static_cast<std::uint16_t>(key % homes)});
    }
    return all;
  }

  Duration job_time_ = WorkerThreads::kWorthAThread;
  std::size_t rounds_ = 0;
  bool finishes_ = true;

 private:
  mutable std::atomic<std::int64_t> readings_ = 0;
  std::mutex mutex_;
  std::condition_variable changed_;
};

// The counters are plain, so that ThreadSanitizer sees whether the rounds order them.
TEST_F(WorkerThreadsTest, do_each_job_of_each_round_once) {
  std::array<int, kKeyCount> done{};
  std::array<int, kKeyCount> due{};
  WorkerThreads threads(doing([&](std::size_t, std::size_t job) { ++done.at(job); }));
  for (std::size_t round = 1; round <= 2'000 && !HasFailure(); ++round) {
    const std::size_t count = 1 + round * 7 % kKeyCount;
    threads.begin(jobs(count, kThreadCount));
    std::for_each_n(due.begin(), count, [](int& one) { ++one; });
    await([&] { return rounds_ == round; });
    ASSERT_TRUE(threads.is_done());
    ASSERT_EQ(done, due);
  }
}

TEST_F(WorkerThreadsTest, all_work_at_once_although_the_jobs_have_one_home) {
  std::set<std::size_t> working;
  WorkerThreads threads(doing([&](std::size_t thread, std::size_t) {
    change([&] { working.insert(thread); });
    await([&] { return working.size() == kThreadCount; });
  }));
  threads.begin(jobs(kThreadCount, 1));
  await([&] { return rounds_ == 1; });
}

TEST_F(WorkerThreadsTest, take_the_other_jobs_of_one_that_stalls) {
  std::size_t done = 0;
  bool may_go_on = false;
  WorkerThreads threads(doing([&](std::size_t, std::size_t job) {
    await([&] { return job != 0 || may_go_on; });
    change([&] { ++done; });
  }));
  threads.begin(jobs(kKeyCount, kThreadCount));
  await([&] { return done == kKeyCount - 1; });
  EXPECT_FALSE(threads.is_done());
  change([&] { may_go_on = true; });
  await([&] { return rounds_ == 1; });
}

TEST_F(WorkerThreadsTest, leave_jobs_that_were_short_to_the_owner) {
  job_time_ /= 10;
  std::thread::id by;
  WorkerThreads threads(doing([&](std::size_t, std::size_t) { by = std::this_thread::get_id(); }));
  threads.begin(jobs(1, 1));
  await([&] { return rounds_ == 1; });
  EXPECT_NE(by, std::this_thread::get_id());
  threads.begin(jobs(1, 1));
  EXPECT_TRUE(threads.is_done());
  EXPECT_EQ(by, std::this_thread::get_id());
}

TEST_F(WorkerThreadsTest, keep_a_job_that_was_short_only_for_lack_of_time) {
  job_time_ = {};
  finishes_ = false;
  WorkerThreads threads(doing([](std::size_t, std::size_t) {}));
  for (const std::size_t round : {1U, 2U}) {
    threads.begin(jobs(1, 1));
    await([&] { return rounds_ == round; });
  }
}

TEST_F(WorkerThreadsTest, get_the_rest_of_a_round_that_turns_out_long) {
  job_time_ = {};
  std::array<std::thread::id, 3> by{};
  WorkerThreads threads(
      doing([&](std::size_t, std::size_t job) { by.at(job) = std::this_thread::get_id(); }));
  threads.begin(jobs(by.size(), 1));
  await([&] { return rounds_ == 1; });
  job_time_ = WorkerThreads::kWorthAThread;
  threads.begin(jobs(by.size(), 1));
  await([&] { return rounds_ == 2; });
  EXPECT_EQ(std::ranges::count(by, std::this_thread::get_id()), 1);
}

TEST_F(WorkerThreadsTest, finish_their_round_before_they_end) {
  std::atomic<std::size_t> done = 0;
  WorkerThreads(doing([&](std::size_t, std::size_t) { ++done; })).begin(jobs(kKeyCount, 2));
  EXPECT_EQ(done, kKeyCount);
}

TEST(MailBudget, drops_only_messages_at_qos_0_and_only_while_it_is_spent) {
  const auto mail_of = [](std::size_t bytes) {
    records::ShardMail mail;
    mail.node_publishes.push_back({{NodeId(2), NodeId(3)}, std::string(bytes, 'x')});
    mail.publishes.emplace_back();
    return mail;
  };
  MailBudget budget;
  Metric dropped;
  std::array mails{mail_of(MailBudget::kBytesMax), mail_of(1), mail_of(1)};
  budget.admit(mails[0], dropped);
  budget.admit(mails[1], dropped);
  budget.release(mails[0]);
  budget.admit(mails[2], dropped);
  EXPECT_EQ(mails[0].node_publishes.size(), 1U);
  EXPECT_EQ(mails[1].node_publishes.size(), 0U);
  EXPECT_EQ(mails[1].publishes.size(), 1U);
  EXPECT_EQ(mails[2].node_publishes.size(), 1U);
  EXPECT_EQ(dropped.read(), 2);
}

}  // namespace
}  // namespace godwit::node
