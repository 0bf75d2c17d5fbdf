#include "broker/mqtt/text/history.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "base/encoding/split.h"
#include "base/encoding/whole_number.h"
#include "base/time.h"
#include "broker/mqtt/text/part.h"

namespace godwit::mqtt {
namespace {

constexpr std::string_view kKept = "kept:";

std::optional<HistoryTime> age_of(std::string_view text) {
  constexpr std::string_view kUnits = "smhd";
  constexpr std::uint64_t kMilliseconds[] = {1'000, 60'000, 3'600'000, 86'400'000};
  const std::size_t unit = text.empty() ? std::string_view::npos : kUnits.find(text.back());
  const auto count = whole_number(text.substr(0, text.size() - 1));
  if (unit == std::string_view::npos || !count ||
      *count > kLastDateMilliseconds / kMilliseconds[unit]) {
    return std::nullopt;
  }
  return HistoryTime{*count * kMilliseconds[unit], true};
}

// In `form`, a 0 stands for any digit.
bool has_form(std::string_view text, std::string_view form) {
  return std::ranges::equal(text, form, [](char is, char wanted) {
    return wanted == '0' ? is >= '0' && is <= '9' : is == wanted;
  });
}

// Reads the form of RFC 3339. A time without a zone would mean something else at each reader.
std::optional<HistoryTime> date_of(std::string_view text) {
  namespace chrono = std::chrono;
  constexpr std::string_view kForm = "0000-00-00T00:00:00";
  const std::size_t zone_at = text.find_first_of("Z+-", kForm.size());
  if (zone_at == std::string_view::npos || !has_form(text.substr(0, kForm.size()), kForm)) {
    return std::nullopt;
  }
  const auto at = [&](std::size_t first, std::size_t digits = 2) {
    return static_cast<unsigned>(whole_number(text.substr(first, digits)).value_or(0));
  };
  const std::string_view fraction = text.substr(kForm.size(), zone_at - kForm.size());
  const std::string_view zone = text.substr(zone_at);
  const chrono::year_month_day day{chrono::year(static_cast<int>(at(0, 4))), chrono::month(at(5)),
                                   chrono::day(at(8))};
  const bool has_offset = has_form(zone, "+00:00") || has_form(zone, "-00:00");
  if (!day.ok() || at(11) > 23 || at(14) > 59 || at(17) > 59 || (!has_offset && zone != "Z") ||
      fraction.size() == 1 ||
      !has_form(fraction, std::string_view(".000000000").substr(0, fraction.size()))) {
    return std::nullopt;
  }
  const chrono::minutes offset(has_offset ? 60 * at(zone_at + 1) + at(zone_at + 4) : 0);
  const chrono::milliseconds time = chrono::sys_days(day).time_since_epoch() +
                                    chrono::hours(at(11)) + chrono::minutes(at(14)) +
                                    chrono::seconds(at(17)) - (zone[0] == '-' ? -offset : offset);
  const std::string thousandths = (std::string(fraction) + "0000").substr(1, 3);
  return HistoryTime{static_cast<std::uint64_t>(std::max<std::int64_t>(time.count(), 0)) +
                     whole_number(thousandths).value_or(0)};
}

std::optional<HistoryPosition> position_of(std::string_view text) {
  constexpr std::size_t kDigits = HistoryPosition::kLifeDigits;
  const auto life = whole_number(text.substr(0, kDigits), 16);
  if (!life || text.size() <= kDigits + 1 || text[kDigits] != '-') {
    return std::nullopt;
  }
  HistoryPosition position{*life};
  for (const std::string_view one : split(text.substr(kDigits + 1), '.')) {
    const auto sequence = whole_number(one);
    if (!sequence || *sequence == 0 || position.sequences.size() == kPartsMax) {
      return std::nullopt;
    }
    position.sequences.push_back(*sequence);
  }
  return position;
}

std::string text_of_time(HistoryTime time) {
  return time.is_ago ? fmt::format("-{}s", time.milliseconds / 1'000)
                     : std::to_string(time.milliseconds);
}

}  // namespace

void HistoryPosition::append_to(std::string& text) const {
  for (std::size_t digit = kLifeDigits; digit > 0; --digit) {
    text += "0123456789abcdef"[life >> (4 * (digit - 1)) & 0xFU];
  }
  char separator = '-';
  for (const std::uint64_t sequence : sequences) {
    const fmt::format_int digits(sequence);
    text += std::exchange(separator, '.');
    text.append(digits.data(), digits.size());
  }
}

std::string HistoryPosition::text() const {
  std::string all;
  append_to(all);
  return all;
}

std::optional<HistoryTime> parse_history_time(std::string_view text) {
  if (text.starts_with('-')) {
    return age_of(text.substr(1));
  }
  const auto number = whole_number(text);
  return number && *number <= kLastDateMilliseconds ? HistoryTime{*number} : date_of(text);
}

Result<HistoryStart> parse_history_start(std::string_view text) {
  constexpr std::string_view kLast = "last-";
  if (text == "first") {
    return FirstKept();
  }
  if (text == "now") {
    return LastKept();
  }
  if (const auto count =
          text.starts_with(kLast) ? whole_number(text.substr(kLast.size())) : std::nullopt;
      count && *count <= LastKept::kCountMax) {
    return LastKept{static_cast<std::uint32_t>(*count)};
  }
  if (const auto time = parse_history_time(text)) {
    return *time;
  }
  if (const auto time =
          text.starts_with(kKept) ? parse_history_time(text.substr(kKept.size())) : std::nullopt) {
    return KeptSince{*time};
  }
  if (auto position = position_of(text)) {
    return *std::move(position);
  }
  return fail(
      Error{fmt::format("the start must be first, now, last-N with N up to {}, a position, {}; a "
                        "time may have `{}` before it",
                        LastKept::kCountMax, kTimeForms, kKept)});
}

std::string text_of(const HistoryStart& start) {
  if (const auto* last = std::get_if<LastKept>(&start)) {
    return fmt::format("last-{}", last->count);
  }
  if (const auto* time = std::get_if<HistoryTime>(&start)) {
    return text_of_time(*time);
  }
  if (const auto* kept = std::get_if<KeptSince>(&start)) {
    return std::string(kKept) + text_of_time(kept->time);
  }
  const auto* position = std::get_if<HistoryPosition>(&start);
  return position != nullptr ? position->text() : "first";
}

Result<HistorySubscription> parse_history_subscription(std::string_view text) {
  const std::size_t name_end = text.find('/', kHistoryPrefix.size());
  const std::size_t start_end =
      name_end == std::string_view::npos ? name_end : text.find('/', name_end + 1);
  const std::string_view name = text.substr(0, name_end).substr(kHistoryPrefix.size());
  if (start_end == std::string_view::npos || start_end + 1 == text.size() || name == "+" ||
      text.substr(start_end + 1).starts_with("$share/")) {
    return fail(Error{"a reader subscribes to $history/NAME/START/FILTER, and is not shared"});
  }
  auto start = parse_history_start(text.substr(name_end + 1, start_end - name_end - 1));
  if (!start) {
    return fail(start.error());
  }
  return HistorySubscription{name, *std::move(start), text.substr(0, start_end),
                             text.substr(start_end + 1)};
}

std::string history_subscription(std::string_view name, const HistoryStart& start,
                                 std::string_view filter) {
  return fmt::format("{}{}/{}/{}", kHistoryPrefix, name, text_of(start), filter);
}

}  // namespace godwit::mqtt
