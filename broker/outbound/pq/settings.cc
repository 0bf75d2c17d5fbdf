#include "broker/outbound/pq/settings.h"

#include <fmt/format.h>
#include <libpq-fe.h>

#include <cstdlib>
#include <map>
#include <memory>

#include "base/check.h"
#include "base/encoding/percent.h"

namespace godwit::pq {
namespace {

using outbound::Fault;
using Settings = std::map<std::string, std::string>;

// For an empty path libpq would look into the home folder.
constexpr const char* kNoFile = "/dev/null/none";

bool is_in_environment(const char* name) {
  return std::getenv(name) != nullptr;  // NOLINT(concurrency-mt-unsafe): nothing sets a variable.
}

Result<void, Fault> mask_environment(Settings& settings) {
  for (const char* name : {"PGSERVICE", "PGTZ", "PGDATESTYLE"}) {
    if (is_in_environment(name)) {
      return fail(Fault{fmt::format("libpq would obey {}; start the node without it", name), true});
    }
  }
  const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> options(
      PQconninfoParse("", nullptr), PQconninfoFree);
  CHECK(options != nullptr);
  for (const PQconninfoOption* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->envvar != nullptr && is_in_environment(option->envvar)) {
      settings.emplace(option->keyword, option->compiled == nullptr ? "" : option->compiled);
    }
  }
  return {};
}

void add_tls(const Target& target, const outbound::TlsFiles& files, Settings& settings) {
  constexpr std::string_view kKey = "sslmode=";
  const std::string_view query = target.url.query;
  const std::string& host = target.url.endpoint.host;
  const bool is_local = host == "localhost" || host == "127.0.0.1" || host == "::1";
  const std::string_view usual = is_local ? "prefer" : "verify-full";
  std::string mode(query.empty() ? usual : query.substr(kKey.size()));
  std::string authorities = kNoFile;
  if (!files.authorities.empty()) {
    mode = "verify-full";
    authorities = files.authorities;
  } else if (mode.starts_with("verify-")) {
    mode = "verify-full";  // Anybody can get some certificate from a public authority.
    authorities = PQlibVersion() >= 160000 ? "system" : "/etc/ssl/certs/ca-certificates.crt";
  }
  settings["sslmode"] = mode;
  settings["sslrootcert"] = authorities;
  settings["sslcert"] = files.certificate.empty() ? kNoFile : files.certificate;
  settings["sslkey"] = files.key.empty() ? kNoFile : files.key;
  settings["sslcrl"] = kNoFile;
  settings["sslpassword"] = "none";  // Otherwise OpenSSL asks at the terminal.
  settings["gssencmode"] = "disable";
}

Result<std::string, Fault> text_of(const Settings& settings) {
  std::string text;
  for (const auto& [name, value] : settings) {
    text.append(name).append("='");
    for (const char one : value) {
      if (one == '\0') {
        return fail(Fault{fmt::format("the {} must not hold a NUL", name), true});
      }
      text.append(one == '\'' || one == '\\' ? "\\" : "").push_back(one);
    }
    text += "' ";
  }
  return text;
}

}  // namespace

Result<std::string, Fault> settings_of(const Target& target, const outbound::TlsFiles& files) {
  const outbound::Url& url = target.url;
  const auto database = percent_decoded(url.path.empty() ? "" : url.path.substr(1));
  if (!database) {
    return fail(Fault{"url has a wrong %XX in its database", true});
  }
  Settings settings = {{"host", url.endpoint.host},
                       {"port", std::to_string(url.endpoint.port)},
                       {"dbname", *database},
                       {"user", url.user.empty() ? "godwit" : url.user},
                       {"passfile", kNoFile},
                       {"client_encoding", "UTF8"},
                       {"target_session_attrs", target.must_write ? "read-write" : "any"},
                       {"application_name", target.application_name}};
  if (!target.password.empty()) {
    settings["password"] = target.password;
  }
  if (const auto flaw = outbound::flaw_of_database_query(url.query)) {
    return fail(Fault{flaw->sentence(), true});
  }
  add_tls(target, files, settings);
  if (auto masked = mask_environment(settings); !masked) {
    return fail(masked.error());
  }
  return text_of(settings);
}

}  // namespace godwit::pq
