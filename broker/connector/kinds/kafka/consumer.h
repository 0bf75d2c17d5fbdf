// The Consumer publishes the records of topics, and commits each offset after the broker has
// acknowledged. It assigns all partitions to itself and never joins its group, where a new owner
// would wait for the old one's session to end. Thread: the connector's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "broker/connector/kinds/kafka/client.h"

namespace godwit::kafka {

class Consumer {
 public:
  Consumer(Client& client, connector::Port& port) : client_(client), port_(port) {}

  Outcome turn();
  // A restart would now go on from where this attempt has begun.
  [[nodiscard]] bool is_ready() const { return client_.is_ready() && !has_unstored_starts_; }
  // Says whether a turn would take records now.
  [[nodiscard]] bool has_more() const;
  // Takes nothing more.
  void leave() { is_leaving_ = true; }
  [[nodiscard]] bool is_settled() const {
    return taken_.empty() && safe_.empty() && committing_.empty();
  }

 private:
  using Partition = std::pair<std::string, std::int32_t>;
  using Offsets = std::map<Partition, std::int64_t>;
  // The offset may be committed once the port has published `number`.
  struct Taken {
    std::uint64_t number;
    Partition partition;
    std::int64_t next_offset;
  };

  [[nodiscard]] bool has_room() const;
  Outcome assign_new_partitions();
  Outcome take_records();
  void take(const rd_kafka_message_t& record);
  Outcome commit();
  [[nodiscard]] std::uint64_t lag() const;
  Outcome on_commit(rd_kafka_event_t* event);

  Client& client_;
  connector::Port& port_;
  std::map<std::string, int> assigned_;  // It counts the partitions of each topic.
  std::deque<Taken> taken_;
  std::uint64_t last_number_ = 0;
  Offsets safe_;
  Offsets committing_;
  Instant commit_due_;
  Offsets positions_;  // These were committed last.
  Instant renewal_due_;
  Instant lag_due_;
  bool has_unstored_starts_ = false;
  Instant owed_since_ = kNever;
  bool is_leaving_ = false;
  bool has_warned_of_own_ = false;
  bool has_warned_of_headers_ = false;
};

}  // namespace godwit::kafka
