#include "broker/admin/control.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace godwit::admin {
namespace {

class Control : public testing::Test, private Steering, private Backups {
 protected:
  Response post(std::string_view target) { return steer({target}, this, *this); }
  Response post_alone(std::string_view target) { return steer({target}, nullptr, *this); }

  std::vector<std::string> asked_;

 private:
  Result<std::string> remove(std::string_view name, bool to_one) override {
    asked_.push_back(std::string(name) + (to_one ? " to one" : ""));
    return name.empty() ? fail(Error{"No."}) : Result<std::string>("whole");
  }
  Result<void> rebalance(std::optional<std::uint32_t> rate) override {
    asked_.push_back(rate ? std::to_string(*rate) : "usual");
    return {};
  }
  Result<std::uint64_t> begin() override { return 7; }
  Result<std::optional<std::string>> next(std::uint64_t id) override {
    if (id == 0) {
      return fail(Error{"Unknown."});
    }
    return id == 7 ? std::optional<std::string>("bytes") : std::nullopt;
  }
  void cancel(std::uint64_t id) override { asked_.push_back(std::to_string(id)); }
};

TEST_F(Control, serves_backups_and_nothing_else_on_a_node_alone) {
  EXPECT_EQ(post_alone("/backup/begin").body, "7\n");
  EXPECT_EQ(post_alone("/backup/next?id=7").body, "bytes");
  EXPECT_EQ(post_alone("/backup/next?id=8").status, 410U);
  EXPECT_EQ(post_alone("/backup/next?id=7x").status, 409U);
  EXPECT_EQ(post_alone("/backup/cancel?id=7").status, 200U);
  EXPECT_EQ(post_alone("/cluster/rebalance").status, 409U);
  EXPECT_EQ(asked_, std::vector<std::string>{"7"});
}

TEST_F(Control, passes_on_what_the_query_says) {
  EXPECT_EQ(post("/cluster/remove?to_one=1&name=[::1]:7000").body, "whole\n");
  EXPECT_EQ(post("/cluster/remove?names=x&name=b&to_one=0").status, 200U);
  EXPECT_EQ(post("/cluster/rebalance").status, 200U);
  EXPECT_EQ(post("/cluster/rebalance?rate=0").status, 200U);
  EXPECT_EQ(asked_, (std::vector<std::string>{"[::1]:7000 to one", "b", "usual", "0"}));
}

TEST_F(Control, gives_the_reason_of_a_refusal) {
  const Response response = post("/cluster/remove?name=");
  EXPECT_EQ(response.status, 409U);
  EXPECT_EQ(response.body, "No.\n");
}

TEST_F(Control, does_nothing_for_a_malformed_request) {
  for (const char* target : {"/cluster/remove", "/cluster/remove?", "/cluster/remove?&&name",
                             "/cluster/rebalance?rate=", "/cluster/rebalance?rate=-1",
                             "/cluster/rebalance?rate=1x", "/cluster/rebalance?rate=100001"}) {
    EXPECT_EQ(post(target).status, 400U) << target;
  }
  EXPECT_EQ(post("/cluster").status, 404U);
  EXPECT_TRUE(asked_.empty());
}

}  // namespace
}  // namespace godwit::admin
