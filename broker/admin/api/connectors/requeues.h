// Requeues puts messages at the ends of queues, and finds out how many each queue has taken.
//
// records::Requeue is a compare-and-set on a mark in the session. The commands for one session form
// a chain of marks that begins at a random number. So they may be repeated, they are taken in order
// and once, and the mark of another chain cannot pass for progress.
//
// A handler owns it for one batch. The functions block.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/admin/api/cluster/shard_reader.h"

namespace godwit::admin {

// A command gets no reply and may be lost, so it is repeated after this time without progress.
inline constexpr Duration kLetterRepeatTime = std::chrono::seconds(2);

[[nodiscard]] std::unexpected<Problem> letters_unconfirmed();

class Requeues {
 public:
  struct Chain {
    Addressee to;  // This is the session before the first command.
    std::uint64_t first_mark = 0;
    std::vector<std::string> records = {};  // The caller adds them.
    std::size_t taken = 0;
    std::size_t sent = 0;
    Instant again = {};
    bool has_ended = false;
  };

  Requeues(const Call& call, ShardReader& shards) : call_(call), shards_(shards) {}

  // The chain lives as long as this object.
  [[nodiscard]] Outcome<Chain*> chain_for(std::string_view client_id);
  // Returns when each session has taken all its records, has no room, or has ended.
  [[nodiscard]] Outcome<void> run(Instant until);

 private:
  [[nodiscard]] Outcome<Addressee> look_for(const std::string& client_id);
  [[nodiscard]] Outcome<void> advance(const std::string& client_id, Chain& chain, Instant until);

  const Call& call_;
  ShardReader& shards_;
  std::map<std::string, Chain> chains_;
};

}  // namespace godwit::admin
