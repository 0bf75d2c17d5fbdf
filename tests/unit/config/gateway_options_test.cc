// These tests cover the options of CoAP, AMQP and pre-shared keys.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "broker/config/files/listener_warnings.h"
#include "broker/config/load.h"
#include "broker/config/sources/environment.h"
#include "tests/testkit/said.h"
#include "tests/testkit/temporary_folder.h"

namespace godwit::config {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

class GatewayOptions : public ::testing::Test {
 protected:
  using Lines = std::vector<std::string>;
  static constexpr const char* kAnonymous = "access.allow_anonymous=true";

  // Loads `config_`, and returns the problems.
  Lines load(const Lines& assignments, const char* profile = "default") {
    ConfigSources sources{.file = std::nullopt, .profile = profile};
    for (const std::string& assignment : assignments) {
      read_assignment(assignment, "--set", sources.flags, sources.problems);
    }
    const auto loaded = load_config(sources);
    config_ = loaded.value_or(Config());
    return loaded ? Lines() : testkit::texts(loaded.error());
  }

  Lines warnings(const Lines& assignments) {
    EXPECT_THAT(load(assignments), IsEmpty());
    return listener_warnings(config_);
  }

  Config config_;
};

TEST_F(GatewayOptions, the_default_listener_stays_and_may_share_its_number_with_udp) {
  EXPECT_THAT(load({kAnonymous, "listener.coap.bind=localhost:1883", "listener.amqp.bind=*:1"}),
              IsEmpty());
  EXPECT_EQ(config_.listeners.tcp.size(), 1U);
  EXPECT_THAT(load({kAnonymous, "listener.amqp.bind=localhost:1883"}),
              ElementsAre(HasSubstr("is taken")));
  EXPECT_THAT(load({"listener.coap.bind=localhost:5684", "listener.coaps.psk_file=k"}),
              ElementsAre(HasSubstr("is taken")));
}

TEST_F(GatewayOptions, keys_take_the_place_of_a_certificate_and_of_passwords) {
  for (const std::string section :
       {"listener.tls", "listener.wss", "listener.https", "listener.coaps", "listener.amqps"}) {
    SCOPED_TRACE(section);
    const std::string keys = section + ".psk_file=k";
    EXPECT_THAT(load({keys}), IsEmpty());
    EXPECT_THAT(load({keys, section + ".certificate_file=c"}),
                ElementsAre(HasSubstr("private key")));
    EXPECT_THAT(load({keys, section + ".client_certificates=required"}),
                Contains(HasSubstr("server's certificate")));
  }
}

TEST_F(GatewayOptions, the_profiles_hold_for_them) {
  EXPECT_THAT(load({"listener.coap.bind=*:1"}, "development"), ElementsAre(HasSubstr("loopback")));
  EXPECT_THAT(load({"listener.coap.bind=*:1"}, "hardened"),
              Contains(HasSubstr("use listener.coaps")));
  EXPECT_THAT(load({"listener.amqp.bind=*:1"}, "hardened"),
              Contains(HasSubstr("use listener.amqps")));
  ASSERT_THAT(
      load({"access.rules_file=r", "listener.amqps.psk_file=k", "listener.coaps.psk_file=k"},
           "hardened"),
      IsEmpty());
  EXPECT_EQ(config_.listeners.amqps.at(0).tls.minimum_version, TlsVersion::k1_3);
  EXPECT_EQ(config_.listeners.coaps.at(0).tls.minimum_version, TlsVersion::k1_2);
}

TEST_F(GatewayOptions, wrong_values_are_refused) {
  EXPECT_THAT(
      load({kAnonymous, "amqp.rejected_topic=dead/letters", "coap.ack_timeout_milliseconds=10"}),
      IsEmpty());
  for (const char* wrong :
       {"amqp.rejected_topic=a/#", "amqp.rejected_topic=$SYS/a", "coap.ack_timeout_milliseconds=9",
        "listener.coap.proxy_protocol=true", "listener.coaps.minimum_version=1.3"}) {
    EXPECT_EQ(load({kAnonymous, wrong}).size(), 1U) << wrong;
  }
}

TEST_F(GatewayOptions, plain_listeners_on_a_network_are_warned_of) {
  const char* unverified = "listener.coap.verify_addresses=false";
  EXPECT_THAT(warnings({kAnonymous, unverified, "listener.amqp.bind=localhost:1"}), IsEmpty());
  EXPECT_THAT(
      warnings({kAnonymous, unverified, "listener.coap.bind=*:1", "listener.amqp.1.bind=*:1"}),
      ElementsAre(StartsWith("listener.coap.bind"), StartsWith("listener.coap.verify_addresses"),
                  StartsWith("listener.amqp.1.bind")));
  EXPECT_THAT(warnings({"access.password_file=p", "listener.coap.bind=localhost:1"}), IsEmpty());
}

TEST_F(GatewayOptions, keys_that_others_can_read_are_warned_of) {
  const testkit::TemporaryFolder folder;
  const std::string file = folder.write("keys", "");
  ASSERT_EQ(::chmod(file.c_str(), 0644), 0);
  EXPECT_THAT(warnings({"listener.coaps.psk_file=" + file}), ElementsAre(HasSubstr("chmod")));
  ASSERT_EQ(::chmod(file.c_str(), 0600), 0);
  EXPECT_THAT(listener_warnings(config_), IsEmpty());
}

TEST_F(GatewayOptions, the_variables_of_their_services_are_no_options) {
  EXPECT_TRUE(is_service_variable("GODWIT_SERVICE_PORT_AMQP", "5672"));
  EXPECT_TRUE(is_service_variable("GODWIT_COAP_SERVICE_PORT_COAP", "5683"));
  EXPECT_TRUE(is_service_variable("GODWIT_COAP_PORT_5683_UDP", "udp://192.0.2.1:5683"));
  EXPECT_FALSE(is_service_variable("GODWIT_COAP__DEVICES_MAX", "5683"));
}

}  // namespace
}  // namespace godwit::config
