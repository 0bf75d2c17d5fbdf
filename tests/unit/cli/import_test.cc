// These tests run `godwit import mosquitto` from input files to output files.
#include "broker/cli/import/import.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/os/user_file.h"
#include "broker/config/files/loaded.h"
#include "tests/testkit/temporary_folder.h"
#include "tests/unit/access/mosquitto_hashes.h"
#include "tests/unit/cli/parse.h"

namespace godwit::cli {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

class Import : public ::testing::Test {
 protected:
  Import() {
    put("users", std::string("anna:") + access::kMosquittoPbkdf2 + "\n");
    put("others", std::string("bert:") + access::kMosquittoSha512 + "\n");
    put("acl", "user anna\ntopic a/#\n");
  }

  void put(std::string_view name, std::string_view text) const {
    static_cast<void>(folder_.write(name, text));
  }

  [[nodiscard]] Result<std::string, Problems> try_import(std::string_view text,
                                                         bool force = false) const {
    return import_mosquitto({folder_.write("m.conf", text), folder_.path("out"), force});
  }

  // Imports, and loads the result as `config check` does. Returns the notes.
  std::string imported(std::string_view text) {
    const auto said = try_import(text, true);
    if (!said) {
      ADD_FAILURE() << said.error().front().text;
      return {};
    }
    auto loaded = config::load_all({.file = folder_.path("out/godwit.toml")}, net::TlsTicketKey{});
    EXPECT_TRUE(loaded) << loaded.error().front().text;
    config_ = loaded ? loaded->config : config::Config();
    return *said;
  }

  // Imports, and returns the list of what Godwit allows more.
  std::string allowed_more(std::string_view text) {
    const std::string said = imported(text);
    const std::size_t start = said.find("Godwit allows more than");
    return said.substr(start, said.find("\n\n", start) - start);
  }

  [[nodiscard]] std::vector<std::string> binds() const {
    std::vector<std::string> all;
    for (const auto* list :
         {&config_.listeners.tcp, &config_.listeners.ws, &config_.listeners.tls}) {
      for (const config::ListenerConfig& listener : *list) {
        all.push_back(listener.bind);
      }
    }
    return all;
  }

