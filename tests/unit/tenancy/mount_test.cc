#include "broker/tenancy/mount.h"

#include <gtest/gtest.h>

namespace godwit::tenancy {
namespace {

Mount mount_of_acme() { return Mount::make({"acme"}, "dev", "ann").value(); }

TEST(Definition, refuses_names_that_are_no_plain_level) {
  for (const std::string& name : {std::string(), std::string("a/b"), std::string("+"),
                                  std::string("#"), std::string("a\0b", 3), std::string("$a"),
                                  std::string("a:b"), std::string(".."), std::string(65, 'a')}) {
    EXPECT_EQ(flaw_of({name}).value_or(Flaw()).option, "name") << name;
  }
  EXPECT_FALSE(flaw_of({"Acme-2.example_org"}));
}

TEST(Definition, refuses_mounts_that_could_meet_others) {
  for (const std::string& mount :
       {std::string("acme"), std::string("$SYS/"), std::string("%c/"), std::string("a/+/"),
        std::string("a/#/"), std::string("a/x%c/"), std::string("a/%x/"), std::string("a\0/", 3),
        std::string(256, 'a') + '/'}) {
    EXPECT_EQ(flaw_of({.name = "a", .mount = mount}).value_or(Flaw()).option, "mount") << mount;
  }
  EXPECT_EQ((Definition{.name = "a", .mount = "t/a/%u/x/%c/"}.root()), "t/a/");
}

TEST(Mount, fills_in_names_once_and_only_if_they_are_levels) {
  const Definition its{.name = "a", .mount = "t/%c/%u/"};
  EXPECT_EQ(Mount::make(its, "%u", "%c")->prefix(), "t/%u/%c/");
  EXPECT_EQ(Mount::make(its, "$http/ann/1", "ann")->prefix(), "t/ann/ann/");
  for (const char* unfit : {"", "a/b", "+", "#"}) {
    EXPECT_FALSE(Mount::make(its, unfit, "ann")) << unfit;
    EXPECT_FALSE(Mount::make(its, "dev", unfit)) << unfit;
  }
  EXPECT_FALSE(Mount::make(its, std::string(250, 'x'), "ann"));
}

TEST(Mount, puts_the_prefix_before_the_inner_topic) {
  const Mount mount = mount_of_acme();
  EXPECT_EQ(mount.topic("a/b", false), "tenants/acme/a/b");
  EXPECT_EQ(mount.topic("/", false), "tenants/acme//");
  EXPECT_EQ(mount.topic("tenants/acme/a", false), "tenants/acme/tenants/acme/a");
  EXPECT_EQ(mount.topic("$delayed/5/a", true), "$delayed/5/tenants/acme/a");
  for (const char* outside : {"", "$SYS/a", "$delayed/5/$x", "$delayed/5/", "$delayed/5"}) {
    EXPECT_EQ(mount.topic(outside, true), outside);
  }
  EXPECT_EQ(mount.topic("$delayed/5/a", false), "$delayed/5/a");
}

TEST(Mount, gives_groups_and_histories_the_prefix) {
  const auto mounted = [](std::string_view text, bool has_queues = true) {
    return mount_of_acme().filter("acme", mqtt::TopicFilter::from_checked(text), has_queues);
  };
  EXPECT_EQ(mounted("#"), "tenants/acme/#");
  EXPECT_EQ(mounted("$share/g/+/b"), "$share/$tenant:acme:g/tenants/acme/+/b");
  EXPECT_EQ(mounted("$queue/a"), "$share/$tenant:acme:$queue/tenants/acme/a");
  EXPECT_EQ(mounted("$share/$queue/a"), mounted("$queue/a"));
  EXPECT_EQ(mounted("$history/h/first/#"), "$history/h/first/tenants/acme/#");
  for (const char* outside :
       {"$SYS/#", "$share/g/$SYS/#", "$queue/$x", "$history/#", "$history/h/first/$x"}) {
    EXPECT_EQ(mounted(outside), outside);
  }
  EXPECT_EQ(mounted("$queue/a", false), "$queue/a");
}

TEST(Mount, contains_only_topics_that_the_client_can_name) {
  const Mount mount = mount_of_acme();
  EXPECT_TRUE(mount.contains("tenants/acme/a"));
  for (const char* outside :
       {"tenants/acme", "tenants/acme/", "tenants/acme2/a", "tenants/acme/$x", "a"}) {
    EXPECT_FALSE(mount.contains(outside)) << outside;
    EXPECT_FALSE(mount.own_of_history(std::string("$history/h/first/") + outside)) << outside;
  }
  EXPECT_EQ(mount.own_of_history("$history/h/first/tenants/acme/a"), "$history/h/first/a");
  EXPECT_EQ(mount.own_of_history("$history/h/first"), "$history/h/first");
}

}  // namespace
}  // namespace godwit::tenancy
