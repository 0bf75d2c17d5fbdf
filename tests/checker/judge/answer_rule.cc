#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

// Clients wait a minute at the end, with all faults healed. A request still open then is lost.
class AnswerRule final : public Rule {
 public:
  void see(const Event& event, Bench& /*bench*/) override {
    if (event.what == What::kFinish) {
      finish_ns_ = event.at_ns;
    } else if (event.what == What::kEnd) {
      end_ns_ = event.at_ns;
      in_vain_ = event.reason != 0;
    }
  }

  void conclude(Bench& bench) override {
    if (end_ns_ == 0) {
      report(finish_ns_, "the history has no end: the clients did not finish", bench);
    }
    if (!in_vain_) {
      return;
    }
    report(end_ns_,
           "something that was owed had not come " + seconds() + " after everything was healed",
           bench);
    const auto& publishers = bench.facts.publishes();
    for (std::uint32_t publisher = 0; publisher < publishers.size(); ++publisher) {
      for (std::uint32_t sequence = 1; sequence <= publishers[publisher].size(); ++sequence) {
        const Publish& publish = publishers[publisher][sequence - 1];
        if (publish.qos > 0 && publish.outcome == Outcome::kOpen) {
          report(publish.invoked_ns, bench.words.publish(publisher, sequence), bench);
        }
      }
    }
    const auto& clients = bench.facts.connections();
    for (std::size_t client = 0; client < clients.size(); ++client) {
      const Connection& last = clients[client].back();
      if (last.connected_ns == 0 || last.closed_ns > 0) {
        report(last.began_ns, "client " + std::to_string(client) + " was let in by no node", bench);
      }
    }
  }

 private:
  [[nodiscard]] std::string seconds() const {
    return std::to_string((end_ns_ - finish_ns_) / 1'000'000'000) + " s";
  }

  static void report(std::uint64_t at_ns, const std::string& text, Bench& bench) {
    bench.verdict.violated({Invariant::kAnswers, at_ns, text});
  }

  std::uint64_t finish_ns_ = 0;
  std::uint64_t end_ns_ = 0;
  bool in_vain_ = false;
};

}  // namespace

std::unique_ptr<Rule> make_answer_rule() { return std::make_unique<AnswerRule>(); }

}  // namespace godwit::checker
