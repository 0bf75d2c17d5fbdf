// A Lane is this process's stream to one shard (P-2). Its messages are numbered in order and kept
// until the shard has taken them. A message that is lost on the way is resent under its number.
//
// Owned by a shard client, used on its thread. Pure.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "base/time.h"
#include "broker/records/message_record.h"
#include "broker/records/payload_ref.h"
#include "broker/shard_server/common/request.h"

namespace godwit::shard_server {

class Lane {
 public:
  // A batch causes at most about this many copies, which take a few milliseconds to apply.
  static constexpr std::size_t kBatchCopiesMax = 4'096;

  // `receivers_of` says how many sessions of the shard get the message of a record.
  using ReceiversOf = std::function<std::size_t(std::string_view record)>;
  Lane(records::LaneId id, ReceiversOf receivers_of)
      : id_(id), receivers_of_(std::move(receivers_of)) {}

  void add(Publish publish, Instant now);
  // Returns the next unsent messages, up to `bytes_max` of records but at least one, or nothing if
  // all are sent. Their lifetimes are reduced by the whole seconds that they waited here (P-14).
  [[nodiscard]] std::optional<records::PublishBatch> next_batch(std::size_t bytes_max, Instant now);
  // Notes the last message to which the shard's leader has added receivers. Call it before `taken`.
  void note_extended(records::LaneSequence last) { last_extended_ = last; }
  // Answers and removes the messages up to `last`, which the shard has taken.
  void taken(records::LaneSequence last, Answers& answers);
  // Resumes after an attach reply: the shard has taken everything up to `last` and nothing more.
  void take_attach_reply(records::LaneSequence last, Answers& answers);
  // Refuses the waiting messages that `is_given_up` selects by front and record. Empty records
  // replace them, because a lane has no gaps. Messages that the shard has already taken stay there.
  // An acknowledged message stays in the lane, and only its front stops waiting.
  using IsGivenUp = std::function<bool(ThreadIndex from, const records::MessageRecord&)>;
  void give_up(const IsGivenUp& is_given_up, Answers& answers);
  // Does so with all messages for whose answer a front waits. Returns whether there was one.
  bool give_up_awaited(Answers& answers);
  // Takes the shard's cutoffs for this node, gives up what they cover, and resends the rest (P-27).
  void cut_off(const records::Cutoffs& cutoffs, Answers& answers);
  // Returns whether the publish must not enter the lane, and then has its connection closed.
  [[nodiscard]] bool shuts_out(const Publish& publish, Answers& answers) const;
  [[nodiscard]] bool has_any(const std::function<bool(std::string_view record)>& is_it) const;
  // Sends (again) from `expected` on. Returns true if the shard has reported several times that it
  // lacks messages it had taken (after `godwit recover --accept-loss`, or by a false report). The
  // lane is then lost: waiting messages are refused, and the caller must refuse new ones until a
  // restart gives the process a new lane.
  [[nodiscard]] bool rewind(records::LaneSequence expected, Answers& answers);
  [[nodiscard]] bool is_lost() const { return denials_ >= kDenialsMax; }
  // Resends all waiting messages, because those that were sent may be lost.
  void rewind() { sent_ = 0; }

  // A suspended lane has nothing to send.
  void set_suspended(bool is_suspended) { is_suspended_ = is_suspended; }
  void set_held(bool is_held) { is_held_ = is_held; }  // Likewise, for a leader on this node.
  [[nodiscard]] bool is_suspended() const { return is_suspended_; }
  [[nodiscard]] bool holds_back() const { return is_suspended_ && sent_ < waiting_.size(); }

  [[nodiscard]] bool has_unsent() const {
    return !is_suspended_ && !is_held_ && sent_ < waiting_.size();
  }
  // Returns whether all unsent messages have waited for a beat.
  [[nodiscard]] bool is_on_beat() const { return records::after(first_, sent_) > last_off_beat_; }
  // Returns the sequence number that the next message gets.
  [[nodiscard]] records::LaneSequence end() const {
    return records::after(first_, waiting_.size());
  }
  [[nodiscard]] bool has_any_before(records::LaneSequence end) const {
    return !waiting_.empty() && first_ < end;
  }
  [[nodiscard]] bool has_unsent_before(records::LaneSequence end) const {
    return has_unsent() && records::after(first_, sent_) < end;
  }
  // Appends the large payloads of the waiting messages.
  void add_refs(records::PayloadRefs& refs) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] const records::LaneId& id() const { return id_; }

 private:
  // The lane is lost after this many reports of missing messages. A report that is merely late, and
  // does not mean data loss, comes only once.
  static constexpr int kDenialsMax = 3;

  // A batch of up to this many messages is not worth the cost of counting its receivers.
  static constexpr std::size_t kBatchMessagesUnchecked = 8;

  // Returns how many messages the next batch may hold. It counts the receivers of the first message
  // only, because a burst mostly goes to the same sessions.
  [[nodiscard]] std::size_t batch_messages_max() const;
  void give_up(Publish& publish, Answers& answers);
  bool give_up_if(const std::function<bool(const Publish&)>& is_it, Answers& answers);

  records::LaneId id_;
  ReceiversOf receivers_of_;
  records::LaneSequence first_{1};  // Sequence number of the first message in `waiting_`.
  struct Waiting {
    Publish publish;
    Instant since;
  };
  std::deque<Waiting> waiting_;
  std::size_t sent_ = 0;  // Number of messages in `waiting_` that are sent.
  std::size_t bytes_ = 0;
  records::LaneSequence last_extended_;
  records::LaneSequence last_off_beat_;
  NodeId node_;  // It is 0 until there is a cutoff.
  records::CutoffTable cutoffs_;
  bool is_suspended_ = false;
  bool is_held_ = false;
  int denials_ = 0;  // Reports of missing messages since the shard last took one.
};

}  // namespace godwit::shard_server
