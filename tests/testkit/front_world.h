// Runs the fronts of a whole process in one thread, with a manual clock. It does the work of `net`,
// turn by turn as in broker/net/io/io_thread.h. Clients exchange bytes; only sockets are mocked.
//
// A front gets a turn only when something is due for it: input, mail, a socket that takes bytes
// again, or its own next_deadline(). So a front that forgets to ask for a turn hangs here too.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/access/authentication/authentication_methods.h"
#include "broker/access/rules/policy.h"
#include "broker/front/front.h"
#include "broker/front/state/pending_connect.h"
#include "tests/testkit/following_clock.h"
#include "tests/testkit/test_client.h"

namespace godwit::testkit {

// Returns consecutive numbers, which is good enough for assigned client ids.
class CountingRandom : public Random {
 public:
  std::uint64_t next_u64() override { return next_ += 0x9E3779B97F4A7C15U; }

 private:
  std::uint64_t next_ = 0;
};

class QuietLogSink : public LogSink {
 public:
  void write(LogLevel, std::string_view line, std::string_view, bool) override { last_line = line; }
  [[nodiscard]] LogLevel level() const override { return LogLevel::kTrace; }
  std::string last_line;
};

struct WorldProcess;

struct WorldOptions {
  bool is_in_memory = false;  // As in front::ShardSettings.
  std::uint16_t thread_count = 1;
  session::SessionLimits limits = {};
  front::TurnLimits turn = {};
  routing::RetainedLimits retained = {};
  std::size_t memory_budget_bytes = std::size_t{1} << 30U;
  const std::atomic<bool>* space_is_low = nullptr;  // As in front::ShardSettings.
  front::Offers offers = {};
  routing::ShareStrategy share_strategy = routing::ShareStrategy::kRoundRobin;
  // Null: everything is allowed.
  std::shared_ptr<const access::Policy> policy = nullptr;
  const access::Logins* logins = nullptr;  // As in front::FrontSettings.
  // If set, threads take turns in an order drawn from this seed, and may pause between any two
  // posts of one turn's mail. Otherwise they take turns in order and post at once.
  std::optional<std::uint64_t> seed = std::nullopt;
  // Null means the first process on a fresh disk.
  const WorldProcess* process = nullptr;
  session::SpanSink* spans = nullptr;  // This field and the next are those of front::StageSettings.
  std::uint32_t untraced_one_in = 0;
  std::vector<front::QueueRule> queue_rules = {};
  bool client_events = false;
  std::shared_ptr<const front::RatePlan> rates = nullptr;
  HashKey placement_key{3, 4};
  front::BeatSettings beat = {};
  front::DelayedLimits delayed = {};
  std::vector<front::GroupRule> group_rules = {};
};

class WorldShards;

class FrontWorld {
 public:
  explicit FrontWorld(const WorldOptions& options = {});
  ~FrontWorld();

  // Opens a network connection to one of the fronts, and sends nothing.
  TestClient& open(std::size_t thread = 0, bool answered_early = false,
                   front::PeerKind kind = front::PeerKind::kClient);
  // Opens, sends CONNECT, and expects a CONNACK with success.
  TestClient& connect(std::string_view client_id, const mqtt::Connect& options = plain_connect(),
                      std::size_t thread = 0);
  TestClient& connect(std::string_view client_id, const ConnectSpec& spec, std::size_t thread = 0);
  // Returns a CONNECT with 3.1.1, a clean session and no keep alive.
  [[nodiscard]] static mqtt::Connect plain_connect();
  [[nodiscard]] static mqtt::Connect v5_connect(bool clean_start = true);

  // Runs turns until nothing is due any more.
  void settle();
  // Runs one turn, or one post of mail, of a thread that has work due; returns false if none has.
  bool step();
  // Advances the clock and fires the timers on the way.
  void advance(Duration duration);
  // Advances the clock without running anything.
  void pass_time(Duration duration) { now_ += duration; }
  // Lets a thread stand still in its next turn, when it has read its sockets, until `go_on`.
  void stall_after_reading(std::size_t thread) { threads_[thread].will_stall = true; }
  void go_on(std::size_t thread);
  // Tells every front to stop in its next turn.
  void stop();
  // Ends the process after stop(), and saves all state so that the next process replays nothing.
  void finish();
  void publish_internal(std::string_view topic, std::string_view payload);
  // Reports the peer's identity as the transport layers do, before the client has sent anything.
  void identify(TestClient& client, front::PeerIdentity identity);
  // Gives the first front an answer in its next turn, as the node does with its own orders.
  void tell(records::Answer answer) { threads_.front().answers.push_back(std::move(answer)); }
  // Sets the access policy of every front and of the shards.
  void set_policy(const access::Policy& policy);
  // Sets the tenants of every front. `changed` is as for Steering::set_tenants.
  void set_tenants(const std::shared_ptr<const tenancy::Tenants>& tenants,
                   std::span<const std::string> changed);

