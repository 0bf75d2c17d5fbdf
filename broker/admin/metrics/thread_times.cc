#include "broker/admin/metrics/thread_times.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>
#include <system_error>

namespace godwit::admin {
namespace {

constexpr std::string_view kStorePool = "rocksdb";
// A number follows each name that ends with a dash.
constexpr std::array<std::string_view, 9> kLastingThreads{
    "io-", "shard-", "commit", "peers", "peers-", "auth-", "service", "snapshots", kStorePool};

// The result is empty for a thread that has just ended.
std::string task_line(const std::filesystem::path& path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  return line;
}

bool is_lasting_thread(std::string_view name) {
  const std::string_view kind = name.substr(0, name.find_last_not_of("0123456789") + 1);
  return std::ranges::count(kLastingThreads, kind) > 0;
}

// Reads the clock ticks in user and kernel, which are the fields 14 and 15; see proc(5).
std::uint64_t ticked_microseconds(const std::string& stat) {
  std::istringstream fields(stat.substr(stat.rfind(')') + 1));
  std::string skipped;
  for (int field = 3; field < 14; ++field) {
    fields >> skipped;
  }
  std::uint64_t user = 0;
  std::uint64_t kernel = 0;
  fields >> user >> kernel;
  return (user + kernel) * 1'000'000 / static_cast<std::uint64_t>(sysconf(_SC_CLK_TCK));
}

void add_task_times(const std::filesystem::path& task, ThreadTimes& times) {
  std::istringstream fields(task_line(task / "schedstat"));
  std::uint64_t cpu_nanoseconds = 0;
  std::uint64_t waiting_nanoseconds = 0;
  fields >> cpu_nanoseconds >> waiting_nanoseconds;
  // Some kernels and sandboxes lack that file, or fill it with zeros.
  times.cpu_microseconds += cpu_nanoseconds != 0 ? cpu_nanoseconds / 1'000
                                                 : ticked_microseconds(task_line(task / "stat"));
  times.waiting_microseconds += waiting_nanoseconds / 1'000;
}

}  // namespace

std::vector<ThreadTimes> read_thread_times(const char* tasks) {
  std::vector<ThreadTimes> all;
  std::error_code error;
  for (std::filesystem::directory_iterator task(tasks, error), last; !error && task != last;
       task.increment(error)) {
    const std::string whole_name = task_line(task->path() / "comm");
    const std::string name = whole_name.substr(0, whole_name.find(':'));
    if (!is_lasting_thread(name)) {
      continue;
    }
    // A thread without a name of its own has that of its maker, which the kernel lists before it.
    const auto known = std::ranges::find(all, name, &ThreadTimes::thread);
    if (known == all.end()) {
      add_task_times(task->path(), all.emplace_back(ThreadTimes{name}));
    } else if (name == kStorePool) {
      add_task_times(task->path(), *known);
    }
  }
  std::ranges::sort(all, {}, &ThreadTimes::thread);
  return all;
}

}  // namespace godwit::admin
