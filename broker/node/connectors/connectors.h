// Connectors runs each connector, or part of one, whose session lies in a shard that this node
// leads.
//
//   look ─► the shard server's thread takes a Survey ─► each slot follows it
//
// The node owns it. The service thread calls it, and any thread the functions of Control and
// `stop`.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "broker/node/admin/live_access.h"
#include "broker/node/connectors/letter_topics.h"
#include "broker/node/connectors/slot.h"
#include "broker/node/connectors/start_wait.h"
#include "broker/node/connectors/survey.h"

namespace godwit::node {

class Connectors final : public connector::Control {
 public:
  // These objects outlive all threads of the node.
  struct Needs {
    const Clock& clock;
    const Log& log;
    NodeShards& shards;
    LiveAccess& access;
    net::ServiceThread& service;
    net::IoMailbox& front;
    std::function<void(admin::LetterStep, const admin::LetterStepDone&)> prepare_letters;
    std::function<void(const admin::SettledFound&)> find_settled;
  };
  Connectors(const config::Config& config, const Needs& needs);

  // Call this once the node knows all shards. Before that it may lack a definition of the API, and
  // would replace that one's filters by those of the file.
  void start();
  void configure(const config::Config& config);
  // Call this every second, and in a cluster ten times as often.
  void look();
  [[nodiscard]] bool knows_letter_topics() const { return letter_topics_.are_known(); }
  [[nodiscard]] const StartWait& start_wait() const { return start_wait_; }
  // Returns when all threads of connectors have ended.
  void stop();
  // The sheet is valid until the service thread does something else.
  void add_metrics(MetricSheet& sheet) const;

  [[nodiscard]] std::vector<connector::Status> statuses() const override;
  [[nodiscard]] Result<std::string, Problems> check(std::string_view name,
                                                    std::string_view definition) const override;
  [[nodiscard]] Result<void> test(std::string_view name) override;
  [[nodiscard]] Result<connector::Tried> try_message(std::string_view name,
                                                     const connector::Sample& sample) override;
  [[nodiscard]] connector::Skipped skip(std::string_view name, std::string_view first_id,
                                        std::uint32_t count) override;

 private:
  [[nodiscard]] Result<connector::Definition> definition_of(std::string_view name) const;
  void look_at_letters();
  void look_at_start(const std::set<std::string>& settled);
  void follow(const Survey& survey);
  void add_slot(std::string_view connector, std::uint8_t index);
  [[nodiscard]] ConnectorSlot::Facts facts_of(const std::string& name, const Survey& survey) const;
  [[nodiscard]] mqtt::Part part_of(std::string_view name, const Survey& survey) const;

  const Needs needs_;
  const front::ShardSettings shards_;
  const runner::Surroundings surroundings_;
  std::shared_ptr<const admin::AccessState> records_;  // The plan was made from these.
  LetterTopics letter_topics_{needs_.shards.has_letter_queue()};
  std::optional<records::LetterFlow> letter_flow_;  // The shards were told this.
  bool has_letters_ = false;                        // This is from the last survey.
  StartWait start_wait_;
  bool is_started_ = false;
  bool is_surveying_ = false;
  Instant idle_until_;

  mutable std::mutex mutex_;  // Guards the following fields.
  config::Config config_;
  ConnectorPlan plan_;
  bool is_stopped_ = false;
  std::map<std::string, ConnectorSlot, std::less<>> slots_;  // By the name of the part.
  PartIds ids_;                                              // It has the same keys.
};

}  // namespace godwit::node
