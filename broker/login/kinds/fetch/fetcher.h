// A Fetcher runs a bounded number of requests to one server, and keeps their connections. It takes
// no proxy from the environment and follows no redirect. No fault quotes the URL's path or query,
// or the answer. It belongs to one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/login/authenticator.h"
#include "broker/outbound/transfer/transfer.h"

namespace godwit::fetch {

struct Server {
  outbound::Url url;
  outbound::Tls tls;
  std::uint32_t timeout_seconds = 0;

  // Checks the URL, which is the value of `option`. It uses no network.
  [[nodiscard]] static Result<Server> load(const login::Definition& definition,
                                           std::string_view option, std::string_view url,
                                           const outbound::Tls& tls);
};

struct Request {
  std::vector<std::string> headers = {};                  // Each is "Name: value".
  std::optional<access::SecretBytes> body = {};           // A body makes the request a POST.
  std::size_t answer_bytes_max = std::size_t{64} << 10U;  // This bounds head and body together.
};

// The response is complete, and may have any status.
struct Response {
  long status = 0;
  std::string content_type;
  std::string body;
};

struct Fault {
  std::string text;
  bool is_unreachable = false;  // Nothing was sent, so the request cannot be the cause.
};

using RequestId = std::uint64_t;

struct Finished {
  RequestId id = 0;
  Result<Response, Fault> response;
};

class Fetcher {
 public:
  enum class Questions : std::uint8_t { kWake, kIgnore };

  // The server and the desk outlive the fetcher.
  Fetcher(const Server& server, const login::Desk& desk, std::size_t requests_max);
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;
  // Abandons the requests that are under way, without waiting.
  ~Fetcher();

  [[nodiscard]] bool has_room() const { return running_.size() < requests_max_; }
  // The fetcher must have room. The request makes progress only within `wait`.
  RequestId start(Request request);
  // Returns when a request has ended, the desk stops, `until` has come or, with kWake, a question
  // waits. It may return earlier.
  [[nodiscard]] std::vector<Finished> wait(Instant until, Questions questions);

 private:
  struct Running {
    RequestId id = 0;
    Request request;
    std::unique_ptr<transfer::Transfer> transfer;
  };

  [[nodiscard]] Result<Response, Fault> response_of(const Running& running, int code) const;

  const Server& server_;
  const login::Desk& desk_;
  std::size_t requests_max_;
  RequestId last_id_ = 0;
  transfer::Multi multi_;
  std::map<void*, Running> running_;  // The key is the handle of the transfer.
};

}  // namespace godwit::fetch
