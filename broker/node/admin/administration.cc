#include "broker/node/admin/administration.h"

#include <utility>

namespace godwit::node {

Administration::Administration(const NodeHost::Needs& needs, const access::Sha256& sha256,
                               const chain::Chain& chain, MetricSheet& metrics)
    : peers_(needs.shards.peers()),
      backup_tokens_(metrics.add({MetricKind::kGauge, "godwit_backup_tokens",
                                  "Tokens with the role backup that this node knows."})),
      sign_on_(chain),
      host_(needs),
      api_({agent_, sha256, metrics, Log(needs.log.of(LogRoom::kAdmin)),
            Log(needs.log.of(LogRoom::kAudit))}) {}

void Administration::start(std::span<const MetricSheet* const> sheets, BackupExchange* backups) {
  host_.read_metrics_from(sheets);
  if (peers_ != nullptr) {
    peers_->calls().set_handler(
        [this, backups](std::string question, const admin::Host::Reply& reply) {
          if (backups != nullptr && shard_server::is_backup_question(question)) {
            backups->take(std::move(question), reply);
          } else {
            agent_.take(std::move(question), reply);
          }
        });
  }
}

void Administration::set_callers(admin::Tokens tokens, const config::Config& config) {
  const config::SignOnConfig& given = config.access.sign_on;
  backup_tokens_.set(static_cast<std::int64_t>(tokens.count(admin::Role::kBackup)));
  api_.set_callers({.tokens = std::move(tokens),
                    .sign_on = {.authenticator = given.authenticator,
                                .header = given.header,
                                .roles = {given.viewers, given.operators, given.admins},
                                .verify = std::bind_front(&Administration::verify, this)},
                    .is_open = config.has_open_administration()});
}

admin::Outcome<admin::Person> Administration::verify(std::string_view token) {
  login::Answer answer = sign_on_.verify(token);
  switch (answer.outcome) {
    case login::Outcome::kAccepted:
      return admin::Person{std::move(answer.user_name), std::move(answer.terms.roles)};
    case login::Outcome::kUnavailable:
      return admin::problem(admin::kUnavailable,
                            "The sign-on cannot be verified now: " + answer.cause + ". Try again.");
    default:
      return admin::problem(admin::kUnauthenticated,
                            "The sign-on is refused: " + answer.cause + '.');
  }
}

void Administration::stop() {
  if (peers_ != nullptr) {
    peers_->calls().set_handler({});
  }
  agent_.stop();
  api_.stop();
}

}  // namespace godwit::node
