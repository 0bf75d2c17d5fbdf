#include "tests/bench/load/storm.h"

#include <algorithm>

#include "tests/bench/load/json_line.h"
#include "tests/bench/load/process_cpu.h"
#include "tests/bench/load/standard_input.h"

namespace godwit::bench {
namespace {

constexpr std::uint64_t kStormRetryNs = 1'000'000'000;
constexpr std::uint64_t kStormTurnNs = 2'000'000;
// The clients that are connected already send their CONNECT after so many others have started.
constexpr std::uint32_t kStartsPerTurn = 100;

}  // namespace

Storm::Storm(const Options& options)
    : options_(options), fleet_(options, *this), clients_(options.connections) {
  for (std::uint32_t i = 0; i < options.connections; ++i) {
    clients_[i].connection = &fleet_.add(Role::kIdle, i);
    // A publisher numbers its messages from 0 or 1.
    clients_[i].has.resize(options.expect + 1);
  }
}

void Storm::on_up(Connection& connection) {
  sessions_lost_ += options_.expect > 0 && !connection.session_present ? 1 : 0;
  last_up_ = std::max(last_up_, connection.index);
  overtaken_max_ = std::max(overtaken_max_, last_up_ - connection.index);
  note_if_served(clients_[connection.index]);
}

void Storm::on_publish(Connection& connection, const Publish& publish) {
  Client& client = clients_[connection.index];
  Stamp stamp;
  if (!read_stamp(publish.payload, stamp) || stamp.sequence >= client.has.size()) {
    ++damaged_;
  } else if (client.has[stamp.sequence]) {
    ++repeats_;
  } else {
    client.has[stamp.sequence] = true;
    ++client.received;
    note_if_served(client);
  }
}

void Storm::note_if_served(Client& client) {
  if (!client.is_served && client.received >= options_.expect) {
    client.is_served = true;
    ++served_;
  }
}

void Storm::on_lost(Connection& connection) {
  retries_.push_back({now_ns() + kStormRetryNs, connection.index});
}

std::uint64_t Storm::start_due(std::uint64_t began_ns) {
  const std::uint64_t now = now_ns();
  for (std::uint32_t left = kStartsPerTurn; left > 0; --left) {
    const double due = options_.rate_per_second * static_cast<double>(now - began_ns) / 1e9;
    if (!retries_.empty() && retries_.front().at_ns <= now) {
      const std::uint32_t client = retries_.front().client;
      retries_.pop_front();
      fleet_.start(*clients_[client].connection);
    } else if (started_ < clients_.size() && (options_.rate_per_second == 0 || started_ <= due)) {
      fleet_.start(*clients_[started_++].connection);
    } else {
      return kStormTurnNs;
    }
  }
  return 0;
}

bool Storm::are_all_connected() const {
  return fleet_.counters().connected - fleet_.counters().disconnects == clients_.size();
}

bool Storm::run() {
  const double cpu_before = process_cpu_seconds(options_.broker_pids);
  const std::uint64_t began = now_ns();
  const std::uint64_t deadline = began + static_cast<std::uint64_t>(options_.limit_seconds * 1e9);
  while (served_ < clients_.size() && now_ns() < deadline) {
    fleet_.poll(start_due(began));
    fleet_.flush();
  }
  const double seconds = static_cast<double>(now_ns() - began) / 1e9;
  const double broker_cpu_seconds = process_cpu_seconds(options_.broker_pids) - cpu_before;
  // Served clients of a dead node may still wait at another one. If they hung up there, the node
  // would take them for impatient and refuse those behind them.
  while (!are_all_connected() && now_ns() < deadline) {
    fleet_.poll(start_due(began));
    fleet_.flush();
  }
  const bool is_complete = served_ == clients_.size() && are_all_connected();
  report(seconds, broker_cpu_seconds);
  while (options_.until_input_ends != 0 && now_ns() < deadline && !input_ended()) {
    fleet_.poll(kStormTurnNs);
    fleet_.flush();
  }
  fleet_.stop_all();
  return is_complete;
}

void Storm::report(double seconds, double broker_cpu_seconds) const {
  std::uint64_t missing = 0;
  for (const Client& client : clients_) {
    missing += options_.expect - std::min(options_.expect, client.received);
  }
  JsonLine line;
  line.text("mode", options_.mode_name).count("clients", clients_.size()).count("served", served_);
  line.number("elapsed_s", seconds).number("broker_cpu_s", broker_cpu_seconds);
  line.number("load_cpu_s", own_cpu_seconds());
  line.count("lost", missing).count("repeats", repeats_).count("damaged", damaged_);
  line.count("sessions_lost", sessions_lost_).count("overtaken_max", overtaken_max_);
  line.count("connect_errors", fleet_.counters().connect_errors);
  line.count("connacks_refusing", fleet_.counters().connacks_refusing);
  line.count("disconnects", fleet_.counters().disconnects);
  line.number("connect_p50_us", fleet_.connect_times().percentile_us(0.5));
  line.number("connect_p99_us", fleet_.connect_times().percentile_us(0.99));
  line.print();
}

}  // namespace godwit::bench
