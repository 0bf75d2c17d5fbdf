#include "base/telemetry/log.h"

#include <array>

#include "base/encoding/plain_text.h"

namespace godwit {
namespace {

bool needs_quotes(std::string_view value) {
  if (value.empty()) {
    return true;
  }
  while (!value.empty()) {
    const char c = value.front();
    const std::size_t length = printable_length(value);
    if (length == 0 || c == ' ' || c == '"' || c == '=' || c == '\\') {
      return true;
    }
    value.remove_prefix(length);
  }
  return false;
}

void append_escaped(std::string& line, std::string_view value) {
  constexpr std::string_view kHex = "0123456789abcdef";
  while (!value.empty()) {
    const auto u = static_cast<unsigned char>(value.front());
    const std::size_t length = printable_length(value);
    if (u == '"' || u == '\\') {
      line += '\\';
    }
    if (length == 0) {
      line += "\\x";
      line += kHex[u >> 4U];
      line += kHex[u & 0xFU];
    }
    line += value.substr(0, length);
    value.remove_prefix(length == 0 ? 1 : length);
  }
}

void append_field(std::string& line, std::string_view key, std::string_view value) {
  if (!line.empty()) {
    line += ' ';
  }
  line += key;
  line += '=';
  if (!needs_quotes(value)) {
    line += value;
    return;
  }
  line += '"';
  append_escaped(line, value);
  line += '"';
}

}  // namespace

std::string format_logfmt(std::string_view event, std::string_view context,
                          std::span<const LogField> fields) {
  std::string line;
  append_field(line, "event", event);
  if (!context.empty()) {
    line += ' ';
    line += context;
  }
  for (const LogField& field : fields) {
    append_field(line, field.key, field.value);
  }
  return line;
}

Log Log::with(std::string_view key, std::string_view value) const {
  std::string context = context_;
  append_field(context, key, value);
  return Log(*sink_, std::move(context));
}

void Log::write(LogLevel level, std::string_view event, Fields fields, bool rate_limited) const {
  if (!enabled(level)) {
    return;
  }
  sink_->write(level, format_logfmt(event, context_, {fields.begin(), fields.size()}), event,
               rate_limited);
}

}  // namespace godwit
