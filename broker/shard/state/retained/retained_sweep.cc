#include "broker/shard/state/retained/retained_sweep.h"

#include <algorithm>
#include <utility>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/state/bodies.h"

namespace godwit::shard {

void RetainedSweep::advance(records::ShardTime now) {
  const std::size_t looks = std::min(std::exchange(looks_, 0), kLooksMax);
  if (looks == 0) {
    return;
  }
  const Bytes from = next_.empty() ? keys_.prefix() : std::exchange(next_, {});
  const std::size_t seen =
      reader_.read_some(storage::Table::kRetained, {keys_.prefix(), from, looks},
                        &records::decode_block, [&](ByteView key, const records::BlockView& row) {
                          next_.assign(key.begin(), key.end());
                          if (has_expired({row.messages, row.time}, now) &&
                              !writer_.has_changed(storage::Table::kRetained, key)) {
                            writer_.remove(storage::Table::kRetained, next_);
                            payloads_.remove(storage::Table::kRetained, next_);
                          }
                        });
  if (seen < looks) {
    next_.clear();
  } else {
    next_.push_back(std::byte{0});  // This is the smallest key after the last one checked.
  }
}

}  // namespace godwit::shard
