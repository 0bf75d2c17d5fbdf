#include "tests/checker/recovery.h"

namespace godwit::checker {
namespace {

// During this time clients catch up on their backlog, so the rate is higher than usual.
constexpr std::uint64_t kCatchingUp = 2 * kSecond;

}  // namespace

void Recovery::see(const Event& event) {
  switch (event.what) {
    case What::kConnecting:
    case What::kConnected:
    case What::kGoodbye:
    case What::kClosed:
      see_connection(event);
      break;
    case What::kAnswered:
      see_answer(event.at_ns);
      break;
    case What::kHurry:
    case What::kFault:
    case What::kFinish:
      end_calm(event.at_ns);
      is_healing_ = false;
      break;
    case What::kHealed:
      is_healing_ = true;
      all_in_ns_ = 0;
      as_usual_ns_ = 0;
      awaited_.clear();
      for (const auto& [number, client] : clients_) {
        if (client.place == Place::kOutside) {
          awaited_.insert(number);
        }
      }
      break;
    default:
      break;
  }
  while (!answers_.empty() && answers_.front() + kSecond < event.at_ns) {
    answers_.pop_front();
  }
  if (is_healing_) {
    look(event.at_ns);
  }
}

// Only a client that tries to connect is outside; others stay offline as long as they like.
void Recovery::see_connection(const Event& event) {
  Client& client = clients_[event.client];
  if (event.what == What::kConnecting) {
    client = {Place::kOutside, event.connection};
  } else if (event.connection != client.connection) {
    return;  // The client has left that connection for another.
  } else if (event.what == What::kConnected && event.reason == 0) {
    client.place = Place::kInside;
    awaited_.erase(event.client);
  } else if (event.what != What::kConnected && client.place == Place::kInside) {
    client.place = Place::kAway;
  }
}

void Recovery::see_answer(std::uint64_t now) {
  answers_.push_back(now);
  const bool is_first = calm_ns_ == 0 && calm_since_ns_ == 0 && !is_healing_;
  calm_since_ns_ = is_first ? now : calm_since_ns_;
  calm_answers_ += calm_since_ns_ > 0 && now >= calm_since_ns_ ? 1 : 0;
}

void Recovery::look(std::uint64_t now) {
  if (all_in_ns_ == 0 && awaited_.empty()) {
    all_in_ns_ = now;
  }
  // The rate has recovered when the last second has nine tenths of the usual answers.
  if (as_usual_ns_ == 0 && 10 * answers_.size() * calm_ns_ >= 9 * calm_answers_ * kSecond) {
    as_usual_ns_ = now;
  }
  if (is_complete()) {
    is_healing_ = false;
    calm_since_ns_ = now + kCatchingUp;
  }
}

void Recovery::end_calm(std::uint64_t now) {
  calm_ns_ += calm_since_ns_ > 0 && now > calm_since_ns_ ? now - calm_since_ns_ : 0;
  calm_since_ns_ = 0;
}

}  // namespace godwit::checker
