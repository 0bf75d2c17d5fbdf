#include "broker/connector/runner/start_mark.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>

#include "base/os/file.h"

namespace godwit::runner {

StartMark::StartMark(const std::string& directory, std::string_view name) {
  constexpr std::uint32_t kDeathsMax = 6;
  if (directory.empty()) {
    return;
  }
  path_ = fmt::format("{}/connector-{}.starting", directory, name);
  if (const auto text = os::read_file(path_, 16)) {
    std::from_chars(text->data(), text->data() + text->size(), deaths_);
    deaths_ = std::min(deaths_, kDeathsMax);
  }
}

Duration StartMark::delay() const { return std::chrono::seconds((1U << (2 * deaths_)) / 4); }

void StartMark::set() {
  if (!path_.empty()) {
    // A connector must run on a full disk too, which it helps to empty.
    static_cast<void>(os::write_file(path_, std::to_string(deaths_ + 1)));
  }
}

void StartMark::clear() {
  if (!path_.empty()) {
    unlink(path_.c_str());
    path_.clear();
  }
}

}  // namespace godwit::runner
