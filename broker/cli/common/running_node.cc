#include "broker/cli/common/running_node.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <thread>
#include <utility>

#include "base/encoding/plain_text.h"
#include "base/encoding/whole_number.h"
#include "base/os/exit_code.h"
#include "base/os/user_file.h"
#include "broker/admin/api/route.h"
#include "broker/config/sources/profile.h"
#include "broker/net/client/client_socket.h"
#include "broker/node/process/control_socket.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::cli {
namespace {

bool is_one_word(std::string_view text) {
  return !text.empty() &&
         std::ranges::all_of(text, [](char letter) { return letter > ' ' && letter <= '~'; });
}

Result<std::string> read_token(const std::string& file) {
  constexpr std::size_t kBytesMax = 32'768;  // It may be the signed token of a person.
  auto text = os::read_text_file(file, kBytesMax);
  if (!text) {
    return text;
  }
  std::string token(without_blanks(std::string_view(*text).substr(0, text->find('\n'))));
  if (!is_one_word(token) || token.find_first_of(":\"'") != std::string::npos) {
    return fail(Error{
        file + ": its first line must be a token that `godwit token` has printed, without quotes"});
  }
  return token;
}

net::HttpEndpoint socket_in(const std::string& directory) {
  return {.url = "http://localhost", .unix_socket = node::control_socket_in(directory)};
}

// That profile finds its store in the working directory, which anybody may have written to.
bool may_mean_development(const config::ConfigSources& sources) {
  Problems ignored;
  const config::EnvironmentSettings named = config::read_environment(sources.environment, ignored);
  struct stat store{};
  return !sources.file && !named.file && !named.profile &&
         ::stat(std::string(config::kDevelopmentDirectory).c_str(), &store) == 0 &&
         store.st_uid == ::geteuid();
}

}  // namespace

bool answers(const net::HttpEndpoint& endpoint) {
  constexpr Duration kProbeDeadline = std::chrono::seconds(5);
  return net::HttpClient(endpoint).send({"GET", "/livez"}, kProbeDeadline).has_value();
}

Result<net::HttpEndpoint> endpoint_of(const RemoteNode& remote) {
  const std::string_view address = remote.address;
  const bool is_url = address.starts_with("http://") || address.starts_with("https://");
  net::ServerAddress server{.host = std::string(peer::host_of(address))};
  server.port = whole_number<std::uint16_t>(address.substr(address.rfind(':') + 1)).value_or(0);
  const bool is_address =
      is_one_word(server.host) && !server.host.contains('/') && server.port != 0;
  if (!(is_url || is_address) || !is_one_word(address) || address.ends_with("://") ||
      address.find_first_of("?#@") != std::string_view::npos) {
    return fail(
        Error{"--http: must be HOST:PORT, such as localhost:9883, or a URL without user and query, "
              "such as https://mq.example:9883"});
  }
  if (!remote.ca_file.empty() && !address.starts_with("https://")) {
    return fail(Error{"--ca-file: needs a URL with https:// in --http"});
  }
  return net::HttpEndpoint{is_url
                               ? std::string(address.substr(0, address.find_last_not_of('/') + 1))
                               : "http://" + net::address_text(server),
                           remote.ca_file};
}

Result<config::Config, Problems> local_config(const config::ConfigSources& sources) {
  auto checked = config::load_config(sources);
  if (checked) {
    return checked;
  }
  std::vector<config::ConfigSources> guesses{sources};
  if (may_mean_development(sources)) {
    guesses.insert(guesses.begin(), sources)->profile = "development";
  }
  for (config::ConfigSources& guess : guesses) {
    guess.checks_combinations = false;
    if (auto found = config::load_config(guess);
        found && answers(socket_in(found->storage.directory))) {
      return found;
    }
  }
  return checked;
}

Result<net::HttpEndpoint, Problems> socket_of(const config::ConfigSources& sources,
                                              const std::string& directory) {
  auto config = directory.empty() ? local_config(sources) : config::Config();
  if (!config) {
    return fail(std::move(config.error()));
  }
  if (config->cluster.is_edge()) {
    return fail(
        Problems{Error{"an edge node has no directory, and so no socket for commands. Name its "
                       "http.bind with --http, or run this on a storage node"}});
  }
  return socket_in(directory.empty() ? config->storage.directory : directory);
}

Result<RunningNode, Problems> RunningNode::find(const config::ConfigSources& sources,
                                                const std::string& directory,
                                                const RemoteNode& remote) {
  if (!remote.address.empty()) {
    const auto endpoint = endpoint_of(remote);
    const auto token = remote.token_file.empty() ? std::string() : read_token(remote.token_file);
    if (!endpoint || !token) {
      return fail(Problems{endpoint ? token.error() : endpoint.error()});
    }
    return RunningNode(*endpoint, *token);
  }
  const auto socket = socket_of(sources, directory);
  if (!socket) {
    return fail(socket.error());
  }
  return RunningNode(*socket, {});
}

Result<std::string, ApiFailure> RunningNode::fetch(http::Request request) const {
  // The node itself gives up on a request earlier, and says why.
  constexpr Duration kAnswerDeadline = std::chrono::seconds(20);
  if (!token_.empty()) {
    request.fields.push_back({"Authorization", "Bearer " + token_});
  }
  auto response = client_.send(request, kAnswerDeadline);
  if (!response) {
    return fail(ApiFailure{
        response.error().text +
        (!is_local_ ? "\n--http names the address that is the http.bind of a node. With TLS it "
                      "begins with https://, and --ca-file names the CA of the node's certificate."
                    : '\n' + std::string(kLocalAdvice))});
  }
  if (response->status == 200) {
    return std::move(response->body);
  }
  const auto problem = admin::parse_json(response->body);
  if (!problem || !problem->contains("detail") || !problem->at("detail").is_string()) {
    return fail(
        ApiFailure{fmt::format("the answer has the status {}, and comes from a proxy, or from no "
                               "node of a version with an administration",
                               response->status)});
  }
  const bool lacks_token = response->status == 401 && token_.empty();
  return fail(ApiFailure{lacks_token
                             ? "--http needs --token-file. `godwit token FILE NAME` makes a token."
                             : printable(problem->at("detail").get<std::string>()),
                         response->status});
}

Result<std::string, ApiFailure> RunningNode::fetch_patiently(const http::Request& request) const {
  constexpr int kAttemptsMax = 6;
  constexpr Duration kPauseStep = std::chrono::milliseconds(100);
  for (int attempt = 1;; ++attempt) {
    auto body = fetch(request);
    const bool may_pass = !body && (body.error().status == 0 || body.error().status >= 500);
    if (!may_pass || attempt == kAttemptsMax) {
      return body;
    }
    std::this_thread::sleep_for(attempt * kPauseStep);
  }
}

Result<admin::Json, ApiFailure> RunningNode::call(std::string_view method, std::string_view path,
                                                  const admin::Json& body) const {
  http::Request request{std::string(method), std::string(admin::kApiPrefix).append(path)};
  if (!body.empty()) {
    request.fields.push_back({"Content-Type", "application/json"});
    request.body = admin::text_of(body);
  }
  const auto text = fetch(std::move(request));
  auto json = text ? admin::parse_json(*text) : std::nullopt;
  if (!json || !json->is_object()) {
    return fail(text ? ApiFailure{"the answer is not that of a Godwit node"} : text.error());
  }
  return Result<admin::Json, ApiFailure>(std::in_place, *std::move(json));
}

int complain(std::string_view text) {
  fmt::print(stderr, "godwit: {}\n", text);
  return os::kExitFailure;
}

}  // namespace godwit::cli
