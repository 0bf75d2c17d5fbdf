// A Carrier makes attempts to reach the target, with growing pauses, for as long as its link lasts.
// It is the Port of these attempts. Thread: the connector's.
#pragma once

#include "broker/connector/runner/board.h"
#include "broker/connector/runner/link.h"
#include "broker/connector/runner/start_mark.h"

namespace godwit::runner {

class Carrier final : private connector::Port {
 public:
  struct Needs {
    const Surroundings& node;
    const Task& task;
    Link& link;  // It is open.
    Board& board;
    const Log& log;
    int stop = -1;
  };
  explicit Carrier(const Needs& needs);

  void run();

 private:
  bool wait(Instant until, std::span<pollfd> others) override;
  Awaited awaited() override;
  [[nodiscard]] const Clock& clock() const override { return needs_.node.clock; }
  void ready() override;
  void warn(std::string_view text) override;
  void warn_of_file(std::string_view text) override;
  [[nodiscard]] bool is_trial() const override { return false; }
  [[nodiscard]] std::string_view cluster_name() const override { return needs_.node.cluster_name; }
  [[nodiscard]] std::string_view life() const override { return session_.life(); }
  const connector::Outgoing* next() override { return session_.next(); }
  void delivered(const connector::Outgoing& message) override { session_.delivered(message); }
  void reject(const connector::Outgoing& message, std::string_view why) override;
  [[nodiscard]] bool is_rejecting() const override { return session_.is_rejecting(); }
  std::uint32_t suspect(const connector::Outgoing& one) override { return session_.suspect(one); }
  [[nodiscard]] bool has_room() const override { return session_.has_room(); }
  std::uint64_t publish(const connector::Incoming& one) override { return session_.publish(one); }
  [[nodiscard]] std::uint64_t published() const override { return session_.accepted(); }

  // Shows the fault, and serves only the broker's side for a time.
  void pause(const outbound::Fault& fault, Duration time);
  void look_after_session();
  [[nodiscard]] Instant next_due() const;

  const Needs needs_;
  connector::Session& session_;
  StartMark mark_;
  Instant start_ends_ = kNever;
  Instant ready_since_ = kNever;
  Instant letters_due_;
  std::string obstacle_;
};

}  // namespace godwit::runner
