// These tests compare a policy's answers for all small topics and filters with the model in
// tests/model/rights.

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>

#include "tests/model/rights/real.h"
#include "tests/model/rights/scene.h"

namespace godwit::rights {
namespace {

// Maps every filter of up to three levels and a `#` to the topics that it matches.
std::map<Topic, Words> small_filters() {
  const Topics topics = all_topics(3);
  std::map<Topic, Words> all;
  for (Topic one : topics) {
    std::ranges::replace(one, std::string("z"), std::string("+"));
    if (one.size() <= 3) {
      all.try_emplace(one);
    }
    one.back() = '#';
    all.try_emplace(one);
  }
  for (auto& [filter, texts] : all) {
    for (const Topic& topic : matching(filter, topics)) {
      texts.push_back(text_of(topic));
    }
  }
  return all;
}

class Comparison {
 public:
  Comparison(const access::Policy& policy, const Standing& client)
      : policy_(policy), client_(client) {}

  void run(int qos, bool retain) {
    SCOPED_TRACE(testing::Message()
                 << "user " << client_.user << ", client " << client_.client_id << '\n'
                 << text_of(client_.all_lines()));
    for (const Topic& topic : topics_) {
      ASSERT_NO_FATAL_FAILURE(compare_topic(topic, qos, retain)) << text_of(topic);
    }
    static const auto kFilters = small_filters();
    for (const auto& one : kFilters) {
      ASSERT_NO_FATAL_FAILURE(compare_filter(one.first, one.second, qos)) << text_of(one.first);
    }
  }

 private:
  void compare_topic(Topic topic, int qos, bool retain) {
    const std::string text = text_of(topic);
    const auto name = mqtt::TopicName::from_checked(text);
    const bool may = client_.may_read(topic);
    ASSERT_EQ(policy_.authorize(subject_, access::Action::kSubscribe, name), may);
    const auto rule = policy_.deciding_rule(subject_, access::Action::kSubscribe, name);
    ASSERT_EQ(rule ? rule->starts_with("allow") : !client_.rules.file, may);
    const auto request = access::Request::to_publish(static_cast<mqtt::Qos>(qos), retain);
    ASSERT_EQ(policy_.authorize(subject_, request, name), client_.may_publish(topic, qos, retain));
    // The filters cannot tell longer topics apart.
    if (topic.size() > 3) {
      topic.resize(3);
      topic.emplace_back("z");
    }
    (may ? allowed_ : denied_).insert(text_of(topic));
  }

  void compare_filter(const Topic& levels, const Words& matched, int qos) const {
    const auto meets = [&](const std::set<std::string>& some) {
      return std::ranges::any_of(matched,
                                 [&](const std::string& one) { return some.contains(one); });
    };
    const std::string text = text_of(levels);
    const auto filter = mqtt::TopicFilter::from_checked(text);
    const auto reach = static_cast<Reach>(policy_.authorize_filter(subject_, filter));
    const Reach unless_none = meets(denied_) ? Reach::kSome : Reach::kAll;
    ASSERT_EQ(reach, meets(allowed_) ? unless_none : Reach::kNone);
    // It is left open whether `/+/#` covers `/#`.
    if (reach != Reach::kNone && levels.size() <= 2 && !levels[0].empty()) {
      access::FilterBudget budget;
      ASSERT_EQ(policy_.admits(subject_, filter, static_cast<mqtt::Qos>(qos), budget),
                client_.may_subscribe(levels, qos, matching(levels, topics_)));
    }
  }

  const access::Policy& policy_;
  const Standing& client_;
  const access::Principal principal_ = principal_of(client_);
  const access::Subject subject_{principal_, client_.client_id};
  const Topics topics_ = all_topics(3, std::span(&client_, 1));
  std::set<std::string> allowed_;
  std::set<std::string> denied_;
};

TEST(PolicyOracle, says_of_every_small_topic_and_filter_what_the_model_says) {
  for (std::uint64_t seed = 1; seed <= 400 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    const Scene scene = draw_scene(seed, /*may_have_tenant=*/false);
    const Standing& client = scene.standings[0];
    Comparison(*policy_of(client.rules), client).run(scene.qos, seed % 2 == 0);
  }
}

TEST(PolicyOracle, follows_stored_rules_and_leaves_earlier_policies_alone) {
  constexpr std::size_t kNames = 40;
  for (std::uint64_t seed = 1; seed <= 12 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 chance(seed);
    const Lines crowd = draw_crowd(seed);
    Standing client = draw_scene(seed, /*may_have_tenant=*/false).standings[0];
    client.rules.stored.clear();
    std::map<std::string, Line> stored;
    std::vector<std::pair<std::shared_ptr<const access::Policy>, Standing>> editions;
    editions.emplace_back(policy_of(client.rules), client);
    for (const unsigned removed_of_four : {0U, 1U, 3U, 1U, 4U}) {
      std::vector<access::StoredRule> changes(kNames);
      for (access::StoredRule& change : changes) {
        change.name = std::to_string(chance() % kNames);
        stored.erase(change.name);
        if (chance() % 4 >= removed_of_four) {
          const Line& line = crowd[chance() % crowd.size()];
          stored.emplace(change.name, line);
          change.line = text_of(Lines{line});
        }
      }
      client.rules.stored.clear();
      for (const auto& one : stored) {
        client.rules.stored.push_back(one.second);
      }
      editions.emplace_back(editions.back().first->with_stored(changes), client);
    }
    for (const auto& [policy, standing] : editions) {
      Comparison(*policy, standing).run(1, false);
    }
  }
}

}  // namespace
}  // namespace godwit::rights
