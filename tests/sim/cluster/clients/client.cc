#include "tests/sim/cluster/clients/client.h"

#include <algorithm>

#include "base/encoding/crc32c.h"
#include "tests/sim/cluster/clients/packet_text.h"
#include "tests/sim/cluster/judge/judge.h"

namespace godwit::cluster_sim {

namespace {

// The library sends the same will on each connection. The will's number replaces this in a CONNECT.
constexpr std::string_view kWillPlace = "######";

client::ClientSettings settings_of(const Line& line, mqtt::ProtocolVersion version) {
  client::ClientSettings settings;
  settings.version = version;
  settings.client_id = line.word(0);
  settings.clean_start = line.has("clean");
  settings.session_expiry_seconds = line.has("clean") || line.has("v3") ? 0 : UINT32_MAX;
  settings.adopts_session = !line.has("clean");  // The first CONNACK may be lost.
  settings.keep_alive_seconds = static_cast<std::uint16_t>(line.number("keep_alive"));
  settings.limits.receive_maximum = static_cast<std::uint16_t>(line.number("window", 256));
  settings.limits.connack_timeout = settings.limits.pingresp_timeout = std::chrono::hours(1);
  if (line.has("guest")) {
    settings.user_name = "guest";
  }
  if (line.has("will")) {
    settings.will = {"will/" + line.word(0), std::string(kWillPlace),
                     static_cast<mqtt::Qos>(line.number("will_qos")), line.has("will_retain"),
                     static_cast<std::uint32_t>(line.number("will_delay"))};
  }
  return settings;
}

}  // namespace

SimClient::SimClient(Line line, History& history, sim::Trace& trace, Outcome& outcome)
    : chance(sim::mix(history.plan.seed) ^ crc32c(as_bytes(line.word(0)))),
      line_(std::move(line)),
      version_(line_.has("v3") ? mqtt::ProtocolVersion::k3_1_1 : mqtt::ProtocolVersion::k5_0),
      history_(history),
      trace_(trace),
      outcome_(outcome),
      client_(settings_of(line_, version_)) {
  client_.watch([this](mqtt::Sender sender, ByteView packet) { watch(sender, packet); });
}

// --- connections ---------------------------------------------------------------------------------

void SimClient::connect(Machine& machine) {
  if (online() && !chance.one_in(3)) {
    formers_.push_back({connection_, socket_, true});
    client_.lost(*this);
  }
  drop();
  Connection* former = std::exchange(connection_, &history_.connections.emplace_back(Connection{
                                                      &line_, machine.place, history_.stamp()}));
  if (former != nullptr) {
    former->next = connection_;
  }
  socket_ = &machine.node->open(chance.below(machine.node->thread_count()), line_.has("memory"));
  socket_->decodes = false;
  socket_->reads_bytes_max = line_.number("socket", SIZE_MAX);
  unread_.clear();
  last_pubrec_ = 0;
  active_at_ = history_.now;
  trace_.say(history_.now, "{} connects to node {}, thread {}", name(), machine.place,
             socket_->thread());
  client_.connect(history_.now);
  std::string bytes(as_text(client_.output()));
  if (line_.has("will")) {
    const Message& will =
        history_.messages.emplace_back(Message{.number = history_.messages.size() + 1,
                                               .topic = "will/" + name(),
                                               .qos = static_cast<int>(line_.number("will_qos")),
                                               .retain = line_.has("will_retain"),
                                               .is_will = true,
                                               .attempts = {{connection_, connection_->opened}}});
    bytes.replace(bytes.find(kWillPlace), kWillPlace.size(), will.payload());
    trace_.say(history_.now, "{} has the will #{}", name(), will.number);
  }
  client_.sent(bytes.size(), history_.now);
  socket_->push_raw(as_bytes(bytes));
}

void SimClient::leave() {
  if (!online()) {
    return drop();
  }
  connection_->said_goodbye = line_.has("v3") || !chance.one_in(4);
  client_.disconnect(connection_->said_goodbye ? mqtt::ReasonCode::kSuccess
                                               : mqtt::ReasonCode::kDisconnectWithWill);
  write();
  formers_.push_back({connection_, socket_});
  end_connection();
}

void SimClient::drop() {
  if (socket_ != nullptr) {
    socket_->cut();
    client_.lost(*this);
  }
}

void SimClient::node_ends(const Machine& machine) {
  formers_.remove_if([&](const Former& one) { return one.connection->place == machine.place; });
  if (socket_ != nullptr && connection_->place == machine.place) {
    if (chance.one_in(2)) {
      read();
    }
    drop();
  }
}

void SimClient::end_connection() {
  trace_.say(history_.now, "{} has no connection", name());
  connection_->ended = history_.stamp();
  if (line_.has("clean") && connection_->accepted != kNever) {
    session_->ended = connection_->ended;
  }
  requests_.clear();
  // A broker that closes a connection reads its last bytes without looking at them. That is how it
  // refuses a publish of 3.x, whose client may leave before it notices.
  const bool may_be_closed =
      connection_->is_closed_by_broker ||
      (line_.has("v3") && !in_flight_.empty() &&
       history_.has(Trouble::kRefusal, {history_.now - kTransit}, bit(connection_->place)));
  for (Message* message : std::exchange(at_most_once_, {})) {
    if (may_be_closed && message->completed > history_.now - kTransit) {
      message->completed = kNever;
    }
  }
  socket_ = nullptr;
  returns_at = history_.now + std::chrono::milliseconds(
                                  chance.below(connection_->is_closed_by_broker ? 1'000 : 200));
}

// P-7, P-9: a former connection gets no message once its client is accepted elsewhere.
void SimClient::listen_to_formers() {
  formers_.remove_if([&](const Former& one) {
    const Bytes bytes = one.socket->take_bytes();
    if (one.connection->fenced() != kNever && one.is_abandoned && !line_.has("socket") &&
        std::ranges::count(frames_of(bytes), mqtt::PacketType::kPublish, &mqtt::Frame::type) > 0) {
      complain("two-owners", "still gets messages on its former connection");
    }
    // Earlier publishes may have delayed the DISCONNECT until the next connection took over.
    if (one.socket->closed && one.socket->was_heard() && one.connection->said_goodbye) {
      one.connection->goodbye_heard = history_.stamp();
    }
    return one.socket->closed;
  });
}

// --- sending -------------------------------------------------------------------------------------

// The judge expects a client to read a message within kTransit, so a pause must be shorter.
bool SimClient::skips_tick() {
  const bool skips = laziness_ > 0 && !chance.one_in(laziness_) && paused_ < kTransit * 2 / 3;
  paused_ = skips ? paused_ + history_.plan.tick : Duration();
  return skips;
}

void SimClient::exchange() {
  listen_to_formers();
  if (socket_ != nullptr && socket_->closed) {
    connection_->socket_closed = std::min(connection_->socket_closed, history_.now);
  }
  if (socket_ == nullptr || skips_tick()) {
    return;
  }
  read();
  if (socket_ != nullptr && socket_->was_heard()) {
    for (auto one = at_most_once_.rbegin();
         one != at_most_once_.rend() && (*one)->completed == kNever; ++one) {
      (*one)->completed = history_.stamp();
    }
  }
  orders_.remove_if([&](Order& order) {
    while (online() && order.left > 0 && order.due <= history_.now) {
      active_at_ = waits() ? active_at_ : history_.now;
      if (!(order.line.verb == "publish" ? publish(order) : change(order.line))) {
        break;
      }
      --order.left;
      order.due += order.line.time("every");
    }
    return order.left == 0;
  });
  client_.tick(history_.now, *this);
  write();
}

bool SimClient::publish(const Order& order) {
  const Line& line = order.line;
  Message message{.number = history_.messages.size() + 1,
                  .topic = line.word(1),
                  .qos = static_cast<int>(line.number("qos")),
                  .retain = line.has("retain") || (line.has("mixed") && order.left % 4 < 2),
                  .filler = line.number("size"),
                  .attempts = {{connection_, history_.stamp()}}};
  message.removes = message.retain && line.has("empty");
  const std::string payload = message.payload();
  client::OutgoingMessage outgoing{.topic = mqtt::TopicName::from_checked(message.topic),
                                   .payload = as_bytes(payload),
                                   .qos = static_cast<mqtt::Qos>(message.qos),
                                   .retain = message.retain};
  if (line.has("expiry") && !line_.has("v3")) {
    message.expires = std::chrono::seconds(line.number("expiry"));
    outgoing.message_expiry_interval = static_cast<std::uint32_t>(line.number("expiry"));
  }
  const auto id = client_.publish(outgoing, history_.now);
  if (id) {
    (*id == mqtt::kNoPacketId ? at_most_once_.emplace_back() : in_flight_[*id]) =
        &history_.messages.emplace_back(std::move(message));
  }
  return id.has_value();
}

bool SimClient::change(const Line& line) {
  const auto filter = mqtt::TopicFilter::from_checked(line.word(1));
  const bool subscribes = line.verb == "subscribe";
  const mqtt::SubscriptionOptions options{.qos = static_cast<mqtt::Qos>(line.number("qos")),
                                          .no_local = line.has("no_local") && !line_.has("v3")};
  const auto id = subscribes ? client_.subscribe(std::array{mqtt::FilterRequest{filter, options}},
                                                 0, history_.now)
                             : client_.unsubscribe(std::array{filter}, history_.now);
  if (id) {
    requests_[*id] =
        &session_->changes.emplace_back(Change{std::string(filter.pattern()),
                                               subscribes ? static_cast<int>(options.qos) : kNoQos,
                                               options.no_local,
                                               {history_.stamp()}});
  }
  return id.has_value();
}

void SimClient::write() {
  if (const ByteView bytes = client_.output(); socket_ != nullptr && !bytes.empty()) {
    socket_->push_raw(bytes);
    client_.sent(bytes.size(), history_.now);
  }
}

// --- receiving -----------------------------------------------------------------------------------

void SimClient::read() {
  if (const Bytes bytes = socket_->take_bytes(); !bytes.empty()) {
    append(unread_, bytes);
    const std::size_t used = client_.receive(unread_, history_.now, *this);
    unread_.erase(unread_.begin(), unread_.begin() + static_cast<std::ptrdiff_t>(used));
  }
  if (socket_ != nullptr && socket_->closed) {
    connection_->is_closed_by_broker = true;
    client_.lost(*this);
  }
}

// The library reports neither a resend nor a PUBREC.
void SimClient::watch(mqtt::Sender sender, ByteView packet) {
  using enum mqtt::PacketType;
  const bool is_own = sender == mqtt::Sender::kClient;
  const mqtt::DecodeContext context{.version = version_, .sender = sender};
  const mqtt::Frame frame = mqtt::next_frame(packet, mqtt::kPacketSizeCeiling).value().value();
  trace_.add(crc32c(packet));
  if (trace_.readable()) {
    trace_.say(history_.now, "{} {} {}", name(), is_own ? "->" : "<-", packet_text(frame, context));
  }
  active_at_ = is_own || frame.type == kPingresp ? active_at_ : history_.now;
  if (is_own && frame.type == kPublish) {
    if (const mqtt::Publish publish = mqtt::decode_publish(frame, context).value(); publish.dup) {
      in_flight_.at(publish.packet_id)->attempts.push_back({connection_, history_.stamp()});
    }
  } else if (!is_own && (frame.type == kPubrec || frame.type == kPubcomp)) {
    const mqtt::PublishAck ack = mqtt::decode_publish_ack(frame, context).value();
    const auto found = in_flight_.find(ack.packet_id);
    if (found == in_flight_.end()) {
      // A second answer could be taken for the answer to the next message with this id.
      complain("wrong-answer",
               fmt::format("was answered once more for id {}", ack.packet_id.value()));
      return;
    }
    if (!mqtt::is_error(ack.reason_code)) {
      found->second->taken = std::min(found->second->taken, history_.stamp());
    }
    const auto number = found->second->number;
    if (frame.type == kPubrec && std::exchange(last_pubrec_, number) > number) {
      complain("wrong-answer", fmt::format("got the PUBREC of #{} after a later one", number));
    }
  }
}

void SimClient::connected(const client::Connected& connected) {
  listen_to_formers();
  connection_->accepted = history_.stamp();
  const bool is_clean = line_.has("clean");
  if (is_clean ? connected.session_present : session_ != nullptr && !connected.session_present) {
    complain("wrong-session",
             is_clean ? "has a session that it never had" : "has lost its session");
  }
  if (is_clean || session_ == nullptr) {
    session_ = &history_.sessions.emplace_back(Session{&line_});
  }
  session_->connections.push_back(connection_);
}

void SimClient::refused(const client::Refusal& refusal) {
  disconnected({.by = client::EndedBy::kServer, .reason = refusal.reason});
}

void SimClient::disconnected(const client::Ending& ending) {
  if (ending.by == client::EndedBy::kServer) {
    connection_->is_closed_by_broker = true;
    connection_->reason = ending.reason;
  } else if (ending.by != client::EndedBy::kNetwork) {
    complain("wrong-answer", fmt::format("has ended its connection: {}", ending.text));
  }
  end_connection();
}

void SimClient::message(const mqtt::Publish& publish) {
  const Message* message = history_.message_with(publish.payload);
  const std::string_view topic = publish.topic.text();
  if (!publish.payload.empty() &&
      (message == nullptr || (message->topic != topic && !topic.starts_with(kLetterTopics)))) {
    return complain("wrong-message",
                    fmt::format("got #{} as nobody has sent it", number_of(publish.payload)));
  }
  session_->arrivals.push_back({message, std::string(topic), history_.stamp(),
                                static_cast<int>(publish.qos), connection_, publish.retain,
                                publish.dup, publish.packet_id.value()});
}

void SimClient::published(mqtt::PacketId id, mqtt::ReasonCode reason) {
  Message& message = *in_flight_.extract(id).mapped();
  // The broker does not know the id of a resent PUBREL whose PUBCOMP was lost (section 4.3.3).
  const bool is_over =
      reason == mqtt::ReasonCode::kPacketIdentifierNotFound && message.taken < connection_->opened;
  if (reason == mqtt::ReasonCode::kQuotaExceeded) {
    message.refused = history_.stamp();
  } else if (mqtt::is_error(reason) && !is_over) {
    complain("wrong-answer",
             fmt::format("was told {} for #{}", mqtt::reason_code_name(reason), message.number));
  } else {
    message.completed = history_.stamp();
    message.taken = std::min(message.taken, message.completed);
  }
}

void SimClient::subscribed(mqtt::PacketId id, ByteView reason_codes) {
  Change& change = *requests_.extract(id).mapped();
  if (std::to_integer<int>(reason_codes[0]) == change.qos) {
    change.period.until = history_.stamp();
  } else if (!history_.has(Trouble::kRules, change.period) ||
             !matches(change.filter, std::string(kSharedTopic))) {
    complain("wrong-answer", "may not subscribe to " + change.filter);
  }
}

void SimClient::unsubscribed(mqtt::PacketId id, ByteView /*reason_codes*/) {
  requests_.extract(id).mapped()->period.until = history_.stamp();
}

}  // namespace godwit::cluster_sim
