// Access rules that change while clients are connected, messages wait and retained ones are read.
#include "broker/access/rules/policy.h"
#include "tests/model/trace.h"

namespace godwit::model {

void Trace::change_rules() {
  Rules rules;
  for (std::size_t client = 0; client < clients_.size(); ++client) {
    for (std::size_t i = 0; i < kTopics.size(); ++i) {
      const auto topic = static_cast<TopicIndex>(i);
      if (chance(6) == 0) {
        rules.publish.insert({client, topic});
      }
      if (chance(6) == 0) {
        rules.subscribe.insert({client, topic});
      }
    }
  }
  set_rules(rules);
}

void Trace::set_rules(const Rules& rules) {
  const std::string text = rules.text();
  say("new rules: " + text);
  broker_->set_policy(*access::Policy::parse(text, "rules").value());
  reference_.set_rules(rules);
}

}  // namespace godwit::model