  using Binds = std::vector<std::string>;
  testkit::TemporaryFolder folder_;
  config::Config config_;
};

TEST_F(Import, keeps_a_configuration_without_listeners_on_this_machine) {
  imported("# nothing\n");
  EXPECT_EQ(binds(), Binds{"localhost:1883"});
  EXPECT_TRUE(config_.access.allow_anonymous);
  EXPECT_FALSE(config_.storage.enabled);
}

TEST_F(Import, lets_nobody_in_where_mosquitto_did_not) {
  EXPECT_THAT(imported("listener 1883\n"), HasSubstr("nobody can log in"));
  EXPECT_EQ(binds(), Binds{"*:1883"});
  EXPECT_FALSE(config_.access.allow_anonymous);
}

TEST_F(Import, translates_addresses) {
  imported(
      "port 1000\nbind_address 127.0.0.2\nlistener 1001 ::1\nlistener 1002 # a comment\n"
      "socket_domain ipv4\nlistener\t1003\nbind_interface lo\nlistener 9883\nprotocol "
      "websockets\n");
  EXPECT_EQ(binds(),
            (Binds{"127.0.0.2:1000", "[::1]:1001", "0.0.0.0:1002", "localhost:1003", "*:9883"}));
  EXPECT_EQ(config_.listeners.ws.size(), 1U);
  EXPECT_EQ(config_.http.bind, "off");
}

TEST_F(Import, leaves_out_a_listener_that_would_lose_a_restriction) {
  for (const char* lines :
       {"listener 2\nmount_point a", "listener 2\npsk_hint h", "listener 2\nbind_interface eth0",
        "listener 2 broker.example", "listener 0 /run/socket", "listener 70000", "listener 1",
        "listener 2\nrequire_certificate true", "listener 2\ncertfile none\nkeyfile none",
        "listener 2\ncertfile acl\nkeyfile acl", "listener 2\nkeyfile acl",
        "listener 2\nproxy_protocol_v2_require_tls true",
        "listener 2\nprotocol websockets\nwebsockets_origin *"}) {
    SCOPED_TRACE(lines);
    EXPECT_THAT(imported(std::string("listener 1\n") + lines), HasSubstr("m.conf:2: the listener"));
    EXPECT_EQ(binds(), Binds{"*:1"});
  }
}

TEST_F(Import, makes_one_tenant_of_each_mount_point) {
  EXPECT_THAT(imported("listener 1\nmount_point a/b/\nlistener 2\nmount_point a \"b\"/\n"
                       "listener 3\nprotocol websockets\nmount_point a/b/\nlistener 4\n"
                       "listener 5\nmount_point _/\n"),
              HasSubstr("m.conf:2: mount_point: the clients of this listener belong to"));
  const std::string text = folder_.read("out/godwit.toml");
  EXPECT_THAT(text, AllOf(HasSubstr("\"*:1\"\nname = \"mount-a-b\"\n"),
                          HasSubstr("\"*:2\"\nname = \"mount-a-b-2\"\n"),
                          HasSubstr("\"*:3\"\nname = \"mount-a-b\"\n"), HasSubstr("\"*:4\"\n\n"),
                          Not(HasSubstr("required"))));
  EXPECT_EQ(text.substr(text.find("[[tenant]]")), R"([[tenant]]
name = "a-b"
listener = "mount-a-b"
mount = "a/b/"

[[tenant]]
name = "a-b-2"
listener = "mount-a-b-2"
mount = "a \"b\"/"

[[tenant]]
name = "tenant"
listener = "mount-tenant"
mount = "_/"
)");
}

TEST_F(Import, requires_a_tenant_if_every_listener_has_a_mount_point) {
  imported("listener 1\nmount_point " + std::string(255, 'a') + "/\n");
  EXPECT_THAT(folder_.read("out/godwit.toml"), HasSubstr("[tenants]\nrequired = true\n"));
}

TEST_F(Import, leaves_out_a_listener_whose_mount_point_no_tenant_can_have) {
  const std::vector<std::pair<std::string, std::string>> causes = {
      {"x", "must end in /"},
      {"$x/", "must not begin with $"},
      {"x/+/", "without + and #"},
      {"x/ # remark/", "without + and #"},
      {"x/%c/", "placeholder"},
      {std::string(256, 'x') + '/', "at most 256 bytes"},
      {"a/", "nested"},
      {"a/b/c/", "nested"},
      {"x\xFF/", "UTF-8"}};
  for (const auto& [mount, cause] : causes) {
    SCOPED_TRACE(mount);
    EXPECT_THAT(imported("listener 1\nmount_point a/b/\nlistener 2\nmount_point " + mount),
                AllOf(HasSubstr("m.conf:3: the listener *:2"), HasSubstr(cause)));
    EXPECT_EQ(binds(), Binds{"*:1"});
  }
}

TEST_F(Import, makes_no_tenant_for_a_listener_that_is_left_out) {
  imported(
      "per_listener_settings true\nlistener 1\npassword_file users\n"
      "listener 2\nmount_point a/\npassword_file others\n");
  EXPECT_EQ(binds(), Binds{"*:1"});
  EXPECT_THAT(folder_.read("out/godwit.toml"), Not(HasSubstr("tenant")));
}

TEST_F(Import, writes_nothing_for_more_mount_points_than_a_file_has_tenants) {
  std::string text;
  for (int port = 1; port <= 65; ++port) {
    text += "listener " + std::to_string(port) + "\nmount_point " + std::to_string(port) + "/\n";
  }
  const auto said = try_import(text);
  ASSERT_FALSE(said);
  EXPECT_THAT(testkit::texts(said.error()), Contains(HasSubstr("64 listeners or more")));
}

TEST_F(Import, carries_pre_shared_keys_over_where_they_named_the_user) {
  put("keys", "meter:000102030405060708090a0b0c0d0e0f\n");
  const std::string said = imported(
      "psk_file keys\nlistener 1\npsk_hint h\nuse_identity_as_username true\ncertfile acl\n"
      "listener 2\npsk_hint h\n");
  ASSERT_EQ(binds(), Binds{"*:1"});
  EXPECT_EQ(config_.listeners.tls.at(0).tls.psk_file, folder_.path("keys"));
  EXPECT_EQ(config_.listeners.tls.at(0).tls.certificate.certificate_file, "");
  EXPECT_FALSE(config_.access.allow_anonymous);
  EXPECT_THAT(said,
              AllOf(HasSubstr("m.conf:6: the listener"), Not(HasSubstr("nobody can log in"))));
}

TEST_F(Import, opens_no_default_listener_in_place_of_those_that_are_left_out) {
  const auto said = try_import("allow_anonymous true\nlistener 0 /run/socket\n");
  ASSERT_FALSE(said);
  EXPECT_THAT(testkit::texts(said.error()), Contains(HasSubstr("Unix sockets")));
  EXPECT_FALSE(os::file_exists(folder_.path("out")));
}

TEST_F(Import, takes_the_stricter_of_two_listeners) {
  EXPECT_THAT(imported("per_listener_settings true\nlistener 1 localhost\nallow_anonymous true\n"
                       "listener 2\npassword_file users\nacl_file acl\n"),
              HasSubstr("m.conf:2: all listeners of Godwit have the same users and rules"));
  EXPECT_EQ(binds(), (Binds{"localhost:1", "*:2"}));
  EXPECT_FALSE(config_.access.allow_anonymous);
  EXPECT_FALSE(config_.access.rules_file.empty());
}

TEST_F(Import, does_not_let_the_users_of_one_listener_in_on_another) {
  EXPECT_THAT(imported("per_listener_settings true\nlistener 1\npassword_file others\n"
                       "listener 2\npassword_file users\nlistener 3\npassword_file ./users\n"),
              HasSubstr("m.conf:2: the listener *:1 (listener, password_file)"));
  EXPECT_EQ(binds(), (Binds{"*:2", "*:3"}));
  EXPECT_EQ(folder_.read("out/godwit.passwords"), folder_.read("users"));
}

TEST_F(Import, denies_everything_that_a_plugin_decided) {
  EXPECT_THAT(imported("listener 1\nallow_anonymous true\nplugin x.so\nplugin_opt_key secret\n"),
              AllOf(HasSubstr("m.conf:3: plugin"), HasSubstr("m.conf:4: plugin_opt_key"),
                    Not(HasSubstr("secret"))));
  EXPECT_FALSE(config_.access.rules_file.empty());
  EXPECT_THAT(folder_.read("out/godwit.rules"), Not(HasSubstr("\nallow")));
}

TEST_F(Import, lets_a_listener_overrule_allow_anonymous) {
  imported("listener 1\nlistener_allow_anonymous false\nallow_anonymous true\n");
  EXPECT_FALSE(config_.access.allow_anonymous);
  const std::string open = "listener 1\nlistener_allow_anonymous true\nallow_anonymous false\n";
  imported(open);
  EXPECT_TRUE(config_.access.allow_anonymous);
  imported("per_listener_settings true\n" + open);
  EXPECT_FALSE(config_.access.allow_anonymous);
}

TEST_F(Import, reads_the_files_of_the_plugins_that_each_listener_uses) {
  imported(
      "global_plugin C:\\Program Files\\mosquitto_acl_file.dll\nplugin_opt_acl_file acl\n"
      "plugin_load a /lib/mosquitto_password_file.so\nplugin_load unused x.so\n"
      "plugin_load b mosquitto_password_file.so\nplugin_opt_password_file others\n"
      "listener 1\nplugin_use a\nplugin_opt_password_file users\nlistener 2\nplugin_use b\n");
  EXPECT_EQ(binds(), Binds{"*:1"});
  EXPECT_EQ(folder_.read("out/godwit.passwords"), folder_.read("users"));
  EXPECT_THAT(folder_.read("out/godwit.rules"), HasSubstr("\nallow user anna"));
}

TEST_F(Import, lets_no_known_plugin_hide_an_unknown_one) {
  for (const char* lines :
       {"plugin x.so\nplugin mosquitto_persist_sqlite.so", "plugin mosquitto_acl_file.so",
        "plugin x.so # /mosquitto_persist_sqlite.so", "plugin x.so\nplugin_opt_acl_file acl"}) {
    SCOPED_TRACE(lines);
    imported(std::string("listener 1\nallow_anonymous true\n") + lines);
    EXPECT_FALSE(config_.access.rules_file.empty());
    EXPECT_THAT(folder_.read("out/godwit.rules"), Not(HasSubstr("\nallow")));
  }
}

TEST_F(Import, lists_each_lost_restriction_as_allowing_more) {
  put("second", "topic deny #\n");
  for (const char* lines :
       {"new_option 1", "local_only true", "accept_protocol_versions 5", "global_max_clients 5",
        "plugin_opt_new 1", "plugin_opt_acl_file second", "plugin x.so",
        "plugin mosquitto_acl_file.so\nplugin_opt_acl_file second"}) {
    const std::string start = "listener 1\nplugin mosquitto_acl_file.so\nplugin_opt_acl_file acl\n";
    EXPECT_THAT(allowed_more(start + lines), HasSubstr("m.conf:4: ")) << lines;
  }
}

TEST_F(Import, refuses_plugins_and_listener_options_that_mosquitto_refuses) {
  for (const char* text :
       {"listener 1\nplugin_use a", "plugin_load a", "plugin_load a x.so\nplugin_load a y.so",
        "plugin_load a x.so\nplugin_use a\nlistener 1",
        "listener_allow_anonymous false\nlistener 1",
        "plugin mosquitto_acl_file.so\nplugin_opt_acl_file none"}) {
    EXPECT_FALSE(try_import(text)) << text;
  }
}

TEST_F(Import, translates_proxies_and_the_lower_bound_on_connections) {
  imported("global_max_connections 7\nlistener 1\nmax_connections 9\nenable_proxy_protocol 2\n");
  EXPECT_TRUE(config_.listeners.tcp.at(0).proxy_protocol);
  EXPECT_THAT(folder_.read("out/godwit.toml"), HasSubstr("\nconnections_max = 7\n"));
  imported("global_max_connections 7\nlistener 1\nmax_connections 5\n");
  EXPECT_THAT(folder_.read("out/godwit.toml"), HasSubstr("\nconnections_max = 5\n"));
}

TEST_F(Import, reads_included_files_in_the_order_of_mosquitto) {
  std::filesystem::create_directory(folder_.path("conf.d"));
  put("conf.d/a.conf", "allow_anonymous true\nprotocol websockets\n");
  put("conf.d/B.conf", "allow_anonymous false\nlistener 2\n");
  put("conf.d/c.conf.old", "listener 3\n");
  const std::string said = imported("listener 1\ninclude_dir /no/such/machine/conf.d\n");
  EXPECT_THAT(said, AllOf(HasSubstr("a.conf:1: allow_anonymous: another line"),
                          HasSubstr("(protocol): these options stand before"),
                          HasSubstr("/no/such/machine/conf.d does not exist here")));
  EXPECT_FALSE(config_.access.allow_anonymous);
  EXPECT_EQ(config_.listeners.tcp.size(), 2U);
}

TEST_F(Import, translates_limits_within_our_bounds) {
  const std::string said = imported(
      "listener 1\nmax_connections 10\nmax_qos 1\nlistener 2\nmax_connections 5\n"
      "max_queued_messages 0\nmax_packet_size 100\nmax_inflight_messages 7 # few\n"
      "persistent_client_expiration 2d\nretain_available false\nsys_interval 0\n"
      "log_type error\nlog_type warning\n");
  EXPECT_THAT(
      folder_.read("out/godwit.toml"),
      AllOf(HasSubstr("\nconnections_max = 15\n"), HasSubstr("\nmaximum_qos = 1\n"),
            HasSubstr("\nqueue_messages_max = 100000000\n"),
            HasSubstr("\nmaximum_packet_size = \"1 KiB\"\n"), HasSubstr("\nsend_window_max = 7\n"),
            HasSubstr("\nsession_expiry_seconds_max = 172800\n"),
            HasSubstr("\nretained_messages = false\n"), HasSubstr("\nsys_interval_seconds = 0\n"),
            HasSubstr("\nlevel = \"warn\"\n")));
  EXPECT_LT(said.find("m.conf:7: max_packet_size"), said.find("Works differently"));
}

TEST_F(Import, names_each_line_that_it_does_not_translate_and_no_secret) {
  put("users", "anna:secret\nsecret\n");
  const std::string said = imported(
      "clientid_prefixes a\nqueue_qos0_messages true\nnew_option secret\nme:secret\n"
      "connection far\x1B[2J\naddress far:1883\nremote_password secret\ntopic # both\n"
      "password_file users\n");
  for (const char* part :
       {"allows more than Mosquitto did:\n", "m.conf:1: clientid_prefixes",
        "queue_qos0_messages: a", "m.conf:3: new_option", "m.conf:4: this line",
        "m.conf:5: the bridge `far\\u001B", "users:1: the user `anna`", "users:2: "}) {
    EXPECT_THAT(said, HasSubstr(part));
  }
  EXPECT_THAT(said, AllOf(Not(HasSubstr("secret")), Not(HasSubstr("\x1B"))));
  EXPECT_EQ(folder_.read("out/godwit.passwords"), "");
}

TEST_F(Import, makes_one_connector_of_each_bridge) {
  const std::string said = imported(
      "connection a.b\naddresses ::1:1884 second\nclientid id\nbridge_protocol_version mqttv311\n"
      "topic # both 2 l/ r/\ntopic \"x y\" in 1 # remark\ntopic z\nrestart_timeout 5 60\n"
      "connection a.b\naddress far\nbridge_capath /etc/ssl/certs\ntopic a\nbridge_new 1\n"
      "bridge_outgoing_retain false\nbridge_protocol_version mqttv311\n");
  const std::string text = folder_.read("out/godwit.toml");
  EXPECT_EQ(text.substr(text.find("[[connector]]")), R"([[connector]]
name = "a-b"
kind = "mqtt"
url = "mqtt://[::1]:1884"
tries_max = 3
pause_seconds_max = 60
client_id = "id"
protocol = "3.1.1"
topics = ["# both 2 l/ r/", "\"x y\" in 1", "z out 0"]
copy_retained = true
try_private = true

[[connector]]
name = "a-b-2"
kind = "mqtt"
url = "mqtts://far:1883"
tries_max = 3
protocol = "3.1.1"
retain = false
topics = ["a out 0"]
copy_retained = true
try_private = true
)");
  EXPECT_THAT(said, AllOf(HasSubstr("m.conf:2: addresses: only the first"),
                          HasSubstr("m.conf:5: topic"), HasSubstr("m.conf:13: bridge_new")));
}

TEST_F(Import, leaves_out_a_bridge_that_is_wrong_or_would_lose_its_protection) {
  for (const std::string line :
       {"bridge_psk 5ec2e7", "bridge_capath own", "bridge_cafile none", "topic a sideways",
        "topic a out l/ r/", "topic a/#/b", "keepalive_interval soon", "address far:0", "topic"}) {
    const std::string said = imported("connection a\naddress far\ntopic a\npassword b\n" + line);
    EXPECT_THAT(said, AllOf(HasSubstr("m.conf:1: the bridge `a`: "), Not(HasSubstr("5ec2e7")),
                            Not(HasSubstr("godwit.a.password"))));
    EXPECT_TRUE(config_.connectors.empty()) << line;
  }
}

TEST_F(Import, writes_nothing_after_a_mistake) {
  put("bad", "topic deny a/#/b\n");
  for (const char* text :
       {"allow_anonymous yes", "acl_file none", "acl_file bad", "acl_file .", "password_file none",
        "password_file", "include_dir none", "max_keepalive many", "persistent_client_expiration 3",
        "[access]\nallow_anonymous = true", "what is this", "username anna\ntopic a"}) {
    SCOPED_TRACE(text);
    EXPECT_FALSE(try_import(text));
    EXPECT_FALSE(os::file_exists(folder_.path("out")));
  }
}

TEST_F(Import, replaces_files_only_when_asked_and_never_its_input) {
  std::filesystem::create_directory(folder_.path("out"));
  put("out/godwit.toml", "mine");
  EXPECT_FALSE(try_import("password_file users\n"));
  EXPECT_EQ(folder_.read("out/godwit.toml"), "mine");
  EXPECT_FALSE(os::file_exists(folder_.path("out/godwit.passwords")));
  imported("password_file users\n");
  EXPECT_FALSE(os::readable_by_others(folder_.path("out/godwit.passwords")));
  EXPECT_FALSE(try_import("password_file out/godwit.passwords\n", true));
  std::filesystem::create_symlink(folder_.path("elsewhere"), folder_.path("out/godwit.rules"));
  EXPECT_FALSE(try_import("acl_file acl\n", true));
}

TEST_F(Import, takes_an_acl_file_without_topics_for_one_that_denies_everything) {
  EXPECT_TRUE(import_mosquitto({folder_.write("empty.acl", "user anna\n"), folder_.path("out")}));
  EXPECT_TRUE(os::file_exists(folder_.path("out/godwit.rules")));
  EXPECT_FALSE(os::file_exists(folder_.path("out/godwit.toml")));
}

TEST_F(Import, says_that_the_source_of_a_retained_message_is_not_checked) {
  EXPECT_THAT(imported("acl_file acl\n"), HasSubstr("check_retain_source: a retained message"));
  EXPECT_THAT(imported("acl_file acl\ncheck_retain_source false\n"),
              Not(HasSubstr("a retained message")));
}

TEST_F(Import, translates_an_acl_or_a_password_file_alone) {
  EXPECT_TRUE(try_import("\xEF\xBB\xBFuser anna\r\ntopic read a b\r\n"));
  EXPECT_THAT(folder_.read("out/godwit.rules"), HasSubstr("\nallow user anna subscribe \"a b\"\n"));
  EXPECT_TRUE(try_import("#" + folder_.read("others") + folder_.read("users")));
  EXPECT_EQ(folder_.read("out/godwit.passwords"), folder_.read("users"));
  EXPECT_FALSE(os::file_exists(folder_.path("out/godwit.toml")));
}

}  // namespace
}  // namespace godwit::cli
