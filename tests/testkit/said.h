// These helpers collect what the broker tells an operator.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/telemetry/log.h"

namespace godwit::testkit {

class Lines final : public LogSink {
 public:
  void write(LogLevel /*level*/, std::string_view line, std::string_view /*event*/,
             bool /*rate_limited*/) override {
    text_ += line;
    text_ += '\n';
  }
  [[nodiscard]] LogLevel level() const override { return LogLevel::kInfo; }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string text_;
};

inline std::vector<std::string> texts(const Problems& problems) {
  std::vector<std::string> all;
  for (const Error& problem : problems) {
    all.push_back(problem.text);
  }
  return all;
}

}  // namespace godwit::testkit
