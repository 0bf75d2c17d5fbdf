#include "broker/front/shards/pending_retained.h"

#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {

std::uint64_t PendingRetained::begin(const Write& write) {
  under_way_.emplace(++last_, write);
  return last_;
}

PendingRetained::Write PendingRetained::end(std::uint64_t number) {
  const auto ended = under_way_.extract(number);
  waiting_.done_before(under_way_.empty() ? last_ + 1 : under_way_.begin()->first);
  return ended.empty() ? Write() : ended.mapped();
}

void PendingRetained::then(std::function<void()> next) {
  if (under_way_.empty() || planted(Mutant::kConfirmsBeforeKept)) {
    next();
  } else {
    waiting_.add(last_, std::move(next));
  }
}

}  // namespace godwit::front
