#include "tests/sim/cluster/features/connector.h"

#include <chrono>
#include <stdexcept>
#include <utility>
#include <vector>

#include "broker/connector/session/session.h"
#include "broker/mqtt/text/connector_names.h"
#include "tests/sim/cluster/features/client_wire.h"

namespace godwit::cluster_sim {
namespace {

constexpr std::string_view kSimConnectorName = "sim";
constexpr Duration kConnectorOpenMax = std::chrono::seconds(30);  // As in runner::Link.

}  // namespace

// A Link holds all that ends with a connection.
struct SimConnector::Link {
  Link(SimConnector& owner, testkit::TestClient& socket, const connector::Definition& definition,
       bool takes)
      : clock(owner.now_),
        opened(owner.now_),
        session(
            connector::Session::Needs{.definition = definition,
                                      .takes = takes,
                                      .tally = tally,
                                      .clock = clock,
                                      .milliseconds_since_1970 = [this] { return milliseconds(); },
                                      .random = owner.chance_.next_u64()}),
        wire(socket, session.client(), session) {
    session.client().watch(owner.watcher);
    session.client().connect(opened);
  }

  [[nodiscard]] std::uint64_t milliseconds() const {
    return static_cast<std::uint64_t>(clock.now().time_since_epoch() /
                                      std::chrono::milliseconds(1));
  }
  [[nodiscard]] bool is_over() const {
    return !session.ending().empty() ||
           (!session.is_subscribed() && clock.now() >= opened + kConnectorOpenMax);
  }

