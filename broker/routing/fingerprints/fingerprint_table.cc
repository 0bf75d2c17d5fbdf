#include "broker/routing/fingerprints/fingerprint_table.h"

#include <algorithm>
#include <bit>

#include "base/check.h"

namespace godwit::routing {
namespace {

// The table grows by a line above kFull entries per ten lines, and shrinks by a line below kSparse.
// Fuller lines would need more overflow lines.
constexpr std::size_t kFull = 38;
constexpr std::size_t kSparse = 15;

}  // namespace

bool FingerprintTable::add(std::uint64_t print, Number destination) {
  CHECK(destination < kDestinationsMax);
  if (const Place known = find(print, destination); known.line != nullptr) {
    std::uint32_t& wish = known.line->wishes[known.at];
    if ((wish & kCountMax) < kCountMax) {
      ++wish;
    } else {
      ++beyond_count_[{print, destination}];
    }
    return false;
  }
  if (++size_ * 10 > lines_.size() * kFull) {
    grow();
  }
  put(print, destination << kCountBits | 1U);
  return true;
}

FingerprintTable::Removed FingerprintTable::remove(std::uint64_t print, Number destination) {
  const Place known = find(print, destination);
  if (known.line == nullptr) {
    return Removed::kNothing;
  }
  if (const auto beyond = beyond_count_.find({print, destination}); beyond != beyond_count_.end()) {
    if (--beyond->second == 0) {
      beyond_count_.erase(beyond);
    }
    return Removed::kOneOfSeveral;
  }
  if ((--known.line->wishes[known.at] & kCountMax) > 0) {
    return Removed::kOneOfSeveral;
  }
  take_out(print, known);
  --size_;
  if (is_sparse()) {
    shrink();
  }
  return Removed::kLast;
}

void FingerprintTable::remove_all(Number destination, std::size_t count) {
  for (std::size_t line = 0; line < lines_.size() && count > 0; ++line) {
    if (!holds(line, destination)) {
      continue;
    }
    deal(line);
    for (const auto& [print, wish] : dealt_) {
      if (wish >> kCountBits == destination) {
        beyond_count_.erase({print, destination});
        --size_;
        --count;
      } else {
        put(print, wish);
      }
    }
  }
  // A sweep often halves the table, and the next resend may be far off. So all spare lines go.
  while (is_sparse() || (lines_.size() > 1 && size_ * 10 <= (lines_.size() - 1) * kFull)) {
    shrink();
  }
}

bool FingerprintTable::holds(std::size_t number, Number destination) const {
  for (const Line* at = &lines_[number]; at != nullptr; at = behind(*at)) {
    for (std::size_t i = 0; i < kPlaces; ++i) {
      if (at->wishes[i] >> kCountBits == destination && at->prints[i] != 0) {
        return true;
      }
    }
  }
  return false;
}

bool FingerprintTable::is_sparse() const {
  return lines_.size() == 1 ? size_ == 0 : size_ * 10 < lines_.size() * kSparse;
}

// With n lines and 2^k <= n < 2^(k+1), k+1 bits of the print select the line. If that line does not
// exist yet, k bits select it.
std::size_t FingerprintTable::line_of(std::uint64_t print) const {
  const std::size_t floor = std::bit_floor(lines_.size());
  const std::size_t wide = print & (2 * floor - 1);
  return wide < lines_.size() ? wide : wide - floor;
}

FingerprintTable::Place FingerprintTable::find(std::uint64_t print, Number destination) {
  Line* at = lines_.size() == 0 ? nullptr : &lines_[line_of(print)];
  while (at != nullptr) {
    for (std::size_t i = 0; i < kPlaces; ++i) {
      if (at->prints[i] == print && at->wishes[i] >> kCountBits == destination) {
        return {at, i};
      }
    }
    at = at->next == LineIndex{} ? nullptr : &more_[at->next];
  }
  return {};
}

void FingerprintTable::put(std::uint64_t print, std::uint32_t wish) {
  Line* at = &lines_[line_of(print)];
  while (at->next != LineIndex{}) {
    at = &more_[at->next];
  }
  auto place = std::ranges::find(at->prints, 0U);
  if (place == at->prints.end()) {
    at->next = more_.take();
    ++more_count_;
    at = &more_[at->next];
    place = at->prints.begin();
  }
  *place = print;
  at->wishes[static_cast<std::size_t>(place - at->prints.begin())] = wish;
}

// Removes the entry at `from` and moves the last entry of the chain there.
void FingerprintTable::take_out(std::uint64_t print, Place from) {
  Line* last = &lines_[line_of(print)];
  Line* before = nullptr;
  while (last->next != LineIndex{}) {
    before = std::exchange(last, &more_[last->next]);
  }
  const auto free = std::ranges::find(last->prints, 0U);
  const auto at = static_cast<std::size_t>(free - last->prints.begin()) - 1;
  from.line->prints[from.at] = last->prints[at];
  from.line->wishes[from.at] = last->wishes[at];
  last->prints[at] = 0;  // This may be the slot `from` itself.
  if (at == 0 && before != nullptr) {
    more_.give_back(std::exchange(before->next, LineIndex{}));
    --more_count_;
  }
}

void FingerprintTable::deal(std::size_t number) {
  dealt_.clear();
  for (const Line* at = &lines_[number]; at != nullptr; at = behind(*at)) {
    for (std::size_t i = 0; i < kPlaces && at->prints[i] != 0; ++i) {
      dealt_.emplace_back(at->prints[i], at->wishes[i]);
    }
  }
  for (LineIndex next = std::exchange(lines_[number], Line{}).next; next != LineIndex{};) {
    const LineIndex behind_it = more_[next].next;
    more_.give_back(std::exchange(next, behind_it));
    --more_count_;
  }
}

void FingerprintTable::grow() {
  lines_.push_back();
  const std::size_t added = lines_.size() - 1;
  if (added == 0) {
    return;
  }
  deal(added - std::bit_floor(added));
  for (const auto& [print, wish] : dealt_) {
    put(print, wish);
  }
}

void FingerprintTable::shrink() {
  deal(lines_.size() - 1);
  lines_.pop_back();
  for (const auto& [print, wish] : dealt_) {
    put(print, wish);
  }
}

}  // namespace godwit::routing
