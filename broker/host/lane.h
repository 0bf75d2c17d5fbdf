// This process's lane to one shard (P-2): messages in order, each with its place, kept until the
// shard has taken it. Whatever is lost on the way is sent again alike.
//
// Owned by a seat, used on its thread. Pure.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "base/time.h"
#include "broker/host/request.h"
#include "broker/records/message_record.h"

namespace godwit::host {

class Lane {
 public:
  // A batch causes about so many copies at most, which take a few milliseconds to apply.
  static constexpr std::size_t kBatchCopiesMax = 4'096;

  // `receivers_of` says how many sessions of the shard get the message of a record.
  using ReceiversOf = std::function<std::size_t(std::string_view record)>;
  Lane(records::LaneId id, ReceiversOf receivers_of)
      : id_(id), receivers_of_(std::move(receivers_of)) {}

  void add(Publish publish, Instant now);
  // The next messages that were not sent, up to `bytes_max` of records but at least one; nothing:
  // all were. Their lifetimes are less by what they have waited here, in whole seconds (P-14).
  [[nodiscard]] std::optional<records::PublishBatch> next_batch(std::size_t bytes_max, Instant now);
  // The shard has taken everything up to `last`: those are answered.
  void taken(records::LaneSequence last, Answers& answers);
  // Another leader has taken everything up to `last`, and nothing behind it.
  void welcomed(records::LaneSequence last, Answers& answers);
  // Refuses what waits and `is_given_up`, which is told from which front it is. Its places are
  // filled with nothing, for a lane has no gaps; whatever of it is taken already stays.
  using IsGivenUp = std::function<bool(ThreadIndex from, const records::MessageRecord&)>;
  void give_up(const IsGivenUp& is_given_up, Answers& answers);
  // From here on it has to be sent (again). True: the shard has said several times that it lacks
  // what it had taken, so nothing can follow there (after `godwit recover --accept-loss`, or a
  // lie). What waits is refused, and so must be what comes, until the process has a new lane by a
  // start.
  [[nodiscard]] bool rewind(records::LaneSequence expected, Answers& answers);
  [[nodiscard]] bool is_lost() const { return denials_ >= kDenialsMax; }
  // What was sent may be lost.
  void rewind() { sent_ = 0; }

  [[nodiscard]] bool has_unsent() const { return sent_ < waiting_.size(); }
  // The sequence number that the next message gets.
  [[nodiscard]] records::LaneSequence end() const {
    return records::after(first_, waiting_.size());
  }
  [[nodiscard]] bool has_unsent_before(records::LaneSequence end) const {
    return has_unsent() && records::after(first_, sent_) < end;
  }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] const records::LaneId& id() const { return id_; }

 private:
  // A word that is late, and no loss, comes once.
  static constexpr int kDenialsMax = 3;

  // A shorter batch is not worth matching a message for.
  static constexpr std::size_t kBatchMessagesUnchecked = 8;

  // The first message stands for all: a burst mostly goes to the same sessions.
  [[nodiscard]] std::size_t batch_messages_max() const;

  records::LaneId id_;
  ReceiversOf receivers_of_;
  records::LaneSequence first_{1};  // Of `waiting_`.
  struct Waiting {
    Publish publish;
    Instant since;
  };
  std::deque<Waiting> waiting_;
  std::size_t sent_ = 0;  // Of `waiting_`.
  std::size_t bytes_ = 0;
  int denials_ = 0;  // Since the shard has taken something.
};

}  // namespace godwit::host
