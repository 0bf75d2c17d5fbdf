// NodeHost connects the administration (broker/admin) to the parts of this node.
//
// The node owns it. admin::Host says which threads may call it.
#pragma once

#include <functional>
#include <vector>

#include "broker/admin/agent/host.h"
#include "broker/admin/metrics/metric_sums.h"
#include "broker/node/admin/live_access.h"
#include "broker/node/process/log_sink.h"

namespace godwit::node {

class NodeHost final : public admin::Host {
 public:
  // These objects outlive the host.
  struct Needs {
    const Clock& clock;
    ProcessLog& log;
    NodeShards& shards;
    net::ServiceThread& service;
    const LiveAccess& access;
    const admin::Operations& operations;
    admin::Steering* steering;
    admin::Backups* backups;
    std::vector<net::IoMailbox*> fronts;
    std::string self;  // This is cluster.self.
    std::function<admin::ReloadFacts()> reload;
    std::function<std::string()> configuration;
    std::function<std::vector<admin::ListenerFacts>()> listeners;
    connector::Control* connectors = nullptr;
  };
  explicit NodeHost(Needs needs);

  // Call this when all metrics exist, and before any thread starts.
  void read_metrics_from(std::span<const MetricSheet* const> sheets) { sums_.emplace(sheets); }

  [[nodiscard]] const admin::HostShape& shape() const override { return shape_; }
  [[nodiscard]] Instant now() const override { return needs_.clock.now(); }
  [[nodiscard]] std::uint64_t milliseconds_since_1970() const override;
  [[nodiscard]] std::uint64_t random() override;
  [[nodiscard]] std::uint64_t metric(std::string_view name) const override;
  [[nodiscard]] std::shared_ptr<const admin::AccessState> access() const override;
  [[nodiscard]] connector::Control* connectors() const override { return needs_.connectors; }
  [[nodiscard]] Result<std::string> hash(std::string_view password, bool for_scram) override;
  [[nodiscard]] access::DrawnSecret draw_secret() override;
  [[nodiscard]] bool has(membership::Feature feature) const override;

  [[nodiscard]] std::vector<admin::Member> members() const override;
  [[nodiscard]] bool is_spread() const override { return needs_.shards.is_spread(); }
  [[nodiscard]] std::vector<std::string> holders_of(ShardId shard) const override;
  void call(NodeId to, const std::string& question, Reply reply) override;

  void on_front(ThreadIndex thread, std::function<void(front::Front&, front::Turn&)> call) override;
  void on_shard(ShardId shard, std::function<void(const admin::ReplicaView&)> call) override;
  void on_service(std::function<void()> call) override { needs_.service.post(std::move(call)); }
  void describe_shards(std::function<void(std::vector<admin::ShardFacts>)> take) override;
  void exclude(std::vector<std::uint16_t> shards,
               std::function<void(admin::LostShards)> take) override;
  void request(ShardId shard, records::Command command, Instant until) override;
  void trace_shards(std::shared_ptr<const session::Traces> traces) override;
  void trace_links(std::shared_ptr<const session::Traces> traces) override;
  [[nodiscard]] admin::LevelRise raise_level(std::uint32_t target) override {
    return needs_.shards.raise_level(target);
  }
  [[nodiscard]] std::string hindrance_of_five_copies() const override;
  void ask_for_copies(std::uint32_t copies) override;

  [[nodiscard]] const admin::Operations& operations() const override { return needs_.operations; }
  [[nodiscard]] admin::Steering* steering() override { return needs_.steering; }
  [[nodiscard]] admin::Backups* backups() override { return needs_.backups; }
  [[nodiscard]] admin::ReloadFacts reload() override { return needs_.reload(); }
  [[nodiscard]] std::string configuration() const override { return needs_.configuration(); }
  [[nodiscard]] std::vector<admin::ListenerFacts> listeners() const override {
    return needs_.listeners();
  }
  [[nodiscard]] std::vector<admin::LogLevelFacts> log_levels() const override;
  void set_log_level(std::string_view room, std::string_view level) override;

 private:
  const Needs needs_;
  admin::HostShape shape_;
  std::optional<admin::MetricSums> sums_;
};

}  // namespace godwit::node
