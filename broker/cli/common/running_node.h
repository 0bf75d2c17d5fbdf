// A RunningNode is a node that a command speaks to: through the socket in its directory on this
// machine, or over HTTP with a token. The calls block.
#pragma once

#include <string>
#include <string_view>

#include "broker/admin/agent/json_values.h"
#include "broker/cli/common/subcommand.h"
#include "broker/net/client/http_client.h"

namespace godwit::cli {

inline constexpr std::string_view kLocalAdvice =
    "Run this on the machine of a running node, as root or as its user. --directory names its "
    "storage.directory, and --http another node.";

struct ApiFailure {
  std::string text;
  unsigned status = 0;  // It is 0 if the node has not answered.
};

class RunningNode {
 public:
  // Reads the configuration if neither a directory nor an address is given.
  [[nodiscard]] static Result<RunningNode, Problems> find(const config::ConfigSources& sources,
                                                          const std::string& directory,
                                                          const RemoteNode& remote);

  [[nodiscard]] bool is_local() const { return is_local_; }
  // Returns the body of a response with the status 200.
  [[nodiscard]] Result<std::string, ApiFailure> fetch(http::Request request) const;
  // Asks again a few times if the answer is lost or cut off. The request must be safe to repeat.
  [[nodiscard]] Result<std::string, ApiFailure> fetch_patiently(const http::Request& request) const;
  // `path` follows admin::kApiPrefix. The result is an object.
  [[nodiscard]] Result<admin::Json, ApiFailure> call(std::string_view method, std::string_view path,
                                                     const admin::Json& body = {}) const;

 private:
  RunningNode(const net::HttpEndpoint& endpoint, std::string token)
      : client_(endpoint), is_local_(!endpoint.unix_socket.empty()), token_(std::move(token)) {}

  net::HttpClient client_;
  bool is_local_;
  std::string token_;
};

// Takes HOST:PORT, or a URL.
[[nodiscard]] Result<net::HttpEndpoint> endpoint_of(const RemoteNode& remote);

[[nodiscard]] bool answers(const net::HttpEndpoint& endpoint);

// Returns the configuration of the node on this machine. One that is wrong by itself counts if a
// node answers there, since that node may have been started with further flags.
[[nodiscard]] Result<config::Config, Problems> local_config(const config::ConfigSources& sources);
// Returns the socket of the node on this machine. Reads the configuration if no directory is given.
[[nodiscard]] Result<net::HttpEndpoint, Problems> socket_of(const config::ConfigSources& sources,
                                                            const std::string& directory);

// Prints why a command has failed while it ran, and returns the exit code for that.
[[nodiscard]] int complain(std::string_view text);

}  // namespace godwit::cli
