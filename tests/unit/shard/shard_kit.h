// ShardKit is a shard with a store in memory, its log, and short texts for its input and output.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/records/commands/command_codec.h"
#include "broker/shard/shard.h"
#include "storage/memory_store.h"
#include "storage/overlay.h"

namespace godwit::shard {

inline constexpr ShardId kShard{3};

// Describes a message for record(). The default is QoS 1 without any flag.
struct Said {
  std::string topic;
  std::string payload;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  bool to_retain = false;
  std::uint64_t publisher = 0;
  std::optional<std::chrono::milliseconds> lifetime;
};
[[nodiscard]] std::string record(const Said& said);
// Returns the records of all messages, as a front that knows the group writes them.
[[nodiscard]] std::string records_for(records::GroupId group, const std::vector<Said>& all);

// Describes each effect of an entry briefly: "opened 1 epoch 1", "deliver 1 id 1 t:a q1" …
[[nodiscard]] std::vector<std::string> words_of(const Effects& effects);

class ShardKit {
 public:
  explicit ShardKit(std::size_t cache_bytes = std::size_t{4} << 20U, ShardId shard = kShard,
                    bool is_clustered = false);

  // Applies an entry with these commands, a millisecond after the previous entry.
  std::vector<std::string> apply(std::vector<records::Command> commands);
  std::vector<std::string> apply(records::Command command) {
    return apply(std::vector<records::Command>{std::move(command)});
  }
  // Sets the level of the entries that `apply` makes.
  void set_level_4(bool is_level_4) { is_level_4_ = is_level_4; }
  // Applies an entry that is already encoded.
  std::vector<std::string> apply_bytes(const Bytes& entry);
  // Applies an entry that only advances the time.
  std::vector<std::string> pass(std::chrono::milliseconds time);

  // Writes the state to the store.
  void flush();
  // Writes the state to the overlay only; the store does not have it yet.
  void flush_late();
  // Restarts the shard from the state in the store and replays the log from there.
  void restart();

  // Attaches a process whose lane is `lane()`.
  records::Attachment attach(std::uint64_t node = 1, std::uint8_t process = 1);
  [[nodiscard]] static records::LaneId lane(std::uint8_t process = 1);
  // Opens a session, expects success and returns the ownership.
  records::Owned open(const std::string& client, records::Open options = {});
  std::vector<std::string> publish(const std::vector<Said>& messages);
  std::vector<std::string> publish_records(std::string messages, std::size_t count);

  [[nodiscard]] records::Open open_command(const std::string& client, records::Open options = {});
  [[nodiscard]] Shard& shard() { return *shard_; }
  [[nodiscard]] const storage::MemoryStore& store() const { return store_; }
  [[nodiscard]] std::uint64_t index() const { return index_; }
  [[nodiscard]] records::ShardTime time() const { return time_; }
  [[nodiscard]] const std::string& error() const { return error_; }
  // Returns the unexpired retained messages as "topic:payload", in the order of their topics.
  [[nodiscard]] std::vector<std::string> retained();
  // Returns the number of rows that the store has in a table now.
  [[nodiscard]] std::size_t rows(storage::Table table) const;
  storage::MemoryStore& damage() { return store_; }

 private:
  void start();

  std::size_t cache_bytes_;
  ShardId id_;
  bool is_clustered_;
  bool is_level_4_ = false;
  storage::MemoryStore store_;
  std::unique_ptr<storage::Overlay> overlay_;
  std::unique_ptr<Shard> shard_;
  std::vector<Bytes> log_;  // The entries after the state in the store.
  std::uint64_t index_ = 0;
  std::uint64_t written_ = 0;  // The index of the state in the store.
  records::ShardTime time_{std::chrono::milliseconds(1'000'000)};
  records::Attachment attachment_;
  records::ConnectionNumber connections_;
  std::uint64_t published_ = 0;
  std::string error_;
};

}  // namespace godwit::shard
