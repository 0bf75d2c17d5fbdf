#include "broker/front/connections/ownership/proven_names.h"

#include <string>

#include "base/encoding/percent.h"

namespace godwit::front {
namespace {

const TlsRules* tls_rules_of(const Connection& connection, const FrontSettings& settings) {
  return connection.listener < settings.tls_rules.size() ? &settings.tls_rules[connection.listener]
                                                         : nullptr;
}

}  // namespace

void add_proven_name(access::Credentials& credentials, const Connection& connection,
                     const FrontSettings& settings) {
  if (connection.certificate_name().empty()) {
    return;
  }
  credentials.certificate_name = connection.certificate_name();
  if (const TlsRules* rules = tls_rules_of(connection, settings);
      rules != nullptr && rules->ignores_user_name) {
    credentials.user_name.reset();
  }
}

std::string_view fit_client_id(PendingConnect& connect, const access::Principal& principal,
                               const Connection& connection, const FrontSettings& settings) {
  const std::string_view id = connect.key.client_id.view();
  if (!connection.is_local) {
    const TlsRules* rules = tls_rules_of(connection, settings);
    if (rules != nullptr && rules->binds_client_id && id != principal.user_name.view()) {
      return "on this listener the client id must be the user name";
    }
    return {};
  }
  const std::size_t user_end = id.find('/', kHttpClientPrefix.size());
  if (principal.grant.empty() || !id.starts_with(kHttpClientPrefix) ||
      user_end == std::string_view::npos) {
    return {};
  }
  std::string proven(kHttpClientPrefix);
  proven.append(percent_encoded(principal.user_name.view())).append(id.substr(user_end));
  if (proven.size() > settings.limits.client_id_bytes_max) {
    return "the user name is too long for a client id";
  }
  connect.key.client_id = proven;
  connect.client_id_assigned = true;
  return {};
}

std::string_view revoked_certificate_of(const Connection& connection,
                                        const FrontSettings& settings) {
  const TlsRules* rules =
      connection.proof == nullptr ? nullptr : tls_rules_of(connection, settings);
  return rules == nullptr || rules->revoked == nullptr
             ? std::string_view()
             : rules->revoked->find_in(connection.proof->chain);
}

access::Origin origin_of(const Connection& connection) {
  return {connection.address, connection.listener, connection.is_local,
          std::string(access::thumbprint_in(connection.certificate_chain()))};
}

}  // namespace godwit::front
