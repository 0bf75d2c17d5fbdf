// This probe turns the events of UDP and DTLS into metrics. Thread: its I/O thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "base/telemetry/metrics.h"

namespace godwit::net {

enum class DatagramDrop : std::uint8_t {
  kTooLarge,
  kAddress,        // It has a group address or port 0.
  kReceiveBuffer,  // The kernel had no room for it.
  kSendQueue,
  kSendFailed,
  kBadRecord,  // It is no DTLS record, or it is forged or repeated.
  kNoAssociation,
  kHandshakeInput,  // Too much input waits for one handshake.
  kCount,
};

enum class DtlsOutcome : std::uint8_t { kDone, kFailed, kLate, kCrowdedOut, kAbandoned, kCount };

// This is the reason why an association has ended.
enum class DtlsEnd : std::uint8_t {
  kByPeer,
  kFailed,
  kReplaced,
  kCrowdedOut,
  kKeyRemoved,
  kRevoked,
  kCount
};

class DatagramProbe {
 public:
  explicit DatagramProbe(MetricSheet& sheet);

  void received(std::size_t count) { received_->add(static_cast<std::int64_t>(count)); }
  void sent(std::size_t count) { sent_->add(static_cast<std::int64_t>(count)); }
  void dropped(DatagramDrop why, std::uint32_t count = 1) {
    dropped_[static_cast<std::size_t>(why)]->add(count);
  }
  void cookie_sent() { cookies_->increment(); }
  void handshake_began() { unfinished_->increment(); }
  void handshake_ended(DtlsOutcome how) {
    unfinished_->decrement();
    handshakes_[static_cast<std::size_t>(how)]->increment();
  }
  void association_began(bool is_resumed) {
    peers_->increment();
    resumed_->add(is_resumed ? 1 : 0);
  }
  void association_ended(DtlsEnd why) {
    peers_->decrement();
    closed_[static_cast<std::size_t>(why)]->increment();
  }

 private:
  Metric* received_;
  Metric* sent_;
  Metric* cookies_;
  Metric* unfinished_;
  Metric* peers_;
  Metric* resumed_;
  std::array<Metric*, static_cast<std::size_t>(DatagramDrop::kCount)> dropped_;
  std::array<Metric*, static_cast<std::size_t>(DtlsOutcome::kCount)> handshakes_;
  std::array<Metric*, static_cast<std::size_t>(DtlsEnd::kCount)> closed_;
};

}  // namespace godwit::net
