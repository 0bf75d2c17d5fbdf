// In this fixture the token of the method "JWT" is a list of patterns, such as "!d/x d/#", which
// its holder "ann" may use. A pattern with `!` is denied.
#pragma once

#include <string>
#include <vector>

#include "base/encoding/split.h"
#include "tests/unit/front/auth_fixture.h"
#include "tests/unit/front/deployments.h"

namespace godwit {

class WithGrants : public Deployed {
 protected:
  using Topics = std::vector<std::string>;

  void begin(testkit::WorldOptions options = {}) {
    options.limits.queue_messages_max = 2;
    start(options);
    accept_tokens();
  }
  void accept_tokens() {
    for (std::size_t place = 0; place < node_count(); ++place) {
      node(place).authenticate_step = [this](const auto& step) {
        return login_of(as_text(step.data));
      };
    }
  }
  [[nodiscard]] access::AuthenticationResult login_of(std::string_view token) const {
    access::GrantTerms terms{.authenticator = "fleet", .rules_source = "acl"};
    for (const std::string_view word : split(token, ' ')) {
      const bool allow = !word.starts_with('!');
      terms.rules.push_back(
          {allow, true, true, *access::parse_pattern(word.substr(allow ? 0 : 1))});
    }
    return {.verdict = access::AuthenticationVerdict::kAccepted,
            .principal = {TenantId(), std::string("ann"), *access::Grant::make(terms)},
            .end = {.disconnect_at = node(0).now() + lifetime_}};
  }

  static testkit::ConnectSpec with_token(const std::string& token,
                                         testkit::ConnectSpec spec = testkit::persistent_v5()) {
    spec.authentication_method = "JWT";
    spec.authentication_data = token;
    return spec;
  }
  static void push_renewal(testkit::TestClient& client, const std::string& token) {
    testkit::push_auth(client, {mqtt::ReasonCode::kReAuthenticate, token, "JWT"});
  }
  void renew(testkit::TestClient& client, const std::string& token) {
    push_renewal(client, token);
    pass();
    EXPECT_EQ(client.find<mqtt::Auth>().reason_code, mqtt::ReasonCode::kSuccess);
  }
  testkit::TestClient& subscriber(std::string_view id, const testkit::ConnectSpec& spec) {
    testkit::TestClient& client = connect(id, spec);
    subscribe_to(client, "d/#");
    return client;
  }
  void publish_all(const Topics& topics) {
    testkit::TestClient& publisher = connect("publisher", {});
    for (const std::string& topic : topics) {
      publish(publisher, topic);
    }
  }
  static Topics got(testkit::TestClient& client) {
    return testkit::texts_of(client.take_publishes());
  }

  Duration lifetime_ = std::chrono::hours(1);  // The next logins last so long.
};

}  // namespace godwit
