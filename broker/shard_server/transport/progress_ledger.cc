#include "broker/shard_server/transport/progress_ledger.h"

#include <algorithm>
#include <tuple>

#include "base/encoding/big_endian.h"

namespace godwit::transport {
namespace {

constexpr std::uint64_t kHasVersion = std::uint64_t{1} << 63U;

}  // namespace

ProgressLedger ProgressLedger::decode(ByteView bytes) {
  ProgressLedger ledger;
  for (BigEndianReader reader(bytes); reader.left() > 0;) {
    const std::uint64_t node = reader.number(8);
    Entry entry;
    std::ranges::copy(reader.run(entry.process.size()), entry.process.begin());
    entry.committed = reader.number(8);
    entry.had = reader.number(8);
    entry.version = (node & kHasVersion) != 0 ? reader.number(8) : 0;
    if (reader.ok()) {
      ledger.entries_[NodeId(node & ~kHasVersion)] = entry;
    }
  }
  return ledger;
}

Bytes ProgressLedger::encode() const {
  Bytes bytes;
  for (const auto& [node, entry] : entries_) {
    put_big_endian(bytes, node.value() | (entry.version > 0 ? kHasVersion : 0), 8);
    append(bytes, entry.process);
    put_big_endian(bytes, entry.committed, 8);
    put_big_endian(bytes, entry.had, 8);
    if (entry.version > 0) {
      put_big_endian(bytes, entry.version, 8);
    }
  }
  return bytes;
}

bool ProgressLedger::hear(const ProgressFrom& from) {
  Entry& entry = entries_[from.node];
  const ProgressNote& note = from.note;
  const bool is_new_process = entry.process != from.process;
  const bool is_old_copy =
      is_new_process && note.at_start != UINT64_MAX &&
      std::tie(note.version_at_start, note.at_start) < std::tie(entry.version, entry.committed);
  if (is_old_copy) {
    // Counting begins again with the copy, so that one restore is reported once.
    entry = {.process = from.process,
             .committed = 0,
             .had = std::max<std::uint64_t>(entry.committed, 1)};
  } else if (is_new_process) {
    entry.process = from.process;
    entry.had = 0;
  }
  // A process that has just started does not know yet how much of its logs is committed.
  if (std::tie(note.version, note.committed) > std::tie(entry.version, entry.committed)) {
    entry.version = note.version;
    entry.committed = note.committed;
  }
  return is_old_copy;
}

ProgressLedger::Entry ProgressLedger::of(NodeId node) const {
  const auto found = entries_.find(node);
  return found == entries_.end() ? Entry() : found->second;
}

}  // namespace godwit::transport
