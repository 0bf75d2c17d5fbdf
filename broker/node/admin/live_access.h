// LiveAccess holds the users, rules, bans and tenants in force: the files of this node, with the
// records that operators have stored in the cluster on top. It hands each change to those who apply
// it.
//
// The node owns it. The I/O threads call `stored`, any thread `state`, the service thread the rest.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "broker/admin/agent/stored_access.h"
#include "broker/config/files/access_load.h"
#include "broker/net/accept/service_thread.h"
#include "broker/net/authentication_pool.h"
#include "broker/node/admin/current_logins.h"
#include "broker/node/shards/node_shards.h"

namespace godwit::node {

class LiveAccess final : public front::OwnRecords {
 public:
  // These objects outlive all threads of the node.
  struct Needs {
    const config::AuthenticatorPorts& ports;
    const Clock& clock;
    net::AuthenticationPool& pool;
    CurrentLogins& logins;
    NodeShards& shards;
    net::ServiceThread& service;
  };
  // The parts of the node begin with `files` alone.
  LiveAccess(const config::Access& files, const config::Config& config, const Needs& needs);

  // Applies the records that the store had. The owner calls it before any thread starts.
  void connect(std::vector<net::IoMailbox*> fronts);
  void set_files(const config::Access& files, const config::Config& config);
  void stored(std::string_view key, std::string_view value) override;
  [[nodiscard]] std::shared_ptr<const admin::AccessState> state() const;
  // Calls `then` on the service thread when all records that the shard server has sent to the
  // fronts so far are in force on all threads.
  void when_in_force(std::function<void()> then);
  // While records may be missing, the shards led here queue every message and take no user for
  // gone. Otherwise they would drop what a missing rule allows, and the sessions of missing users.
  void set_incomplete(bool is_incomplete);
  // Sets what holds at this node while no record reserves $dead/.
  void presume_letters(bool are_in_use);
  // Makes HTTP and CoAP log in again for their next requests.
  void forget_gateway_logins();
  void set_rates(const std::shared_ptr<const front::RatePlan>& rates);
  // Brings the sessions of tenants into their accounts. The owner calls it once a second.
  void count_sessions();

 private:
  // New rules make fronts and shards check every subscription, and new bans every connection. So
  // each kind is handed on only if it has changed.
  struct Changes {
    bool users = false;
    bool rules = false;
    bool bans = false;
  };

  void apply(Changes changes);
  void apply_users(const admin::AccessState& before, const admin::AccessState& now,
                   const PackedMap& names);
  // `keys` are those of the records that have changed.
  void apply_tenants(const admin::AccessState& before, admin::AccessState& now,
                     const PackedMap& keys);
  void count_sessions(const std::shared_ptr<const tenancy::Tenants>& tenants);
  [[nodiscard]] std::shared_ptr<const access::Policy> with_rules(
      const access::Policy& policy, const std::vector<access::StoredRule>& rules);
  void warn_of(const access::Policy& policy);
  void on_fronts(const net::FrontCall& call);
  // Calls `then` on the service thread when each front has taken the mail that it has now.
  void after_fronts(std::function<void()> then);

  const Needs needs_;
  std::vector<net::IoMailbox*> fronts_;
  config::AccessConfig config_;
  tenancy::Options tenant_options_;
  admin::AccessState files_;  // It has no records.
  std::shared_ptr<const access::Authenticators> of_file_ = needs_.logins.authenticators();
  bool is_incomplete_ = false;
  bool presumes_letters_ = files_.policy->has_dead_letters();
  std::vector<std::string> warnings_;  // These were logged for the rules in force.

  mutable std::mutex mutex_;  // Guards the following fields.
  admin::StoredAccess records_;
  Changes changes_;
  // These users have changed in a way that may concern sessions or connections. A new hash does so
  // only if the name has left the file before (shard_server::Namesakes).
  PackedMap changed_users_;
  PackedMap changed_rules_;    // The keys are those of their records.
  PackedMap changed_tenants_;  // So are these.
  bool has_file_lost_users_ = false;
  bool is_posted_ = true;  // `apply` will run, so a further record need not ask for it.
  std::shared_ptr<const admin::AccessState> state_;
};

}  // namespace godwit::node
