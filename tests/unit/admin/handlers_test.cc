#include "broker/admin/handlers.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace godwit::admin {
namespace {

class FakeOperations final : public Operations {
 public:
  [[nodiscard]] Readiness readiness() const override { return state; }
  [[nodiscard]] Version version() const override { return {"0.1.0", "abc\"def", "release"}; }
  [[nodiscard]] ClusterFacts cluster() const override { return page; }
  [[nodiscard]] CpuGrant cpu_grant() const override { return {}; }
  [[nodiscard]] const std::vector<const MetricSheet*>& sheets() const override { return all; }

  Readiness state = Readiness::kReady;
  ClusterFacts page;
  std::vector<const MetricSheet*> all;
};

class HandlersTest : public testing::Test {
 protected:
  [[nodiscard]] Response get(std::string_view target) const {
    return handlers_.handle({"GET", std::string(target)});
  }

  FakeOperations operations_;
  Handlers handlers_{operations_};
};

TEST_F(HandlersTest, is_alive_whatever_the_state) {
  operations_.state = Readiness::kStarting;
  EXPECT_EQ(get("/livez").status, 200U);
}

TEST_F(HandlersTest, is_ready_only_while_clients_are_taken) {
  EXPECT_EQ(get("/readyz").status, 200U);
  operations_.state = Readiness::kStopping;
  const Response response = get("/readyz");
  EXPECT_EQ(response.status, 503U);
  EXPECT_EQ(response.body, "not ready: stopping\n");
}

TEST_F(HandlersTest, is_not_ready_while_replicas_are_copied) {
  operations_.state = Readiness::kCopying;
  EXPECT_EQ(get("/readyz").status, 503U);
  EXPECT_EQ(get("/readyz").body, "not ready: copying replicas from the other nodes\n");
  EXPECT_NE(get("/metrics").body.find("godwit_not_ready{reason=\"copying\"} 1"), std::string::npos);
}

TEST_F(HandlersTest, metrics_say_whether_it_is_ready_and_why_not) {
  const auto has = [&](const std::string& line) {
    return get("/metrics").body.contains('\n' + line + '\n');
  };
  EXPECT_TRUE(has("godwit_ready 1"));
  for (const NotReady& now : kNotReady) {
    operations_.state = now.readiness;
    EXPECT_EQ(get("/readyz").status, 503U);
    EXPECT_TRUE(has("godwit_ready 0"));
    for (const NotReady& one : kNotReady) {
      EXPECT_TRUE(has("godwit_not_ready{reason=\"" + std::string(one.label) + "\"} " +
                      (one.readiness == now.readiness ? "1" : "0")));
    }
  }
}

TEST_F(HandlersTest, version_is_json) {
  const Response response = get("/version");
  EXPECT_EQ(response.content_type, "application/json");
  EXPECT_EQ(response.body,
            "{\"version\":\"0.1.0\",\"revision\":\"abc\\\"def\",\"build\":\"release\"}\n");
}

TEST_F(HandlersTest, cluster_lists_all_nodes_and_has_null_for_what_is_not_known) {
  EXPECT_EQ(get("/cluster").body,
            "{\"nodes\":[],\"version\":0,\"level\":0,\"rebalancing\":false,\"waits_for\":null,"
            "\"outage\":null,\"available_level\":null,\"next_level\":null,\"role\":\"storage\","
            "\"edge_nodes\":[],"
            R"("copies":1,"is_spread":false,"failures_tolerated":null,"replicas_to_move":0,)"
            R"("founded_at":0})"
            "\n");
  operations_.page.nodes = {{.node = 2,
                             .address = "mq-2.example:7000",
                             .state = "up",
                             .reaches = {1, 3},
                             .clients = 5,
                             .shards_led = 21}};
  EXPECT_EQ(get("/cluster").body,
            R"({"nodes":[{"node":2,"address":"mq-2.example:7000","id":null,"disk":null,)"
            R"("state":"up","reaches":[1,3],"clients":5,"shards_led":21,"zone":null,)"
            R"("moves_clients":false,"replicas":null,)"
            R"("replicas_held":0,"replicas_to_move":0,"shards":""}],)"
            R"("version":0,"level":0,"rebalancing":false,"waits_for":null,"outage":null,)"
            R"("available_level":null,"next_level":null,"role":"storage","edge_nodes":[],)"
            R"("copies":1,"is_spread":false,"failures_tolerated":null,"replicas_to_move":0,)"
            R"("founded_at":0})"
            "\n");
}

TEST_F(HandlersTest, cluster_shows_ids_disks_copies_and_what_it_waits_for) {
  const ClusterReplicas replicas{
      .voting = 5, .copying = 59, .missing = 1, .receiving = {7, 9}, .copied_bytes = 1'000};
  operations_.page = {
      .nodes = {{.node = 3, .address = "c:1", .id = 4, .disk = "ab", .replicas = replicas}},
      .version = 2,
      .waits_for = {{.reason = "silent", .address = "b:1", .detail = "Start it."}}};
  EXPECT_EQ(get("/cluster").body,
            R"({"nodes":[{"node":3,"address":"c:1","id":4,"disk":"ab","state":"","reaches":[],)"
            R"("clients":0,"shards_led":0,"zone":null,"moves_clients":false,)"
            R"("replicas":{"voting":5,"following":0,"copying":59,"missing":1,)"
            R"("receiving":[7,9],"copied_bytes":1000},)"
            R"("replicas_held":0,"replicas_to_move":0,"shards":""}],)"
            R"("version":2,"level":0,"rebalancing":false,)"
            R"("waits_for":{"reason":"silent","address":"b:1","detail":"Start it."},"outage":null,)"
            R"("available_level":null,"next_level":null,"role":"storage","edge_nodes":[],)"
            R"("copies":1,"is_spread":false,"failures_tolerated":null,"replicas_to_move":0,)"
            R"("founded_at":0})"
            "\n");
}

TEST_F(HandlersTest, metrics_are_of_all_sheets) {
  MetricSheet sheet;
  sheet.add({MetricKind::kCounter, "test_events_total", "Events."}).add(7);
  operations_.all = {&sheet};
  const Response response = get("/metrics");
  EXPECT_EQ(response.status, 200U);
  EXPECT_EQ(response.content_type, "text/plain; version=0.0.4; charset=utf-8");
  EXPECT_NE(response.body.find("\ntest_events_total 7\n"), std::string::npos);
  EXPECT_NE(response.body.find("\ngodwit_process_open_fds "), std::string::npos);
}

TEST_F(HandlersTest, the_first_page_lists_the_others) {
  const Response response = get("/");
  EXPECT_EQ(response.status, 200U);
  for (const char* path : {"/metrics", "/livez", "/readyz", "/version", "/cluster"}) {
    EXPECT_NE(response.body.find(path), std::string::npos) << path;
  }
}

TEST_F(HandlersTest, a_query_does_not_matter) {
  EXPECT_EQ(get("/livez?verbose=1").status, 200U);
  EXPECT_EQ(get("/?").status, 200U);
}

TEST_F(HandlersTest, anything_else_is_not_found) {
  for (const char* target : {"/metrics/", "/METRICS", "//", "/livez/../metrics", "/favicon.ico"}) {
    EXPECT_EQ(get(target).status, 404U) << target;
  }
}

TEST_F(HandlersTest, the_accept_field_chooses_the_format) {
  const auto type = [&](std::string_view target, std::string_view accept) {
    const std::string whole =
        handlers_.handle({"GET", std::string(target), {{"Accept", std::string(accept)}}})
            .content_type;
    return whole.substr(0, whole.find(';'));
  };
  EXPECT_EQ(type("/", "text/html,application/xml;q=0.9,*/*;q=0.8"), "text/html");
  EXPECT_EQ(type("/metrics", "application/openmetrics-text;version=1.0.0;q=0.5, text/plain;q=0.4"),
            "application/openmetrics-text");
  for (const char* accept : {"", "*/*", ",,;q=", "text/html;q=0", "text/html;q=nan",
                             "text/plain,text/html;q=0.9,application/openmetrics-text;q=0.9"}) {
    EXPECT_EQ(type("/", accept), "text/plain") << accept;
    EXPECT_EQ(type("/metrics", accept), "text/plain") << accept;
  }
}

}  // namespace
}  // namespace godwit::admin
