// Retained reads the retained messages for new subscriptions: from this front's part
// (retained/retained_home.h), and by mail from the parts of the other fronts.
//
// A SUBSCRIBE starts a read. The read advances in slices as the subscriber's socket and window take
// the messages, so a `#` over a million topics needs bounded memory and stalls no other client.
// From the start of the subscription to the last slice, the session remembers the topics of live
// messages with the RETAIN flag, and the read skips these topics. So the subscriber never sees a
// topic go back to an older value (E-040; P-10 within one process). Earlier live messages are in
// their home's store when the read begins, because all other fronts have confirmed by then that
// they handed them over. In a cluster each node has all retained messages, and makes sure before a
// read that it has the newest ones.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/front/delivery/delivery.h"
#include "broker/front/delivery/mailroom.h"
#include "broker/front/retained/retained_home.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class Retained {
 public:
  using ReadPositions = std::vector<records::RetainedPosition>;

  Retained(const FrontSettings& settings, SessionTable& sessions, Delivery& delivery,
           RetainedHome& home, Mailroom& mailroom, ShardLink& link, FrontProbe& probe);

  // Records that a live publish with RETAIN goes to a subscriber that has reads in progress.
  void saw_live(SessionSlot& slot, const mqtt::Publish& live);
  // Records that such a subscriber publishes with RETAIN. A PUBACK would have this number.
  void saw_own(SessionSlot& slot, const mqtt::Publish& own, std::uint64_t pending_ack);

  // The subscription that asks for retained messages.
  struct Reader {
    mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
    bool all_topics_allowed = false;  // As in Grant.
    std::uint32_t identifier = 0;     // The Subscription Identifier; 0 means none.
  };
  // Creates the read for a new subscription and returns its number. The read records live topics
  // from now on, but sends nothing before `begin`. Unfinished reads of the same filter continue
  // with the new options, because each SUBSCRIBE gets its own copy (MQTT-3.8.4-4). They are
  // cancelled instead if the session has as many reads as it may have subscriptions, or kCopiesMax
  // reads of this filter.
  [[nodiscard]] std::uint64_t prepare(SessionSlot& slot, mqtt::TopicFilter filter,
                                      const Reader& reader);
  // Works like `prepare`, for a persistent session whose last connection ended during the read. The
  // read continues after `positions`, once the session's queue is empty.
  [[nodiscard]] std::uint64_t resume(SessionSlot& slot, mqtt::TopicFilter filter,
                                     const Reader& reader, ReadPositions positions);
  // Gives the new options to the unfinished reads of a subscription, when a SUBSCRIBE changes it
  // and asks for no retained messages. Returns the newest read's positions, or nothing if no read
  // exists.
  std::optional<ReadPositions> go_on_as(const SessionSlot& slot, std::string_view filter,
                                        const Reader& reader);
  // Starts a read, unless it was cancelled. The read waits for the long fan-outs up to number
  // `behind`. They may still deliver to its subscriber, and their messages may be older than the
  // stored ones.
  void begin(std::uint64_t number, std::uint64_t behind);
  // Cancels all reads of a session that has ended.
  void cancel(SessionSlot& slot);
  // Cancels the reads of a subscription that has ended.
  void cancel(SessionSlot& slot, std::string_view filter);
  // Wakes the session's reads when its write buffer or queue has shrunk.
  void room_has_grown(SessionSlot& slot) {
    if (slot.retained_reads != nullptr) {
      wake(slot);
    }
  }

  // Called when this node knows all messages that were retained before the read's `begin`.
  // `versions` are those of records::ReadBegins, and `behind` is as above.
  void caught_up(std::uint64_t number, std::vector<std::uint64_t> versions = {},
                 std::uint64_t behind = 0);
  // Lets the reads go on that have left out this shard while it was down.
  void shard_serves(ShardId shard);
  // Called when a session in a shard has taken a slice and its queue is empty again. `reader` is
  // the number that the request to the shard carried.
  void taken_by_shard(std::uint64_t reader);
  // Returns the reader's session, or null if it has ended; another session may have its slot.
  [[nodiscard]] SessionSlot* reader_of(std::uint64_t reader) const;

  // Makes all reads authorize each further message, because the access rules have changed.
  void authorize_again();

  // Continues the reads whose subscriber has room. Runs at the end of a turn.
  void advance(Instant now);
  // Records that the long fan-outs up to `last_done` are done, and wakes the reads waiting for it.
  void fanouts_done(std::uint64_t last_done);
  // Returns true if some read can continue at once.
  [[nodiscard]] bool has_work() const { return !ready_.empty(); }

  // Takes the answer of another front to a query.
  void take(RetainedSlice slice);

 private:
  // One subscription's read over all homes, one after the other.
  struct Read {
    routing::Subscriber subscriber;
    std::uint32_t slot_generation = 0;
    TenantId tenant;
    std::string filter;
    Reader reader;
    bool begun = false;
    std::uint64_t behind = 0;     // The last long fan-out that may deliver an older value.
    std::uint16_t home = 0;       // The thread that is being read.
    std::uint16_t homes_end = 0;  // One past the last thread to read.
    std::string after;            // Topic after which that home's next slice begins.
    bool asked = false;           // A query is under way.
    bool ended = false;           // This home has no more messages.
    bool is_by_mail = false;      // The home is this front, but has to fetch payloads.
    Bytes records;                // Messages from another home; unsent from `records_used` on.
    std::size_t records_used = 0;
    // For a session in a shard: the messages of `home` up to this topic are sent or in for_shard_.
    std::string read_to;
    // The positions last reported to the session's shard. A position from a process with another
    // thread count tells which topics to skip (`was_read`).
    ReadPositions told;
    std::vector<std::uint64_t> versions;  // As in records::ReadBegins; empty if there was none.
    std::vector<ShardId> owed;            // These shards were down, and get a further pass.
    bool is_partial = false;              // This pass leaves out the shards whose version is kDown.

    // Returns the memory that the read uses, apart from its records.
    [[nodiscard]] std::size_t cost() const;
    // Moves the read to the position that an earlier connection has reached.
    void go_on(std::uint16_t thread_count);
    // Returns the read's positions, counting the messages collected so far.
    [[nodiscard]] ReadPositions positions(std::uint16_t thread_count, bool home_is_done) const;
    // Returns true if the read is the newest of its filter; only that read reports its position.
    [[nodiscard]] bool is_newest(std::uint64_t number, const SessionSlot& slot) const;
    // Returns true if an earlier connection read the topic in a process with another thread count.
    [[nodiscard]] bool was_read(const ShardLink& link, std::uint16_t thread_count,
                                mqtt::TopicName topic) const;
    // Returns true if the topic's shard sends this value to the reader's shard as a live message.
    [[nodiscard]] bool comes_live(const ShardLink& link, const mqtt::Publish& kept) const;
    // Fits the versions of a new pass to what is owed. Returns false if it has nothing to read.
    bool plan_pass(const ShardLink& link);
  };

  enum class Progress : std::uint8_t { kDone, kWaiting, kMore };

  // Returns false if it is already known that the read finds nothing.
  [[nodiscard]] bool look_ahead(std::uint64_t number, Read& read);
  // Advances the session's oldest read by one slice.
  void advance(SessionSlot& slot, Instant now);
  Progress advance(std::uint64_t number, Read& read, SessionSlot& slot, Instant now);
  Progress advance_here(std::uint64_t number, Read& read, SessionSlot& slot, Instant now);
  Progress advance_there(std::uint64_t number, Read& read, SessionSlot& slot, Instant now);
  void send(std::uint64_t number, const Read& read, SessionSlot& slot, const mqtt::Message& message,
            Instant now);
  // Sends the collected messages and the read's position to the session's shard. The shard marks
  // the subscription's retained messages as pending, from the SUBSCRIBE until the last slice of all
  // reads of this filter. If the connection or this process ends meanwhile, the read continues from
  // that position when the client reconnects.
  void hand_to_shard(std::uint64_t number, Read& read, SessionSlot& slot, Progress progress);
  void request_batch(SessionSlot& slot, records::RetainedBatch batch);
  // Returns true if no more messages fit into the slice for a session's queue.
  [[nodiscard]] bool is_slice_full(const SessionSlot& slot) const;
  // Returns the number that identifies the session in its shard's reply.
  [[nodiscard]] static std::uint64_t number_of(const SessionSlot& slot);
  [[nodiscard]] bool has_room(const SessionSlot& slot) const;
  // Replaces the reader in the session's reads of this filter. Returns the number of these reads.
  std::size_t replace_reader(const SessionSlot& slot, std::string_view filter,
                             const Reader& reader);
  // Schedules the session, because its oldest read may be able to continue.
  void wake(SessionSlot& slot);
  void wake_session_of(const Read& read);
  // Takes the read out of its session's line until a shard that it is owed serves again.
  void put_off(std::uint64_t number, Read& read, SessionSlot& slot);
  void stop_awaiting(std::uint64_t number, const Read& read);
  void leave_line(std::uint64_t number, SessionSlot& slot);
  // Removes the read from its session and from `reads_`.
  void end(std::uint64_t number, SessionSlot& slot);
  // Ends a read whose topic has no retained message.
  void end_empty(std::uint64_t number, Read& read);
  void drop_records(Read& read);
  void erase_read(std::uint64_t number);

  const FrontSettings* settings_;
  SessionTable* sessions_;
  Delivery* delivery_;
  Mailroom* mailroom_;
  ShardLink* link_;
  FrontProbe* probe_;
  RetainedHome* home_;
  std::map<std::uint64_t, Read> reads_;  // Sorted by number, so oldest first.
  std::uint64_t next_number_ = 1;
  std::set<std::pair<ShardId, std::uint64_t>> put_off_;
  struct Waiter {
    routing::Subscriber subscriber;
    std::uint32_t generation = 0;
  };
  std::vector<Waiter> ready_;  // Holds each session at most once.
  std::vector<Waiter> advancing_;
  std::uint64_t fanouts_done_ = 0;
  PublishLayouts layouts_;
  std::string for_shard_;  // Message records of the slice that is being read.
  std::size_t for_shard_count_ = 0;
};

}  // namespace godwit::front
