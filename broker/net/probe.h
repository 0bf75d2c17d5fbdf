// These probes turn network events into metrics, which docs/operations/metrics.md describes.
//
// Each probe is written by one thread, unless a method says otherwise: IoProbe by its I/O thread,
// ListenerProbe by the service thread, AuthenticationProbe under the pool's lock, HttpProbe by the
// service thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "base/ids.h"
#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/net/layers/transform.h"

namespace godwit::net {

// The reason why a connection was closed before anything was read from it.
enum class RefusalReason : std::uint8_t {
  kLimit,   // `connections_max` is reached.
  kFront,   // The front is over its memory budget or is stopping.
  kSystem,  // The kernel had no room for the connection.
  kCount,
};

// The outcome of a handshake of layers (PROXY, TLS, WebSocket).
enum class HandshakeOutcome : std::uint8_t {
  kDone,
  kFailed,      // The input violates the layer's protocol.
  kLate,        // The handshake timed out.
  kCrowdedOut,  // The handshake was the oldest when there were too many.
  kAbandoned,   // The client hung up while its handshake was queued.
  kCount,
};

// The load that an I/O thread reports to other threads. Each count is correct, but the counts are
// not read at one instant.
struct IoLoad {
  std::int64_t sockets = 0;        // Sockets that the thread holds now.
  std::int64_t sockets_taken = 0;  // Sockets taken from listeners since the start.
  Duration worked{};               // Time not spent waiting, since the start.
};

class IoProbe {
 public:
  IoProbe(MetricSheet& sheet, ThreadIndex thread);

  // Thread: any.
  [[nodiscard]] IoLoad load() const {
    return {.sockets = open_->read(),
            .sockets_taken = taken_->read(),
            .worked = Duration(busy_nanoseconds_->read())};
  }

  void worked(Duration time) { busy_nanoseconds_->add(time.count()); }
  // Counts a socket taken from a listener; it may still be refused.
  void socket_taken() { taken_->increment(); }
  void socket_opened() { open_->increment(); }
  void socket_closed() { open_->decrement(); }
  void connection_refused(RefusalReason why) {
    refused_[static_cast<std::size_t>(why)]->increment();
  }
  void received(std::size_t bytes) { received_bytes_->add(static_cast<std::int64_t>(bytes)); }
  // One system call has sent `bytes`.
  void flushed(std::size_t bytes) {
    flushes_->increment();
    sent_bytes_->add(static_cast<std::int64_t>(bytes));
  }
  void sent_short() { short_sends_->increment(); }
  void mailbox_was_full() { mailbox_full_->increment(); }
  void connection_revoked() { revoked_->increment(); }
  void handshake_ended(HandshakeOutcome how) {
    handshakes_[static_cast<std::size_t>(how)]->increment();
  }
  void handshakes_waiting(std::size_t count) {
    handshakes_waiting_->set(static_cast<std::int64_t>(count));
  }
  // Counts a layer's failure, during or after its handshake.
  void layer_failed(Layer layer) { layer_failures_[static_cast<std::size_t>(layer)]->increment(); }
  void closed_with_unsent_output() { cut_off_->increment(); }

 private:
  Metric* busy_nanoseconds_;
  Metric* taken_;
  Metric* open_;
  Metric* received_bytes_;
  Metric* sent_bytes_;
  Metric* flushes_;
  Metric* short_sends_;
  Metric* mailbox_full_;
  Metric* revoked_;
  Metric* cut_off_;
  Metric* handshakes_waiting_;
  std::array<Metric*, static_cast<std::size_t>(HandshakeOutcome::kCount)> handshakes_{};
  std::array<Metric*, static_cast<std::size_t>(Layer::kCount)> layer_failures_{};
  std::array<Metric*, static_cast<std::size_t>(RefusalReason::kCount)> refused_{};
};

class ListenerProbe {
 public:
  explicit ListenerProbe(MetricSheet& sheet);

  void connection_accepted() { accepted_->increment(); }
  void connection_refused(RefusalReason why) {
    refused_[static_cast<std::size_t>(why)]->increment();
  }
  // accept() has failed for a local reason: no descriptors or no memory.
  void accept_failed() { accept_errors_->increment(); }
  void mailbox_was_full() { mailbox_full_->increment(); }

 private:
  Metric* accepted_;
  Metric* accept_errors_;
  Metric* mailbox_full_;
  std::array<Metric*, static_cast<std::size_t>(RefusalReason::kCount)> refused_{};
};

class AuthenticationProbe {
 public:
  explicit AuthenticationProbe(MetricSheet& sheet);

  void queued(std::size_t waiting) { waiting_->set(static_cast<std::int64_t>(waiting)); }
  void refused_busy() { busy_->increment(); }
  void abandoned() { abandoned_->increment(); }
  void hashed() { hashed_->increment(); }
  void found_in_cache() { cached_->increment(); }

 private:
  Metric* waiting_;
  Metric* busy_;
  Metric* abandoned_;
  Metric* hashed_;
  Metric* cached_;
};

class HttpProbe {
 public:
  explicit HttpProbe(MetricSheet& sheet);

  void answered(unsigned status) { answered_[class_of(status)]->increment(); }
  void connection_opened() { open_->increment(); }
  void connection_closed() { open_->decrement(); }
  void connection_refused() { refused_->increment(); }

 private:
  static constexpr std::size_t class_of(unsigned status) {
    return status < 300 ? 0U : status < 500 ? 1U : 2U;
  }

  Metric* open_;
  Metric* refused_;
  std::array<Metric*, 3> answered_{};
};

}  // namespace godwit::net
