#include "broker/cli/ctl/cluster_status.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "base/os/exit_code.h"
#include "broker/cli/ctl/cluster_change.h"
#include "tests/unit/cli/parse.h"

namespace godwit::cli {
namespace {

TEST(ClusterTable, shows_members_copies_and_what_the_cluster_waits_for) {
  EXPECT_EQ(cluster_table(R"({"nodes": [
      {"address": "a:1", "id": 1, "disk": "0123456789abcdef", "state": "up", "clients": 1200,
       "shards_led": 64, "replicas": {"voting": 65, "copying": 0, "missing": 0}},
      {"address": "b:1", "id": 4, "disk": "fedcba9876543210", "state": "up", "clients": 0,
       "shards_led": 0, "replicas": {"voting": 5, "copying": 59, "missing": 1,
                                     "receiving": [7, 9], "copied_bytes": 1572864}},
      {"address": "c:1", "id": null, "disk": null, "state": "down", "clients": 0,
       "shards_led": 0, "replicas": null}],
      "version": 2, "waits_for": {"detail": "c:1 does not answer."}})")
                .value(),
            "ADDRESS  ID  DISK      STATE  REPLICAS       LEADS  CLIENTS\n"
            "a:1      1   01234567  up     65 of 65 vote  64     1200\n"
            "b:1      4   fedcba98  up     5 of 65 vote   0      0\n"
            "c:1      -   -         down   -              0      0\n"
            "\n"
            "b:1 copies 59 replicas. It has received 1.5 MiB; shards on their way: 7, 9.\n"
            "The cluster waits: c:1 does not answer.\n");
}

TEST(ClusterTable, shows_the_page_of_a_version_without_a_meta_group) {
  EXPECT_EQ(cluster_table(R"({"nodes": [{"node": 2, "address": "b:1", "state": "up",
                                         "reaches": [1, 3], "clients": 5, "shards_led": 21}]})")
                .value(),
            "ADDRESS  ID  DISK  STATE  REPLICAS  LEADS  CLIENTS\n"
            "b:1      -   -     up     -         21     5\n");
}

TEST(ClusterTable, lists_edge_nodes_apart_and_a_dead_one_degrades_nothing) {
  const std::string page = R"({"nodes": [{"address": "a:1", "state": "up"}], "edge_nodes": [
      {"address": "e:1", "id": 9, "state": "up", "clients": 7, "zone": "z"},
      {"address": "f:1", "id": 10, "state": "down"}]})";
  EXPECT_THAT(cluster_table(page).value(),
              testing::EndsWith("\n\nEDGE NODE  ID  STATE  CLIENTS  ZONE\n"
                                "e:1        9   up     7        z\n"
                                "f:1        10  down   0        -\n"));
  EXPECT_EQ(cluster_verdict(page), os::kExitOk);
}

TEST(ClusterTable, says_that_a_node_is_alone) {
  EXPECT_THAT(cluster_table(R"({"nodes": []})").value(), testing::StartsWith("This node is alone"));
}

TEST(ClusterTable, passes_no_control_character_to_the_terminal) {
  const std::string table = cluster_table(R"({"nodes": [
      {"address": "a\u001b[2J\n", "zone": "\r", "disk": "\u009b1m", "state": "\u007f\u0000{}",
       "replicas": {"voting": 0, "copying": 1, "missing": 0, "receiving": [], "copied_bytes": 0}}],
      "waits_for": {"detail": "\u001b]0;title\u0007"}})")
                                .value();
  EXPECT_TRUE(std::ranges::all_of(table, [](char letter) {
    return letter == '\n' || (letter >= ' ' && letter <= '~');
  })) << table;
  EXPECT_EQ(std::ranges::count(table, '\n'), 5);
  EXPECT_THAT(table, testing::HasSubstr("a?[2J? copies 1 replicas"));
}

TEST(ClusterTable, refuses_a_page_of_another_program) {
  for (const char* page :
       {"", "<html>", "null", "[]", "{}", R"({"nodes": 3})", R"({"nodes": [3]})",
        R"({"nodes": [{"id": []}]})", R"({"nodes": [{"address": {}}]})",
        R"({"nodes": [{"replicas": "all"}]})", R"({"nodes": [{"replicas": {"voting": "x"}}]})",
        R"({"nodes": [{"replicas": {"voting": 1, "copying": 1, "missing": 0, "receiving": 1}}]})",
        "{\"nodes\": [{\"address\": \"\xff\"}]}", R"({"nodes": []} more)"}) {
    const auto table = cluster_table(page);
    ASSERT_FALSE(table) << page;
    EXPECT_EQ(table.error().text, "its page /cluster is not that of a Godwit node");
  }
}

TEST(ClusterTable, refuses_negative_and_fractional_counts) {
  const auto accepts = [](const std::string& before, const char* count, const char* after) {
    return cluster_table(R"({"nodes": [{)" + before + count + after + "}]}").has_value();
  };
  const std::string replicas = R"("replicas": {"copying": 1, "missing": 0, "copied_bytes": 0, )";
  for (const char* count : {"1", "-1", "1.5", "1e300"}) {
    SCOPED_TRACE(count);
    const bool is_count = std::string(count) == "1";
    EXPECT_EQ(accepts(R"("clients": )", count, ""), is_count);
    EXPECT_EQ(accepts(replicas + R"("receiving": [], "voting": )", count, "}"), is_count);
    EXPECT_EQ(accepts(replicas + R"("voting": 0, "receiving": [)", count, "]}"), is_count);
  }
}

