// Administration holds the parts of broker/admin that steer a node, and connects them to the HTTP
// servers and to the other nodes.
//
// The node owns it, and calls `stop` while its other threads still run.
#pragma once

#include "broker/admin/api/api.h"
#include "broker/config/config.h"
#include "broker/net/http_server.h"
#include "broker/node/admin/node_host.h"

namespace godwit::node {

// Answers a request for one of the open pages.
[[nodiscard]] net::HttpResponse open_page(const admin::Handlers& handlers,
                                          const net::HttpRequest& request);

class Administration {
 public:
  Administration(const NodeHost::Needs& needs, const access::Sha256& sha256, MetricSheet& metrics);
  ~Administration() { stop(); }
  Administration(const Administration&) = delete;
  Administration& operator=(const Administration&) = delete;

  // Requests through a local server need no token.
  void serve_by(net::HttpServer& server, bool is_local);
  // Begins to answer other nodes.
  void start(std::span<const MetricSheet* const> sheets);
  void stop();

  // The service thread calls these, and `look` once a second.
  void set_tokens(admin::Tokens tokens, const config::Config& config) {
    api_.set_tokens(std::move(tokens), config.profile == config::Profile::kDevelopment &&
                                           config.http.tokens_file.empty());
  }
  void look() { agent_.look(); }

 private:
  class Service final : public net::HttpService {
   public:
    Service(admin::Api& api, bool is_local) : api_(api), is_local_(is_local) {}
    [[nodiscard]] std::optional<net::HttpResponse> screen(const net::HttpHead& head,
                                                          std::string_view peer) override;
    void serve(net::HttpRequest request, std::string peer,
               std::function<void(net::HttpResponse)> reply) override;

   private:
    [[nodiscard]] admin::ApiRequest head_of(const net::HttpRequest& request,
                                            std::string_view peer) const;
    admin::Api& api_;
    const bool is_local_;
  };

  NodePeers* const peers_;  // It is null on a node that is alone.
  NodeHost host_;
  admin::Agent agent_{host_};
  admin::Api api_;
  Service remote_{api_, false};
  Service local_{api_, true};
};

}  // namespace godwit::node
