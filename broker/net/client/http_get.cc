#include "broker/net/client/http_get.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <system_error>

namespace godwit::net {

namespace {

// Reads until the server closes the connection.
Result<std::string> read_response(int socket, const Clock& clock, Instant deadline) {
  std::string response;
  std::array<char, 16'384> buffer{};
  while (response.size() <= kPageBytesMax) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - clock.now());
    pollfd polled{.fd = socket, .events = POLLIN, .revents = 0};
    if (left.count() <= 0 || ::poll(&polled, 1, static_cast<int>(left.count())) == 0) {
      return fail(Error{"it does not answer in time"});
    }
    const ssize_t count = ::recv(socket, buffer.data(), buffer.size(), 0);
    if (count == 0) {
      return response;
    }
    if (count > 0) {
      response.append(buffer.data(), static_cast<std::size_t>(count));
    } else if (errno != EAGAIN && errno != EINTR) {
      return fail(Error{std::generic_category().message(errno)});
    }
  }
  return fail(Error{"its answer is too long"});
}

Result<std::string> body_of(const std::string& response) {
  constexpr std::string_view kEndOfHead = "\r\n\r\n";
  constexpr std::size_t kStatusAt = std::string_view("HTTP/1.1").size();
  const std::size_t end = response.find(kEndOfHead);
  if (!response.starts_with("HTTP/1.") || end == std::string::npos) {
    return fail(Error{"it does not answer in HTTP"});
  }
  if (response.compare(kStatusAt, 5, " 200 ") != 0) {
    return fail(Error{"it does not have that page"});
  }
  return response.substr(end + kEndOfHead.size());
}

}  // namespace

Result<std::string> http_get(const ServerAddress& server, std::string_view path, const Clock& clock,
                             Instant deadline) {
  const auto socket = connect_to(server, clock, deadline);
  if (!socket) {
    return fail(socket.error());
  }
  // HTTP/1.0 rules out a chunked body. A new socket has room for the whole request.
  const std::string request =
      fmt::format("GET {} HTTP/1.0\r\nHost: {}\r\n\r\n", path, address_text(server));
  const bool is_sent =
      ::send(socket->descriptor(), request.data(), request.size(), MSG_NOSIGNAL) >= 0;
  const Result<std::string> response = is_sent
                                           ? read_response(socket->descriptor(), clock, deadline)
                                           : fail(Error{std::generic_category().message(errno)});
  Result<std::string> body = response ? body_of(*response) : response;
  if (!body) {
    return fail(Error{
        fmt::format("cannot get {} from {}: {}", path, address_text(server), body.error().text)});
  }
  return body;
}

}  // namespace godwit::net
