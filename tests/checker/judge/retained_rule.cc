#include <algorithm>
#include <map>

#include "tests/checker/judge/rule.h"
#include "tests/checker/message.h"

namespace godwit::checker {
namespace {

// Without a fault, a SUBSCRIBE gets its retained messages well within this time.
constexpr std::uint64_t kAnswerMax = 5 * kSecond;

// A topic with one writer is a register: a SUBSCRIBE reads it, and must not get an older value than
// the last one acknowledged before.
class RetainedRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.topic.kind != TopicKind::kKept && event.topic.kind != TopicKind::kPassing) {
      return;
    }
    if (event.what == What::kPublishing && event.clears) {
      cleared_[event.topic] = event.value;
    } else if (event.what == What::kAnswered && event.reason < kFirstError) {
      std::uint32_t& newest = acknowledged_[event.topic];
      newest = std::max(newest, event.value);
    } else if (event.what == What::kSubscribing) {
      begin(event);
    } else if (event.what == What::kDelivered && !event.former) {
      check(event, bench);
      last_use_[{event.client, event.packet_id}] = {event.publisher, event.sequence,
                                                    event.connection};
    }
  }

  void conclude(Bench& bench) override {
    for (const auto& [key, read] : reads_) {
      const Connection* connection = bench.facts.connection(key.first, read.connection);
      if (wants_answer(key.second, read) && connection != nullptr && connection->closed_ns == 0) {
        report_nothing(key.first, key.second, read, bench);
      }
    }
  }

 private:
  struct Read {
    std::uint64_t began_ns = 0;
    std::uint32_t connection = 0;
    std::uint32_t least = 0;   // The newest value acknowledged when the read began.
    std::uint32_t newest = 0;  // The newest value received since.
    bool has_answer = false;
  };

  // The message that a packet id stood for, and the connection on which it came.
  struct Use {
    std::uint16_t publisher = 0;
    std::uint32_t sequence = 0;
    std::uint32_t connection = 0;
  };

  // MQTT-4.4.0-1: the client got this packet before, and its acknowledgement may have been lost.
  [[nodiscard]] bool is_resend(const Event& event) const {
    const auto found = last_use_.find({event.client, event.packet_id});
    return event.duplicate && found != last_use_.end() &&
           found->second.publisher == event.publisher && found->second.sequence == event.sequence &&
           found->second.connection < event.connection;
  }

  // No message is expected if the topic was cleared since.
  [[nodiscard]] bool wants_answer(const Topic& topic, const Read& read) const {
    const auto cleared = cleared_.find(topic);
    return !read.has_answer && read.least > 0 &&
           (cleared == cleared_.end() || cleared->second < read.least);
  }

  static void report_nothing(std::uint32_t client, const Topic& topic, const Read& read,
                             Bench& bench) {
    bench.verdict.violated({Invariant::kRetained, read.began_ns,
                            "client " + std::to_string(client) + " subscribed at " +
                                bench.words.time(read.began_ns) + " to " + text_of(topic) +
                                " and got nothing, though value " + std::to_string(read.least) +
                                " was acknowledged before; " +
                                bench.words.fault_before(read.began_ns)});
  }

  void begin(const Event& event) {
    for (const auto& [topic, value] : acknowledged_) {
      if (event.topic.covers(topic)) {
        reads_[{event.client, topic}] = {
            .began_ns = event.at_ns, .connection = event.connection, .least = value};
      }
    }
  }

  void check(const Event& event, Bench& bench) {
    const auto found = reads_.find({event.client, event.topic});
    if (found == reads_.end()) {
      return;
    }
    Read& read = found->second;
    // A persistent session may still have messages from before it subscribed again. These include
    // the retained messages of an earlier read that were not acknowledged on the last connection.
    const Connection* connection = bench.facts.connection(event.client, event.connection);
    const bool is_kept = connection != nullptr && connection->kept_seconds > 0;
    const bool is_older = !event.retain || (event.duplicate && event.connection == read.connection);
    if (is_kept && is_older && event.value < read.least) {
      return;
    }
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    const bool is_missing = !is_kept && !event.retain && wants_answer(event.topic, read) &&
                            publish != nullptr &&
                            publish->invoked_ns > read.began_ns + kAnswerMax &&
                            !bench.facts.had_fault(read.began_ns, publish->invoked_ns);
    // Live messages that came meanwhile replace the message that was retained before them.
    const bool is_stale = !read.has_answer && event.value < read.least;
    const bool is_behind = event.retain && event.value < read.newest;
    if (is_kept && (is_stale || is_behind) && is_resend(event)) {
      return;
    }
    if (is_missing) {
      report_nothing(event.client, event.topic, read, bench);
    } else if (is_stale || is_behind) {
      bench.verdict.violated(
          {Invariant::kRetained, event.at_ns,
           "client " + std::to_string(event.client) + " subscribed at " +
               bench.words.time(read.began_ns) + " by node " + std::to_string(event.node) + " to " +
               text_of(event.topic) + " and got at " + bench.words.time(event.at_ns) + " value " +
               std::to_string(event.value) +
               (is_stale
                    ? ", though value " + std::to_string(read.least) + " was acknowledged before"
                    : " behind value " + std::to_string(read.newest)) +
               "; " + bench.words.fault_before(event.at_ns)});
    }
    read.has_answer = true;
    read.newest = std::max(read.newest, event.value);
  }

  std::map<Topic, std::uint32_t> acknowledged_;  // The newest value.
  std::map<Topic, std::uint32_t> cleared_;       // The newest value that cleared the topic.
  std::map<std::pair<std::uint16_t, Topic>, Read> reads_;            // By client.
  std::map<std::pair<std::uint16_t, std::uint16_t>, Use> last_use_;  // By client and packet id.
};

}  // namespace

std::unique_ptr<Rule> make_retained_rule() { return std::make_unique<RetainedRule>(); }

}  // namespace godwit::checker
