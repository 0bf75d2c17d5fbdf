#include "broker/login/kinds/jwt/load.h"

#include <poll.h>

#include <array>
#include <optional>
#include <string>
#include <utility>

#include "base/os/file.h"
#include "base/os/text_decode.h"
#include "broker/login/kinds/fetch/fetcher.h"
#include "broker/login/kinds/jwt/judge.h"
#include "broker/login/kinds/jwt/verifier.h"

namespace godwit::jwt {
namespace {

// After so many tokens the thread attends to its fetch, and looks whether it must stop.
constexpr int kTokensInATurn = 32;

// A source has either keys or a provider.
struct KeySource {
  KeySet keys = {};
  std::optional<fetch::Server> provider = {};
  std::string key_file = {};  // This is the file's content.
};

// Returns false if the verifier has run out of work.
bool take_turn(Verifier& verifier) {
  for (int count = 0; count < kTokensInATurn; ++count) {
    if (!verifier.step()) {
      return false;
    }
  }
  return true;
}

Result<std::string> jwks_of(Result<fetch::Response, fetch::Fault> response) {
  if (!response) {
    return fail(Error{response.error().text});
  }
  if (response->status != 200) {
    return fail(Error{"the provider answered with status " + std::to_string(response->status)});
  }
  return std::move(response->body);
}

void serve_with_provider(Verifier& verifier, const login::Desk& desk,
                         const fetch::Server& provider) {
  fetch::Fetcher fetcher(provider, desk, 1);
  while (!desk.is_stopping()) {
    const bool is_busy = take_turn(verifier);
    if (verifier.fetch_at() <= desk.now()) {
      verifier.fetch_began();
      fetcher.start({.headers = {"Accept: application/json, application/jwk-set+json",
                                 "Cache-Control: no-cache"},
                     .answer_bytes_max = kKeySetBytesMax});
    }
    const Instant until = is_busy ? desk.now() : verifier.fetch_at();
    for (fetch::Finished& finished : fetcher.wait(until, fetch::Fetcher::Questions::kWake)) {
      verifier.fetch_ended(jwks_of(std::move(finished.response)));
    }
  }
}

void serve_with_file(Verifier& verifier, const login::Desk& desk) {
  std::array<pollfd, 2> wakers{
      {{desk.question_descriptor(), POLLIN, 0}, {desk.stop_descriptor(), POLLIN, 0}}};
  while (!desk.is_stopping()) {
    if (!take_turn(verifier)) {
      ::poll(wakers.data(), wakers.size(), -1);
    }
  }
}

class JwtAuthenticator final : public login::Authenticator {
 public:
  JwtAuthenticator(const login::Definition& its, const outbound::Credentials& files,
                   KeySource source)
      : Authenticator(its, files, source.key_file), source_(std::move(source)) {}

  [[nodiscard]] std::size_t threads() const override { return 1; }

  void serve(login::Desk& desk) const override {
    Verifier verifier(definition(), source_.keys, desk);
    if (source_.provider) {
      serve_with_provider(verifier, desk, *source_.provider);
    } else {
      serve_with_file(verifier, desk);
    }
  }

  [[nodiscard]] KeySet keys(std::string_view kept) const {
    return source_.provider ? kept_keys(definition(), kept) : source_.keys;
  }

 private:
  KeySource source_;
};

Result<KeySource> load_provider(const login::Definition& definition, const outbound::Tls& tls) {
  const auto provider = fetch::Server::load(definition, "jwks_url", definition.jwks_url, tls);
  if (!provider) {
    return fail(provider.error());
  }
  return KeySource{.provider = *provider};
}

Result<KeySource> load_key_file(const std::string& path) {
  const auto bytes = os::read_file(path, kKeySetBytesMax);
  if (!bytes) {
    return fail(Error{"key_file: " + bytes.error().text});
  }
  const auto text = is_der_key(*bytes) ? bytes : os::decode_text(*bytes);
  auto keys = text ? read_key_file(*text) : fail(text.error());
  if (!keys) {
    return fail(Error{"key_file: " + path + ": " + keys.error().text});
  }
  return KeySource{.keys = std::move(*keys), .key_file = *bytes};
}

Result<KeySource> load_secret(const std::string& path, const std::vector<std::string>& readings) {
  auto keys = read_secrets(readings);
  if (!keys) {
    return fail(Error{"secret_file: " + path + ": " + keys.error().text});
  }
  return KeySource{.keys = std::move(*keys)};
}

}  // namespace

Result<std::shared_ptr<const login::Authenticator>> load(const login::Definition& definition,
                                                         const outbound::Credentials& credentials) {
  if (const auto checked = check_attribute_claims(definition); !checked) {
    return fail(checked.error());
  }
  auto source = !definition.jwks_url.empty() ? load_provider(definition, credentials.tls)
                : definition.key_file.empty()
                    ? load_secret(definition.secret_file, credentials.signing_keys)
                    : load_key_file(definition.key_file);
  if (!source) {
    return fail(source.error());
  }
  return std::make_shared<const JwtAuthenticator>(definition, credentials, std::move(*source));
}

KeySet keys_of(const login::Authenticator& authenticator, std::string_view kept) {
  return dynamic_cast<const JwtAuthenticator&>(authenticator).keys(kept);
}

}  // namespace godwit::jwt
