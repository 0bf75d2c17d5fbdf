#include "broker/node/store/retained/retained_start.h"

#include <algorithm>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "base/threads/runner.h"

namespace godwit::node {
namespace {

// Each shard has topics from all over the front's tree. The shard that is furthest behind takes the
// next short turn, so all insert near each other, where the tree is in the CPU's cache.
constexpr std::size_t kRowsATurn = 32;
// A store that takes fewer turns for each shard is not worth further threads.
constexpr std::size_t kTurnsAlone = 8;
constexpr std::size_t kGatheredBytesMax = std::size_t{1} << 20U;
// More threads would only wait for `take`.
constexpr std::size_t kThreadsMax = 3;

class Turns {
 public:
  Turns(const std::vector<shard::Shard*>& shards, const TakeRetained& take) : take_(take) {
    std::ranges::for_each(shards, [&](shard::Shard* one) {
      waiting_.emplace(std::string(), Turn{one, {kRowsATurn}});
    });
  }

  // Returns false if no shard waits for a turn any more.
  bool take_turns(std::size_t count) {
    Gathered gathered;
    std::unique_lock lock(mutex_);
    for (; count > 0 && !waiting_.empty() && result_; --count) {
      auto next = waiting_.extract(waiting_.begin());
      lock.unlock();
      auto done = read(next.mapped(), gathered, next.key());
      lock.lock();
      hand_over(gathered);
      if (!done) {
        result_ = std::move(done);
      } else if (next.mapped().steps.cursor != nullptr) {
        waiting_.insert(std::move(next));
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

  Result<void, shard::ApplyError> read(Turn& turn, Gathered& gathered, std::string& reached) {
    std::size_t rows = 0;
    const auto gather = [&](records::ShardTime time, ByteView record) {
      if (BigEndianReader reader(record); ++rows == kRowsATurn) {
        const auto message = records::take_record(reader);
        reached = message ? message->topic.text() : reached;
      }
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
  std::multimap<std::string, Turn> waiting_;  // The key is the topic that the shard has reached.
  Result<void, shard::ApplyError> result_;
};

}  // namespace

Result<void, shard::ApplyError> read_retained(const std::vector<shard::Shard*>& shards,
                                              std::size_t processors, const TakeRetained& take) {
  Turns turns(shards, take);
  if (turns.take_turns(kTurnsAlone * shards.size())) {
    // One thread more than processors keeps them busy while the disk is read.
    std::deque<ThreadRunner> helpers(std::min(processors, kThreadsMax - 1));
    for (ThreadRunner& helper : helpers) {
      helper.start("retained-start", [&] { turns.take_turns(SIZE_MAX); });
    }
    turns.take_turns(SIZE_MAX);
  }
  return turns.result();
}

}  // namespace godwit::node