  [[nodiscard]] Instant now() const { return now_; }
  [[nodiscard]] WorldShards& shards() { return *shards_; }
  [[nodiscard]] std::size_t thread_count() const { return threads_.size(); }
  [[nodiscard]] front::Front& front(std::size_t thread) { return *threads_[thread].front; }
  // Returns the number of open connections of all fronts.
  [[nodiscard]] std::size_t connection_count() const;
  // Returns the bytes that wait in all write buffers.
  [[nodiscard]] std::size_t write_buffer_bytes() const;
  // Returns the number of mail batches that the fronts have sent each other.
  [[nodiscard]] std::size_t mail_batches() const { return mail_batches_; }
  // Returns the sum of a metric over all threads, with one label value or none.
  [[nodiscard]] std::int64_t metric(std::string_view name, std::string_view label_value = {}) const;

  // Returns the sum of the histograms of a stage.
  [[nodiscard]] Histogram::Totals stage(Stage stage) const;

  // Reads a metric without a label as metric() does, for frequent use.
  class Reading {
   public:
    [[nodiscard]] std::int64_t now() const {
      std::int64_t sum = 0;
      for (const Metric* metric : metrics_) {
        sum += metric->read();
      }
      return sum;
    }

   private:
    friend class FrontWorld;
    std::vector<const Metric*> metrics_;
  };
  [[nodiscard]] Reading reading(std::string_view name) const;

  // Decides each authentication. By default every client is accepted under the given user name.
  std::function<access::AuthenticationResult(const access::Credentials&)> authenticate;
  // The methods of enhanced authentication; none by default.
  access::AuthenticationMethods methods;
  // If it is set, it answers in place of `methods`, as an authenticator does.
  std::function<access::AuthenticationResult(const access::ExchangeStep&)> authenticate_step;
  // If true, authentication results wait until answer_authentications().
  bool hold_authentications = false;
  void answer_authentications();
  QuietLogSink log_sink;

 private:
  friend class TestClient;

  // A Mail carries a batch, or a socket on its way to another thread.
  struct Mail {
    front::MailBatch batch;
    TestClient* client = nullptr;
    std::unique_ptr<front::PendingConnect> connect;
  };
  struct Authentication {
    front::ConnectionId connection;
    access::AuthenticationResult result;
  };
  struct Thread {
    std::unique_ptr<MetricSheet> metrics = std::make_unique<MetricSheet>();
    std::unique_ptr<front::Front> front;
    std::map<front::ConnectionIndex, TestClient*> clients;
    std::deque<Mail> inbox;
    std::deque<std::pair<std::size_t, front::MailBatch>> unposted;
    std::deque<Authentication> authentications;
    std::vector<front::Authenticate> held_authentications;
    std::vector<std::pair<std::string, std::string>> internal_publishes;
    std::vector<records::Answer> answers;  // From shards.
    bool stop_asked = false;
    bool will_stall = false;
    bool is_stalled = false;
  };

  [[nodiscard]] access::AuthenticationResult answer(access::AuthenticationQuestion question) const;
  [[nodiscard]] bool due(const Thread& thread) const;
  [[nodiscard]] static bool due(const TestClient& client);
  void run_turn(Thread& thread);
  void run_shards();
  [[nodiscard]] std::vector<const MetricSheet*> sheets() const;
  void take_mail(Thread& thread, front::Turn& turn);
  void finish_turn(Thread& thread, front::Turn& turn);
  void collect_mail(Thread& thread);
  void flush_turn(Thread& thread, front::Turn& turn);
  void post(Thread& thread);
  void post_next(Thread& thread);
  bool carry_out_effects(Thread& thread, front::Turn& turn);
  void carry_out(Thread& thread, front::Effect& effect, front::Turn& turn);
  void hand_over(Thread& thread, front::HandOver& effect);
  bool settle_lost(Thread& thread, front::Turn& turn);
  void feed(TestClient& client, front::Turn& turn);
  bool flush(TestClient& client, std::size_t bytes_max, front::Turn& turn);
  bool flush_all(Thread& thread, front::Turn& turn);
  void forget(TestClient& client);

  CountingRandom random_;
  std::mt19937_64 chance_;
  bool in_order_ = true;
  Instant now_;
  FollowingClock clock_{now_};
  std::unique_ptr<WorldShards> shards_;
  bool is_in_memory_ = false;
  std::vector<Thread> threads_;
  std::size_t next_thread_ = 0;
  std::size_t mail_batches_ = 0;
  std::vector<std::unique_ptr<TestClient>> clients_;
};

}  // namespace godwit::testkit
