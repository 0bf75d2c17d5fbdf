// The Translator is the inside of a Connection: login, sessions, links and the end.
//
// Proton gets one frame at a time, and its events are handled before the next. Input waits while
// the broker owes the answer to a login, a `detach` or an `end`, so these take effect in order.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "broker/gateway/amqp/connection.h"
#include "broker/gateway/amqp/links/link.h"
#include "broker/gateway/amqp/wire/gate.h"

namespace godwit::amqp {

class Translator {
 public:
  Translator(const Commons& commons, Port& port, Origin origin, Instant now);

  // Does a round's work, with these new bytes of the client.
  void advance(Instant now, ByteView bytes = {});
  void stop(Refusal why);
  void heard(Instant now) { heard_at_ = now; }

  [[nodiscard]] Context& context() { return context_; }
  [[nodiscard]] bool wants_input() const;
  [[nodiscard]] std::size_t memory_bytes() const;
  [[nodiscard]] bool is_finished() const { return state_ == State::kFinished; }

 private:
  enum class State : std::uint8_t { kGreeting, kLoggingIn, kServing, kEnding, kFinished };

  [[nodiscard]] bool waits_for_broker() const;
  void read(ByteView bytes);
  void take(const Frame& frame);
  Verdict handle(pn_event_t* event, const Frame& frame);
  void log_in(Sasl::Claim claim);
  void watch_login();
  void watch_client();
  Verdict open();
  void attach(pn_link_t* link, const Value& performative);
  void advance_links();
  void answer_departures();
  void end(std::optional<Refusal> refusal);
  void finish();

  Engine engine_;
  Context context_;
  Gate gate_;
  std::optional<Sasl> sasl_;
  Keepers keepers_;
  std::optional<Publisher> publisher_;
  std::vector<std::unique_ptr<Link>> links_;
  Bytes input_;
  State state_ = State::kGreeting;
  std::optional<Refusal> refusal_;
  pn_link_t* detached_ = nullptr;  // The client awaits the answer for this link, or this session.
  pn_session_t* ended_ = nullptr;
  std::size_t stranded_links_ = 0;
  const Instant open_by_;
  Instant heard_at_;
  Instant finish_by_ = kNever;
};

}  // namespace godwit::amqp
