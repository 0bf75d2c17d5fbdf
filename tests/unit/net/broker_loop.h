// BrokerLoop runs I/O threads with real sockets and a real front. The test runs their turns itself,
// so it can stop a thread between two turns. Time stands still unless the test advances it.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/front/front.h"
#include "broker/mqtt/types/types.h"
#include "broker/net/io/io_thread.h"
#include "tests/testkit/connect_spec.h"
#include "tests/testkit/front_world.h"
#include "tests/unit/net/loop_shards.h"
#include "tests/unit/net/loopback.h"

namespace godwit::net::test {

class NullLogSink final : public LogSink {
 public:
  void write(LogLevel, std::string_view, std::string_view, bool) override {}
  [[nodiscard]] LogLevel level() const override { return LogLevel::kOff; }
};

class ManualClock final : public Clock {
 public:
  [[nodiscard]] Instant now() const override {
    return Instant(Duration(now_.fetch_add(by_each_look_.load())));
  }
  void advance(Duration by) { now_ += by.count(); }
  // From now on, every reading of the clock advances it.
  void advance_by_each_look(Duration by) { by_each_look_ = by.count(); }

 private:
  mutable std::atomic<Duration::rep> now_{Duration(std::chrono::hours(1)).count()};
  std::atomic<Duration::rep> by_each_look_{0};
};

// Accepts every client, either at once or when the test says so.
class ScriptedAuthentication final : public AuthenticationService {
 public:
  [[nodiscard]] std::optional<access::AuthenticationResult> request(
      front::Authenticate&& question, AuthenticationReply& later) override;
  void withdraw(front::ConnectionId connection, const AuthenticationReply& later) override;
  void follow(std::optional<std::size_t> /*departures*/) override {}
  void answer_all();
  [[nodiscard]] std::size_t waiting() const { return held_.size(); }
  bool hold = false;

 private:
  std::vector<std::pair<front::ConnectionId, AuthenticationReply*>> held_;
};

// Returns the sum of the rows with that name, for one label value or for all.
[[nodiscard]] std::int64_t metric_of(const MetricSheet& sheet, std::string_view name,
                                     std::string_view label_value = {});

struct LoopOptions {
  std::uint16_t threads = 1;
  session::SessionLimits limits = {};
  front::TurnLimits turn = {};
  std::size_t mailbox_items_max = 1'024;
  std::size_t read_buffer_bytes = std::size_t{256} << 10U;
  HandshakeSettings handshakes = {};
  std::size_t memory_budget_bytes = front::FrontSettings().memory_budget_bytes;
  gateway::GatewaySettings::Make relay = nullptr;
  DtlsLimits dtls = {};
  gateway::GatewaySettings gateways = {};  // The loop adds the HTTP door.
};

class BrokerLoop {
 public:
  static constexpr Duration kCloseGrace = std::chrono::seconds(5);
  static constexpr Duration kDrainDeadline = std::chrono::seconds(8);

  explicit BrokerLoop(const LoopOptions& options = {});

  // A `buffer_bytes` other than 0 sets small socket buffers.
  [[nodiscard]] Peer connect(std::size_t thread = 0, std::unique_ptr<Stream> stream = nullptr,
                             int buffer_bytes = 0);
  // The threads get these connections in turn, from the first on.
  [[nodiscard]] Peer connect_to_door(int buffer_bytes = 0);
  // Runs one turn of each thread that has not ended, in order, or of one thread only.
  void turn();
  void turn(std::size_t thread);
  // Runs turns until the condition is true. Returns false if it never becomes true.
  [[nodiscard]] bool run_until(const std::function<bool()>& condition);

  [[nodiscard]] IoThread& thread(std::size_t index) { return *threads_[index].io; }
  [[nodiscard]] front::Front& front(std::size_t index) { return *threads_[index].front; }
  [[nodiscard]] bool ended(std::size_t thread = 0) const { return threads_[thread].ended; }
  [[nodiscard]] std::int64_t metric(std::string_view name, std::string_view label_value = {}) const;
  [[nodiscard]] std::int64_t sockets() const { return metric("godwit_network_sockets"); }

  ManualClock clock;
  ScriptedAuthentication authentication;

 private:
  struct Thread {
    std::unique_ptr<MetricSheet> metrics;
    std::unique_ptr<front::Front> front;
    std::unique_ptr<IoThread> io;
    bool ended = false;
  };

  NullLogSink sink_;
  Log log_{sink_};
  testkit::CountingRandom random_;
  LoopShards shards_;
  std::vector<Thread> threads_;
  std::size_t door_connections_ = 0;
};

// A LoopClient is an MQTT client on one of the loop's connections. It runs turns while it waits.
class LoopClient {
 public:
  LoopClient(BrokerLoop& loop, Peer peer) : loop_(&loop), peer_(std::move(peer)) {}
  // Connects and reads the CONNACK.
  LoopClient(BrokerLoop& loop, std::string_view client_id, std::size_t thread = 0,
             const testkit::ConnectSpec& spec = {});

  // Sends all bytes, and runs turns while the socket is full.
  void send(ByteView bytes);
  void subscribe(std::string_view filter, mqtt::Qos qos = mqtt::Qos::kAtMostOnce);
  void publish(std::string_view topic, std::string_view payload);
  // Waits for the next whole packet. Returns no bytes if the connection has ended.
  [[nodiscard]] Bytes next_packet();
  // The next packet has to be of this type.
  Bytes expect(mqtt::PacketType type);
  // The next packet has to be a PUBLISH (of MQTT 5 without properties); returns its payload.
  [[nodiscard]] std::string expect_publish();
  // Returns true if the connection was closed cleanly, and not by a reset.
  [[nodiscard]] bool closed_by_broker();
  // Returns whether any received bytes are still unread.
  [[nodiscard]] bool has_received();

  [[nodiscard]] Peer& peer() { return peer_; }

 private:
  BrokerLoop* loop_;
  Peer peer_;
  Bytes received_;
  std::size_t seen_ = 0;  // Bytes of `received_` that were read as packets.
};

// These functions build MQTT 5 packets.
[[nodiscard]] Bytes subscribe_bytes(std::string_view filter,
                                    mqtt::Qos qos = mqtt::Qos::kAtMostOnce);
[[nodiscard]] Bytes publish_bytes(std::string_view topic, std::string_view payload,
                                  mqtt::Qos qos = mqtt::Qos::kAtMostOnce,
                                  std::uint16_t packet_id = 0);

}  // namespace godwit::net::test
