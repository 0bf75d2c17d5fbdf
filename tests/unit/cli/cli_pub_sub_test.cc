// These tests parse the flags of `godwit pub` and `godwit sub` into values.
#include <gtest/gtest.h>
#include <unistd.h>

#include <variant>
#include <vector>

#include "base/os/exit_code.h"
#include "broker/cli/pub_sub/pub_sub.h"
#include "tests/testkit/temporary_folder.h"
#include "tests/unit/cli/parse.h"

namespace godwit::cli {
namespace {

PubCommand pub(const std::vector<const char*>& arguments) {
  std::vector<const char*> all{"pub"};
  all.insert(all.end(), arguments.begin(), arguments.end());
  Command command = parse(all);
  if (const auto* print = command.as<PrintCommand>()) {
    ADD_FAILURE() << print->text;
  }
  return *command.as<PubCommand>();
}

SubCommand sub(const std::vector<const char*>& arguments) {
  std::vector<const char*> all{"sub"};
  all.insert(all.end(), arguments.begin(), arguments.end());
  Command command = parse(all);
  if (const auto* print = command.as<PrintCommand>()) {
    ADD_FAILURE() << print->text;
  }
  return *command.as<SubCommand>();
}

TEST(CliPub, has_defaults) {
  const PubCommand command = pub({"-t", "a", "-m", "hello"});
  EXPECT_EQ(command.topic, "a");
  EXPECT_EQ(std::get<TextPayload>(command.payload).text, "hello");
  EXPECT_EQ(command.qos, mqtt::Qos::kAtMostOnce);
  EXPECT_FALSE(command.retain);
  EXPECT_EQ(command.repeat, 1U);
  const ClientTransport& transport = command.connection.transport;
  EXPECT_EQ(transport.host, "localhost");
  EXPECT_EQ(transport.port, 1883);
  EXPECT_FALSE(transport.tls || transport.websocket);
  const client::ClientSettings& settings = command.connection.settings;
  EXPECT_EQ(settings.version, mqtt::ProtocolVersion::k5_0);
  EXPECT_TRUE(settings.clean_start);
  EXPECT_EQ(settings.session_expiry_seconds, 0U);
  EXPECT_EQ(settings.keep_alive_seconds, 60);
}

TEST(CliPub, takes_the_flags_of_mosquitto_pub) {
  const PubCommand command = pub({"-h",     "broker",
                                  "-p",     "1884",
                                  "-t",     "a",
                                  "-m",     "hello",
                                  "-q",     "2",
                                  "-r",     "-i",
                                  "me",     "-u",
                                  "anna",   "-P",
                                  "secret", "-V",
                                  "311",    "-k",
                                  "5",      "--repeat",
                                  "3",      "--repeat-delay",
                                  "0.5",    "--will-topic",
                                  "w",      "--will-payload",
                                  "gone",   "--will-qos",
                                  "1",      "--will-retain"});
  EXPECT_EQ(command.connection.transport.host, "broker");
  EXPECT_EQ(command.connection.transport.port, 1884);
  EXPECT_EQ(command.qos, mqtt::Qos::kExactlyOnce);
  EXPECT_TRUE(command.retain);
  EXPECT_EQ(command.repeat, 3U);
  EXPECT_EQ(command.repeat_delay, std::chrono::milliseconds(500));
  const client::ClientSettings& settings = command.connection.settings;
  EXPECT_EQ(settings.version, mqtt::ProtocolVersion::k3_1_1);
  EXPECT_EQ(settings.client_id, "me");
  EXPECT_EQ(settings.user_name, "anna");
  EXPECT_EQ(settings.password, "secret");
  EXPECT_EQ(settings.keep_alive_seconds, 5);
  ASSERT_TRUE(settings.will);
  EXPECT_EQ(settings.will->topic, "w");
  EXPECT_EQ(settings.will->payload, "gone");
  EXPECT_EQ(settings.will->qos, mqtt::Qos::kAtLeastOnce);
  EXPECT_TRUE(settings.will->retain);
}

TEST(CliPub, knows_every_source_of_messages) {
  EXPECT_EQ(std::get<FilePayload>(pub({"-t", "a", "-f", "x"}).payload).path, "x");
  EXPECT_TRUE(std::holds_alternative<StandardInputPayload>(pub({"-t", "a", "-s"}).payload));
  EXPECT_TRUE(std::holds_alternative<StandardInputLines>(pub({"-t", "a", "-l"}).payload));
  EXPECT_TRUE(std::holds_alternative<NoPayload>(pub({"-t", "a", "-n"}).payload));
  EXPECT_EQ(std::get<TextPayload>(pub({"-t", "a", "-m", ""}).payload).text, "");
}

TEST(CliPub, takes_user_properties) {
  const PubCommand command = pub({"-t", "a", "-n", "-D", "k=v=w", "-D", "empty="});
  ASSERT_EQ(command.user_properties.size(), 2U);
  EXPECT_EQ(command.user_properties[0].name, "k");
  EXPECT_EQ(command.user_properties[0].value, "v=w");
  EXPECT_EQ(command.user_properties[1].value, "");
}

TEST(CliPub, takes_a_url) {
  const PubCommand command = pub({"-L", "mqtt://anna:secret@broker/a/b", "-n"});
  EXPECT_EQ(command.topic, "a/b");
  EXPECT_EQ(command.connection.transport.host, "broker");
  EXPECT_EQ(command.connection.transport.port, 1883);
  EXPECT_EQ(command.connection.settings.user_name, "anna");
  EXPECT_EQ(command.connection.settings.password, "secret");
}

TEST(CliPub, knows_every_transport) {
  const ClientTransport tls =
      pub({"-t", "a", "-n", "--ca-file", "ca", "--cert-file", "c", "--key-file", "k"})
          .connection.transport;
  EXPECT_TRUE(tls.tls);
  EXPECT_EQ(tls.port, 8883);
  EXPECT_EQ(tls.ca_file, "ca");
  EXPECT_EQ(tls.cert_file, "c");
  EXPECT_EQ(tls.key_file, "k");
  const ClientTransport wss =
      pub({"-t", "a", "-n", "--wss", "--insecure", "--ws-path", "x"}).connection.transport;
  EXPECT_TRUE(wss.tls && wss.websocket && wss.insecure);
  EXPECT_EQ(wss.port, 8084);
  EXPECT_EQ(wss.path, "/x");
  const ClientTransport ws = pub({"-t", "a", "-n", "-L", "ws://h/p"}).connection.transport;
  EXPECT_TRUE(ws.websocket && !ws.tls);
  EXPECT_EQ(ws.port, 80);
  EXPECT_EQ(ws.path, "/p");
  EXPECT_EQ(pub({"-t", "a", "-n", "--ws"}).connection.transport.path, "/mqtt");
}

TEST(CliPub, reads_the_password_from_the_first_line_of_a_file) {
  const testkit::TemporaryFolder folder;
  const std::string file = folder.write("password", "secret\r\nother\n");
  const PubCommand command = pub({"-t", "a", "-n", "-u", "anna", "--password-file", file.c_str()});
  EXPECT_EQ(command.connection.settings.password, "secret");
}

TEST(CliSub, has_defaults) {
  const SubCommand command = sub({"-t", "a/#", "-t", "b"});
  EXPECT_EQ(command.topics, (std::vector<std::string>{"a/#", "b"}));
  EXPECT_EQ(command.retained, RetainedChoice::kAll);
  EXPECT_FALSE(command.count || command.timeout || command.exit_after_subscribe);
}

TEST(CliSub, takes_the_flags_of_mosquitto_sub) {
  const SubCommand command =
      sub({"-t", "a", "-U", "b", "-q", "1", "-C", "3", "-W", "7", "-E", "-R", "-c", "-i", "me"});
  EXPECT_EQ(command.unsubscribe, std::vector<std::string>{"b"});
  EXPECT_EQ(command.qos, mqtt::Qos::kAtLeastOnce);
  EXPECT_EQ(command.count, 3U);
  EXPECT_EQ(command.timeout, std::chrono::seconds(7));
  EXPECT_TRUE(command.exit_after_subscribe);
  EXPECT_EQ(command.retained, RetainedChoice::kNoRetained);
  const client::ClientSettings& settings = command.connection.settings;
  EXPECT_FALSE(settings.clean_start);
  EXPECT_TRUE(settings.adopts_session);
  EXPECT_EQ(settings.session_expiry_seconds, 0xFFFF'FFFFU);
  EXPECT_EQ(sub({"-t", "a", "--retained-only"}).retained, RetainedChoice::kOnlyRetained);
}

TEST(CliSub, keeps_a_session_as_long_as_it_is_told) {
  const auto settings = sub({"-t", "a", "-c", "-i", "me", "-x", "60"}).connection.settings;
  EXPECT_EQ(settings.session_expiry_seconds, 60U);
  const auto old = sub({"-t", "a", "-c", "-i", "me", "-V", "3.1.1"}).connection.settings;
  EXPECT_FALSE(old.clean_start);
  EXPECT_EQ(old.session_expiry_seconds, 0U);
}

TEST(CliPubSub, help_is_only_the_long_flag) {
  for (const char* name : {"pub", "sub"}) {
    const Command command = parse({name, "--help"});
    const auto& help = *command.as<PrintCommand>();
    EXPECT_EQ(help.exit_code, os::kExitOk);
    EXPECT_NE(help.text.find("Exit codes:"), std::string::npos);
    EXPECT_NE(help.text.find("can see it in the list of processes"), std::string::npos);
  }
}

TEST(CliPubSub, takes_the_connection_flags_of_mosquitto) {
  const PubSubConnection connection =
      pub({"-t",       "a",     "-n",         "-I", "lamp-",         "-M",     "3",
           "-x",       "-1",    "-u",         "me", "--pw",          "secret", "--nodelay",
           "--capath", "certs", "--tls-alpn", "x",  "--tls-version", "tlsv1.2"})
          .connection;
  EXPECT_EQ(connection.settings.client_id, "lamp-" + std::to_string(::getpid()));
  EXPECT_EQ(connection.settings.limits.in_flight_max, 3);
  EXPECT_EQ(connection.settings.session_expiry_seconds, 0xFFFF'FFFFU);
  EXPECT_EQ(connection.settings.password, "secret");
  EXPECT_TRUE(connection.transport.tls);
  EXPECT_EQ(connection.transport.application_protocol, "x");
  EXPECT_EQ(pub({"-t", "a", "-n", "-M", "0"}).connection.settings.limits.in_flight_max, 32'767);
}

TEST(CliPubSub, makes_up_a_client_id_for_mqtt_3_1) {
  for (const char* version : {"mqttv31", "31", "3.1"}) {
    const client::ClientSettings settings = sub({"-t", "a", "-V", version}).connection.settings;
    EXPECT_EQ(settings.version, mqtt::ProtocolVersion::k3_1);
    EXPECT_EQ(settings.client_id.size(), 23U);
  }
}

TEST(CliPubSub, takes_properties_in_both_forms) {
  const PubCommand command = pub({"-D", "PUBLISH", "user-property", "-k", "", "-D", "a=b=c", "-D",
                                  "connect", "session-expiry-interval", "9", "-t", "a", "-n"});
  ASSERT_EQ(command.user_properties.size(), 2U);
  EXPECT_EQ(command.user_properties[0].name, "-k");
  EXPECT_EQ(command.user_properties[0].value, "");
  EXPECT_EQ(command.user_properties[1].value, "b=c");
  EXPECT_EQ(command.connection.settings.session_expiry_seconds, 9U);
}

TEST(CliPubSub, says_what_to_do_instead_of_a_flag_that_only_mosquitto_has) {
  const Command command = parse({"sub", "-t", "a", "--unix", "/run/socket"});
  EXPECT_EQ(command.as<PrintCommand>()->exit_code, os::kExitUsage);
  EXPECT_TRUE(command.as<PrintCommand>()->text.starts_with(
      "godwit sub: --unix of mosquitto_sub is not supported: connect over TCP"));
  EXPECT_EQ(std::get<TextPayload>(pub({"-t", "a", "-m", "--unix"}).payload).text, "--unix");
}

TEST(CliPubSub, refuses_what_makes_no_sense) {
  const std::vector<std::vector<const char*>> mistakes = {
      {"pub"},
      {"pub", "-m", "x"},
      {"pub", "-t", "a"},
      {"pub", "-t", "a", "-m", "x", "-n"},
      {"pub", "-t", "a/#", "-n"},
      {"pub", "-t", "a", "-n", "-D", "no-value"},
      {"pub", "-t", "a", "-n", "-D", "k=v", "-V", "3.1.1"},
      {"pub", "-t", "a", "-n", "-q", "3"},
      {"pub", "-t", "a", "-n", "-p", "0"},
      {"pub", "-t", "a", "-n", "-V", "4"},
      {"pub", "-t", "a", "-n", "-c"},
      {"pub", "-t", "a", "-n", "-x", "5", "-V", "3.1.1"},
      {"pub", "-t", "a", "-n", "-P", "p", "-V", "3.1.1"},
      {"pub", "-t", "a", "-n", "-P", "p", "--password-file", "f"},
      {"pub", "-t", "a", "-n", "--password-file", "/no/such/file"},
      {"pub", "-t", "a", "-n", "--will-qos", "1"},
      {"pub", "-t", "a", "-n", "--will-topic", "w/#"},
      {"pub", "-t", "a", "-n", "--key-file", "k"},
      {"pub", "-t", "a", "-n", "--cert-file", "c"},
      {"pub", "-t", "a", "-n", "-L", "mqtt://h", "-h", "other"},
      {"pub", "-t", "a", "-n", "-L", "http://h"},
      {"sub"},
      {"sub", "-t", "a#"},
      {"sub", "-t", ""},
      {"sub", "-U", "a+"},
      {"sub", "-t", "a", "-C", "0"},
      {"sub", "-t", "a", "-W", "0"},
      {"sub", "-t", "a", "-F", "%y"},
      {"sub", "-t", "a", "-v", "--json"},
      {"sub", "-t", "a", "-R", "--retained-only"},
      {"sub", "-t", "a", "surplus"},
      {"sub", "-t", "a", "-T", "a#"},
      {"sub", "-t", "a", "-i", "a", "-I", "b"},
      {"sub", "-t", "a", "-c", "-V", "mqttv31"},
      {"sub", "-t", "a", "--retain-as-published", "-V", "311"},
      {"sub", "-t", "a", "--tls-version", "tlsv1.3"},
      {"sub", "-t", "a", "-D", "publish", "content-type", "x"},
      {"sub", "-t", "a", "-D", "subscribe", "subscription-identifier", "0"},
      {"sub", "-t", "a", "-D", "connect", "receive-maximum", "65536"},
      {"sub", "-t", "a", "-D", "will", "will-delay-interval", "1"},
      {"pub", "-t", "a", "-n", "-D", "publish", "user-property", "k"},
      {"pub", "-t", "a", "-n", "-D", "publish", "content-type"},
      {"pub", "-t", "a", "-n", "-D", "publish", "colour", "red"},
      {"pub", "-t", "a", "-n", "-D", "publish", "response-topic", "a/#"},
      {"pub", "-t", "a", "-n", "-D", "publish", "content-type", "\xFF"},
      {"pub", "-t", "a", "-n", "-D", "publish", "content-type", "a", "-D", "publish",
       "content-type", "b"},
  };
  for (const auto& arguments : mistakes) {
    std::string line;
    for (const char* argument : arguments) {
      line += std::string(argument) + ' ';
    }
    SCOPED_TRACE(line);
    const Command command = parse(arguments);
    ASSERT_TRUE(command.as<PrintCommand>());
    EXPECT_EQ(command.as<PrintCommand>()->exit_code, os::kExitUsage);
    EXPECT_FALSE(command.as<PrintCommand>()->text.empty());
  }
}

}  // namespace
}  // namespace godwit::cli
