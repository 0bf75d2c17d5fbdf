#include "broker/net/client/http_client.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <system_error>
#include <utility>

#include "broker/net/sockets/local_path.h"

namespace godwit::net {

namespace {

bool is_ready(int socket, short events, const Clock& clock, Instant deadline) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - clock.now());
  pollfd polled{.fd = socket, .events = events, .revents = 0};
  return left.count() > 0 && ::poll(&polled, 1, static_cast<int>(left.count())) != 0;
}

// Reads until the server closes the connection.
Result<std::string> read_response(int socket, const Clock& clock, Instant deadline) {
  std::string response;
  std::array<char, 16'384> buffer{};
  while (response.size() <= kPageBytesMax) {
    if (!is_ready(socket, POLLIN, clock, deadline)) {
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

// RFC 9112 section 8: a closed connection does not make a body complete.
Result<void> check_length(const std::vector<http::Field>& fields, std::size_t body_bytes) {
  for (const auto& [name, value] : fields) {
    if (http::names_equal(name, "Transfer-Encoding")) {
      return fail(Error{"its answer has a Transfer-Encoding, which was not asked for"});
    }
    if (!http::names_equal(name, "Content-Length")) {
      continue;
    }
    const std::string_view digits = value;
    std::size_t length = 0;
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), length);
    if (error != std::errc() || end != digits.end() || body_bytes > length) {
      return fail(Error{"its answer has a wrong Content-Length"});
    }
    if (body_bytes < length) {
      return fail(
          Error{fmt::format("its answer is cut off after {} of {} bytes", body_bytes, length)});
    }
  }
  return {};
}

Result<http::Response> parse_response(const std::string& text) {
  constexpr std::string_view kEndOfHead = "\r\n\r\n";
  constexpr std::size_t kStatusAt = std::string_view("HTTP/1.1 ").size();
  const std::size_t end = text.find(kEndOfHead);
  http::Response response;
  if (!text.starts_with("HTTP/1.") || end == std::string::npos || end < kStatusAt ||
      std::from_chars(&text[kStatusAt], &text[end], response.status).ec != std::errc()) {
    return fail(Error{"it does not answer in HTTP"});
  }
  const std::size_t first_line = text.find("\r\n");
  const auto fields =
      http::parse_fields(std::string_view(text).substr(first_line + 2, end - first_line));
  if (!fields) {
    return fail(Error{"it does not answer in HTTP"});
  }
  response.body = text.substr(end + kEndOfHead.size());
  if (auto whole = check_length(*fields, response.body.size()); !whole) {
    return fail(std::move(whole.error()));
  }
  return response;
}

// Stops early if the server closes, because its response then says why.
void send_request(int socket, std::string_view rest, const Clock& clock, Instant deadline) {
  while (!rest.empty() && is_ready(socket, POLLOUT, clock, deadline)) {
    const ssize_t count = ::send(socket, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EAGAIN && errno != EINTR) {
      return;
    }
    rest.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
}

// HTTP/1.0 rules out a chunked body.
Result<http::Response> exchange(const OwnedSocket& socket, const http::Request& request,
                                std::string_view host, const Clock& clock, Instant deadline) {
  std::string text =
      fmt::format("{} {} HTTP/1.0\r\nHost: {}\r\n", request.method, request.target, host);
  for (const auto& [name, value] : request.fields) {
    text += fmt::format("{}: {}\r\n", name, value);
  }
  if (!request.body.empty()) {
    text += fmt::format("Content-Length: {}\r\n", request.body.size());
  }
  send_request(socket.descriptor(), text + "\r\n" + request.body, clock, deadline);
  const auto response = read_response(socket.descriptor(), clock, deadline);
  return response ? parse_response(*response) : fail(response.error());
}

}  // namespace

Result<std::string> http_get(const ServerAddress& server, std::string_view path, const Clock& clock,
                             Instant deadline) {
  const auto socket = connect_to(server, clock, deadline);
  if (!socket) {
    return fail(socket.error());
  }
  const std::string host = address_text(server);
  auto response = exchange(*socket, {"GET", std::string(path)}, host, clock, deadline);
  if (!response || response->status != 200) {
    return fail(
        Error{fmt::format("cannot get {} from {}: {}", path, host,
                          response ? "it does not have that page" : response.error().text)});
  }
  return std::move(response->body);
}

Result<http::Response> http_remotely(const ServerAddress& server, const http::Request& request,
                                     const Clock& clock, Instant deadline) {
  const auto socket = connect_to(server, clock, deadline);
  if (!socket) {
    return fail(socket.error());
  }
  const std::string host = address_text(server);
  auto response = exchange(*socket, request, host, clock, deadline);
  return response ? std::move(response) : fail(Error{host + ": " + response.error().text});
}

Result<http::Response> http_locally(const std::string& path, const http::Request& request,
                                    const Clock& clock, Instant deadline) {
  const auto local = LocalPath::open(path);
  if (!local) {
    return fail(local.error());
  }
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  local->text().copy(address.sun_path, sizeof(address.sun_path) - 1);
  const OwnedSocket socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0),
                           nullptr);
  const bool is_connected =
      ::connect(socket.descriptor(), reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0;
  auto response = is_connected ? exchange(socket, request, "localhost", clock, deadline)
                               : fail(Error{std::generic_category().message(errno)});
  return response ? std::move(response) : fail(Error{path + ": " + response.error().text});
}

}  // namespace godwit::net
