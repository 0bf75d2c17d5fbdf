// Remembers the logins that a server has accepted, each for a fixed time. When it is full, the
// oldest entry goes. Its keys are keyed hashes of the credentials, so it holds no password. It is
// pure.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <utility>

#include "broker/access/sha256.h"
#include "broker/login/vetting.h"

namespace godwit::login {

class AnswerCache {
 public:
  AnswerCache(Duration lifetime, std::size_t entries_max)
      : lifetime_(lifetime), entries_max_(entries_max) {}

  // The result is null, or valid until the next call.
  [[nodiscard]] const Accepted* find(const access::Digest256& key, Instant now) {
    trim(now);
    const auto found = places_.find(key);
    return found == places_.end() ? nullptr : &found->second->accepted;
  }
  void remember(const access::Digest256& key, Accepted accepted, Instant now) {
    forget(key);
    places_[key] = entries_.insert(entries_.end(), {key, now + lifetime_, std::move(accepted)});
    trim(now);
  }
  void forget(const access::Digest256& key) {
    if (const auto place = places_.extract(key)) {
      entries_.erase(place.mapped());
    }
  }

 private:
  struct Entry {
    access::Digest256 key;
    Instant until;
    Accepted accepted;
  };

  void trim(Instant now) {
    while (entries_.size() > entries_max_ || (!entries_.empty() && entries_.front().until <= now)) {
      forget(entries_.front().key);
    }
  }

  Duration lifetime_;
  std::size_t entries_max_;
  std::list<Entry> entries_;  // The oldest comes first.
  std::map<access::Digest256, std::list<Entry>::iterator> places_;
};

}  // namespace godwit::login
