// A BackupWindow holds the piece of a backup that is being fetched, until the receiver confirms it
// by asking for what follows. So an answer that was lost or cut off can be given again.
//
// The class is pure, and any one thread may use it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace godwit::shard_server {

class BackupWindow {
 public:
  static constexpr std::size_t kAnswerBytesMax = std::size_t{1} << 20U;
  static constexpr std::size_t kAnswerBytesMin = std::size_t{32} << 10U;

  // The last answer had the bytes between these two offsets.
  [[nodiscard]] std::uint64_t confirmed() const { return confirmed_; }
  [[nodiscard]] std::uint64_t sent() const { return sent_; }

  // Drops the bytes before `offset`. Returns false unless that lies between the two above.
  [[nodiscard]] bool confirm(std::uint64_t offset) {
    if (offset < confirmed_ || offset > sent_) {
      return false;
    }
    // A slow link may never carry an answer of this size before the server's deadline.
    if (offset < sent_) {
      answer_bytes_ = std::max(answer_bytes_ / 2, kAnswerBytesMin);
    }
    piece_.erase(0, offset - confirmed_);
    confirmed_ = sent_ = offset;
    return true;
  }

  [[nodiscard]] bool is_empty() const { return piece_.empty(); }
  // The window must be empty.
  void fill(std::string piece) { piece_ = std::move(piece); }

  // Returns the bytes that follow the confirmed ones.
  [[nodiscard]] std::string answer() {
    std::string bytes = piece_.substr(0, answer_bytes_);
    sent_ = confirmed_ + bytes.size();
    return bytes;
  }

 private:
  std::string piece_;  // It begins at `confirmed_`.
  std::uint64_t confirmed_ = 0;
  std::uint64_t sent_ = 0;
  std::size_t answer_bytes_ = kAnswerBytesMax;
};

}  // namespace godwit::shard_server