  testkit::FollowingClock clock;
  Instant opened;
  connector::Tally tally;
  connector::Session session;
  ClientWire wire;
  std::vector<const connector::Outgoing*> batch;  // The target owes the answer for these.
  std::uint64_t steps_left = 0;     // Then that answer comes, or the pause after a failure ends.
  std::uint64_t last_sequence = 0;  // It counts within one attempt.
  Instant letters_due = Instant::min();
};

SimConnector::SimConnector(std::string filter, bool queues_qos0, mqtt::Part part,
                           std::uint64_t seed)
    : SimConnector({.name = std::string(kSimConnectorName),
                    .out = {std::move(filter)},
                    .queue_qos0 = queues_qos0,
                    .part = part,
                    .part_suffix = part.index == 0 ? "" : "." + std::to_string(part.index)},
                   seed) {}

SimConnector::SimConnector(connector::Definition definition, std::uint64_t seed)
    : chance_(seed + definition.part.index), definition_(std::move(definition)) {
  definition_.in_flight_max = static_cast<std::uint16_t>(4 + chance_.below(29));
  letters_.name = mqtt::kDeadLetterSession.substr(mqtt::kConnectorPrefix.size());
  letters_.out.push_back(std::string(mqtt::kDeadPrefix) + "#");
}

SimConnector::~SimConnector() = default;

bool SimConnector::is_subscribed() const { return connected() && link_->session.is_subscribed(); }

bool SimConnector::idle() const {
  return is_subscribed() && link_->steps_left == 0 && !link_->session.out().is_rejecting();
}

// --- the connections -----------------------------------------------------------------------------

void SimConnector::start(testkit::FrontWorld& node) {
  hang_up();
  node_ = &node;
  now_ = node.now();
  link_ = open(definition_, true);
}

std::unique_ptr<SimConnector::Link> SimConnector::open(const connector::Definition& definition,
                                                       bool takes) {
  try {
    testkit::TestClient& socket =
        node_->open(chance_.below(node_->thread_count()), false, front::PeerKind::kConnector);
    return std::make_unique<Link>(*this, socket, definition, takes);
  } catch (const std::runtime_error&) {
    return nullptr;  // The node is stopping.
  }
}

void SimConnector::hang_up() {
  for (Link* one : {link_.get(), letter_link_.get()}) {
    if (one != nullptr) {
      one->wire.cut();
    }
  }
  process_ended();
}

void SimConnector::process_ended() {
  link_.reset();
  letter_link_.reset();
  node_ = nullptr;
}

bool SimConnector::exchange() {
  if (!connected()) {
    return false;
  }
  now_ = node_->now();
  bool happened = link_->wire.read(now_);
  if (link_->is_over()) {
    hang_up();
    return true;
  }
  happened = (is_subscribed() && carry()) || happened;
  happened = (link_->session.needs_letter_queue() && set_up_letters()) || happened;
  link_->session.tick();
  return link_->wire.write(now_) || happened;
}

bool SimConnector::set_up_letters() {
  if (!letter_link_ && now_ >= link_->letters_due) {
    link_->letters_due = now_ + std::chrono::seconds(1);
    letter_link_ = open(letters_, false);
  }
  if (!letter_link_) {
    return false;
  }
  const bool has_read = letter_link_->wire.read(now_);
  if (letter_link_->is_over()) {
    letter_link_->wire.cut();
  } else if (letter_link_->session.is_subscribed()) {
    link_->session.letter_queue_exists();
    letter_link_->session.client().disconnect();
    letter_link_->wire.write(now_);
  } else {
    return letter_link_->wire.write(now_) || has_read;
  }
  letter_link_.reset();
  return true;
}

// --- the target ----------------------------------------------------------------------------------

bool SimConnector::carry() {
  Link& its = *link_;
  if (life_.empty()) {
    life_ = its.session.life();
  } else if (life_ != its.session.life()) {
    complain("has lost its session, or the name of its queue");
  }
  const bool is_due = its.steps_left > 0 && --its.steps_left == 0;
  if (is_due && !its.batch.empty()) {
    answer_batch();
  }
  if (its.steps_left > 0) {
    return is_due;
  }
  its.session.target_is_up();
  while (const connector::Outgoing* message = its.session.out().next()) {
    check_message(*message);
    its.batch.push_back(message);
  }
  its.steps_left = its.batch.empty() ? 0 : 1 + chance_.below(4);
  return is_due || !its.batch.empty();
}

void SimConnector::answer_batch() {
  Link& its = *link_;
  bool stores = target_ != Target::kRejects;
  for (const connector::Outgoing* message : its.batch) {
    stores = stores && (target_ == Target::kAccepts || chance_.one_in(4));
    if (stores) {
      stored_.emplace(as_text(message->publish.payload));
    }
    if (target_ == Target::kAccepts) {
      its.session.out().delivered(*message);
    } else if (target_ == Target::kRejects) {
      its.session.out().reject(*message, "the target does not want it");
    }
  }
  its.batch.clear();
  if (target_ == Target::kFails) {
    its.session.attempt_has_ended();
    its.last_sequence = 0;
    its.steps_left = 10 + chance_.below(30);
  }
}

void SimConnector::check_message(const connector::Outgoing& message) {
  const std::string id(message.id);
  const std::string payload(as_text(message.publish.payload));
  if (!definition_.part.takes(message.publish.topic.text())) {
    complain("gets " + payload.substr(0, 20) + " in a part that does not have its topic");
  }
  const std::string& known = payload_of_id_.try_emplace(id, payload).first->second;
  if (known != payload) {
    complain("has the id " + id + " for " + known.substr(0, 20) + " and " + payload.substr(0, 20));
  }
  if (message.sequence == 0) {
    return definition_.queue_qos0 ? complain("gets " + payload.substr(0, 20) + " past its queue")
                                  : void();
  }
  const std::string& first = id_of_sequence_.try_emplace(message.sequence, id).first->second;
  if (first != id) {
    complain("repeats the message " + first + " as " + id);
  }
  const std::uint64_t last = std::exchange(link_->last_sequence, message.sequence);
  if (message.sequence <= last) {
    complain("gives " + id + " after the sequence " + std::to_string(last));
  }
}

void SimConnector::complain(const std::string& text) {
  if (complaint_.empty()) {
    complaint_ = "the connector " + text;
  }
}

}  // namespace godwit::cluster_sim
