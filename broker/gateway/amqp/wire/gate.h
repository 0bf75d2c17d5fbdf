// The Gate cuts a client's bytes into frames, and checks each before Proton sees it.
//
// Proton 0.37 trusts its peer: it recurses into any depth, takes frames before the login, maps a
// channel or handle twice, and fails an assertion on a transfer without an id. One process serves
// all clients, so only frames of the right shape, at the right time, may pass.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "base/bytes.h"
#include "base/time.h"
#include "broker/gateway/amqp/common/refusal.h"
#include "broker/gateway/amqp/wire/value.h"

namespace godwit::amqp {

inline constexpr std::string_view kAmqpHeader("AMQP\0\1\0\0", 8);
inline constexpr std::string_view kSaslHeader("AMQP\3\1\0\0", 8);

// The views are valid as long as the input, and until the gate's next call.
struct Frame {
  std::size_t size = 0;  // The frame takes this much input. 0 means that it is not whole yet.
  ByteView bytes;        // Proton gets these.
  Value performative;    // It is null in a protocol header and in an empty frame.
};

class Gate {
 public:
  // The phase names what has to come next.
  enum class Phase : std::uint8_t { kHeader, kSaslInit, kSaslResponse, kSecondHeader, kOpen, kAny };

  explicit Gate(std::size_t handles_max) : handles_max_(handles_max) {}

  [[nodiscard]] Result<Frame, Refusal> next(ByteView input);
  // Renews the budget of wide dispositions once a second.
  void advance(Instant now);
  void end_sasl() { phase_ = Phase::kSecondHeader; }
  [[nodiscard]] Phase phase() const { return phase_; }
  [[nodiscard]] bool is_in_sasl() const {
    return phase_ == Phase::kSaslInit || phase_ == Phase::kSaslResponse;
  }

 private:
  struct Handle {
    bool client_sends = false;
    bool is_in_message = false;
  };

  struct Session {
    std::uint64_t handle_max = 0;  // The client has announced it.
    std::size_t links = 0;
  };

  Result<Frame, Refusal> next_header(ByteView input);
  Verdict check_body(ByteView body, std::uint16_t channel, Frame& frame);
  Verdict check_phase(Descriptor kind, const Fields& fields);
  Verdict follow(Descriptor kind, std::uint16_t channel, const Fields& fields);
  Verdict follow_attach(std::uint16_t channel, const Fields& fields);
  Verdict follow_transfer(std::uint16_t channel, const Fields& fields);
  Verdict follow_disposition(const Fields& fields);
  ByteView shorten_disposition(std::uint16_t channel, const Fields& fields);

  const std::size_t handles_max_;
  Phase phase_ = Phase::kHeader;
  std::uint64_t channel_max_ = 0;  // The client has announced it.
  std::map<std::uint16_t, Session> channels_;
  std::map<std::pair<std::uint16_t, std::uint64_t>, Handle> handles_;
  std::size_t handles_peak_ = 0;
  std::size_t visits_ = 0;  // Wide dispositions have cost this much since the last renewal.
  Instant renews_at_ = {};
  Bytes rewritten_;
};

}  // namespace godwit::amqp