TEST(ClusterTable, survives_any_depth_of_nesting) {
  const std::string deep = std::string(100'000, '[') + std::string(100'000, ']');
  EXPECT_FALSE(cluster_table(deep));
  EXPECT_FALSE(cluster_table(deep.substr(0, deep.size() / 2)));
  EXPECT_FALSE(cluster_table(R"({"nodes": [{"replicas": )" + deep + "}]}"));
  EXPECT_TRUE(cluster_table(R"({"nodes": [{"of_a_later_version": )" + deep + "}]}"));
}

TEST(ClusterStatus, has_a_default_address_and_two_flags) {
  const auto plain = *parse({"cluster", "status"}).as<ClusterStatusCommand>();
  EXPECT_EQ(plain.remote.address, "localhost:9883");
  EXPECT_FALSE(plain.json);
  const auto other =
      *parse({"cluster", "status", "--http", "[::1]:80", "--json"}).as<ClusterStatusCommand>();
  EXPECT_EQ(other.remote.address, "[::1]:80");
  EXPECT_TRUE(other.json);
}

TEST(ClusterStatus, ends_with_2_after_a_mistake_in_the_command_line) {
  for (const Command& command :
       {parse({"cluster"}), parse({"cluster", "grow"}), parse({"cluster", "status", "stray"}),
        parse({"cluster", "status", "--http"})}) {
    EXPECT_EQ(command.as<PrintCommand>()->exit_code, os::kExitUsage);
  }
  // None of these has a port that could be dialed.
  for (const char* address :
       {"", "localhost", "localhost:", "localhost:0", "localhost:65536", "localhost:x", "https://",
        "ftp://localhost:1", "http://u:p@localhost:1", "http://localhost:1/?a"}) {
    EXPECT_EQ(run_command(ClusterStatusCommand{.remote = {address}}), os::kExitUsage) << address;
  }
}

TEST(ClusterStatus, judges_by_shards_first_and_then_by_nodes) {
  EXPECT_EQ(cluster_verdict(R"({"nodes": [{"state": "up"}], "outage": null})"), os::kExitOk);
  EXPECT_EQ(cluster_verdict(R"({"nodes": [{"state": "down"}], "outage": null})"),
            os::kExitDegraded);
  EXPECT_EQ(cluster_verdict(R"({"nodes": [{"state": "up", "replicas": {"copying": 1}}]})"),
            os::kExitDegraded);
  const char* page = R"({"nodes": [{}], "outage": {"shards": 1, "needed": 1,
                                                   "absent": ["a:1", "\u001b"]}})";
  EXPECT_EQ(cluster_verdict(page), os::kExitOutage);
  EXPECT_THAT(cluster_table(page).value(), testing::HasSubstr("that it had: a:1, ?."));
}

TEST(ClusterStatus, finds_an_outage_in_the_page_of_the_second_release) {
  const char* page = R"({"version": 5, "nodes": [
      {"state": "up", "shards_led": 45, "replicas": {"voting": 39, "following": 26, "copying": 0}},
      {"address": "b:1", "state": "down"}, {"address": "c:1", "state": "down"}]})";
  EXPECT_EQ(cluster_verdict(page), os::kExitOutage);
  EXPECT_THAT(cluster_table(page).value(), testing::HasSubstr("19 shards have no leader"));
}

TEST(ClusterStatus, shows_the_copies_and_moves_of_a_spread_cluster) {
  const char* page = R"({"is_spread": true, "failures_tolerated": 0, "replicas_to_move": 2,
      "nodes": [{"address": "a:1", "state": "up", "replicas_held": 3, "shards": "L.v.....c"},
                {"address": "b:1", "state": "down", "shards": "."}]})";
  const std::string text = cluster_table(page, true).value();
  EXPECT_THAT(text, testing::HasSubstr("No node may fail now.\nReplicas still to move: 2.\n"));
  EXPECT_THAT(text, testing::HasSubstr("b:1 is down, and has no shards."));
  EXPECT_THAT(text, testing::HasSubstr("L.v.....  c\n"));
}

TEST(MoveEstimate, follows_the_pace_so_far_also_when_moves_are_added) {
  MoveEstimate estimate;
  const auto at = [](int seconds) { return Instant(std::chrono::seconds(seconds)); };
  EXPECT_EQ(estimate.after(10, at(0)), "0 of 10 replicas have moved.");
  EXPECT_EQ(estimate.after(8, at(10)), "2 of 10 replicas have moved; about 40 s to go.");
  EXPECT_EQ(estimate.after(8, at(15)), "2 of 10 replicas have moved; about 40 s to go.");
  EXPECT_EQ(estimate.after(18, at(20)), "2 of 20 replicas have moved; about 3 min to go.");
}

TEST(ClusterRebalance, says_where_the_clients_went) {
  using testing::HasSubstr;
  EXPECT_THAT(why_uneven({9, 0, 0}, {9, 0, 0}), HasSubstr("came back to the same node"));
  EXPECT_THAT(why_uneven({9000, 0, 0}, {8990, 2, 0}), HasSubstr("came back to the same node"));
  EXPECT_THAT(why_uneven({9, 0, 0}, {3, 1, 0}), HasSubstr("5 of the clients that were sent away"));
  EXPECT_THAT(why_uneven({9, 0, 0}, {3, 6, 0}), HasSubstr("6 of them went to other nodes"));
  EXPECT_THAT(why_uneven({9, 0, 0}, {9, 0}), HasSubstr("A node has come or gone"));
}

}  // namespace
}  // namespace godwit::cli
