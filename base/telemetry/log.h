// Defines the logging handles. One line is one event with key=value fields (logfmt), written by a
// sink that the application chooses. Rooms know only the handle.
//
//   log.info("listener_ready", {{"address", text}, {"kind", "tcp"}});
//
// The level error means that a human must act, and warn that the broker has handled a problem. info
// is for the life cycle, debug for connections and trace for packets. Never log payloads, passwords
// or tokens. Lines that a client can cause use `client_event`: the sink limits them per event name
// and reports how many it left out.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>

namespace godwit {

enum class LogLevel : std::uint8_t { kTrace, kDebug, kInfo, kWarn, kError, kOff };

// A field is one key=value pair. It borrows its text and lives only during the call that logs it.
struct LogField {
  std::string_view key;
  std::string_view value;
};

// A sink writes the log lines. Thread: any; the implementation does its own locking.
class LogSink {
 public:
  virtual ~LogSink() = default;
  // `rate_limited`: the line was caused by a client and may be left out when there are too many.
  virtual void write(LogLevel level, std::string_view line, std::string_view event,
                     bool rate_limited) = 0;
  [[nodiscard]] virtual LogLevel level() const = 0;
};

// Log is a cheap, copyable handle. Its context ("thread=0") appears on every line.
class Log {
 public:
  using Fields = std::initializer_list<LogField>;

  explicit Log(LogSink& sink, std::string context = {})
      : sink_(&sink), context_(std::move(context)) {}

  [[nodiscard]] Log with(std::string_view key, std::string_view value) const;
  [[nodiscard]] bool enabled(LogLevel level) const { return level >= sink_->level(); }

  void error(std::string_view event, Fields fields = {}) const {
    write(LogLevel::kError, event, fields, false);
  }
  void warn(std::string_view event, Fields fields = {}) const {
    write(LogLevel::kWarn, event, fields, false);
  }
  void info(std::string_view event, Fields fields = {}) const {
    write(LogLevel::kInfo, event, fields, false);
  }
  void debug(std::string_view event, Fields fields = {}) const {
    write(LogLevel::kDebug, event, fields, false);
  }
  // Logs an event that a peer can cause, at any level. The sink limits the rate of these lines.
  void client_event(LogLevel level, std::string_view event, Fields fields = {}) const {
    write(level, event, fields, true);
  }

 private:
  void write(LogLevel level, std::string_view event, Fields fields, bool rate_limited) const;

  LogSink* sink_;
  std::string context_;
};

// Returns "event=… context key=value …". Values are quoted and escaped where logfmt requires it.
// Control characters are always escaped, so that no client can forge a line.
[[nodiscard]] std::string format_logfmt(std::string_view event, std::string_view context,
                                        std::span<const LogField> fields);

}  // namespace godwit
