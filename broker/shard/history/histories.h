// Histories fills, trims and indexes the sessions that are histories (docs/internals/history.md).
// Their messages count in no backlog, and one that a limit removes is no drop.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <optional>
#include <string_view>

#include "broker/shard/state/sessions.h"

namespace godwit::shard {

class Histories {
 public:
  struct Needs {
    const records::Keys& keys;
    const records::ShardRow& counters;
    Sessions& sessions;
    Bodies& bodies;
    StateWriter& writer;
  };
  explicit Histories(const Needs& needs) : needs_(needs) {}

  // `copy` has its body and size.
  void add(DurableSession& history, records::QueuedMessage copy, mqtt::TopicName topic);
  // Call it for each filter that a session gains or loses. A restore takes the life of a history
  // away, and messages may be missing until its owner names the next.
  void note_filter(DurableSession& session, std::string_view filter, bool is_gained);
  // Removes up to `count` messages of each history that is over one of its limits.
  void trim(std::size_t count);
  // Returns when `trim` should run, even if no other entry comes.
  [[nodiscard]] std::optional<records::ShardTime> next_deadline() const;
  // Removes the rows of the index that have no message left.
  void drop_index(DurableSession& history);
  // Indexes the segments that are complete. Call it before the sessions are flushed.
  void flush();

 private:
  [[nodiscard]] static bool is_too_large(const DurableSession& history);
  void trim(DurableSession& history, std::size_t count);
  void index(DurableSession& history);

  Needs needs_;
};

}  // namespace godwit::shard
