#include "broker/node/process/log_sink.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <ctime>
#include <nlohmann/json.hpp>
#include <string>

namespace godwit::node {
namespace {

constexpr Duration kReportEvery = std::chrono::seconds(1);

// Takes the first value off a line of format_logfmt, and undoes its escapes.
std::string take_logfmt_value(std::string_view& line) {
  std::string value;
  const char end = line.starts_with('"') ? '"' : ' ';
  std::size_t at = end == '"' ? 1 : 0;
  for (; at < line.size() && line[at] != end; ++at) {
    if (line.substr(at).starts_with("\\x")) {
      unsigned char byte = 0;
      const std::string_view digits = line.substr(at + 2, 2);
      std::from_chars(digits.begin(), digits.end(), byte, 16);
      value += static_cast<char>(byte);
      at += 3;
    } else {
      value += line[at += line[at] == '\\' ? 1 : 0];
    }
  }
  line.remove_prefix(std::min(line.size(), at + (end == '"' ? 2 : 1)));
  return value;
}

// All values are texts. A key that comes again gets an underscore, so that none is lost.
std::string logfmt_as_json(std::string_view line) {
  nlohmann::ordered_json object;
  while (!line.empty()) {
    std::string key(line.substr(0, line.find('=')));
    line.remove_prefix(std::min(line.size(), key.size() + 1));
    while (object.contains(key)) {
      key += '_';
    }
    object[key] = take_logfmt_value(line);
  }
  return object.dump(-1, ' ', /*ensure_ascii=*/true, nlohmann::json::error_handler_t::replace);
}

}  // namespace

ProcessLog::ProcessLog(LogOutput& output, const Clock& clock, const os::WallClock& wall_clock,
                       LogLevel level)
    : output_(&output), clock_(&clock), wall_clock_(&wall_clock) {
  for (Room& room : rooms_) {
    room.log = this;
  }
  set_level(level);
}

void ProcessLog::set_level(LogLevel level) {
  for (std::size_t room = 0; room < rooms_.size(); ++room) {
    set_level(static_cast<LogRoom>(room), level);
  }
}

void ProcessLog::set_level(LogRoom room, LogLevel level) {
  if (room != LogRoom::kAudit) {
    rooms_.at(static_cast<std::size_t>(room)).least = level;
  }
}

std::string utc_text(std::chrono::system_clock::time_point time) {
  const auto since_epoch =
      std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
  const std::time_t seconds = since_epoch / 1000 - (since_epoch % 1000 < 0 ? 1 : 0);
  const auto milliseconds = since_epoch - seconds * 1000;
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", parts.tm_year + 1900,
                     parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                     milliseconds);
}

void ProcessLog::write(LogLevel level, std::string_view line, std::string_view event,
                       bool rate_limited) {
  const Instant now = clock_->now();
  const std::lock_guard lock(mutex_);
  report_suppressed_locked(now);
  if (rate_limited && !admit(event, now)) {
    return;
  }
  emit(level, line);
}

void ProcessLog::report_suppressed() {
  const Instant now = clock_->now();
  const std::lock_guard lock(mutex_);
  report_suppressed_locked(now);
}

bool ProcessLog::admit(std::string_view event, Instant now) {
  auto found = buckets_.find(event);
  if (found == buckets_.end()) {
    const std::string_view name = buckets_.size() < kNamesMax ? event : "other";
    found = buckets_.try_emplace(std::string(name), Bucket{.counted_until = now}).first;
  }
  Bucket& bucket = found->second;
  constexpr Duration kTokenEvery = Duration(std::chrono::seconds(1)) / kRatePerSecond;
  const std::int64_t earned = (now - bucket.counted_until) / kTokenEvery;
  bucket.counted_until += earned * kTokenEvery;
  bucket.tokens = std::min(kBurst, bucket.tokens + earned);
  if (bucket.tokens > 0) {
    --bucket.tokens;
    return true;
  }
  ++bucket.suppressed;
  ++suppressed_;
  return false;
}

void ProcessLog::report_suppressed_locked(Instant now) {
  if (now < next_report_) {
    return;
  }
  next_report_ = now + kReportEvery;
  if (lost_ > 0) {
    const std::string line = fmt::format("event=log_lines_lost count={}", lost_);
    const std::int64_t before = lost_;
    emit(LogLevel::kWarn, line);
    // The count is reset if the report was written. Otherwise the report is one more lost line.
    if (lost_ == before) {
      lost_ = 0;
    }
  }
  if (suppressed_ == 0) {
    return;
  }
  suppressed_ = 0;
  for (auto& [name, bucket] : buckets_) {
    if (bucket.suppressed == 0) {
      continue;
    }
    emit(LogLevel::kWarn,
         fmt::format("event=suppressed name={} count={}", name, bucket.suppressed));
    bucket.suppressed = 0;
  }
}

void ProcessLog::emit(LogLevel level, std::string_view line) {
  const std::string text = fmt::format("time={} level={} {}", utc_text(wall_clock_->now()),
                                       kLogLevelNames.at(static_cast<std::size_t>(level)), line);
  if (!output_->write_line((format_ == config::LogFormat::kJson ? logfmt_as_json(text) : text) +
                           '\n')) {
    ++lost_;
  }
}

}  // namespace godwit::node
