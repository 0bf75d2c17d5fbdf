// The Agent answers the questions about its node (questions.h). It never waits for another node's
// agent, so nodes that ask each other at the same time cannot block each other.
//
// The application owns it. Each function says which thread may call it.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <string_view>

#include "broker/admin/agent/host.h"
#include "broker/admin/agent/node_status.h"
#include "broker/admin/agent/questions/connector_questions.h"
#include "broker/admin/agent/shard_answers.h"
#include "broker/admin/agent/tenant_exchange.h"
#include "broker/admin/agent/trace_logs.h"
#include "broker/admin/agent/visits.h"
#include "broker/admin/workers.h"

namespace godwit::admin {

class Agent {
 public:
  explicit Agent(Host& host)
      : host_(host), visits_(host), traces_(host), status_(host), tenants_(host) {}

  // The owner calls this before any question comes.
  using Continuation = std::function<ContinueReply(const ContinueQuestion&)>;
  void continue_by(Continuation continuation) { continuation_ = std::move(continuation); }
  // A Relay serves an edge node's request without blocking. The owner sets it before any question.
  using Relay = std::function<void(RelayQuestion, std::function<void(const ContinueReply&)>)>;
  void relay_by(Relay relay) { relay_ = std::move(relay); }
  // Takes the question of another node, and does not block. Thread: any.
  void take(std::string question, const Host::Reply& reply);
  // Returns the answer. Only threads that may block call it.
  [[nodiscard]] std::string answer(std::string_view question);
  // The service thread calls it once a second.
  void look();
  // Returns when no question is being answered. The threads of the node must still run.
  void stop();

  [[nodiscard]] Host& host() { return host_; }
  [[nodiscard]] Visits& visits() { return visits_; }
  [[nodiscard]] std::string own_name() const;
  // This mutex lets only one request at a time retry or clear dead letters.
  [[nodiscard]] std::mutex& letters_mutex() { return letters_mutex_; }

 private:
  void answer_or_relay(std::string_view question, const Host::Reply& reply);
  template <class Question, class... Others>
  [[nodiscard]] Outcome<std::string> dispatch(const Envelope& question);

  [[nodiscard]] Outcome<LookReply> reply_to(const LookQuestion& question);
  [[nodiscard]] Outcome<SteerReply> reply_to(const SteerQuestion& question);
  [[nodiscard]] Outcome<FlappingReply> reply_to(const FlappingQuestion& question);
  [[nodiscard]] Outcome<ConnectionsReply> reply_to(const ConnectionsQuestion& question);
  [[nodiscard]] Outcome<BacklogsReply> reply_to(const BacklogsQuestion& question);
  [[nodiscard]] Outcome<Nothing> reply_to(const TraceStart& question);
  [[nodiscard]] Outcome<TraceReply> reply_to(const TraceRead& question);
  [[nodiscard]] Outcome<ConnectorsQuestion::Reply> reply_to(const ConnectorsQuestion& question);
  [[nodiscard]] Outcome<TrialQuestion::Reply> reply_to(const TrialQuestion& question);
  [[nodiscard]] Outcome<SampleReply> reply_to(const SampleQuestion& question);
  [[nodiscard]] Outcome<SkipReply> reply_to(const SkipQuestion& question);
  [[nodiscard]] Outcome<NodeFacts> reply_to(const StatusQuestion& question);
  [[nodiscard]] Outcome<HistoryQuestion::Reply> reply_to(const HistoryQuestion& question);
  [[nodiscard]] Outcome<RecordReply> reply_to(const RecordQuestion& question);
  [[nodiscard]] Outcome<ConfigurationReply> reply_to(const ConfigurationQuestion& question);
  [[nodiscard]] Outcome<ListenersQuestion::Reply> reply_to(const ListenersQuestion& question);
  [[nodiscard]] Outcome<ReloadFacts> reply_to(const ReloadQuestion& question);
  [[nodiscard]] Outcome<LogLevelsReply> reply_to(const LogLevelsQuestion& question);
  [[nodiscard]] Outcome<UsesReply> reply_to(const UsesQuestion& question) {
    return tenants_.answer(question);
  }
  [[nodiscard]] Outcome<TenantsQuestion::Reply> reply_to(const TenantsQuestion& question) {
    return tenants_.answer(question);
  }
  [[nodiscard]] Outcome<LostShards> reply_to(const ExcludeQuestion& question) {
    return visits_.exclude(question.shards);
  }
  [[nodiscard]] Outcome<ContinueReply> reply_to(const ContinueQuestion& question) {
    return continuation_(question);
  }
  template <class Question>
  [[nodiscard]] auto reply_to(const OfShard<Question>& question) {
    return ShardAnswers(host_, visits_, question.shard).since(question.applied_min, question.what);
  }

  Host& host_;
  Continuation continuation_;
  Relay relay_;
  Visits visits_;
  TraceLogs traces_;
  NodeStatus status_;
  TenantExchange tenants_;
  std::mutex letters_mutex_;
  std::mutex trial_mutex_;  // A trial may take long, so trials get only one of the threads.
  Workers workers_{"admin-agent"};
};

}  // namespace godwit::admin
