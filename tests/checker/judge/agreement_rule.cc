#include <map>
#include <set>

#include "tests/checker/judge/rule.h"
#include "tests/checker/message.h"

namespace godwit::checker {
namespace {

// When publishing has ended, all clients visit one node after the other; some have new sessions and
// ask for the retained messages. For a topic with several writers the rule cannot say which message
// must be there, only that it is the same at every node.
class AgreementRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.what == What::kTour) {
      nodes_.insert(event.node);
    } else if (event.what == What::kDelivered && event.retain && nodes_.contains(event.node)) {
      const Connection* connection = bench.facts.connection(event.client, event.connection);
      if (connection != nullptr && connection->kept_seconds == 0) {
        compare(event, bench);
      }
    }
  }

  void conclude(Bench& bench) override {
    for (const auto& [topic, found] : found_) {
      for (const std::uint8_t node : nodes_) {
        if (!found.nodes.contains(node)) {
          report(found.first, topic, node, "nothing", bench);
        }
      }
    }
  }

 private:
  struct Found {
    Event first;
    std::set<std::uint8_t> nodes;
  };

  void compare(const Event& event, Bench& bench) {
    Found& found = found_.try_emplace(event.topic, Found{.first = event}).first->second;
    found.nodes.insert(event.node);
    if (event.publisher != found.first.publisher || event.sequence != found.first.sequence) {
      report(found.first, event.topic, event.node,
             bench.words.publish(event.publisher, event.sequence), bench);
    }
  }

  static void report(const Event& first, const Topic& topic, std::uint8_t node,
                     const std::string& what, Bench& bench) {
    bench.verdict.violated({Invariant::kAgreement, first.at_ns,
                            "in the end node " + std::to_string(first.node) + " retains for " +
                                text_of(topic) + " " +
                                bench.words.publish(first.publisher, first.sequence) +
                                ", and node " + std::to_string(node) + " " + what});
  }

  std::set<std::uint8_t> nodes_;  // The nodes that the clients have visited.
  std::map<Topic, Found> found_;
};

}  // namespace

std::unique_ptr<Rule> make_agreement_rule() { return std::make_unique<AgreementRule>(); }

}  // namespace godwit::checker
