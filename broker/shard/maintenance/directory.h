// A Directory shows the sessions of a shard to an operator. It changes no replicated state, so
// replicas stay equal whichever of them is asked.
//
// It lives for one call on the shard's thread, between two entries. The class is pure.
#pragma once

#include "broker/session/facts.h"
#include "broker/shard/history/history_scan.h"
#include "broker/shard/shard.h"

namespace godwit::shard {

struct QueuedRecord {
  records::QueueSequence sequence;
  Bytes record;
};

class Directory final : public session::SessionDirectory, private session::SessionView {
 public:
  // `now` may be later than the last entry.
  Directory(Shard& shard, records::ShardTime now) : shard_(shard), now_(now) {}

  [[nodiscard]] std::uint32_t slot_count() const override;
  [[nodiscard]] std::uint32_t next(std::uint32_t from, std::uint32_t end,
                                   const session::Sieve& sieve) const override;
  [[nodiscard]] const SessionView* at(std::uint32_t slot) override;
  [[nodiscard]] const SessionView* find(std::string_view client_id) override;
  [[nodiscard]] std::vector<std::uint32_t> matching(mqtt::TopicName topic, std::uint32_t from,
                                                    std::uint32_t end) const override;
  [[nodiscard]] session::QueueFacts waiting_in(std::uint64_t group) override;
  // Returns when the shard got the first message of the window or the queue, if there is one.
  [[nodiscard]] std::optional<records::ShardTime> oldest_time(const DurableSession& session) const;

  // Adds up to `count` messages of a queue from this sequence on, and fewer if they are large.
  // Returns false if the store cannot be read.
  [[nodiscard]] bool copy_queued(const DurableSession& session, records::QueueSequence from,
                                 std::size_t count, std::vector<QueuedRecord>& to);
  // Describes a message whose lifetime has not begun. Returns nothing if it cannot be read.
  [[nodiscard]] std::optional<session::MessageFacts> describe(std::string_view record,
                                                              std::size_t payload_bytes_max) const;
  [[nodiscard]] HistoryScan scan(const records::HistoryAsk& ask);
  [[nodiscard]] Result<Bytes> piece_of(const records::PayloadRef& ref, std::uint32_t piece) const;
  // Returns the changes of rows that no reader of the store sees yet.
  [[nodiscard]] const StateWriter& unflushed() const { return shard_.writer_; }
  // Describes a will or queued message below the prefix that a session of these slots has.
  [[nodiscard]] std::optional<std::string> find_below(std::string_view prefix, std::uint32_t from,
                                                      std::uint32_t end);

 private:
  [[nodiscard]] bool queues_below(std::string_view prefix) const;
  [[nodiscard]] const SessionView* show(const DurableSession* session);

  [[nodiscard]] std::string_view client_id() const override { return shown_->row.client_id; }
  [[nodiscard]] std::string_view user() const override { return shown_->row.user_name; }
  [[nodiscard]] std::string_view address() const override { return {}; }
  [[nodiscard]] bool is_connected() const override { return shown_->connected(); }
  [[nodiscard]] bool holds_state() const override { return true; }
  [[nodiscard]] session::QueueFacts queue() const override;
  [[nodiscard]] std::uint64_t unsent_bytes() const override { return 0; }
  [[nodiscard]] session::SessionFacts facts() const override;
  [[nodiscard]] std::optional<session::ConnectionFacts> connection() const override { return {}; }
  [[nodiscard]] std::optional<session::WillFacts> will(
      std::size_t payload_bytes_max) const override;
  [[nodiscard]] std::vector<session::SubscriptionFacts> subscriptions() const override;
  [[nodiscard]] std::vector<session::QueuedFacts> messages(
      std::size_t count, std::size_t payload_bytes_max) const override;

  Shard& shard_;
  const records::ShardTime now_;
  const DurableSession* shown_ = nullptr;
};

}  // namespace godwit::shard
