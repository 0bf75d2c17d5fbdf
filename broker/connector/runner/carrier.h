// A Carrier makes attempts to reach the target, with growing pauses, for as long as its link lasts.
// It is the Port of these attempts. Thread: the connector's.
#pragma once

#include "broker/connector/runner/board.h"
#include "broker/connector/runner/link.h"
#include "broker/connector/runner/start_mark.h"
#include "broker/connector/session/pauses.h"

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
    std::optional<outbound::Flaw> obstacle = {};  // It ends every attempt.
  };
  explicit Carrier(const Needs& needs);

  void run();

 private:
  bool wait(Instant until, std::span<pollfd> others) override;
  Awaited awaited() override;
  [[nodiscard]] const Clock& clock() const override { return needs_.node.clock; }
  void ready() override;
  void connected() override;
  void warn(std::string_view text) override;
  void warn_of_file(std::string_view text) override;
  [[nodiscard]] bool is_trial() const override { return false; }
  [[nodiscard]] std::string_view cluster_name() const override { return needs_.node.cluster_name; }
  [[nodiscard]] std::string_view life() const override { return session_.life(); }
  const connector::Outgoing* next() override { return out_.next(); }
  void delivered(const connector::Outgoing& message) override { out_.delivered(message); }
  void left_out(const connector::Outgoing& message) override { out_.left_out(message); }
  void tried(const connector::Outgoing& witness) override { out_.delivered(witness, false); }
  void reject(const connector::Outgoing& message, std::string_view why) override {
    out_.reject(message, why);
  }
  connector::Sequel refused(const connector::Outgoing& message,
                            const connector::Refusal& refusal) override {
    return out_.refused(message, refusal);
  }
  [[nodiscard]] bool is_rejecting() const override { return out_.is_rejecting(); }
  [[nodiscard]] std::uint64_t last_delivered() const override { return out_.last_delivered(); }
  [[nodiscard]] bool has_caught_up() const override { return session_.has_caught_up(); }
  Instant out_has_failed(const outbound::Fault& fault) override;
  [[nodiscard]] bool has_room() const override { return session_.has_room(); }
  std::uint64_t publish(const connector::Incoming& one) override { return session_.publish(one); }
  [[nodiscard]] std::uint64_t published() const override { return session_.accepted(); }
  [[nodiscard]] bool has_earlier_incoming() const override {
    return session_.has_earlier_incoming();
  }
  void show_lag(std::uint64_t messages) override {
    needs_.board.tally().lag.set(static_cast<std::int64_t>(messages));
  }
  connector::Bookmarks& bookmarks() override { return session_.bookmarks(); }

  // Shows the fault of an attempt that has ended. Returns the end of its pause.
  [[nodiscard]] Instant note_failure(outbound::Fault fault, bool has_worked);
  void show_failure(const outbound::Fault& fault, Duration pause);
  // Serves only the broker's side.
  void pause(Instant end);
  void look_at_board();
  void skip();
  void look_after_session();
  [[nodiscard]] Instant next_due() const;

  const Needs needs_;
  connector::Session& session_;
  connector::Outflow& out_;
  connector::Pauses pauses_;
  StartMark mark_;
  Instant start_ends_ = kNever;
  Instant ready_since_ = kNever;
  Instant letters_due_;
  Instant board_due_;
  bool is_connected_ = false;
  std::int64_t delivered_before_ = 0;  // The last failure came after so many.
  std::int64_t rejections_told_ = 0;
  std::string first_id_;      // This message was first at the last look.
  std::optional<Skip> skip_;  // It ends the attempt.
  std::string obstacle_;
};

}  // namespace godwit::runner
