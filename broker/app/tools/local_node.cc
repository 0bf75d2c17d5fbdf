#include "broker/app/tools/local_node.h"

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "broker/app/system/clocks.h"
#include "broker/app/system/control_socket.h"
#include "broker/app/system/exit_code.h"
#include "broker/net/client/http_client.h"

namespace godwit::app {

LocalNode::LocalNode(const std::string& directory) : socket_(control_socket_in(directory)) {}

Result<LocalNode, Problems> LocalNode::find(const ConfigSources& sources,
                                            const std::string& directory) {
  if (!directory.empty()) {
    return LocalNode(directory);
  }
  auto config = load_config(sources);
  if (!config) {
    return fail(std::move(config.error()));
  }
  return LocalNode(config->storage.directory);
}

Result<net::HttpResponse> LocalNode::ask(const net::HttpRequest& request) const {
  constexpr Duration kAnswerDeadline = std::chrono::seconds(10);
  const BootClock clock;
  auto response = net::http_locally(socket_, request, clock, clock.now() + kAnswerDeadline);
  if (!response) {
    response.error().text +=
        "\nRun this on the machine of a running node, as root or as its user. --directory names "
        "its storage.directory.";
  }
  return response;
}

Result<std::string> LocalNode::post(std::string target) const {
  const auto response = ask({"POST", std::move(target)});
  if (!response || response->status != 200) {
    return fail(response ? Error{line_of(*response)} : response.error());
  }
  return line_of(*response);
}

std::string line_of(const net::HttpResponse& response) {
  return response.body.substr(0, response.body.find('\n'));
}

int complain(std::string_view text) {
  fmt::print(stderr, "godwit: {}\n", text);
  return kExitFailure;
}

}  // namespace godwit::app
