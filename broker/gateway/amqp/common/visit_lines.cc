#include "broker/gateway/amqp/common/visit_lines.h"

#include <utility>

namespace godwit::amqp {

VisitLines::Place::Place(VisitLines& of, VisitErrand errand)
    : lines_(of.lines_),
      line_(lines_.try_emplace(std::move(errand)).first),
      earlier_logins_(line_->second.logins) {
  ++line_->second.places;
}

VisitLines::Place::~Place() {
  if (has_turn_) {
    line_->second.is_taken = false;
  }
  if (--line_->second.places == 0) {
    lines_.erase(line_);
  }
}

std::optional<VisitOutcome> VisitLines::Place::served() const {
  if (line_->second.login_of_outcome <= earlier_logins_) {
    return std::nullopt;
  }
  return line_->second.outcome;
}

bool VisitLines::Place::take_turn() {
  Line& line = line_->second;
  if (line.is_taken && !has_turn_) {
    return false;
  }
  line.is_taken = has_turn_ = true;
  ++line.logins;
  return true;
}

void VisitLines::Place::share(const VisitOutcome& outcome) {
  line_->second.outcome = outcome;
  line_->second.login_of_outcome = line_->second.logins;
}

}  // namespace godwit::amqp
