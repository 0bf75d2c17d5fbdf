#include "tests/bench/load/devices.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "tests/bench/load/filler.h"
#include "tests/bench/load/json_line.h"
#include "tests/bench/load/pace.h"
#include "tests/bench/load/plan.h"
#include "tests/bench/load/process_cpu.h"
#include "tests/bench/load/standard_input.h"

namespace godwit::bench {
namespace {

// A client tries again after one to two times this.
constexpr std::uint32_t kBackOffNs = 1'000'000'000;
// A device publishes in one of so many turns, and pings in the others.
constexpr std::uint64_t kTurnsAPublish = 2;

}  // namespace

Devices::Devices(const Options& options)
    : options_(options),
      fleet_(options, *this),
      random_(std::hash<std::string>()(options.client_id)),
      clients_(options.subscribers + options.connections) {
  for (std::uint32_t i = 0; i < clients_.size(); ++i) {
    clients_[i].connection = i < options.subscribers
                                 ? &fleet_.add(Role::kSubscriber, i)
                                 : &fleet_.add(Role::kIdle, i - options.subscribers);
  }
}

Devices::Client& Devices::client_of(const Connection& connection) {
  return clients_[connection.index + (connection.role == Role::kIdle ? options_.subscribers : 0)];
}

bool Devices::run() {
  began_ns_ = now_ns();
  const std::uint64_t deadline = began_ns_ + to_ns(options_.limit_seconds);
  while (up_ < clients_.size() && now_ns() < deadline) {
    turn(true);
  }
  for (Input input = Input::kLine; input != Input::kEnded && now_ns() < deadline;
       input = read_input()) {
    if (input == Input::kLine) {
      report(false);
    }
    turn(true);
  }
  const std::uint64_t patience = std::min(deadline, now_ns() + to_ns(options_.drain_seconds));
  while ((up_ < clients_.size() || open_ > 0 || count_lost() > 0) && now_ns() < patience) {
    turn(false);
  }
  report(true);
  fleet_.stop_all();
  return now_ns() < deadline;
}

void Devices::turn(bool begins_publishes) {
  const std::uint64_t now = now_ns();
  start_due(now);
  const std::uint64_t step_ns = to_ns(options_.keep_alive_seconds) / clients_.size();
  for (; began_ns_ + turns_ * step_ns <= now; ++turns_) {
    const std::size_t index = turns_ % clients_.size();
    const bool is_due = (turns_ / clients_.size() + index) % kTurnsAPublish == 0;
    take_turn(clients_[index], begins_publishes && is_due && index >= options_.subscribers, now);
  }
  fleet_.flush();
  fleet_.poll(std::min(began_ns_ + turns_ * step_ns - now, kTurnNs));
}

// No device starts before the backends have subscribed.
void Devices::start_due(std::uint64_t now) {
  const std::size_t end =
      subscribed_ < options_.subscribers
          ? options_.subscribers
          : std::min<std::size_t>(clients_.size(), subscribed_ + options_.concurrency);
  for (; started_ < end; ++started_) {
    Connection& connection = *clients_[started_].connection;
    if (connection.role == Role::kSubscriber) {
      connection.starts = static_cast<std::uint32_t>(random_.next());
    }
    fleet_.start(connection);
  }
  while (!retries_.empty() && retries_.begin()->first <= now) {
    Connection& connection = *retries_.extract(retries_.begin()).mapped()->connection;
    connection.starts = static_cast<std::uint32_t>(random_.next());  // As a load balancer chooses.
    fleet_.start(connection);
  }
}

void Devices::take_turn(Client& client, bool publishes, std::uint64_t now) {
  if (client.connection->phase != Phase::kUp) {
    return;
  }
  pings_unanswered_ += std::exchange(client.awaits_pong, false) ? 1 : 0;
  if (publishes && client.published_ns == 0) {
    client.published_ns = now;
    ++open_;
    send(client, false);
  } else {
    client.awaits_pong = true;
    append_empty(client.connection->output, PacketType::kPingreq);
    fleet_.mark_dirty(*client.connection);
  }
}

void Devices::send(Client& client, bool again) {
  Connection& connection = *client.connection;
  const std::string topic = options_.prefix + "/up/" + std::to_string(connection.index);
  std::uint8_t* payload = append_publish(
      connection.output, {.protocol = options_.protocol,
                          .qos = 1,
                          .duplicate = again,
                          .packet_id = static_cast<std::uint16_t>(client.accepted % UINT16_MAX + 1),
                          .topic = topic,
                          .payload_bytes = options_.payload_bytes});
  write_stamp(payload, {connection.index, client.accepted, client.published_ns});
  Filler(connection.index, client.accepted)
      .write({payload + kStampBytes, options_.payload_bytes - kStampBytes});
  fleet_.mark_dirty(connection);
}

std::vector<std::string> Devices::filters_of(const Connection& connection) {
  if (client_of(connection).has_subscribed) {
    if (connection.session_present) {
      return {};
    }
    ++sessions_lost_;
  }
  return connection.role == Role::kIdle
             ? own_filters(options_, connection.index)
             : std::vector{"$share/backends/" + options_.prefix + "/up/#"};
}

void Devices::on_up(Connection& connection) {
  Client& client = client_of(connection);
  ++up_;
  subscribed_ += std::exchange(client.has_subscribed, true) ? 0 : 1;
  if (client.lost_ns != 0) {
    interval_.time_away.add(now_ns() - std::exchange(client.lost_ns, 0));
  }
  if (client.published_ns != 0) {
    send(client, true);
  }
}

void Devices::on_publish(Connection& /*connection*/, const Publish& publish) {
  Stamp stamp;
  if (!read_stamp(publish.payload, stamp) || stamp.stream >= options_.connections ||
      publish.payload.size() != options_.payload_bytes ||
      !Filler(stamp.stream, stamp.sequence).matches(publish.payload.subspan(kStampBytes))) {
    ++damaged_;
  } else if (clients_[options_.subscribers + stamp.stream].arrived.arrived(stamp.sequence) ==
             Arrival::kDuplicate) {
    ++interval_.repeats;
  } else {
    interval_.delivery_time.add(now_ns() - stamp.sent_ns);
  }
}

// After a refusal, the device sends the same message again in its next turn to publish.
void Devices::on_answer(Connection& connection, const Ack& ack) {
  Client& client = client_of(connection);
  if (client.published_ns == 0) {
    ++damaged_;
    return;
  }
  interval_.answer_time.add(now_ns() - std::exchange(client.published_ns, 0));
  --open_;
  if (ack.reason >= 0x80) {
    ++interval_.refused;
  } else {
    ++interval_.accepted;
    ++client.accepted;
  }
}

void Devices::on_pong(Connection& connection) {
  client_of(connection).awaits_pong = false;
  ++interval_.pongs;
}

void Devices::on_lost(Connection& connection) {
  Client& client = client_of(connection);
  const std::uint64_t now = now_ns();
  if (connection.phase == Phase::kUp) {
    --up_;
    cut_off_ += connection.port == options_.port ? 0 : 1;
    client.lost_ns = now;
    client.awaits_pong = false;
  }
  retries_.emplace(now + kBackOffNs + random_.below(kBackOffNs), &client);
}

std::uint64_t Devices::count_lost() const {
  std::uint64_t lost = 0;
  for (const Client& client : clients_) {
    lost += client.arrived.missing(client.accepted);
  }
  return lost;
}

void Devices::report(bool is_last) {
  const Interval last = std::exchange(interval_, {});
  JsonLine line;
  line.text("mode", options_.mode_name).count("away", clients_.size() - up_);
  line.count("accepted", last.accepted).count("not_accepted", last.refused);
  line.count("delivered", last.delivery_time.count()).count("repeats", last.repeats);
  line.count("pongs", last.pongs).count("returned", last.time_away.count());
  line.number("away_max_us", last.time_away.max_us());
  line.number("answer_p50_us", last.answer_time.percentile_us(0.5));
  line.number("answer_p99_us", last.answer_time.percentile_us(0.99));
  line.number("answer_max_us", last.answer_time.max_us());
  line.number("latency_p99_us", last.delivery_time.percentile_us(0.99));
  // These count from the start.
  line.count("cut_off", cut_off_).count("pings_unanswered", pings_unanswered_);
  line.count("sessions_lost", sessions_lost_).count("damaged", damaged_);
  line.count("refused_filters", fleet_.counters().refused_filters);
  line.count("connacks_refusing", fleet_.counters().connacks_refusing);
  if (is_last) {
    line.count("lost", count_lost()).count("unanswered", open_);
  }
  line.print();
}

}  // namespace godwit::bench
