// UnstoredValues lists the retained values at QoS 0 that subscribers of this node may have got, and
// that their shards are not known to have. The next write of such a topic names them, so that they
// cannot replace it (P-28). Topics are given by a hash.
//
// All fronts of a node in a cluster share it. Thread: any.
#pragma once

#include <algorithm>
#include <mutex>
#include <unordered_map>
#include <vector>

#include "broker/records/message_record.h"

namespace godwit::front {

class UnstoredValues {
 public:
  // At least so many of the latest topics are listed, each with its latest writers.
  static constexpr std::size_t kTopicsMax = 32'768;
  static constexpr std::size_t kWritersMax = 16;

  void add(std::uint64_t topic, records::Stamp stamp) {
    const std::lock_guard lock(mutex_);
    if (newer_.size() >= kTopicsMax) {
      older_ = std::exchange(newer_, {});
    }
    newer_.insert(older_.extract(topic));
    std::vector<records::Stamp>& stamps = newer_[topic];
    erase_up_to(stamps, stamp);
    if (stamps.size() == kWritersMax) {
      stamps.erase(stamps.begin());
    }
    stamps.push_back(stamp);
  }
  // Notes that the shard has stored the value, or a message that supersedes it.
  void settle(std::uint64_t topic, records::Stamp stamp) {
    const std::lock_guard lock(mutex_);
    for (Topics* topics : {&newer_, &older_}) {
      if (const auto found = topics->find(topic); found != topics->end()) {
        erase_up_to(found->second, stamp);
        if (found->second.empty()) {
          topics->erase(found);
        }
      }
    }
  }
  // Returns the stamps for MessageRecord::supersedes.
  [[nodiscard]] Bytes of(std::uint64_t topic, std::optional<std::uint64_t> except_writer) const {
    const std::lock_guard lock(mutex_);
    const Topics& topics = newer_.contains(topic) ? newer_ : older_;
    Bytes bytes;
    if (const auto found = topics.find(topic); found != topics.end()) {
      for (const records::Stamp stamp : found->second) {
        if (stamp.writer != except_writer) {
          records::append_stamp(bytes, stamp);
        }
      }
    }
    return bytes;
  }

 private:
  using Topics = std::unordered_map<std::uint64_t, std::vector<records::Stamp>>;

  static void erase_up_to(std::vector<records::Stamp>& stamps, records::Stamp last) {
    std::erase_if(stamps, [&](records::Stamp one) {
      return one.writer == last.writer && one.number <= last.number;
    });
  }

  mutable std::mutex mutex_;  // Guards the following fields.
  Topics newer_;
  Topics older_;
};

}  // namespace godwit::front
