// Administration holds the parts of broker/admin that steer a node, and connects them to the HTTP
// servers and to the other nodes.
//
// The node owns it, and calls `stop` while its other threads still run.
#pragma once

#include "broker/admin/api/api.h"
#include "broker/config/config.h"
#include "broker/login/chain/sign_on.h"
#include "broker/net/server/http_server.h"
#include "broker/node/admin/node_host.h"
#include "broker/node/shards/backup/backup_exchange.h"

namespace godwit::node {

class Administration {
 public:
  // A proxy adds a token of up to 16 KiB to a request, and passes its own cookies on.
  static constexpr std::size_t kSignOnHeadBytesMax = std::size_t{48} << 10U;

  Administration(const NodeHost::Needs& needs, const access::Sha256& sha256,
                 const chain::Chain& chain, MetricSheet& metrics);
  ~Administration() { stop(); }
  Administration(const Administration&) = delete;
  Administration& operator=(const Administration&) = delete;

  void serve_by(net::HttpServer& server) { server.delegate(std::string(admin::kApiPrefix), api_); }
  // Begins to answer other nodes. `backups` is null without a disk.
  void start(std::span<const MetricSheet* const> sheets, BackupExchange* backups);
  void stop();

  // The service thread calls these, and `look` once a second.
  void set_callers(admin::Tokens tokens, const config::Config& config);
  void look() { agent_.look(); }
  [[nodiscard]] admin::Api& api() { return api_; }

 private:
  [[nodiscard]] admin::Outcome<admin::Person> verify(std::string_view token);

  NodePeers* const peers_;  // It is null on a node that is alone.
  Metric& backup_tokens_;
  chain::SignOn sign_on_;
  NodeHost host_;
  admin::Agent agent_{host_};
  admin::Api api_;
};

}  // namespace godwit::node
