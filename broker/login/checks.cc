#include "broker/login/checks.h"

#include <algorithm>
#include <set>

#include "broker/access/address_range.h"
#include "broker/outbound/url.h"

namespace godwit::login {
namespace {

using Flaws = std::vector<Flaw>;

template <auto Member>
bool is_given(const Definition& definition) {
  return definition.*Member != Definition().*Member;
}

struct OwnOption {
  std::string_view option;
  bool (*is_given)(const Definition&);
  std::string_view kinds;
};
constexpr OwnOption kOwnOptions[] = {
    {"jwks_url", &is_given<&Definition::jwks_url>, "jwt"},
    {"key_file", &is_given<&Definition::key_file>, "jwt"},
    {"secret_file", &is_given<&Definition::secret_file>, "jwt"},
    {"issuer", &is_given<&Definition::issuer>, "jwt"},
    {"audience", &is_given<&Definition::audience>, "jwt"},
    {"audiences", &is_given<&Definition::audiences>, "jwt"},
    {"audience_claim", &is_given<&Definition::audience_claim>, "jwt"},
    {"token_type", &is_given<&Definition::token_type>, "jwt"},
    {"required_claims", &is_given<&Definition::required_claims>, "jwt"},
    {"user_claim", &is_given<&Definition::user_claim>, "jwt"},
    {"roles_claim", &is_given<&Definition::roles_claim>, "jwt"},
    {"rules_claim", &is_given<&Definition::rules_claim>, "jwt"},
    {"attribute_claims", &is_given<&Definition::attribute_claims>, "jwt"},
    {"jwks_refresh_seconds", &is_given<&Definition::jwks_refresh_seconds>, "jwt"},
    {"url", &is_given<&Definition::url>, "http, postgresql"},
    {"requests_max", &is_given<&Definition::requests_max>, "http, postgresql"},
    {"cache_seconds", &is_given<&Definition::cache_seconds>, "http, postgresql"},
    {"cache_entries_max", &is_given<&Definition::cache_entries_max>, "http, postgresql"},
    {"body", &is_given<&Definition::body>, "http"},
    {"accept_bare_200", &is_given<&Definition::accept_bare_200>, "http"},
    {"token_file", &is_given<&Definition::token_file>, "http"},
    {"password_file", &is_given<&Definition::password_file>, "postgresql"},
    {"query", &is_given<&Definition::query>, "postgresql"},
    {"hash", &is_given<&Definition::hash>, "postgresql"},
    {"salt_position", &is_given<&Definition::salt_position>, "postgresql"},
    {"iterations", &is_given<&Definition::iterations>, "postgresql"},
};

std::pair<std::string_view, std::string_view> url_option_of(const Definition& definition) {
  if (definition.kind == Kind::kJwt) {
    return {"jwks_url", definition.jwks_url};
  }
  return {"url", definition.url};
}

void check_own_options(const Definition& definition, Flaws& flaws) {
  const std::string kind(name_of(definition.kind));
  for (const OwnOption& row : kOwnOptions) {
    if (row.is_given(definition) && !row.kinds.contains(kind)) {
      flaws.push_back(
          {row.option, "is not for the kind " + kind + ", only for " + std::string(row.kinds)});
    }
  }
}

void check_listeners(const Definition& definition, std::span<const std::string> listeners,
                     Flaws& flaws) {
  const std::set<std::string> known(listeners.begin(), listeners.end());
  for (const std::string& name : definition.listeners) {
    if (!known.contains(name)) {
      std::string text = "no listener is called `" + name + "`; the names are:";
      for (const std::string& one : known) {
        text += ' ' + one;
      }
      flaws.push_back({"listeners", std::move(text)});
    }
  }
}

void refuse_tls_files(const Definition& definition, const char* why, Flaws& flaws) {
  if (!definition.ca_file.empty()) {
    flaws.push_back({"ca_file", why});
  }
  if (!definition.certificate_file.empty()) {
    flaws.push_back({"certificate_file", why});
  }
}

void check_database_url(const outbound::Url& url, Flaws& flaws) {
  if (url.scheme != "postgresql") {
    flaws.push_back({"url", "must begin with postgresql://"});
  } else if (const auto flaw = outbound::flaw_of_database_query(url.query)) {
    flaws.push_back(*flaw);
  }
}

void check_server(const Definition& definition, Flaws& flaws) {
  const auto [option, text] = url_option_of(definition);
  const auto url = outbound::parse_url(text);
  if (!url) {
    flaws.push_back({option, text.empty() ? "is missing" : url.error().text});
    return;
  }
  if (definition.kind == Kind::kPostgresql) {
    check_database_url(*url, flaws);
  } else if (url->scheme != "http" && url->scheme != "https") {
    flaws.push_back({option, "must begin with https:// or http://"});
  } else if (!url->user.empty()) {
    flaws.push_back({option, "must not hold a user name"});
  }
  if (url->scheme == "http" || (url->scheme == "postgresql" && url->query == "sslmode=disable")) {
    refuse_tls_files(definition, "has no effect, because the URL turns TLS off", flaws);
  }
}

void check_token_options(const Definition& definition, Flaws& flaws) {
  const bool sources[] = {!definition.jwks_url.empty(), !definition.key_file.empty(),
                          !definition.secret_file.empty()};
  if (std::ranges::count(sources, true) != 1) {
    flaws.push_back({"kind", "jwt needs exactly one of jwks_url, key_file and secret_file"});
  } else if (definition.jwks_url.empty()) {
    refuse_tls_files(definition, "has no effect without jwks_url", flaws);
  } else {
    check_server(definition, flaws);
  }
  if (definition.issuer.empty()) {
    flaws.push_back({"issuer", "is missing; write what the tokens have as `iss`"});
  }
  if (definition.audience.empty() && definition.audiences.empty()) {
    flaws.push_back({"audience", "is missing; without it a token for any other service would do"});
  }
  if (std::ranges::count(definition.audiences, "") > 0) {
    flaws.push_back({"audiences", "must not have an empty text"});
  }
  if (definition.audience_claim.empty()) {
    flaws.push_back({"audience_claim", "must name a claim, such as `aud`"});
  }
  if (std::ranges::any_of(definition.required_claims, [](std::string_view entry) {
        return entry.empty() || entry.starts_with('=');
      })) {
    flaws.push_back({"required_claims", "must have entries of the form CLAIM or CLAIM=VALUE"});
  }
  if (definition.user_claim.empty()) {
    flaws.push_back({"user_claim", "must name a claim, such as `sub`"});
  }
}

void check_database_options(const Definition& definition, Flaws& flaws) {
  if (definition.query.find_first_not_of(" \t\r\n") == std::string::npos) {
    flaws.push_back({"query", "is missing"});
  }
  if (is_given<&Definition::salt_position>(definition) && definition.hash != "sha256") {
    flaws.push_back({"salt_position", "has no effect unless hash is sha256"});
  }
  if (is_given<&Definition::iterations>(definition) && !definition.hash.starts_with("pbkdf2")) {
    flaws.push_back({"iterations", "has no effect unless hash is pbkdf2-sha256 or pbkdf2-sha512"});
  }
}

bool is_this_machine(std::string_view host) {
  return host == "localhost" || host == "::1" ||
         (host.starts_with("127.") && access::AddressRange::parse(host).has_value());
}

}  // namespace

Flaws flaws_of(const Definition& definition, std::span<const Definition> earlier,
               std::span<const std::string> listeners) {
  Flaws flaws;
  if (earlier.size() == kAuthenticatorsMax) {
    flaws.push_back(
        {"name", "there may be at most " + std::to_string(kAuthenticatorsMax) + " authenticators"});
  }
  if (!outbound::is_valid_name(definition.name)) {
    flaws.push_back({"name", "must have 1 to 48 of the characters a-z A-Z 0-9 _ -"});
  } else if (std::ranges::count(earlier, definition.name, &Definition::name) > 0) {
    flaws.push_back({"name", "another authenticator is called `" + definition.name + '`'});
  }
  check_own_options(definition, flaws);
  check_listeners(definition, listeners, flaws);
  if (definition.certificate_file.empty() != definition.certificate_key_file.empty()) {
    flaws.push_back(
        {definition.certificate_file.empty() ? "certificate_file" : "certificate_key_file",
         "is missing; name both certificate_file and certificate_key_file"});
  }
  if (definition.kind == Kind::kJwt) {
    check_token_options(definition, flaws);
  } else {
    check_server(definition, flaws);
  }
  if (definition.kind == Kind::kPostgresql) {
    check_database_options(definition, flaws);
  }
  return flaws;
}

std::optional<Flaw> unprotected_server(const Definition& definition) {
  const auto [option, text] = url_option_of(definition);
  const auto url = outbound::parse_url(text);
  if (!url || is_this_machine(url->endpoint.host)) {
    return std::nullopt;
  }
  const std::string risk =
      "lets anybody on the network pose as the server, and so let clients in; ";
  if (url->scheme == "http") {
    return Flaw{option, risk + "use https://"};
  }
  // Without a mode, the certificate of a database on another machine is verified.
  const bool verifies = url->query.empty() || url->query.starts_with("sslmode=verify-");
  if (url->scheme == "postgresql" && !verifies) {
    return Flaw{option, risk + "use ?sslmode=verify-full"};
  }
  return std::nullopt;
}

outbound::CredentialFiles files_of(const Definition& definition) {
  return {.password = definition.password_file,
          .token = definition.token_file,
          .signing_key = definition.secret_file,
          .tls = {definition.ca_file, definition.certificate_file, definition.certificate_key_file,
                  "certificate_key_file"},
          .verifies = true};
}

std::pair<std::string_view, std::string_view> name_and_claim(std::string_view entry) {
  const std::string_view name = entry.substr(0, entry.find('='));
  return {name, name == entry ? entry : entry.substr(name.size() + 1)};
}

bool may_supply(const Definition& definition, std::string_view attribute) {
  return definition.kind != Kind::kJwt ||
         std::ranges::any_of(definition.attribute_claims, [&](std::string_view entry) {
           return name_and_claim(entry).first == attribute;
         });
}

}  // namespace godwit::login
