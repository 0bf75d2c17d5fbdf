// These rows say who a client or a person is: `[[authenticator]]`, the sign-on, the tenants, and
// the names by which they refer to listeners.

#include <array>

#include "broker/access/passwords/imported_hash.h"
#include "broker/config/options/field.h"
#include "broker/config/options/rows.h"
#include "broker/outbound/checks.h"

namespace godwit::config {
namespace {

std::string_view refuse_listener_name(std::string_view name) {
  return name.empty() || outbound::is_valid_name(name)
             ? ""
             : "must have at most 48 of the characters a-z A-Z 0-9 _ -";
}

constexpr Option listener_name(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kText,
          .help =
              "Names the listener for authenticators and rates. Listeners may share a name. Empty: "
              "the last word of the section, such as `tls`.",
          .refuse = &refuse_listener_name,
          .field = field};
}

constexpr std::array kListenerNameRows = {
    listener_name("listener.tcp.name", OPTION_FIELD(config.listeners.tcp.at(instance).name)),
    listener_name("listener.tls.name", OPTION_FIELD(config.listeners.tls.at(instance).name)),
    listener_name("listener.ws.name", OPTION_FIELD(config.listeners.ws.at(instance).name)),
    listener_name("listener.wss.name", OPTION_FIELD(config.listeners.wss.at(instance).name)),
    listener_name("listener.http.name", OPTION_FIELD(config.listeners.http.at(instance).name)),
    listener_name("listener.https.name", OPTION_FIELD(config.listeners.https.at(instance).name)),
    listener_name("listener.coap.name", OPTION_FIELD(config.listeners.coap.at(instance).name)),
    listener_name("listener.coaps.name", OPTION_FIELD(config.listeners.coaps.at(instance).name)),
    listener_name("listener.amqp.name", OPTION_FIELD(config.listeners.amqp.at(instance).name)),
    listener_name("listener.amqps.name", OPTION_FIELD(config.listeners.amqps.at(instance).name)),
};

constexpr std::array kAuthenticatorRows = all_reloadable(std::array{
    Option{.name = "authenticator.name",
           .type = OptionType::kText,
           .help = "Names the authenticator in logs, metrics and grants, with 1 to 48 of the "
                   "characters a-z A-Z 0-9 _ -.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).name)},
    Option{.name = "authenticator.kind",
           .type = OptionType::kChoice,
           .choices = "jwt http postgresql",
           .help = "What judges a login.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).kind)},
    Option{.name = "authenticator.listeners",
           .type = OptionType::kTexts,
           .help = "Names of the listeners whose clients it judges. Empty: all.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).listeners)},
    Option{.name = "authenticator.client_id",
           .type = OptionType::kChoice,
           .choices = "any user",
           .help = "With `user`, the client id must equal the user name.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).client_id)},
    Option{.name = "authenticator.allow_topic_characters",
           .type = OptionType::kBoolean,
           .help = "Lets in a client whose user name or attribute has `/`, `+` or `#`. Such a "
                   "value matches no placeholder of an `allow`.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).allow_topic_characters)},
    Option{.name = "authenticator.disconnect_at_expiry",
           .type = OptionType::kBoolean,
           .help = "Ends a connection when its login expires.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).disconnect_at_expiry)},
    Option{.name = "authenticator.expiry_spread_seconds",
           .type = OptionType::kSeconds,
           .min = 0,
           .max = 3'600,
           .help = "A connection ends up to this long after its expiry, so that a fleet does not "
                   "come back at once.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).expiry_spread_seconds)},
    Option{.name = "authenticator.timeout_seconds",
           .type = OptionType::kSeconds,
           .min = 1,
           .max = 300,
           .help = "How long one request to a server may take.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).timeout_seconds)},
    Option{.name = "authenticator.waiting_logins_max",
           .type = OptionType::kInteger,
           .min = 1,
           .max = 10'000'000,
           .help = "Logins that may wait for this authenticator.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).waiting_logins_max)},
    Option{
        .name = "authenticator.ca_file",
        .type = OptionType::kPath,
        .help = "PEM of those who sign the server's certificate. Empty: the system's authorities.",
        .field = OPTION_FIELD(config.access.authenticators.at(instance).ca_file)},
    Option{.name = "authenticator.certificate_file",
           .type = OptionType::kPath,
           .help = "PEM of the certificate that the node shows to the server.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).certificate_file)},
    Option{.name = "authenticator.certificate_key_file",
           .type = OptionType::kPath,
           .help = "PEM of that certificate's private key.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).certificate_key_file)},
    Option{.name = "authenticator.jwks_url",
           .type = OptionType::kText,
           .max = 4'096,
           .help = "JWT: where the provider publishes its keys.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).jwks_url)},
    Option{.name = "authenticator.key_file",
           .type = OptionType::kPath,
           .help = "JWT: public keys as PEM, JWK or JWKS, in place of jwks_url.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).key_file)},
    Option{.name = "authenticator.secret_file",
           .type = OptionType::kPath,
           .help = "JWT: the key of HS256, HS384 and HS512, in place of jwks_url.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).secret_file)},
    Option{.name = "authenticator.issuer",
           .type = OptionType::kText,
           .help = "JWT: the value that `iss` must have.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).issuer)},
    Option{.name = "authenticator.audience",
           .type = OptionType::kText,
           .help = "JWT: the value that `aud` must have or list.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).audience)},
    Option{.name = "authenticator.audiences",
           .type = OptionType::kTexts,
           .help = "JWT: several such values, of which one will do.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).audiences)},
    Option{.name = "authenticator.audience_claim",
           .type = OptionType::kText,
           .help = "JWT: the claim with the audience. Cognito's access tokens have `client_id`.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).audience_claim)},
    Option{.name = "authenticator.token_type",
           .type = OptionType::kText,
           .help = "JWT: the value that the header `typ` must have, such as `at+jwt`. Empty: any.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).token_type)},
    Option{.name = "authenticator.required_claims",
           .type = OptionType::kTexts,
           .help = "JWT: the claims that a token must have, each as CLAIM or CLAIM=VALUE. They "
                   "keep ID tokens out.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).required_claims)},
    Option{.name = "authenticator.user_claim",
           .type = OptionType::kText,
           .help = "JWT: the claim with the user name. A claim is named by its whole name, or by a "
                   "path with dots.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).user_claim)},
    Option{.name = "authenticator.roles_claim",
           .type = OptionType::kText,
           .help = "JWT: the claim with the roles. Empty: none is read.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).roles_claim)},
    Option{.name = "authenticator.rules_claim",
           .type = OptionType::kText,
           .help = "JWT: the claim with rules in the form of EMQX. Empty: none is read.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).rules_claim)},
    Option{.name = "authenticator.attribute_claims",
           .type = OptionType::kTexts,
           .help = "JWT: the claims that rules may use as `%{NAME}`, each as CLAIM or NAME=CLAIM.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).attribute_claims)},
    Option{.name = "authenticator.jwks_refresh_seconds",
           .type = OptionType::kSeconds,
           .min = 1,
           .max = 86'400,
           .help = "JWT: how often the keys are fetched.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).jwks_refresh_seconds)},
    Option{.name = "authenticator.url",
           .type = OptionType::kText,
           .max = 4'096,
           .help = "HTTP, PostgreSQL: the server, without a password. The scheme is http or https; "
                   "postgresql.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).url)},
    Option{.name = "authenticator.requests_max",
           .type = OptionType::kInteger,
           .min = 0,
           .max = 256,
           .help = "HTTP, PostgreSQL: requests under way. 0: 32 for HTTP, 2 for PostgreSQL.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).requests_max)},
    Option{.name = "authenticator.cache_seconds",
           .type = OptionType::kSeconds,
           .min = 0,
           .max = 86'400,
           .help = "HTTP, PostgreSQL: how long an accepted login is remembered, and so how long a "
                   "revoked password may still work. 0: not at all.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).cache_seconds)},
    Option{.name = "authenticator.cache_entries_max",
           .type = OptionType::kInteger,
           .min = 1,
           .max = 10'000'000,
           .help = "HTTP, PostgreSQL: logins that are remembered.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).cache_entries_max)},
    Option{.name = "authenticator.body",
           .type = OptionType::kTexts,
           .help = "HTTP: the fields of a request, each as FIELD=${PLACEHOLDER} or FIELD=TEXT. "
                   "Empty: clientid, username and password.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).body)},
    Option{.name = "authenticator.accept_bare_200",
           .type = OptionType::kBoolean,
           .help = "HTTP: takes the status 200 without a `result` for an allow, as EMQX 4 does.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).accept_bare_200)},
    Option{.name = "authenticator.token_file",
           .type = OptionType::kPath,
           .help = "HTTP: holds a bearer token for the service.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).token_file)},
    Option{.name = "authenticator.password_file",
           .type = OptionType::kPath,
           .help = "PostgreSQL: holds the password of the user in the url.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).password_file)},
    Option{.name = "authenticator.query",
           .type = OptionType::kText,
           .max = 16'384,
           .help = "PostgreSQL: the query that finds the user whose name is $1.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).query)},
    Option{.name = "authenticator.hash",
           .type = OptionType::kChoice,
           .choices = "auto sha256 pbkdf2-sha256 pbkdf2-sha512",
           .help = "PostgreSQL: the form of the hashes. With `auto`, each names its own.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).hash)},
    Option{.name = "authenticator.salt_position",
           .type = OptionType::kChoice,
           .choices = "suffix prefix",
           .help = "PostgreSQL: on which side of the password `sha256` has the salt.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).salt_position)},
    Option{.name = "authenticator.iterations",
           .type = OptionType::kInteger,
           .min = 1,
           .max = access::kPbkdf2IterationsMax,
           .help = "PostgreSQL: the iterations of PBKDF2.",
           .field = OPTION_FIELD(config.access.authenticators.at(instance).iterations)},
});

std::string_view refuse_header_name(std::string_view name) {
  return outbound::is_valid_name(name) ? ""
                                       : "must be the name of a header field, with 1 to 48 of the "
                                         "characters a-z A-Z 0-9 _ -";
}

constexpr Option sign_on_role(std::string_view name, std::string_view help, OptionField field) {
  return {
      .name = name, .type = OptionType::kTexts, .reloadable = true, .help = help, .field = field};
}

constexpr std::array kSignOnRows = {
    Option{.name = "http.sign_on.authenticator",
           .type = OptionType::kText,
           .help = "The `[[authenticator]]` of the kind `jwt` that verifies the token. It lets no "
                   "client in. Empty: nobody signs on.",
           .field = OPTION_FIELD(config.access.sign_on.authenticator)},
    Option{.name = "http.sign_on.header",
           .type = OptionType::kText,
           .reloadable = true,
           .help = "The header field that has the token, with or without `Bearer`.",
           .refuse = &refuse_header_name,
           .field = OPTION_FIELD(config.access.sign_on.header)},
    sign_on_role("http.sign_on.roles.viewer", "They may read.",
                 OPTION_FIELD(config.access.sign_on.viewers)),
    sign_on_role("http.sign_on.roles.operator", "They may also change clients and messages.",
                 OPTION_FIELD(config.access.sign_on.operators)),
    sign_on_role("http.sign_on.roles.admin", "They may also change users, rules and the cluster.",
                 OPTION_FIELD(config.access.sign_on.admins)),
};

constexpr std::array kTenantRows = all_reloadable(std::array{
    Option{
        .name = "tenants.required",
        .type = OptionType::kBoolean,
        .help = "Refuses a client that no tenant takes. Without it, such a client sees the topics "
                "of all tenants, as far as the rules allow.",
        .field = OPTION_FIELD(config.tenant_options.required),
    },
    Option{
        .name = "tenants.exempt_users",
        .type = OptionType::kTexts,
        .help = "These users need no tenant. A name that ends in `*` is a prefix.",
        .field = OPTION_FIELD(config.tenant_options.exempt_users),
    },
    Option{
        .name = "tenants.attribute",
        .type = OptionType::kText,
        .help = "The attribute of a login that names its tenant. Empty: none does.",
        .field = OPTION_FIELD(config.tenant_options.attribute),
    },
    Option{
        .name = "tenants.series_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000,
        .help = "So many tenants have metrics of their own, in the order of their names.",
        .field = OPTION_FIELD(config.tenant_options.series_max),
    },
    Option{
        .name = "tenant.name",
        .type = OptionType::kText,
        .help = "1 to 64 of the characters `a-z A-Z 0-9 . _ -`.",
        .field = OPTION_FIELD(config.tenants.at(instance).name),
    },
    Option{
        .name = "tenant.user",
        .type = OptionType::kText,
        .help = "The user name of its clients, or a prefix if it ends in `*`.",
        .field = OPTION_FIELD(config.tenants.at(instance).user),
    },
    Option{
        .name = "tenant.role",
        .type = OptionType::kText,
        .help = "A role that an authenticator has given them. All selectors that are given must "
                "match.",
        .field = OPTION_FIELD(config.tenants.at(instance).role),
    },
    Option{
        .name = "tenant.listener",
        .type = OptionType::kText,
        .help = "The name of their listener, or a prefix if it ends in `*`.",
        .field = OPTION_FIELD(config.tenants.at(instance).listener),
    },
    Option{
        .name = "tenant.mount",
        .type = OptionType::kText,
        .help = "The prefix of their topics, which ends in `/`. `%c` and `%u` stand for client id "
                "and user name. Empty: `tenants/NAME/`.",
        .field = OPTION_FIELD(config.tenants.at(instance).mount),
    },
    Option{
        .name = "tenant.connections_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = tenancy::kCountMax,
        .help = "Connected clients in the whole cluster; more are refused (0x97). 0: no limit.",
        .field = OPTION_FIELD(config.tenants.at(instance).quotas.connections_max),
    },
    Option{
        .name = "tenant.sessions_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = tenancy::kCountMax,
        .help = "Persistent sessions in the whole cluster; more are refused (0x97). 0: no limit.",
        .field = OPTION_FIELD(config.tenants.at(instance).quotas.sessions_max),
    },
    Option{
        .name = "tenant.retained_bytes_max",
        .type = OptionType::kBytes,
        .min = 0,
        .max = static_cast<std::int64_t>(tenancy::kRetainedBytesMax),
        .help = "Retained messages below the mount; more are refused (0x97). 0: no limit.",
        .field = OPTION_FIELD(config.tenants.at(instance).quotas.retained_bytes_max),
    },
    Option{
        .name = "tenant.messages_per_second",
        .type = OptionType::kInteger,
        .min = 0,
        .max = tenancy::kCountMax,
        .help = "Publishes in the whole cluster; beyond it, the clients are read more slowly. 0: "
                "no limit.",
        .field = OPTION_FIELD(config.tenants.at(instance).quotas.messages_per_second),
    },
    Option{
        .name = "tenant.bytes_per_second",
        .type = OptionType::kBytes,
        .min = 0,
        .max = tenancy::kBytesPerSecondMax,
        .help = "The same for the bytes of PUBLISH packets. 0: no limit.",
        .field = OPTION_FIELD(config.tenants.at(instance).quotas.bytes_per_second),
    },
});

}  // namespace

std::span<const Option> listener_name_rows() { return kListenerNameRows; }

std::span<const Option> authenticator_option_rows() { return kAuthenticatorRows; }

std::span<const Option> sign_on_option_rows() { return kSignOnRows; }

std::span<const Option> tenant_option_rows() { return kTenantRows; }

}  // namespace godwit::config
