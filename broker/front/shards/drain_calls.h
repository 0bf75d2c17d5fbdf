// DrainCalls answers the calls of a drain (P-26), which say that this front has taken all earlier
// mail. Other fronts get a call behind that mail. The first runs the shards and gets it directly,
// so it waits until each other front has written to it.
//
// Thread: the front's. Pure.
#pragma once

#include <algorithm>
#include <vector>

#include "broker/front/delivery/mailroom.h"
#include "broker/front/shards/shard_link.h"

namespace godwit::front {

class DrainCalls {
 public:
  DrainCalls(const FrontSettings& settings, ShardLink& link, Mailroom& mailroom)
      : self_(settings.self), link_(link), mailroom_(mailroom), called_(settings.thread_count) {}

  void take(std::uint64_t call) {
    mailroom_.control(ThreadIndex(0), DrainCalled{self_, call});
    if (self_ != ThreadIndex(0)) {
      answer(call);
    }
  }
  void hear(const DrainCalled& mail) {
    const std::uint64_t before = std::ranges::min(called_);
    called_.at(mail.from.value()) = mail.call;
    if (const std::uint64_t all = std::ranges::min(called_); all > before) {
      answer(all);
    }
  }

 private:
  void answer(std::uint64_t call) { link_.mail().routes_heard.push_back({self_, NodeId(), call}); }

  const ThreadIndex self_;
  ShardLink& link_;
  Mailroom& mailroom_;
  std::vector<std::uint64_t> called_;  // The last call of each front.
};

}  // namespace godwit::front
