// These functions write responses.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/http/message.h"

namespace godwit::http {

inline constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

struct ResponseHead {
  unsigned status = 200;
  std::string_view content_type;
  std::optional<std::size_t> body_bytes;  // Without it, the body ends with the connection.
  std::string_view fields = {};           // These are whole lines.
  bool keep_alive = false;
  std::string_view date = {};  // Code without a clock leaves it empty.
};
void append_head(std::string& to, const ResponseHead& head);

[[nodiscard]] Response response_to(const Refusal& refusal);

// Formats status line, headers and body. HEAD has `with_body` false but still gets the length.
[[nodiscard]] std::string format_response(const Response& response, bool with_body, bool keep_alive,
                                          std::string_view date = {});

// A DateField makes the value of the field Date anew only when the second has changed.
class DateField {
 public:
  [[nodiscard]] const std::string& at(std::uint64_t milliseconds_since_1970);

 private:
  std::uint64_t second_ = UINT64_MAX;
  std::string text_;
};

}  // namespace godwit::http
