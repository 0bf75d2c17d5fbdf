#include "broker/cli/bench/ledger.h"

namespace godwit::cli {

void Ledger::published(std::uint32_t topic) {
  topics_[topic].is_owed.push_back(false);
  ++tally_.published;
}

void Ledger::answered(std::uint32_t topic, std::uint32_t place, bool is_accepted) {
  topics_[topic].is_owed[place] = is_accepted;
  ++(is_accepted ? tally_.acknowledged : tally_.refused);
  tally_.expected += is_accepted ? topics_[topic].subscribers.size() : 0;
}

bool Ledger::received(std::uint32_t subscriber, std::uint32_t topic, std::uint32_t place) {
  if (topic >= topics_.size() || place >= next(topic) ||
      !topics_[topic].subscribers.contains(subscriber)) {
    ++tally_.foreign;
    return false;
  }
  std::vector<bool>& has_come = topics_[topic].subscribers[subscriber];
  if (place >= has_come.size()) {
    has_come.resize(std::size_t{place} + 1);
  } else if (has_come[place]) {
    ++tally_.repeated;
    return false;
  } else {
    ++tally_.out_of_order;
  }
  has_come[place] = true;
  ++tally_.received;
  return true;
}

std::uint64_t Ledger::lost() const {
  std::uint64_t count = 0;
  for (const Topic& topic : topics_) {
    for (const auto& [subscriber, has_come] : topic.subscribers) {
      for (std::size_t place = 0; place < topic.is_owed.size(); ++place) {
        count += topic.is_owed[place] && (place >= has_come.size() || !has_come[place]) ? 1 : 0;
      }
    }
  }
  return count;
}

}  // namespace godwit::cli
