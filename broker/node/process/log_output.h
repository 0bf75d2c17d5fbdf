// Writes the log's lines to a descriptor, in practice standard error.
//
// A line must not block the thread that writes it, so the descriptor is polled before each line. If
// it is not writable (a full pipe whose reader hangs, a stopped terminal), the writer waits
// briefly, once. Lines are then dropped and counted until the descriptor is writable again.
#pragma once

#include <string_view>

namespace godwit::node {

// Thread: one at a time, which the sink's lock ensures.
class LogOutput {
 public:
  virtual ~LogOutput() = default;
  // Writes one line, which includes its line end. Returns false if the line was lost.
  virtual bool write_line(std::string_view line) = 0;
};

class DescriptorOutput final : public LogOutput {
 public:
  // A pipe takes this many bytes atomically, so a line neither blocks nor mixes with other lines.
  static constexpr std::size_t kLineBytesMax = 4096;

  explicit DescriptorOutput(int descriptor) : descriptor_(descriptor) {}
  bool write_line(std::string_view line) override;

 private:
  const int descriptor_;
  bool stuck_ = false;
};

}  // namespace godwit::node
