#include "broker/http/writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace godwit::http {

namespace {

std::string_view reason_phrase(unsigned status) {
  using Phrase = std::pair<unsigned, std::string_view>;
  static constexpr auto kPhrases = std::to_array<Phrase>({{200, "OK"},
                                                          {202, "Accepted"},
                                                          {204, "No Content"},
                                                          {400, "Bad Request"},
                                                          {401, "Unauthorized"},
                                                          {403, "Forbidden"},
                                                          {404, "Not Found"},
                                                          {405, "Method Not Allowed"},
                                                          {408, "Request Timeout"},
                                                          {409, "Conflict"},
                                                          {410, "Gone"},
                                                          {411, "Length Required"},
                                                          {412, "Precondition Failed"},
                                                          {413, "Content Too Large"},
                                                          {415, "Unsupported Media Type"},
                                                          {417, "Expectation Failed"},
                                                          {426, "Upgrade Required"},
                                                          {429, "Too Many Requests"},
                                                          {431, "Request Header Fields Too Large"},
                                                          {500, "Internal Server Error"},
                                                          {501, "Not Implemented"},
                                                          {503, "Service Unavailable"},
                                                          {504, "Gateway Timeout"},
                                                          {505, "HTTP Version Not Supported"}});
  const auto* found = std::ranges::find(kPhrases, status, &Phrase::first);
  return found == kPhrases.end() ? "Unknown" : found->second;
}

}  // namespace

Response response_to(const Refusal& refusal) {
  return {refusal.status, "text/plain; charset=utf-8", std::string(refusal.what) + '\n'};
}

void append_head(std::string& to, const ResponseHead& head) {
  const auto number = [&](std::size_t value) -> std::string& {
    const fmt::format_int digits(value);
    return to.append(digits.data(), digits.size());
  };
  to += "HTTP/1.1 ";
  number(head.status)
      .append(" ")
      .append(reason_phrase(head.status))
      .append("\r\n")
      .append(head.fields);
  if (!head.date.empty()) {
    to.append("Date: ").append(head.date).append("\r\n");
  }
  if (head.status == 415) {
    to += "Accept-Encoding: identity\r\n";  // RFC 9110 section 12.5.3.
  }
  if (head.status != 204) {
    to.append("Content-Type: ").append(head.content_type).append("\r\n");
  }
  if (head.status != 204 && head.body_bytes) {
    to += "Content-Length: ";
    number(*head.body_bytes) += "\r\n";
  }
  to += head.keep_alive ? "Cache-Control: no-store\r\n\r\n"
                        : "Cache-Control: no-store\r\nConnection: close\r\n\r\n";
}

std::string format_response(const Response& response, bool with_body, bool keep_alive,
                            std::string_view date) {
  std::string fields;
  // RFC 9110 section 15.5.6.
  if (response.status == 405 && find_field(response.fields, "Allow") == nullptr) {
    fields += "Allow: GET, HEAD\r\n";
  }
  // RFC 9110 section 15.5.22, RFC 6455 section 4.4.
  if (response.status == 426) {
    fields += "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n";
  }
  for (const auto& [name, value] : response.fields) {
    fields.append(name).append(": ").append(value).append("\r\n");
  }
  std::string text;
  append_head(text, {response.status, response.content_type, response.body.size(), fields,
                     keep_alive, date});
  return with_body ? std::move(text) + response.body : text;
}

// RFC 9110 section 5.6.7.
const std::string& DateField::at(std::uint64_t milliseconds_since_1970) {
  namespace chrono = std::chrono;
  if (const std::uint64_t second = milliseconds_since_1970 / 1'000;
      std::exchange(second_, second) != second) {
    const chrono::sys_seconds time{chrono::seconds(second)};
    const chrono::year_month_day date(chrono::floor<chrono::days>(time));
    const auto name = [](std::string_view names, std::size_t index) {
      return names.substr(3 * index, 3);
    };
    text_ = fmt::format("{}, {:02} {} {} {:02}:{:02}:{:02} GMT",
                        name("SunMonTueWedThuFriSat", chrono::weekday(date).c_encoding()),
                        unsigned{date.day()},
                        name("JanFebMarAprMayJunJulAugSepOctNovDec", unsigned{date.month()} - 1),
                        int{date.year()}, second / 3'600 % 24, second / 60 % 60, second % 60);
  }
  return text_;
}

}  // namespace godwit::http
