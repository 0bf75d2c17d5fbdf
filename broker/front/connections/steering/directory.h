// A Directory shows this front's clients and retained messages to an operator.
//
// Thread: the front's. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/front/connections/lifecycle.h"
#include "broker/front/fanout/shared/shared_groups.h"
#include "broker/front/retained/retained_home.h"
#include "broker/session/facts.h"

namespace godwit::front {

class Directory final : public session::SessionDirectory, private session::SessionView {
 public:
  struct Needs {
    const FrontSettings& settings;
    SessionTable& sessions;
    const routing::TopicIndex& index;
    SharedGroups& groups;
    RetainedHome& retained;
    const Lifecycle& lifecycle;
    const Instant& now;
  };
  explicit Directory(const Needs& needs) : needs_(needs) {}

  [[nodiscard]] std::uint32_t slot_count() const override { return needs_.sessions.end(); }
  [[nodiscard]] std::uint32_t next(std::uint32_t from, std::uint32_t end,
                                   const session::Sieve& sieve) const override;
  [[nodiscard]] const SessionView* at(std::uint32_t slot) override;
  [[nodiscard]] const SessionView* find(std::string_view client_id) override;
  [[nodiscard]] std::vector<std::uint32_t> matching(mqtt::TopicName topic, std::uint32_t from,
                                                    std::uint32_t end) const override;
  [[nodiscard]] session::QueueFacts waiting_in(std::uint64_t group) override {
    return needs_.groups.waiting_in(group);
  }

  [[nodiscard]] std::optional<session::ClosingFacts> last_closing(std::string_view client_id) const;
  [[nodiscard]] std::optional<session::ClosingFacts> last_refusal(std::string_view client_id) const;
  // Adds the clients of some slots to `counts`, which is indexed by the number of their listener.
  // Returns the slot at which the next call goes on, or nothing after the last.
  [[nodiscard]] std::optional<std::uint32_t> count_by_listener(std::uint32_t from,
                                                               std::span<std::uint64_t> counts);

  struct RetainedRead {
    std::string filter;
    std::size_t count_max = 0;
    std::size_t payload_bytes_max = 0;
    std::string after = {};  // The read continues behind this topic.
    std::uint64_t ticket = 0;
    bool waits = false;  // Payloads are on their way, and the caller repeats the call.
  };
  // Appends some retained messages whose home is this front. Returns true if more may follow.
  [[nodiscard]] bool read_retained(RetainedRead& read, std::vector<session::MessageFacts>& to);
  // The filter is a topic. The result borrows from the message, and is valid until the next read.
  [[nodiscard]] std::optional<mqtt::Publish> find_retained(RetainedRead& read);
  using LevelsRead = routing::LevelsRead;
  using Levels = routing::RetainedLevels;
  // Reads levels of the topics whose home is this front. Returns nothing if it has to be repeated.
  [[nodiscard]] std::optional<Levels> read_levels(const LevelsRead& read) {
    return needs_.retained.read_levels(read, needs_.now);
  }

 private:
  [[nodiscard]] const SessionView* show(const SessionSlot* slot);

  [[nodiscard]] std::string_view client_id() const override;
  [[nodiscard]] std::string_view user() const override;
  [[nodiscard]] std::string_view address() const override { return shown_->connection->address; }
  [[nodiscard]] bool is_connected() const override { return true; }
  [[nodiscard]] bool holds_state() const override { return !shown_->is_durable(); }
  [[nodiscard]] session::QueueFacts queue() const override;
  [[nodiscard]] std::uint64_t unsent_bytes() const override;
  [[nodiscard]] session::SessionFacts facts() const override;
  [[nodiscard]] std::optional<session::ConnectionFacts> connection() const override;
  [[nodiscard]] std::optional<session::WillFacts> will(
      std::size_t payload_bytes_max) const override;
  [[nodiscard]] std::vector<session::SubscriptionFacts> subscriptions() const override;
  [[nodiscard]] std::vector<session::QueuedFacts> messages(
      std::size_t count, std::size_t payload_bytes_max) const override;

  Needs needs_;
  const SessionSlot* shown_ = nullptr;
};

}  // namespace godwit::front
