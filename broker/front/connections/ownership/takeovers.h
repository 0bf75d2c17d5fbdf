// Closes a connection of this front whose session another connection has taken over (P-9). The new
// connection may begin only when nothing more is sent on behalf of the former one.
//
// The former socket may still hold unread packets, and a DISCONNECT among them cancels the will
// (MQTT-3.1.2-10). So output stops at once, input is read for one more turn, and then the
// connection is closed.
//
// Thread: the front's. Pure.
#pragma once

#include <list>
#include <vector>

#include "broker/front/connections/session_opens.h"
#include "broker/records/session_event.h"

namespace godwit::front {

class Takeovers {
 public:
  struct Needs {
    ConnectionTable& connections;
    Lifecycle& lifecycle;
    SessionOpens& session_opens;
    SessionEnd& session_end;
    ShardLink& link;
  };
  explicit Takeovers(const Needs& needs) : needs_(needs) {}

  void hear(ShardId shard, const records::Fence& fence);
  // Executes the fences of the previous turn. The front calls this at the end of each turn.
  void advance() {
    if (has_waiting() || !suspended_.empty() || !delayed_.empty()) [[unlikely]] {
      advance_fences();
    }
  }
  // Returns true if a fence needs a turn. It may have been heard after the tick of this one.
  [[nodiscard]] bool has_waiting() const { return !heard_.empty() || !due_.empty(); }

 private:
  void advance_fences();
  // Returns the session of the fenced connection, or null if that connection has ended.
  [[nodiscard]] SessionSlot* former(const records::Fence& fence) const;
  struct Heard {
    ShardId shard;
    records::Fence fence;
    bool said_goodbye = false;
  };
  // Returns true if a DISCONNECT on the fenced connection has cancelled the client's will.
  [[nodiscard]] bool remembers_goodbye(const records::Fence& fence);
  void carry_out(const Heard& heard);

  Needs needs_;
  std::vector<Heard> heard_;      // Fences received in this turn.
  std::vector<Heard> suspended_;  // Their connections wait for a lease.
  std::vector<Heard> due_;        // Fences received in the previous turn.
  std::list<Heard> delayed_;      // Their former connections have input behind a drain.
};

}  // namespace godwit::front
