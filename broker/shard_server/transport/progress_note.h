// Nodes tell each other how much their disks hold, so that a store which was replaced by an older
// copy is noticed (broker/node/shards/old_copy_watch.h). Each figure is a sum of log indexes
// over the shards that the sender has (members/stored_progress.h).
//
// A note is a frame on the status stream: at_start u64, committed u64, old_process 16 bytes,
// old_had u64, all big-endian. A node of a spread cluster adds version_at_start u64 and version
// u64. The functions are pure.
#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::transport {

struct ProgressNote {
  std::uint64_t at_start = 0;   // The sender's logs had this many entries when its process started.
  std::uint64_t committed = 0;  // This many entries are committed and synced at the sender now.
  // These two fields report an old copy: the receiver's process `old_process` started with fewer
  // entries than the `old_had` that an earlier process had reported. `old_had` is 0 if the sender
  // has found no such case.
  peer::Id old_process{};
  std::uint64_t old_had = 0;
  // `at_start` and `committed` were counted under these versions of a spread state.
  std::uint64_t version_at_start = 0;
  std::uint64_t version = 0;
  friend bool operator==(const ProgressNote&, const ProgressNote&) = default;
};

[[nodiscard]] Bytes encode(const ProgressNote& note);
// Returns nothing if the bytes are not a note.
[[nodiscard]] std::optional<ProgressNote> decode_progress_note(ByteView bytes);

}  // namespace godwit::transport
