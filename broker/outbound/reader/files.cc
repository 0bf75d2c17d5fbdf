#include "broker/outbound/reader/files.h"

#include <ctime>
#include <utility>

#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"
#include "base/os/user_file.h"
#include "broker/net/layers/tls/pem_file.h"
#include "broker/net/layers/tls/tls_file.h"
#include "broker/outbound/reader/secret.h"

namespace godwit::reader {

namespace {

constexpr std::size_t kSecretBytesMax = std::size_t{1} << 20U;

std::string stamp_of(const outbound::TlsFiles& files) {
  return os::stamp_of(files.authorities) + os::stamp_of(files.certificate) +
         os::stamp_of(files.key);
}

net::TlsClientSettings settings_of(const outbound::Tls& tls) {
  net::TlsClientSettings settings;
  if (!tls.files.authorities.empty()) {
    settings.ca = {tls.authorities, tls.files.authorities};
  }
  if (!tls.files.certificate.empty()) {
    settings.certificate = {{tls.certificate, tls.files.certificate}, {tls.key, tls.files.key}, {}};
  }
  return settings;
}

// The checks are those of a listener.
void check(outbound::Tls& tls, Flaws& flaws) {
  net::TlsClientSettings settings = settings_of(tls);
  settings.verify = false;  // This spares the reading of the system's authorities.
  const auto context = net::TlsContext::client(settings);
  for (const Error& error : context ? std::vector<Error>() : context.error()) {
    const auto is_about = [&](const std::string& file) {
      return error.text.starts_with(file + ':');
    };
    if (is_about(tls.files.key) && tls.key.contains("ENCRYPTED")) {
      flaws.push_back(
          {tls.files.key_option,
           tls.files.key + ": the key is encrypted; `openssl pkey` writes it without a password"});
    } else {
      flaws.push_back({is_about(tls.files.authorities)   ? "ca_file"
                       : is_about(tls.files.certificate) ? "certificate_file"
                                                         : tls.files.key_option,
                       error.text});
    }
  }
  if (context && settings.certificate) {
    tls.certificate = net::chain_with_leaf_first(*settings.certificate);
  }
}

std::vector<std::string> read_headers(const std::string& path, Flaws& flaws) {
  const auto text = path.empty() ? std::string() : os::read_text_file(path, kSecretBytesMax);
  if (!text) {
    flaws.push_back({"headers_file", text.error().text});
    return {};
  }
  std::vector<std::string> headers;
  std::size_t number = 0;
  for (std::string_view line : split(*text, '\n')) {
    ++number;
    line = without_blanks(line.substr(0, line.find_last_not_of('\r') + 1));
    if (line.empty() || line.starts_with('#')) {
      continue;
    }
    if (const std::string_view why = outbound::why_no_header(line); !why.empty()) {
      flaws.push_back(
          {"headers_file", path + ": line " + std::to_string(number) + ' ' + std::string(why)});
      return {};
    }
    headers.emplace_back(line);
  }
  if (headers.empty() && !path.empty()) {
    flaws.push_back({"headers_file", path + " is empty, or has only comments"});
  }
  return headers;
}

}  // namespace

Result<outbound::Tls, Flaws> read_tls(const outbound::TlsFiles& files) {
  Flaws flaws;
  const auto read = [&](std::string_view option, const std::string& path) {
    const auto text = path.empty() ? Result<net::TlsText>() : net::read_pem(path);
    if (!text) {
      flaws.push_back({option, text.error().text});
    }
    return text ? text->pem : "";
  };
  outbound::Tls tls{files, stamp_of(files), read("ca_file", files.authorities),
                    read("certificate_file", files.certificate), read(files.key_option, files.key)};
  if (flaws.empty() && !(files.authorities.empty() && files.certificate.empty())) {
    check(tls, flaws);
  }
  return flaws.empty() ? Result<outbound::Tls, Flaws>(std::move(tls)) : fail(std::move(flaws));
}

Result<outbound::Credentials, Flaws> read_credentials(const outbound::CredentialFiles& files) {
  outbound::Credentials all;
  const auto tls = read_tls(files.tls);
  Flaws flaws = tls ? Flaws() : tls.error();
  const auto read = [&](std::string_view option, const std::string& path, auto understand,
                        auto how) {
    if (path.empty()) {
      return std::vector<std::string>(1);
    }
    const auto bytes = os::read_file(path, kSecretBytesMax);
    const Result<Secret> secret = bytes ? understand(*bytes, how) : fail(bytes.error());
    if (!secret) {
      flaws.push_back({option, (bytes ? path + ": " : "") + secret.error().text});
    } else if (!secret->doubt.empty()) {
      all.doubts.push_back({option, path + ": " + secret->doubt});
    }
    return secret ? secret->readings : std::vector<std::string>(1);
  };
  const auto passwords = read("password_file", files.password, password_in, files.password_form);
  all.password = passwords.front();
  all.other_password = passwords.back();
  all.token = read("token_file", files.token, password_in, files.token_form).front();
  all.signing_keys = read("secret_file", files.signing_key, signing_key_in, files.verifies);
  all.headers = read_headers(files.headers, flaws);
  if (!flaws.empty()) {
    return fail(std::move(flaws));
  }
  all.tls = *tls;
  // A bundle of authorities often has expired ones, which do no harm.
  for (std::string& text :
       net::date_warnings({tls->certificate, files.tls.certificate}, std::time(nullptr))) {
    all.doubts.push_back({"certificate_file", std::move(text)});
  }
  return all;
}

void refresh(outbound::Tls& tls) {
  if (const std::string stamp = stamp_of(tls.files); std::exchange(tls.stamp, stamp) != stamp) {
    tls = read_tls(tls.files).value_or(tls);
  }
}

std::vector<std::string> exposures_of(const outbound::CredentialFiles& files) {
  std::vector<std::string> texts;
  for (const std::string& file :
       {files.signing_key, files.token, files.password, files.headers, files.tls.key}) {
    if (!file.empty() && os::readable_by_others(file)) {
      texts.push_back("others can read " + file + "; chmod 600");
    }
  }
  return texts;
}

Result<std::shared_ptr<const net::TlsContext>, outbound::Fault> context_of(
    const outbound::Tls& tls, const std::string& host, const std::string& application_protocol,
    bool checks_host) {
  net::TlsClientSettings settings = settings_of(tls);
  settings.host = host;
  settings.checks_host = checks_host;
  settings.application_protocol = application_protocol;
  auto context = net::TlsContext::client(settings);
  if (!context) {
    return fail(outbound::Fault{context.error().front().text, true});
  }
  return *std::move(context);
}

}  // namespace godwit::reader
