#include "broker/node/store/node_time.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/encoding/big_endian.h"
#include "storage/seal.h"

namespace godwit::node {
namespace {

constexpr std::string_view kClockFile = "clock";
constexpr std::size_t kNumberBytes = 8;
constexpr std::size_t kFileBytes = 2 * kNumberBytes + storage::kSealBytes;

struct Times {
  std::uint64_t node = 0;
  std::uint64_t wall = 0;
};

std::optional<Times> read_times(const std::string& path) {
  const auto text = os::read_file(path, kFileBytes);
  if (!text) {
    return std::nullopt;
  }
  const auto value = storage::unseal(as_bytes(kClockFile), as_bytes(*text));
  if (!value || value->size() != 2 * kNumberBytes) {
    return std::nullopt;
  }
  BigEndianReader reader(*value);
  const std::uint64_t node = reader.number(kNumberBytes);
  return Times{node, reader.number(kNumberBytes)};
}

Bytes encode_times(const Times& times) {
  Bytes value;
  put_big_endian(value, times.node, kNumberBytes);
  put_big_endian(value, times.wall, kNumberBytes);
  storage::seal(as_bytes(kClockFile), value);
  return value;
}

}  // namespace

Result<void> NodeTime::set(const std::string& directory, std::uint64_t node_ms,
                           std::uint64_t wall_ms) {
  return os::write_file(directory + "/" + std::string(kClockFile),
                        as_text(encode_times({node_ms, wall_ms})));
}

NodeTime::NodeTime(const std::string& directory, const Clock& clock, const os::WallClock& wall)
    : clock_(clock),
      wall_(wall),
      started_(clock.now()),
      at_start_(wall_.milliseconds_since_1970()) {
  const std::string path = directory + "/" + std::string(kClockFile);
  if (const auto last = read_times(path)) {
    least_wall_ = last->wall;
    // If the wall clock was set back between the two runs, no time has passed.
    at_start_ = last->node + (at_start_ > last->wall ? at_start_ - last->wall : 0);
  }
  file_ = os::Descriptor(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  keep();
  // The file is synced once, so that a power loss leaves these times or later ones.
  if (file_ && ::fsync(file_.get()) == 0) {
    static_cast<void>(os::sync_folder(directory));
  }
}

std::uint64_t NodeTime::now() const {
  return at_start_ +
         static_cast<std::uint64_t>(
             std::chrono::duration_cast<std::chrono::milliseconds>(clock_.now() - started_)
                 .count());
}

void NodeTime::keep() {
  // The wall clock of a machine that has just booted may be years behind. Its later correction must
  // not count as elapsed time.
  const bool may_be_unset = clock_.now() - started_ < std::chrono::hours(1);
  const std::uint64_t wall = wall_.milliseconds_since_1970();
  const Bytes value = encode_times({now(), may_be_unset ? std::max(wall, least_wall_) : wall});
  // If the write fails, the next start uses the times that were written before.
  static_cast<void>(file_ && os::write_at(file_.get(), value, 0));
}

}  // namespace godwit::node
