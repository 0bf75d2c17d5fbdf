// RetainedSweep removes expired retained messages from the disk.
//
// No client gets expired messages, so each replica removes them by itself when its state is
// written, without a log entry. For each message that is stored with a lifetime, the sweep checks a
// few others. So the store never holds many more messages than are unexpired.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include "broker/records/rows/keys.h"
#include "broker/shard/store/payload_uses.h"
#include "broker/shard/store/state_reader.h"
#include "broker/shard/store/state_writer.h"

namespace godwit::shard {

class RetainedSweep {
 public:
  RetainedSweep(const records::Keys& keys, StateReader& reader, StateWriter& writer,
                PayloadUses& payloads)
      : keys_(keys), reader_(reader), writer_(writer), payloads_(payloads) {}

  // Notes that a retained message with a lifetime was stored.
  void kept() { looks_ += kLooksEach; }
  // Checks kLooksEach rows for each call of kept(). The next call continues after these rows.
  void advance(records::ShardTime now);

 private:
  static constexpr std::size_t kLooksEach = 4;
  static constexpr std::size_t kLooksMax = 1024;  // Maximum number of rows that one call checks.

  const records::Keys& keys_;
  StateReader& reader_;
  StateWriter& writer_;
  PayloadUses& payloads_;
  std::size_t looks_ = 0;
  Bytes next_;  // Key at which the sweep continues; empty means the first row.
};

}  // namespace godwit::shard
