// Runs a steady fleet until standard input ends. Devices with persistent sessions stay connected,
// keep their connections alive, and publish telemetry at QoS 1 to a shared group of backends. A
// client that loses its connection returns at any of --ports, and repeats its open publish.
//
// A line of JSON is printed when all are connected, for each line of input, and at the end.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tests/bench/load/fleet.h"
#include "tests/bench/load/random.h"
#include "tests/bench/load/sequence_check.h"

namespace godwit::bench {

class Devices final : public FleetListener {
 public:
  explicit Devices(const Options& options);

  // Returns false if the time limit has ended the run.
  bool run();

 private:
  struct Client {
    Connection* connection = nullptr;
    bool has_subscribed = false;
    bool awaits_pong = false;
    std::uint32_t accepted = 0;      // This is also the number of the open publish.
    std::uint64_t published_ns = 0;  // It is 0 while no publish is open.
    std::uint64_t lost_ns = 0;       // It is 0 unless the client is on its way back.
    SequenceCheck arrived;
  };
  // A report tells these, and begins them anew.
  struct Interval {
    std::uint64_t accepted = 0;
    std::uint64_t refused = 0;
    std::uint64_t repeats = 0;
    std::uint64_t pongs = 0;
    Histogram answer_time;
    Histogram delivery_time;
    Histogram time_away;
  };

  std::vector<std::string> filters_of(const Connection& connection) override;
  void on_up(Connection& connection) override;
  void on_publish(Connection& connection, const Publish& publish) override;
  void on_answer(Connection& connection, const Ack& ack) override;
  void on_pong(Connection& connection) override;
  void on_lost(Connection& connection) override;

  Client& client_of(const Connection& connection);
  void turn(bool begins_publishes);
  void start_due(std::uint64_t now);
  void take_turn(Client& client, bool publishes, std::uint64_t now);
  void send(Client& client, bool again);
  [[nodiscard]] std::uint64_t count_lost() const;
  void report(bool is_last);

  const Options& options_;
  Fleet fleet_;
  Random random_;
  std::vector<Client> clients_;  // The backends come first.
  std::multimap<std::uint64_t, Client*> retries_;
  std::uint64_t began_ns_ = 0;
  std::uint64_t turns_ = 0;  // Each client has one turn in each Keep Alive.
  std::size_t started_ = 0;
  std::size_t subscribed_ = 0;
  std::size_t up_ = 0;
  std::uint64_t open_ = 0;
  std::uint64_t cut_off_ = 0;  // So many connections broke at other ports than --port.
  std::uint64_t pings_unanswered_ = 0;
  std::uint64_t sessions_lost_ = 0;
  std::uint64_t damaged_ = 0;
  Interval interval_;
};

}  // namespace godwit::bench
