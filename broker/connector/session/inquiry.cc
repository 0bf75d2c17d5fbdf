#include "broker/connector/session/inquiry.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace godwit::connector {

bool Inquiry::is_on() {
  if (phase_ != Phase::kNone && !window_.is_open(phase_ == Phase::kJudging ? witness_ : suspect_)) {
    phase_ = Phase::kNone;
  }
  return phase_ != Phase::kNone;
}

Window::Held* Inquiry::pick() {
  if (out_ != 0 && window_.is_open(out_)) {
    return nullptr;
  }
  if (phase_ == Phase::kSeeking) {
    std::erase_if(candidates_, [&](std::uint64_t ticket) { return !window_.is_open(ticket); });
    if (!candidates_.empty()) {
      return &window_.at(candidates_.front());
    }
    phase_ = Phase::kRepeating;
  }
  return window_.open_from(0);
}

bool Inquiry::passed(const Window::Held& message, bool is_stored) {
  out_ = 0;
  if (phase_ == Phase::kSeeking) {
    phase_ = Phase::kJudging;
    letters_granted_ = witness_ == message.view.ticket ? 2 * letters_granted_ : 1;
    letters_left_ = letters_granted_;
    witness_ = message.view.ticket;
    is_witness_last_ = is_stored;
    return false;
  }
  is_witness_last_ = false;
  if (message.view.needs_answer) {
    last_passed_ = std::max(last_passed_, message.view.ticket);
  }
  if (message.view.ticket == suspect_ || phase_ == Phase::kJudging) {
    phase_ = Phase::kNone;  // It was an outage, or the run of bad messages has ended.
    witness_ = 0;
  }
  return true;
}

Inquiry::Finding Inquiry::refused(Window::Held& message, Trial trial, Instant now) {
  out_ = 0;
  const std::uint64_t ticket = message.view.ticket;
  if (phase_ == Phase::kSeeking) {
    std::erase(candidates_, ticket);
    witness_ = ticket == witness_ ? 0 : witness_;
    return candidates_.empty() ? Finding::kNothingPasses : Finding::kGoOn;
  }
  const bool is_judged = phase_ == Phase::kJudging && ticket < witness_ && letters_left_ > 0;
  if (!is_judged) {
    phase_ = Phase::kRepeating;
    rounds_ = std::exchange(suspect_, ticket) == ticket ? rounds_ : 0;
  }
  if (message.refusals < trial.tries) {
    ++message.refusals;
  }
  if (message.refusals < trial.tries) {
    return is_judged || now < hurries_until_ ? Finding::kGoOn : Finding::kPause;
  }
  if (is_judged || ticket < last_passed_ || !trial.needs_witness) {
    hurries_until_ = now + kHurry;
    letters_left_ -= is_judged ? 1 : 0;
    return Finding::kBadMessage;
  }
  choose_witnesses();
  if (candidates_.empty()) {
    return Finding::kPause;
  }
  phase_ = Phase::kSeeking;
  return Finding::kGoOn;
}

// The distances double, so that a few tries get past a long run of bad messages. Each round begins
// one further on, and all end with the newest message.
void Inquiry::choose_witnesses() {
  std::vector<std::uint64_t> later;
  for (const Window::Held* one = window_.open_from(suspect_ + 1); one != nullptr;
       one = window_.open_from(one->view.ticket + 1)) {
    if (one->is_queued() && one->view.needs_answer) {
      later.push_back(one->view.ticket);
    }
  }
  candidates_.clear();
  if (later.empty()) {
    return;
  }
  if (witness_ > suspect_ && window_.is_open(witness_)) {
    candidates_.push_back(witness_);
  }
  const std::size_t start = rounds_++ % later.size();
  for (std::size_t step = 1; start + step < later.size(); step *= 2) {
    candidates_.push_back(later[start + step - 1]);
  }
  candidates_.push_back(later.back());
}

void Inquiry::interrupt() {
  out_ = 0;
  phase_ = phase_ == Phase::kNone ? Phase::kNone : Phase::kRepeating;
}

}  // namespace godwit::connector
