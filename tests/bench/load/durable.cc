#include "tests/bench/load/durable.h"

#include <algorithm>
#include <cstdio>

#include "tests/bench/load/filler.h"
#include "tests/bench/load/json_line.h"
#include "tests/bench/load/pace.h"
#include "tests/bench/load/process_cpu.h"
#include "tests/bench/load/standard_input.h"

namespace godwit::bench {
namespace {

std::uint16_t short_of(std::uint32_t index) { return static_cast<std::uint16_t>(index); }

}  // namespace

Durable::Durable(const Options& options)
    : options_(options),
      journal_(options.journal_file),
      clients_(options),
      plan_(options, unused_),
      fleet_(options, *this),
      draining_(options.mode == Mode::kDrain),
      listeners_(draining_ ? options.subscribers : options.online),
      window_(draining_ ? 1 : options.window) {
  for (const Record& record : journal_.read()) {
    clients_.apply(record, 0);
  }
  before_ = clients_.findings();
  for (std::uint32_t i = 0; i < options.subscribers; ++i) {
    if (i < listeners_ || !clients_.is_subscribed(i)) {
      fleet_.add(Role::kSubscriber, i);
    }
  }
  for (std::uint32_t i = 0; i < options.publishers; ++i) {
    Publisher& publisher = publishers_.emplace_back();
    publisher.connection = &fleet_.add(Role::kPublisher, i);
    // Without a count, the time limit ends the run.
    const std::uint64_t each = options.count / options.publishers;
    const std::uint64_t rest = options.count % options.publishers;
    publisher.left = draining_ ? 1 : options.count == 0 ? ~std::uint64_t{0} : each + (i < rest);
  }
}

bool Durable::run() {
  if (!journal_.problem().empty()) {
    std::fprintf(stderr, "godwit_load: %s\n", journal_.problem().c_str());
    return false;
  }
  deadline_ns_ = now_ns() + to_ns(options_.limit_seconds);
  begin_ = sample();
  if (!connect()) {
    end_ = sample();
    report(End::kSilence);
    return false;
  }
  // Fetching begins with the connection, but publishing begins only now.
  begin_ = draining_ ? begin_ : sample();
  JsonLine().text("mode", options_.mode_name).flag("measuring", true).print();
  const End end = serve();
  if (end != End::kDeath) {
    settle();
  }
  report(end);
  return true;
}

// ---- Connections

bool Durable::connect() {
  if (!fleet_.start_all(deadline_ns_)) {
    return false;
  }
  // A subscriber is not offline until the broker has received its DISCONNECT.
  const std::uint64_t quiet = now_ns() + kTurnNs;
  while (listeners_ < options_.subscribers && now_ns() < quiet) {
    fleet_.poll(kTurnNs);
  }
  for (std::uint32_t i = 0; i < options_.publishers; ++i) {
    repeat_open(i);
  }
  return true;
}

std::vector<std::string> Durable::filters_of(const Connection& connection) {
  Record record;
  record.event = connection.role == Role::kPublisher ? Event::kPublisherUp : Event::kSubscriberUp;
  record.client = short_of(connection.index);
  record.present = connection.session_present;
  note(record);
  if (connection.role == Role::kPublisher || clients_.is_subscribed(connection.index)) {
    return {};
  }
  return plan_.filters_of(connection.index);
}

void Durable::on_up(Connection& connection) {
  if (connection.role == Role::kPublisher) {
    return;
  }
  if (!clients_.is_subscribed(connection.index)) {
    Record record;
    record.event = Event::kSubscribed;
    record.client = short_of(connection.index);
    note(record);
  }
  if (connection.index >= listeners_) {
    fleet_.stop(connection);
  }
}

// MQTT-4.4.0-1: resends with the original packet ids and order, before anything new.
void Durable::repeat_open(std::uint32_t index) {
  for (const OpenPublishes::Publish& publish : clients_.open(index).in_order()) {
    if (publish.ended) {
      continue;
    }
    if (publish.received) {
      append_ack(publishers_[index].connection->output, PacketType::kPubrel, publish.packet_id);
      fleet_.mark_dirty(*publishers_[index].connection);
      continue;
    }
    Record record;
    record.event = Event::kRepeated;
    record.client = short_of(index);
    record.sequence = publish.sequence;
    note(record);
    send(index, publish, true);
  }
}

void Durable::on_lost(Connection& connection) {
  if (connection.phase == Phase::kUp) {
    ++(connection.role == Role::kPublisher ? lost_publishers_ : lost_subscribers_);
  }
}

bool Durable::is_broker_dead() const {
  return lost_publishers_ == options_.publishers && lost_subscribers_ == listeners_;
}

// ---- The loop

Durable::End Durable::serve() {
  bool completed = false;
  for (;;) {
    const bool more = publish_some(now_ns());
    write_and_flush();
    fleet_.poll(more ? 0 : kTurnNs);
    const std::uint64_t now = now_ns();
    if (is_broker_dead()) {
      return End::kDeath;
    }
    const std::uint64_t heard = std::max(begin_.time_ns, fleet_.transport().read_time_ns());
    const std::uint64_t silence = now > heard ? now - heard : 0;
    if (!completed && is_complete(now)) {
      completed = true;
      end_ = sample();
    }
    if (completed && silence > kQuietNs) {
      return End::kComplete;
    }
    if (silence > to_ns(options_.drain_seconds) || now > deadline_ns_) {
      end_ = completed ? end_ : sample();
      return End::kSilence;
    }
  }
}

bool Durable::publish_some(std::uint64_t now) {
  if (all_published(now)) {
    return false;
  }
  const double due = options_.rate_per_second * static_cast<double>(now - begin_.time_ns) / 1e9;
  const auto is_due = [&] {
    return options_.rate_per_second == 0 || static_cast<double>(begun_) < due;
  };
  bool more = false;
  // A different publisher begins each turn, so that all get the same share.
  next_publisher_ = next_publisher_ + 1 < options_.publishers ? next_publisher_ + 1 : 0;
  for (std::uint32_t i = 0; i < options_.publishers; ++i) {
    const std::uint32_t index = (next_publisher_ + i) % options_.publishers;
    Publisher& publisher = publishers_[index];
    const Connection& connection = *publisher.connection;
    OpenPublishes& open = clients_.open(index);
    const std::uint32_t window = std::min<std::uint32_t>(window_, connection.receive_maximum);
    while (publisher.left > 0 && open.size() < window && connection.phase == Phase::kUp &&
           !connection.blocked && is_due()) {
      if (connection.output.size() >= kGatheredBytesMax) {
        more = true;
        break;
      }
      Record record;
      record.event = Event::kPublished;
      record.client = short_of(index);
      record.sequence = clients_.account().published(index);
      record.packet_id = open.next_id();
      note(record, now);
      send(index, open.in_order().back(), false);
      --publisher.left;
      ++begun_;
    }
  }
  return more;
}

void Durable::send(std::uint32_t index, const OpenPublishes::Publish& publish, bool again) {
  Connection& connection = *publishers_[index].connection;
  PublishFields fields;
  fields.protocol = options_.protocol;
  fields.qos = qos_of(index);
  fields.duplicate = again;
  fields.packet_id = publish.packet_id;
  fields.topic = plan_.topic_of(index);
  fields.payload_bytes = options_.payload_bytes;
  std::uint8_t* payload = append_publish(connection.output, fields);
  // The stamp has no time, so that a resent message has exactly the same bytes.
  write_stamp(payload, {index, publish.sequence, 0});
  Filler(index, publish.sequence)
      .write({payload + kStampBytes, options_.payload_bytes - kStampBytes});
  fleet_.mark_dirty(connection);
}

void Durable::write_and_flush() {
  journal_.write();
  fleet_.flush();
  for (std::uint32_t i = 0; i < options_.publishers; ++i) {
    const Connection& connection = *publishers_[i].connection;
    if (connection.phase == Phase::kUp && connection.everything_sent()) {
      publishers_[i].handed_over = clients_.account().published(i);
    }
  }
}

bool Durable::all_published(std::uint64_t now) const {
  const bool told = options_.until_input_ends != 0 && input_ended();
  if (draining_ && options_.until_input_ends != 0 && !told) {
    return false;  // A run that may still be hit by a fault must not disconnect.
  }
  if (!draining_ && options_.count == 0) {
    return told || now - begin_.time_ns >= to_ns(options_.seconds);
  }
  return std::all_of(publishers_.begin(), publishers_.end(),
                     [](const Publisher& publisher) { return publisher.left == 0; });
}

bool Durable::is_complete(std::uint64_t now) {
  return all_published(now) && open_publishes(false) == 0 && owed(0, listeners_) == 0 &&
         !clients_.await_releases(listeners_);
}

void Durable::settle() {
  for (std::uint32_t i = 0; i < listeners_; ++i) {
    Record record;
    record.event = Event::kSettled;
    record.client = short_of(i);
    note(record);
  }
  journal_.write();
  fleet_.stop_all();
}

// ---- Records

void Durable::note(const Record& record, std::uint64_t now_ns) {
  journal_.add(record);
  clients_.apply(record, now_ns);
}

std::uint8_t Durable::qos_of(std::uint32_t publisher) const {
  const bool lower = options_.mixed_qos != 0 && publisher % 2 == 1;
  return static_cast<std::uint8_t>(lower ? 1 : options_.qos);
}

}  // namespace godwit::bench
