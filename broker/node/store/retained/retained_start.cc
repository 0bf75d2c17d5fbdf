#include "broker/node/store/retained/retained_start.h"

#include <algorithm>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>

#include "base/threads/runner.h"

namespace godwit::node {
namespace {

// Each shard has topics from all over the front's tree. While the shards take turns, they insert
// near each other, where the tree is in the CPU's cache.
constexpr std::size_t kRowsATurn = 256;
constexpr std::size_t kGatheredBytesMax = std::size_t{1} << 20U;
// More threads would only wait for `take`.
constexpr unsigned kThreadsMax = 3;

class Turns {
 public:
  Turns(const std::vector<shard::Shard*>& shards, const TakeRetained& take) : take_(take) {
    std::ranges::for_each(shards, [&](shard::Shard* one) {
      waiting_.push_back({one, {kRowsATurn}});
    });
  }

  // Returns false if no shard waits for a turn any more.
  bool take_turns(std::size_t count) {
    Gathered gathered;
    std::unique_lock lock(mutex_);
    for (; count > 0 && !waiting_.empty() && result_; --count) {
      Turn turn = std::move(waiting_.front());
      waiting_.pop_front();
      lock.unlock();
      auto done = read(turn, gathered);
      lock.lock();
      hand_over(gathered);
      if (!done) {
        result_ = std::move(done);
      } else if (!turn.steps.from.empty()) {
        waiting_.push_back(std::move(turn));
      }
    }
    return !waiting_.empty();
  }
  [[nodiscard]] const Result<void, shard::ApplyError>& result() const { return result_; }

 private:
  struct Turn {
    shard::Shard* shard;
    shard::Shard::Steps steps;
  };
  struct Gathered {
    Bytes records;
    std::vector<std::pair<std::size_t, std::chrono::milliseconds>> sizes_and_ages;
  };

  Result<void, shard::ApplyError> read(Turn& turn, Gathered& gathered) {
    const auto gather = [&](records::ShardTime time, ByteView record) {
      append(gathered.records, record);
      gathered.sizes_and_ages.emplace_back(record.size(), turn.shard->time() - time);
      if (gathered.records.size() >= kGatheredBytesMax) {
        const std::lock_guard lock(mutex_);
        hand_over(gathered);
      }
    };
    return turn.shard->for_each_retained(gather, &turn.steps);
  }

  void hand_over(Gathered& gathered) {
    ByteView rest = gathered.records;
    for (const auto& [size, age] : gathered.sizes_and_ages) {
      take_(rest.first(size), age);
      rest = rest.subspan(size);
    }
    gathered.records.clear();
    gathered.sizes_and_ages.clear();
  }

  std::mutex mutex_;  // Guards the following fields, and the calls of `take_`.
  const TakeRetained& take_;
  std::deque<Turn> waiting_;
  Result<void, shard::ApplyError> result_;
};

}  // namespace

Result<void, shard::ApplyError> read_retained(const std::vector<shard::Shard*>& shards,
                                              const TakeRetained& take) {
  Turns turns(shards, take);
  if (turns.take_turns(shards.size())) {
    std::deque<ThreadRunner> helpers(
        std::clamp(std::thread::hardware_concurrency(), 1U, kThreadsMax) - 1);
    for (ThreadRunner& helper : helpers) {
      helper.start("retained-start", [&] { turns.take_turns(SIZE_MAX); });
    }
    turns.take_turns(SIZE_MAX);
  }
  return turns.result();
}

}  // namespace godwit::node
