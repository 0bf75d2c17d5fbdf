#include "broker/config/connectors.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "broker/config/changes.h"
#include "broker/config/files/connector_files.h"
#include "broker/config/load.h"
#include "broker/config/print/show.h"
#include "broker/connector/checks.h"
#include "broker/connector/routes.h"
#include "tests/testkit/temporary_folder.h"

namespace godwit::config {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr std::string_view kThreeConnectors = R"toml([[connector]]
name = "old-broker"
kind = "mqtt"
url = "mqtts://old.example:8883"
password_file = "old.secret"
out = ["commands/#"]
in = ["telemetry/#"]

[[connector]]
name = "archive"
kind = "postgresql"
url = "postgresql://godwit@db.example/iot"
out = ["telemetry/+/+"]
statement = """insert into "readings"
  values ($1, $2, $3::jsonb)"""
parameters = ["time", "level2", "payload"]
queue_bytes_max = "20 GiB"
when_full = "drop_oldest"

[[connector]]
name = "events"
kind = "kafka"
servers = "kafka-0.example:9093"
out = ["telemetry/#"]
topic = "telemetry"
key = "level2"
sasl_mechanism = "scram-sha-256"
)toml";

class ConnectorOptions : public ::testing::Test {
 protected:
  [[nodiscard]] Result<LoadedConfig, Problems> load(std::string_view text,
                                                    Environment environment = {}) const {
    environment.emplace_back("GODWIT_ACCESS__ALLOW_ANONYMOUS=true");
    return load_config_with_origins(
        {.file = folder_.write("g.toml", text), .environment = std::move(environment)});
  }

  template <class Value>
  static std::string said(const Result<Value, Problems>& result) {
    std::string text;
    for (const Error& problem : result ? Problems() : result.error()) {
      text += problem.text + '\n';
    }
    return text;
  }

  [[nodiscard]] std::string by_api(const std::string& url, const std::string& file = "") const {
    return said(connector_from_json(
        "a", R"({"out":["a"],"url":")" + url + R"(","password_file":")" + file + "\"}", settings_));
  }

  testkit::TemporaryFolder folder_;
  ConnectorSettings settings_{folder_.path(""), {"*.example", "One:1883", "[::1]"}};
};

TEST_F(ConnectorOptions, survive_the_shown_file_and_json) {
  const LoadedConfig loaded = load(kThreeConnectors).value();
  const auto& all = loaded.config.connectors;
  EXPECT_THAT(all.at(1).parameters, ElementsAre("time", "level2", "payload"));
  EXPECT_EQ(all.at(2).sasl_mechanism, "SCRAM-SHA-256");
  EXPECT_EQ(load(show_toml(loaded, Shown::kAll)).value().config.connectors, all);
  for (const connector::Definition& one : all) {
    for (const std::string& json : {connector_json(one), connector_json(one, settings_)}) {
      EXPECT_EQ(connector_from_json(one.name, json, settings_).value(), one) << json;
    }
  }
  EXPECT_EQ(connector_json(all[0], settings_),
            R"({"url":"mqtts://old.example:8883","out":["commands/#"],"in":["telemetry/#"],)"
            R"("password_file":"old.secret"})");
}

TEST_F(ConnectorOptions, take_lists_from_variables) {
  const auto with = [&](const std::string& out) {
    return load(kThreeConnectors, {"GODWIT_CONNECTOR__OUT=" + out});
  };
  EXPECT_THAT(with("a/#, b").value().config.connectors[0].out, ElementsAre("a/#", "b"));
  EXPECT_THAT(with(R"(["a,b"])").value().config.connectors[0].out, ElementsAre("a,b"));
  EXPECT_THAT(with("").value().config.connectors[0].out, ElementsAre());
  EXPECT_THAT(said(with("[a]")), HasSubstr("must be a list"));
  EXPECT_THAT(said(with(std::string(300, ','))), HasSubstr("at most 256"));
}

TEST_F(ConnectorOptions, come_and_go_with_a_reload) {
  const Config none = load("").value().config;
  const Config three = load(kThreeConnectors).value().config;
  EXPECT_EQ(with_reloadable(none, three).connectors, three.connectors);
  EXPECT_TRUE(with_reloadable(three, none).connectors.empty());
  EXPECT_TRUE(compare_configs(none, three).restart.empty());
}

TEST_F(ConnectorOptions, a_mistake_has_its_line_and_no_password) {
  struct Case {
    std::string_view right;
    std::string_view wrong;
    const char* message;
  };
  const Case cases[] = {
      {"old-broker", "a/b", ":2: connector.name: must have"},
      {"events", "archive", ":21: connector.2.name: another"},
      {"mqtts://", "https://", ":4: connector.url: has the scheme https"},
      {"mqtts://", "mqtts://me:hunter2@", ":4: connector.url: must not hold a password"},
      {"mqtts://", "mqtts://me:hunter2\\u0000@", ":4: connector.url must not contain"},
      {":8883", "?a", ":4: connector.url: must not have a query"},
      {"/iot", "/iot?sslmode=require&password=hunter2", ":12: connector.1.url: may have only"},
      {"commands/#", "$share/a/b", ":6: connector.out: `$share/a/b` is shared"},
      {"\"commands/#\"", "1", ":6: connector.out must be a list"},
      {"commands/#\"]", "#\"]\nlocal_prefix = 'a'", ":6: connector.out: `a#` is no topic filter"},
      {"commands/#\"]", "+/a\"]\nprotocol = '3.1.1'", ":8: connector.in: overlaps"},
      {"password_file", "token_file", ":5: connector.token_file: is not for the kind mqtt"},
      {"password_file", "key_file", ":1: connector.certificate_file: is missing"},
      {"parameters", "in", ":16: connector.1.in: is not for the kind postgresql"},
      {"level2", "level0", ":16: connector.1.parameters: must be one of"},
      {"servers", "#", ":20: connector.2.servers: is missing"},
      {"key =", "ca_file =", ":26: connector.2.ca_file: has no effect without TLS"},
  };
  for (const Case& one : cases) {
    std::string text(kThreeConnectors);
    text.replace(text.find(one.right), one.right.size(), one.wrong);
    EXPECT_THAT(said(load(text)), AllOf(HasSubstr(one.message), Not(HasSubstr("hunter2"))));
  }
}

