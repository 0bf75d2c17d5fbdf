// TraceLogs runs the traces and watches of one node, and keeps their events until an operator reads
// them.
//
// Any thread may call it; mutexes guard its state.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "broker/admin/agent/problem.h"
#include "broker/admin/agent/questions/questions.h"

namespace godwit::admin {

class TraceLogs {
 public:
  static constexpr std::size_t kRunningMax = 4;
  static constexpr std::size_t kWatchesMax = 8;
  static constexpr std::size_t kKeptMax = 16;       // A further trace replaces one that has ended.
  static constexpr std::size_t kEventsMax = 5'000;  // A further event replaces the oldest.
  static constexpr Duration kKeptTime = std::chrono::minutes(10);

  explicit TraceLogs(Host& host) : host_(host) {}

  [[nodiscard]] Outcome<void> start(const TraceStart& order, bool with_shards);
  [[nodiscard]] TraceReply read(const std::string& id, std::uint64_t from, bool ends_it);
  // Ends the traces whose time is over. Call it once a second.
  void look();

 private:
  class Log;
  struct Kept {
    session::Trace trace;
    std::shared_ptr<Log> log;
    bool with_shards = false;
    // A watch has this. Each read moves its end so far ahead, and nothing of it is kept after that.
    std::optional<Duration> renewal;
    bool is_running = true;
    Instant ends;
  };

  // Gives fronts and shards the running traces. The caller holds the mutex.
  void announce();

  Host& host_;
  std::mutex mutex_;
  std::map<std::string, Kept> all_;  // Guarded by mutex_.
  bool is_spread_ = false;  // The cluster was so at the last `announce`. The mutex guards it too.
};

}  // namespace godwit::admin
