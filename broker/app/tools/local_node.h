// A LocalNode is the node that runs on a directory of this machine. Commands reach it through the
// socket in that directory (broker/admin/control.h). The calls block.
#pragma once

#include <string>

#include "broker/app/config/load.h"
#include "broker/net/layers/http_message.h"

namespace godwit::app {

class LocalNode {
 public:
  explicit LocalNode(const std::string& directory);
  // Reads the configuration if `directory` is empty.
  [[nodiscard]] static Result<LocalNode, Problems> find(const ConfigSources& sources,
                                                        const std::string& directory);

  // The error says where to run the command.
  [[nodiscard]] Result<net::HttpResponse> ask(const net::HttpRequest& request) const;
  // Returns the line with which the node has agreed.
  [[nodiscard]] Result<std::string> post(std::string target) const;

 private:
  std::string socket_;
};

// Returns the first line of a response.
[[nodiscard]] std::string line_of(const net::HttpResponse& response);

// Prints why a command has failed while it ran, and returns the exit code for that.
[[nodiscard]] int complain(std::string_view text);

}  // namespace godwit::app