TEST_F(ConnectorOptions, two_bridges_may_not_share_a_remote_session) {
  const std::string table = "[[connector]]\nout = ['a']\nclient_id = 'id'\n";
  const std::string both = table + "name = 'a'\nurl = 'mqtt://far'\n" + table + "name = 'b'\n";
  EXPECT_THAT(said(load(both + "url = 'mqtt://FAR:1883'")), HasSubstr(":8: connector.1.client_id"));
  EXPECT_EQ(said(load(both + "url = 'mqtt://far:1884'")), "");
}

TEST_F(ConnectorOptions, an_unreadable_file_is_found) {
  const LoadedConfig loaded = load(kThreeConnectors).value();
  EXPECT_THAT(check_connector_files(loaded.config, loaded.origins).problems.at(0).text,
              HasSubstr("g.toml:5: connector.password_file"));
  static_cast<void>(folder_.write("old.secret", "a"));
  EXPECT_TRUE(check_connector_files(loaded.config, loaded.origins).problems.empty());
  static_cast<void>(folder_.write("old.secret", "a\n\n"));
  EXPECT_THAT(check_connector_files(loaded.config, loaded.origins).doubts,
              ElementsAre(AllOf(HasSubstr("old.secret"), HasSubstr("empty line"))));
}

TEST_F(ConnectorOptions, the_api_names_only_allowed_hosts) {
  for (const std::string host : {"a.b.EXAMPLE:1", "one", "[::1]:5"}) {
    EXPECT_EQ(by_api("mqtt://" + host), "");
  }
  for (const std::string host : {"example", "anexample", "a.example.test", "one:1", "one@two"}) {
    EXPECT_THAT(by_api("mqtt://" + host), HasSubstr("connectors.hosts")) << host;
  }
  EXPECT_THAT(said(connector_from_json(
                  "a", R"({"kind":"kafka","in":["a"],"servers":"one:1883,two:1"})", settings_)),
              HasSubstr("may not name two:1"));
  settings_ = {};
  EXPECT_THAT(by_api("mqtt://one"), HasSubstr("connectors.hosts"));
  EXPECT_THAT(said(load("connectors.hosts = ['*']")), HasSubstr("must list HOST"));
}

TEST_F(ConnectorOptions, the_api_names_only_files_in_the_folder) {
  settings_.files_folder = folder_.path("in");
  std::filesystem::create_directories(folder_.path("in/..data"));
  std::filesystem::create_symlink(folder_.write("in/..data/a", "a"), folder_.path("in/a"));
  std::filesystem::create_symlink(folder_.write("inner", "b"), folder_.path("in/out"));
  std::filesystem::create_symlink("..", folder_.path("in/up"));
  std::filesystem::create_symlink("../later", folder_.path("in/dangling"));
  EXPECT_EQ(by_api("mqtt://one", "a") + by_api("mqtt://one", "not-yet"), "");
  for (const std::string& file : Texts{"../inner", "out", "up/inner", "dangling", ".",
                                       folder_.path("inner"), folder_.path("in/../inner")}) {
    EXPECT_THAT(by_api("mqtt://one", file), HasSubstr("connectors.files_folder")) << file;
  }
  settings_.files_folder.clear();
  EXPECT_THAT(by_api("mqtt://one", "a"), HasSubstr("until connectors.files_folder is set"));
}

TEST_F(ConnectorOptions, wrong_json_is_refused) {
  const std::string right = R"({"url":"mqtt://one","out":["a"])";
  EXPECT_TRUE(connector_from_json("a", right + '}', settings_));
  for (const std::string& more :
       Texts{"", R"("name":"b")", R"("uri":1)", R"("user":null)", R"("in_flight_max":65536)",
             R"("in":["\u0000"])",
             R"("in":)" + std::string(60'000, '[') + std::string(60'000, ']')}) {
    EXPECT_FALSE(connector_from_json("a", (right + ',').append(more) + '}', settings_)) << more;
  }
}

TEST_F(ConnectorOptions, a_queue_rule_needs_a_name_but_no_limit) {
  const std::string rule = "[[queue]]\nwhen_full = 'refuse'\ndead_letters = true\n";
  const front::QueueLimits limits = load(rule + "user = 'a'").value().config.queues.at(0).limits;
  EXPECT_TRUE(limits.refuses && limits.dead_letters);
  EXPECT_THAT(said(load(rule)), HasSubstr("g.toml:1: queue.user: is missing"));
}

TEST(ConnectorOverlap, needs_a_topic_that_both_filters_match) {
  const auto overlap = [](const char* out, const char* in) {
    return connector::Routes({.name = "a", .out = {out}, .in = {in}}).overlap();
  };
  EXPECT_TRUE(overlap("a/+", "+/b"));
  EXPECT_TRUE(overlap("a", "a/#"));
  EXPECT_TRUE(overlap("a", "$share/group/a"));
  EXPECT_FALSE(overlap("a", "a/+"));
  EXPECT_FALSE(overlap("a/#", "b/#"));
  EXPECT_FALSE(overlap("#", "$SYS/#"));
}

}  // namespace
}  // namespace godwit::config
