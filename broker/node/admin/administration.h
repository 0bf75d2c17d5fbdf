// Administration holds the parts of broker/admin that steer a node, and connects them to the HTTP
// servers and to the other nodes.
//
// The node owns it, and calls `stop` while its other threads still run.
#pragma once

#include "broker/admin/api/api.h"
#include "broker/config/config.h"
#include "broker/net/server/http_server.h"
#include "broker/node/admin/node_host.h"
#include "broker/node/shards/backup/backup_exchange.h"

namespace godwit::node {

class Administration {
 public:
  Administration(const NodeHost::Needs& needs, const access::Sha256& sha256, MetricSheet& metrics);
  ~Administration() { stop(); }
  Administration(const Administration&) = delete;
  Administration& operator=(const Administration&) = delete;

  void serve_by(net::HttpServer& server) { server.delegate(std::string(admin::kApiPrefix), api_); }
  // Begins to answer other nodes. `backups` is null without a disk.
  void start(std::span<const MetricSheet* const> sheets, BackupExchange* backups);
  void stop();

  // The service thread calls these, and `look` once a second.
  void set_tokens(admin::Tokens tokens, const config::Config& config) {
    api_.set_tokens(std::move(tokens), config.profile == config::Profile::kDevelopment &&
                                           config.http.tokens_file.empty());
  }
  void look() { agent_.look(); }
  [[nodiscard]] admin::Api& api() { return api_; }

 private:
  NodePeers* const peers_;  // It is null on a node that is alone.
  NodeHost host_;
  admin::Agent agent_{host_};
  admin::Api api_;
};

}  // namespace godwit::node
