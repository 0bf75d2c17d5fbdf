// An Inquiry tells a bad message from a bad target. While it lasts, one message is out at a time.
//
//   repeating  The suspect is tried until it has used up its tries.
//   seeking    Later messages are tried. The first that passes is the witness.
//   judging    The messages before the witness go in order, until one passes. One that uses up its
//              tries now, and is refused at least once more, is a dead letter. After 1, 2, 4 …
//              letters the witness has to pass again, because an outage may have begun.
//
// If no witness passes, the target is at fault and all messages wait. The witness goes again in its
// place if an earlier message passes after it, so that no older message comes last.
//
// The outflow owns it. The class is pure.
#pragma once

#include <cstdint>
#include <deque>

#include "broker/connector/session/window.h"

namespace godwit::connector {

class Inquiry {
 public:
  // After a dead letter more bad messages are likely, so for this long tries have no pauses.
  static constexpr Duration kHurry = std::chrono::seconds(60);

  enum class Finding : std::uint8_t {
    kGoOn,
    kPause,
    kNothingPasses,  // This needs a pause too.
    kBadMessage,
  };
  struct Trial {
    std::uint16_t tries = 1;
    bool needs_witness = true;
  };

  explicit Inquiry(Window& window) : window_(window) {}

  // Says whether `pick` chooses the next message.
  [[nodiscard]] bool is_on();
  // Returns null while a message is out.
  [[nodiscard]] Window::Held* pick();
  // Says whether the target has this message already, in its proper place.
  [[nodiscard]] bool has_arrived(std::uint64_t ticket) const {
    return phase_ == Phase::kJudging && ticket == witness_ && is_witness_last_;
  }
  [[nodiscard]] bool is_seeking() const { return phase_ == Phase::kSeeking; }
  void hand_out(std::uint64_t ticket) { out_ = ticket; }

  // Returns false for a witness, which stays open.
  bool passed(const Window::Held& message, bool is_stored);
  [[nodiscard]] Finding refused(Window::Held& message, Trial trial, Instant now);
  // The attempt has ended, and what it has shown about the target no longer holds.
  void interrupt();

 private:
  enum class Phase : std::uint8_t { kNone, kRepeating, kSeeking, kJudging };

  void choose_witnesses();

  Window& window_;
  Phase phase_ = Phase::kNone;
  std::uint64_t suspect_ = 0;
  std::uint64_t out_ = 0;
  std::uint64_t witness_ = 0;
  std::uint64_t last_passed_ = 0;  // No higher ticket was delivered.
  bool is_witness_last_ = false;
  std::size_t letters_granted_ = 0;
  std::size_t letters_left_ = 0;
  std::deque<std::uint64_t> candidates_;
  std::size_t rounds_ = 0;
  Instant hurries_until_;
};

}  // namespace godwit::connector
