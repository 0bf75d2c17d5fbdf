#include "broker/front/shards/pending_retained.h"

#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {

std::uint64_t PendingRetained::begin(const Write& write) {
  under_way_.emplace(++last_, write);
  if (!write.is_versioned) {
    unversioned_.insert(last_);
  }
  return last_;
}

PendingRetained::Write PendingRetained::end(std::uint64_t number) {
  const auto ended = under_way_.extract(number);
  unversioned_.erase(number);
  waiting_.done_before(empty() ? last_ + 1 : *unversioned_.begin());
  waiting_for_all_.done_before(under_way_.empty() ? last_ + 1 : under_way_.begin()->first);
  return ended.empty() ? Write() : ended.mapped();
}

void PendingRetained::then(std::function<void()> next) {
  if (empty() || planted(Mutant::kConfirmsBeforeKept)) {
    next();
  } else {
    waiting_.add(last_, std::move(next));
  }
}

void PendingRetained::then_all(std::function<void()> next) {
  if (under_way_.empty()) {
    next();
  } else {
    waiting_for_all_.add(last_, std::move(next));
  }
}

}  // namespace godwit::front
