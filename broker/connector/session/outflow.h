// The Outflow hands the messages of the window to the attempts, and decides what becomes of each:
// it is delivered, filtered, a dead letter, or dropped if it was not queued.
//
// The session owns it. The class is pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <unordered_map>
#include <utility>

#include "broker/connector/port.h"
#include "broker/connector/session/inquiry.h"
#include "broker/connector/session/publisher.h"

namespace godwit::connector {

class Outflow {
 public:
  // With `tries_max`, further refusals in a row need a witness, however clear they are.
  static constexpr std::uint32_t kBelievedMax = 3;
  // Beyond so many bytes of results of `select`, later messages wait.
  static constexpr std::size_t kShapeBytesMax = std::size_t{16} << 20U;

  struct Needs {
    const Definition& definition;
    const Routes& routes;
    const Shaper& shaper;
    Tally& tally;
    const Clock& clock;
    const std::function<std::uint64_t()>& milliseconds_since_1970;
  };
  explicit Outflow(const Needs& needs);
  ~Outflow() { interrupt(); }
  Outflow(const Outflow&) = delete;
  Outflow& operator=(const Outflow&) = delete;

  void add(const mqtt::Publish& publish, std::string_view name, mqtt::QueuePlace place);
  void target_is_up() { up_since_ = std::min(up_since_, needs_.clock.now()); }
  // The attempt has ended. Messages that were not queued are dropped, since they may have arrived.
  void interrupt();
  [[nodiscard]] Window& window() { return window_; }
  // `next` returns null until then, because of the rate or to let the connector's thread breathe.
  [[nodiscard]] Instant next_due() const { return resumes_at_; }
  // `copy_asked` is the time of the last copy of the retained messages.
  void tick(Instant now, Instant copy_asked);

  // These are the functions of Port.
  [[nodiscard]] const Outgoing* next();
  void delivered(const Outgoing& message, bool is_stored = true);
  void left_out(const Outgoing& message);
  void reject(const Outgoing& message, std::string_view why);
  [[nodiscard]] Sequel refused(const Outgoing& message, const Refusal& refusal);
  [[nodiscard]] bool is_rejecting() const { return !rejecting_.empty(); }
  [[nodiscard]] std::uint64_t last_delivered() const { return last_delivered_; }

  // Returns the first message of the queue that waits for the target, or null.
  [[nodiscard]] const Window::Held* first_waiting();
  // Makes dead letters of so many waiting messages, between two attempts. Returns their number.
  std::uint32_t skip(std::uint32_t count);
  // Returns and forgets what the last refusal adds to the fault of its attempt.
  [[nodiscard]] std::string take_remark() { return std::exchange(remark_, {}); }
  [[nodiscard]] bool is_in_doubt() { return inquiry_.is_on(); }

  [[nodiscard]] Publisher& letters() { return letters_; }
  [[nodiscard]] const Publisher& letters() const { return letters_; }
  // Settles the messages whose letters the broker has accepted.
  void follow_letters();

 private:
  using Held = Window::Held;

  [[nodiscard]] bool is_outdated(const Held& held) const;
  [[nodiscard]] bool is_bad_copy(const Held& held);
  void sift(Instant now);
  // Returns false if that has settled the message.
  [[nodiscard]] bool prepare(Held& held, Instant now);
  [[nodiscard]] bool take_turn(Instant now);
  void settle(Held& held, Window::Fate fate);
  void make_letter(Held& held, std::string_view reason, std::string_view why);
  [[nodiscard]] Sequel stop_at(const Held& held);

  const Needs needs_;
  // Changes of retained messages must reach the target before its own come in (retained_copy.h).
  const bool keeps_retained_;
  Window window_;
  Inquiry inquiry_{window_};
  Publisher letters_;
  std::deque<std::uint64_t> rejecting_;  // It has the ticket of each letter in `letters_`.
  // Each copy would bring these retained messages again, and they would end its connection again.
  // It maps the hash of a topic to that of the value.
  std::unordered_map<std::uint64_t, std::uint64_t> bad_retained_;
  Instant copy_asked_;
  std::size_t shape_bytes_ = 0;
  std::uint64_t sifted_ = 0;
  std::uint64_t next_ = 1;
  std::uint64_t last_delivered_ = 0;
  std::uint32_t believed_ = 0;
  Instant up_since_ = kNever;
  Instant allowed_at_;
  Instant resumes_at_ = kNever;
  std::string remark_;
};

}  // namespace godwit::connector
