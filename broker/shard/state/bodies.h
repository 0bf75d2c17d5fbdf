// Bodies stores each message body once in a shard, however many queues refer to it.
//
// The bodies of one entry are stored together in blocks, so that many messages share the cost of a
// row. A block has a reference count for each item and is removed when all counts are 0. Blocks
// that are new or in use are in memory; the others are read on demand.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "broker/records/rows/keys.h"
#include "broker/shard/store/payload_uses.h"
#include "broker/shard/store/state_reader.h"
#include "broker/shard/store/state_writer.h"

namespace godwit::shard {

struct BodyLimits {
  // A block exceeds these limits only with its first message. The limits bound the bytes of other
  // bodies that one referenced body keeps in the store.
  std::size_t block_items_max = 64;
  std::size_t block_bytes_max = std::size_t{16} << 10U;
  // Maximum size of the stored blocks that are also cached in memory.
  std::size_t cache_bytes_max = std::size_t{4} << 20U;
};

class Bodies {
 public:
  // A message record and the time of the entry that brought it, from which its lifetime counts.
  struct View {
    ByteView record;
    records::ShardTime time;
  };

  Bodies(const records::Keys& keys, StateReader& reader, StateWriter& writer, PayloadUses& payloads,
         const BodyLimits& limits)
      : keys_(keys), reader_(reader), writer_(writer), payloads_(payloads), limits_(limits) {}

  // `last` is the newest block number, as it was saved.
  void load(records::BlockNumber last) { last_ = last; }
  [[nodiscard]] records::BlockNumber last() const { return last_; }

  // Begins an entry, whose bodies get blocks of their own. All views become invalid.
  void begin_entry(records::ShardTime time, std::size_t entry_bytes);
  // Adds a body with a reference count of 0.
  [[nodiscard]] records::BodyRef add(ByteView record);
  void hold(records::BodyRef body);
  void release(records::BodyRef body);
  // Returns a view that is valid until the next entry, even if the body is released. Returns
  // nothing if the body cannot be read; the reader keeps the error.
  [[nodiscard]] std::optional<View> read(records::BodyRef body);
  // Brings the cache nearer to its limit, as each entry does. All views become invalid.
  void trim();

  // Writes new blocks and changed reference counts as rows.
  void flush(storage::Batch& to);
  // Returns the approximate size of the bodies that are not flushed yet.
  [[nodiscard]] std::size_t unwritten_bytes() const { return unwritten_bytes_; }

 private:
  struct Block {
    records::ShardTime time;
    std::optional<Bytes> messages;       // Empty if the bodies are only in the store.
    std::size_t room = 0;                // Capacity of `messages`, reserved to keep views valid.
    std::vector<std::uint32_t> offsets;  // Offset of each item in `messages`.
    std::vector<std::uint32_t> counts;
    std::uint32_t held = 0;  // Number of items whose count is not 0.
    bool dirty = false;
    // The block's position in `stored_`; empty while the block is not in the store.
    std::optional<std::list<records::BlockNumber>::iterator> stored;
    std::size_t cached_bytes = 0;
  };

  [[nodiscard]] Block& open_block(std::size_t record_bytes);
  // Returns null if the block cannot be read.
  [[nodiscard]] Block* find(records::BlockNumber number) {
    if (recent_.second == nullptr || recent_.first != number) {
      recent_ = {number, look_up(number)};
    }
    return recent_.second;
  }
  [[nodiscard]] Block* look_up(records::BlockNumber number);
  [[nodiscard]] bool load_messages(records::BlockNumber number, Block& block);
  void mark_dirty(records::BlockNumber number, Block& block);
  void forget(records::BlockNumber number);
  void note_stored(records::BlockNumber number, Block& block);
  void count_cached(Block& block);
  // Removes the block from the blocks in memory, and returns it.
  [[nodiscard]] std::unique_ptr<Block> take_out(records::BlockNumber number);

  const records::Keys& keys_;
  StateReader& reader_;
  StateWriter& writer_;
  PayloadUses& payloads_;
  BodyLimits limits_;
  std::unordered_map<records::BlockNumber, std::unique_ptr<Block>> blocks_;
  std::pair<records::BlockNumber, Block*> recent_;  // The last result of `find`.
  std::vector<records::BlockNumber> dirty_;
  std::list<records::BlockNumber> stored_;  // Stored blocks that are in memory, oldest first.
  std::size_t cached_bytes_ = 0;
  std::vector<std::unique_ptr<Block>> released_;  // Blocks freed in this entry, kept for views.
  records::BlockNumber last_;
  records::ShardTime time_;
  std::size_t entry_bytes_ = 0;
  bool open_ = false;  // True if the last block takes more bodies.
  std::size_t unwritten_bytes_ = 0;
};

// Says whether the lifetime of the message is over.
[[nodiscard]] bool has_expired(const Bodies::View& body, records::ShardTime now);

}  // namespace godwit::shard
