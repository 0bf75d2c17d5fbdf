// A crash in a connector's library ends the node, and would end it again at each start. So a file
// in the node's directory counts the deaths of the node while that connector was starting, and the
// connector waits longer after each. Thread: the connector's.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.h"

namespace godwit::runner {

class StartMark {
 public:
  static constexpr Duration kStarting = std::chrono::seconds(10);

  // Without a directory there is no mark.
  StartMark(const std::string& directory, std::string_view name);
  ~StartMark() { clear(); }
  StartMark(const StartMark&) = delete;
  StartMark& operator=(const StartMark&) = delete;

  // Returns 1 s after one death, and four times as much after each further one, up to 17 minutes.
  [[nodiscard]] Duration delay() const;
  void set();
  void clear();

 private:
  std::string path_;  // It is empty once the file is removed.
  std::uint32_t deaths_ = 0;
};

}  // namespace godwit::runner
