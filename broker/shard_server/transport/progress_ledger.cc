#include "broker/shard_server/transport/progress_ledger.h"

#include <algorithm>

#include "base/encoding/big_endian.h"

namespace godwit::transport {

ProgressLedger ProgressLedger::decode(ByteView bytes) {
  ProgressLedger ledger;
  for (BigEndianReader reader(bytes); reader.left() > 0;) {
    const NodeId node(reader.number(8));
    Entry entry;
    std::ranges::copy(reader.run(entry.process.size()), entry.process.begin());
    entry.committed = reader.number(8);
    entry.had = reader.number(8);
    if (reader.ok()) {
      ledger.entries_[node] = entry;
    }
  }
  return ledger;
}

Bytes ProgressLedger::encode() const {
  Bytes bytes;
  for (const auto& [node, entry] : entries_) {
    put_big_endian(bytes, node.value(), 8);
    append(bytes, entry.process);
    put_big_endian(bytes, entry.committed, 8);
    put_big_endian(bytes, entry.had, 8);
  }
  return bytes;
}

bool ProgressLedger::hear(const ProgressFrom& from) {
  Entry& entry = entries_[from.node];
  const bool is_new_process = entry.process != from.process;
  const bool is_old_copy = is_new_process && from.note.at_start < entry.committed;
  if (is_old_copy) {
    // Counting begins again with the copy, so that one restore is reported once.
    entry = {.process = from.process, .committed = 0, .had = entry.committed};
  } else if (is_new_process) {
    entry = {.process = from.process, .committed = entry.committed, .had = 0};
  }
  // A process that has just started does not know yet how much of its logs is committed.
  entry.committed = std::max(entry.committed, from.note.committed);
  return is_old_copy;
}

ProgressLedger::Entry ProgressLedger::of(NodeId node) const {
  const auto found = entries_.find(node);
  return found == entries_.end() ? Entry() : found->second;
}

}  // namespace godwit::transport
