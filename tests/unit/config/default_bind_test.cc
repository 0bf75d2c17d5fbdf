#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/config/load.h"
#include "tests/testkit/temporary_folder.h"

namespace godwit::config {
namespace {

// Returns the addresses of the plain listeners under the variable of the image.
std::string binds_in_image(std::string_view file, const char* profile = "default") {
  const testkit::TemporaryFolder folder;
  const ConfigSources sources{
      .file = folder.write("godwit.toml", file),
      .profile = profile,
      .environment = {"GODWIT_DEFAULT_BIND=*:1883", "GODWIT_ACCESS__FIRST_USER=ann:secret"}};
  const Config config = load_config(sources).value();
  std::string binds;
  for (const ListenerConfig& listener : config.listeners.tcp) {
    binds += listener.bind;
  }
  return binds;
}

TEST(DefaultBind, AppliesWhereNoListenerIsNamed) { EXPECT_EQ(binds_in_image(""), "*:1883"); }

TEST(DefaultBind, YieldsToEveryListenerOfAFile) {
  EXPECT_EQ(binds_in_image("listener.tcp.bind = '127.0.0.1:1'"), "127.0.0.1:1");
  EXPECT_EQ(binds_in_image("listener.tcp.proxy_protocol = true"), "localhost:1883");
  EXPECT_EQ(binds_in_image("[[listener.tcp]]"), "localhost:1883");
  EXPECT_EQ(binds_in_image("[[listener.ws]]"), "");
}

TEST(DefaultBind, OpensNothingToAnonymousClientsOrAgainstAProfile) {
  EXPECT_EQ(binds_in_image("access.allow_anonymous = true"), "localhost:1883");
  EXPECT_EQ(binds_in_image("", "development"), "localhost:1883");
  EXPECT_EQ(binds_in_image("access.rules_file = 'rules'", "hardened"), "localhost:1883");
}

}  // namespace
}  // namespace godwit::config
