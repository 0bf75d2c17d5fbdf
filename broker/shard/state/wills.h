// Wills holds the wills of connections that have ended. A will waits until it is due, and then
// until it is published (P-5). It is remembered until it has arrived at all destinations, so that
// the next messages of its client cannot overtake it. Dead letters and delayed messages take the
// same way, but no client waits for them.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/records/commands/dead_letter.h"
#include "broker/records/rows/keys.h"
#include "broker/records/rows/row.h"
#include "broker/shard/effects.h"
#include "broker/shard/state/counts/held_grants.h"
#include "broker/shard/store/payload_uses.h"
#include "broker/shard/store/state_reader.h"
#include "broker/shard/store/state_writer.h"

namespace godwit::shard {

class Wills {
 public:
  using ByTime = std::set<std::pair<records::ShardTime, records::WillNumber>>;
  // So many delayed messages are due and not published at a time. The others wait for their turn.
  static constexpr std::size_t kDelayedDueMax = 1'024;

  Wills(const records::Keys& keys, StateReader& reader, StateWriter& writer, PayloadUses& payloads)
      : keys_(keys), reader_(reader), writer_(writer), payloads_(payloads) {}
  void load();

  void add(records::WillNumber number, records::DueWillRow will);
  // Keeps a message that has a Delay, which counts from `now`.
  void delay(records::WillNumber number, records::MessageRecord message, records::ShardTime now);
  // Removes a delayed message, unless it is due.
  void cancel_delayed(records::WillNumber number, records::ShardTime now);
  // Cancels the session's wills that are not due yet, because the session was resumed or its next
  // connection has begun (MQTT-3.1.3-9).
  void cancel(records::SessionNumber session, records::ShardTime now);
  // Makes the wills of a session due now, because the session has ended.
  void hasten(records::SessionNumber session, records::ShardTime now);
  // Returns the wills that have become due, each only once.
  [[nodiscard]] std::vector<WillDue> take_due(records::ShardTime now);
  // Returns the will to publish, or null if it is not due, was published before, or is gone.
  [[nodiscard]] const records::DueWillRow* to_publish(records::WillNumber number,
                                                      records::ShardTime now) const;
  // Notes that the will is published and in transit to `places` destinations.
  void published(records::WillNumber number, std::uint32_t places,
                 std::optional<ShardId> receipt_from = {});
  [[nodiscard]] bool await_receipts_of(ShardId shard) const {
    const auto first = by_receipt_.lower_bound({shard, {}});
    return first != by_receipt_.end() && first->first == shard;
  }
  // Returns the wills that wait for a receipt of this shard, and for nothing else.
  [[nodiscard]] std::vector<records::WillNumber> left_to(ShardId shard) const;
  // Notes that one destination has the will. After the last one, removes the will and returns it.
  std::optional<records::DueWillRow> arrived(records::WillNumber number);
  // Says whether this client has any wills here. If it is connected, they are due or in transit.
  [[nodiscard]] bool has_any_of(TenantId tenant, const std::string& client_id) const;

  // Returns null if there is no such will.
  [[nodiscard]] const records::DueWillRow* find(records::WillNumber number) const;
  // Returns the time at which the next will is due.
  [[nodiscard]] std::optional<records::ShardTime> next_due() const;
  // Returns the approximate memory of all wills.
  [[nodiscard]] std::size_t bytes() const { return bytes_ + grants_.bytes(); }
  [[nodiscard]] bool has_grants() const { return !grants_.empty(); }
  // Returns the cost of the dead letters that have not arrived. It is equal on all replicas.
  [[nodiscard]] std::size_t letter_bytes() const { return letter_bytes_; }
  // Returns the wills that are due and not published, for a new leader.
  [[nodiscard]] std::vector<WillDue> due() const;
  // Returns the delayed messages whose turn has not come.
  [[nodiscard]] const ByTime& delayed() const { return delayed_; }
  // Counts the delayed messages that have not arrived. It is equal on all replicas.
  [[nodiscard]] records::DelayedUse delayed_use() const { return delayed_use_; }
  // Visits the number and the row of each will of a client that is not published yet, due or not.
  template <class Visit>
  void for_each_unpublished(Visit visit) const {
    for (const auto& [session, number] : by_session_) {
      if (const records::DueWillRow& will = wills_.at(number); will.places == 0) {
        visit(number, will);
      }
    }
  }
  [[nodiscard]] const std::map<records::WillNumber, records::DueWillRow>& all() const {
    return wills_;
  }

 private:
  void save(records::WillNumber number, const records::DueWillRow& will);
  using Client = std::pair<TenantId, std::string>;
  [[nodiscard]] static Client client_of(const records::DueWillRow& will) {
    return {will.tenant, will.client_id};
  }
  // Returns the wills of this session that are due later than `now`.
  [[nodiscard]] std::vector<records::WillNumber> not_due(records::SessionNumber session,
                                                         records::ShardTime now) const;
  void insert(records::WillNumber number, records::DueWillRow will);
  void make_due(records::WillNumber number, records::ShardTime now);
  // Ends the wait of a will that is published or removed.
  void stop_waiting(records::WillNumber number, const records::DueWillRow& will);
  void forget(records::WillNumber number);
  [[nodiscard]] static std::size_t bytes_of(const records::DueWillRow& will);

  const records::Keys& keys_;
  StateReader& reader_;
  StateWriter& writer_;
  PayloadUses& payloads_;

  std::size_t bytes_ = 0;
  std::size_t letter_bytes_ = 0;
  std::map<records::WillNumber, records::DueWillRow> wills_;
  HeldGrants grants_;
  std::set<std::pair<records::SessionNumber, records::WillNumber>> by_session_;
  std::multiset<Client> clients_;
  std::set<std::pair<ShardId, records::WillNumber>> by_receipt_;
  ByTime waiting_;  // Wills not due yet.
  ByTime delayed_;
  std::set<records::WillNumber> delayed_due_;  // These have had their turn, and are not published.
  records::DelayedUse delayed_use_;
};

}  // namespace godwit::shard
