// Judges the retained message of one topic as a register, by the zones of P. Gibbons and E. Korach,
// "Testing Shared Memories" (1997). Unlike in tests/sim/raft/linearizable.h, a value may be written
// several times, because resends and removals look alike. A read of it may have seen any such
// write.
#pragma once

#include "tests/sim/cluster/judge/history.h"

namespace godwit::cluster_sim {

class Register {
 public:
  Register(const History& history, const std::string& topic);

  // Null means that the topic has no retained message. Note all reads before asking about any.
  void note_read(const Message* value, Period read);
  // Returns a message that had replaced the value for good when the read began, or null.
  [[nodiscard]] const Message* replacement_of(const Message* value, Period read) const;

 private:
  struct Write {
    const Message* message = nullptr;
    const Connection* connection = nullptr;
    Period period;  // If it ever takes effect, then in this period.
    bool has_happened = false;
    bool may_remove = false;
    Instant held_at = period.from;  // The register has had its value then or later.
  };

  void add(const History& history, const Message& message);
  [[nodiscard]] static bool may_explain(const Write& write, const Message* value, Period read);

  // Returns the time by which an attempt without an answer has taken effect, if it ever does.
  [[nodiscard]] Instant end_of(const Message& message, const Attempt& attempt) const;
  // Returns whether `later` takes effect after `write`, although their periods may overlap.
  [[nodiscard]] bool follows(const Write& later, const Write& write) const;
  [[nodiscard]] bool reacts_to(const Write& later, const Write& write) const;

  const History& history_;
  std::vector<Write> writes_;
};

}  // namespace godwit::cluster_sim
