// One front on one thread. Core runs its turns as `net` does, without sockets, threads or mail.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/front/front.h"
#include "broker/front/state/pending_connect.h"
#include "tests/model/broker.h"
#include "tests/model/ear.h"

namespace godwit::model {

class Core final : public Broker {
 public:
  Core(const front::FrontSettings& settings, Instant start);
  ~Core() override;

  std::size_t open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) override;
  void push(std::size_t connection, ByteView bytes) override {
    append(connections_[connection].input, bytes);
  }
  void send(std::size_t connection, ByteView bytes) override;
  void lose(std::size_t connection) override;
  void advance_to(Instant now) override;
  void set_policy(const access::Policy& policy) override { front_.set_policy(policy, turn_); }
  [[nodiscard]] Instant now() const override { return turn_.now; }

  [[nodiscard]] std::vector<Heard> take_heard(std::size_t connection) override;
  [[nodiscard]] bool is_closed(std::size_t connection) const override {
    return connections_[connection].closed;
  }
  [[nodiscard]] std::int64_t metric(std::string_view name) const override;

 private:
  struct Connection {
    front::ConnectionIndex index;
    Ear ear;
    bool closed = false;
    Bytes input;  // Not yet taken by the front.
  };
  class Chance final : public Random {
   public:
    std::uint64_t next_u64() override { return next_ += 0x9E3779B97F4A7C15U; }

   private:
    std::uint64_t next_ = 0;
  };
  class NoLog final : public LogSink {
   public:
    void write(LogLevel, std::string_view, std::string_view, bool) override {}
    [[nodiscard]] LogLevel level() const override { return LogLevel::kError; }
  };

  void settle();
  void feed(Connection& connection);
  void flush(Connection& connection);
  bool carry_out_effects();
  [[nodiscard]] Connection& at(front::ConnectionIndex index);

  NoLog log_;
  Chance chance_;
  MetricSheet metrics_;
  front::Turn turn_;
  front::Front front_;
  std::vector<Connection> connections_;
  std::vector<front::ConnectionIndex> dirty_;
  front::Effects effects_;
};

}  // namespace godwit::model
