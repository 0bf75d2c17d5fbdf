#include "tests/sim/node/client.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <string_view>
#include <utility>

#include "base/encoding/crc32c.h"
#include "cluster/membership/state.h"
#include "tests/sim/node/packet_text.h"
#include "tests/testkit/world_shards.h"

namespace godwit::node_sim {
namespace {

// A client uses the same will on each connection. The will's number replaces this in its CONNECT.
constexpr std::string_view kWillPlace = "######";

client::ClientSettings settings_of(const ClientPlan& plan) {
  client::ClientSettings settings;
  settings.version = plan.version;
  settings.client_id = plan.name;
  settings.clean_start = !plan.is_durable;
  settings.session_expiry_seconds = plan.is_durable && mqtt::is_v5(plan.version) ? UINT32_MAX : 0;
  // The first CONNACK may be lost although the session was created.
  settings.adopts_session = plan.is_durable;
  settings.keep_alive_seconds = 0;
  settings.limits.receive_maximum = plan.receive_maximum;
  settings.limits.connack_timeout = std::chrono::hours(1);
  if (plan.will) {
    settings.will = client::WillSettings{
        .topic = "will/" + plan.name, .payload = std::string(kWillPlace), .qos = *plan.will};
  }
  return settings;
}

}  // namespace

SimClient::SimClient(const ClientPlan& plan, Ledger& ledger, sim::Trace& trace)
    : plan_(plan), ledger_(ledger), trace_(trace), client_(settings_of(plan)) {}

// --- actions -------------------------------------------------------------------------------------

void SimClient::connect(testkit::FrontWorld& node, std::size_t thread) {
  former_node_ = node_;
  former_ = socket_;
  client_.lost(*this);
  // If the next connection is lost too, its session may end before the former owner has reported
  // the DISCONNECT.
  if (may_overtake_ || ++connects_since_goodbye_ > 1) {
    leaving_ = nullptr;
  }
  node_ = &node;
  socket_ = &node.open(thread);
  socket_->decodes = false;
  socket_->reads_bytes_max = plan_.bytes_per_turn;
  unread_.clear();
  if (plan_.will) {
    will_ = ledger_.say({.topic = "will/" + plan_.name,
                         .publisher = plan_.name,
                         .qos = *plan_.will,
                         .is_will = true});
  }
  trace_.say(node.now(), "{} connects to thread {}", plan_.name, thread);
  client_.connect(node.now());
  write();
}

void SimClient::publish(Message message, std::size_t filler) {
  const MessageNumber number = ledger_.last() + 1;
  const std::string payload = message.removes ? "" : payload_of(number, filler);
  if (message.topic == kMixedTopic && message.qos != mqtt::Qos::kAtMostOnce && plan_.mixes_retain) {
    // A clean client keeps to one way, because the other may overtake a message that it abandons.
    message.is_ordered =
        (!plan_.is_durable || number % 3 != 0) &&
        node_->shards().server().shards().identity().has(membership::Feature::kLargePayloads);
  }
  const auto id =
      client_.publish({.topic = mqtt::TopicName::from_checked(message.topic),
                       .payload = as_bytes(payload),
                       .qos = message.qos,
                       .retain = message.is_ordered || message.topic.starts_with(kKeptTopics)},
                      node_->now());
  if (!id) {
    return;  // The window is full.
  }
  message.publisher = plan_.name;
  message.may_be_refused = plan_.may_lack_places;
  ledger_.say(std::move(message));
  if (*id != mqtt::kNoPacketId) {
    in_flight_[*id] = number;
  }
}

void SimClient::subscribe(const std::string& filter) {
  const std::array request{
      mqtt::FilterRequest{mqtt::TopicFilter::from_checked(filter), {.qos = plan_.subscribes_at}}};
  if (const auto id = client_.subscribe(request, 0, node_->now())) {
    session_->asks(filter);
    requests_[*id] = {filter, ledger_.kept(filter)};
  }
}

void SimClient::join() {
  const std::array request{mqtt::FilterRequest{mqtt::TopicFilter::from_checked(kSharedFilter),
                                               {.qos = plan_.subscribes_at}}};
  const auto id = client_.subscribe(request, 0, node_->now());
  if (!id) {
    return;
  }
  joins_ = *id;
  if (!plan_.is_durable) {
    ledger_.group().has_clean_member();
  }
}

void SimClient::unsubscribe(const std::string& filter) {
  const std::array filters{mqtt::TopicFilter::from_checked(filter)};
  if (const auto id = client_.unsubscribe(filters, node_->now())) {
    session_->unsubscribes(filter);
    // A SUBACK that is still to come must not restore the subscription.
    std::erase_if(requests_, [&](const auto& one) { return one.second.filter == filter; });
    requests_[*id] = {};
  }
}

void SimClient::disconnect(bool with_will) {
  if (with_will && !mqtt::is_v5(plan_.version)) {
    return cut();
  }
  if (!with_will) {
    leaving_ = socket_;
    connects_since_goodbye_ = 0;
    leaving_from_ = node_;
    leaving_will_ = std::exchange(will_, 0);
  }
  client_.disconnect(with_will ? mqtt::ReasonCode::kDisconnectWithWill
                               : mqtt::ReasonCode::kSuccess);
  write();
  connection_ended();
}

void SimClient::cut() {
  trace_.say(node_->now(), "{} loses its connection", plan_.name);
  socket_->cut();
  client_.lost(*this);
}

void SimClient::node_ended(const testkit::FrontWorld& node) {
  if (former_node_ == &node) {
    former_ = nullptr;
  }
  if (leaving_from_ == &node) {
    leaving_ = nullptr;
  }
}

void SimClient::listen_to_former() {
  if (former_ == nullptr || !is_in_) {
    return;
  }
  const Bytes bytes = former_->take_bytes();
  for (const mqtt::Frame& frame : frames_of(bytes)) {
    if (frame.type != mqtt::PacketType::kDisconnect) {
      complain("is still spoken to on its former connection");
    }
  }
}

bool SimClient::exchange() {
  listen_to_former();
  if (socket_ == nullptr) {
    return false;
  }
  const std::size_t before = unread_.size();
  append(unread_, socket_->take_bytes());
  const bool has_news = unread_.size() > before;
  if (has_news) {
    read();
  }
  if (socket_ != nullptr && socket_->closed) {
    client_.lost(*this);
  }
  return write() || has_news;
}

void SimClient::read() {
  look_at(unread_);
  const std::size_t used = client_.receive(unread_, node_->now(), *this);
  unread_.erase(unread_.begin(), unread_.begin() + static_cast<std::ptrdiff_t>(used));
}

bool SimClient::write() {
  const ByteView output = client_.output();
  if (output.empty() || socket_ == nullptr) {
    return false;
  }
  Bytes bytes(output.begin(), output.end());
  if (const std::size_t at = as_text(bytes).find(kWillPlace); at != std::string_view::npos) {
    const std::string payload = payload_of(will_, 0);
    const ByteView number = as_bytes(payload);
    std::copy(number.begin(), number.end(), bytes.begin() + static_cast<std::ptrdiff_t>(at));
  }
  trace_.add(crc32c(bytes));
  if (trace_.readable()) {
    for (const std::string& packet : packet_texts(bytes, plan_.version, mqtt::Sender::kClient)) {
      trace_.say(node_->now(), "{} -> {}", plan_.name, packet);
    }
  }
  client_.sent(bytes.size(), node_->now());
  socket_->push_raw(bytes);
  return true;
}

void SimClient::look_at(ByteView bytes) {
  trace_.add(crc32c(bytes));
  if (trace_.readable()) {
    for (const std::string& packet : packet_texts(bytes, plan_.version, mqtt::Sender::kServer)) {
      trace_.say(node_->now(), "{} <- {}", plan_.name, packet);
    }
  }
  const mqtt::DecodeContext context{.version = plan_.version, .sender = mqtt::Sender::kServer};
  for (const mqtt::Frame& frame : frames_of(bytes)) {
    if (frame.type != mqtt::PacketType::kPubrec && frame.type != mqtt::PacketType::kPubcomp) {
      continue;
    }
    const auto ack = mqtt::decode_publish_ack(frame, context);
    if (!ack || mqtt::is_error(ack->reason_code)) {
      continue;
    }
    const auto found = in_flight_.find(ack->packet_id);
    if (found == in_flight_.end()) {
      // A second answer could be mistaken for the answer to the next message with this id.
      complain(fmt::format("was answered once more for id {}", ack->packet_id.value()));
    } else {
      ledger_.taken(found->second);
    }
  }
}

// --- how a connection ends -----------------------------------------------------------------------

void SimClient::end_clean_session() {
  if (!plan_.is_durable && session_ != nullptr) {
    ledger_.end_session(*std::exchange(session_, nullptr));
  }
}

void SimClient::connection_ended() {
  end_clean_session();
  if (const MessageNumber will = std::exchange(will_, 0); will != 0 && is_in_) {
    ledger_.will_is_due(will, plan_.will_may_be_early ? will : ledger_.last() + 1);
  }
  is_in_ = false;
  requests_.clear();
  joins_.reset();
  socket_ = nullptr;
}

void SimClient::process_ended() {
  leaving_ = nullptr;
  if (former_node_ == node_) {
    former_ = nullptr;
  }
  client_.lost(*this);
}

void SimClient::nodes_part() {
  leaving_ = nullptr;
  may_overtake_ = true;
}

void SimClient::look_at_goodbye() {
  if (leaving_ != nullptr && leaving_->closed) {
    // Earlier publishes may have delayed the DISCONNECT until the next connection took over.
    const bool was_heard = std::exchange(leaving_, nullptr)->was_heard();
    if (was_heard && leaving_will_ != 0) {
      ledger_.at(leaving_will_).must_not_come = true;  // MQTT-3.1.2-10
    }
  }
}

// --- received packets ----------------------------------------------------------------------------

void SimClient::connected(const client::Connected& connected) {
  is_in_ = true;
  look_at_goodbye();
  if (former_ != nullptr) {
    former_->take_bytes();  // Discards what the former connection has received so far.
  }
  if (connected.session_present != had_session_ && (had_session_ || !plan_.is_durable)) {
    complain(connected.session_present ? "has a session that it never had" : "lost its session");
  }
  had_session_ = plan_.is_durable;
  if (session_ == nullptr) {
    session_ = &ledger_.begin_session(plan_.name, plan_.subscribes_at);
  }
  for (const auto& [id, number] : in_flight_) {
    ledger_.at(number).repeated = true;
  }
}

void SimClient::refused(const client::Refusal& refusal) {
  if (refusal.reason != mqtt::ReasonCode::kServerBusy &&
      refusal.reason != mqtt::ReasonCode::kServerUnavailable) {
    complain(fmt::format("was refused: {}", mqtt::reason_code_name(refusal.reason)));
  }
  connection_ended();
}

void SimClient::message(const mqtt::Publish& message) {
  if (message.topic.text().starts_with(kSharedTopics)) {
    // A message that is resent with the same packet id is the same delivery.
    ledger_.group().hear(number_of(message.payload), message.qos);
  } else {
    session_->hear(message);
  }
}

void SimClient::published(mqtt::PacketId id, mqtt::ReasonCode reason) {
  const auto found = in_flight_.find(id);
  // The broker does not know the id of a resent PUBREL whose PUBCOMP was lost (section 4.3.3).
  const bool is_over =
      reason == mqtt::ReasonCode::kPacketIdentifierNotFound && ledger_.at(found->second).repeated;
  const bool lacks_place = plan_.may_lack_places && reason == mqtt::ReasonCode::kQuotaExceeded;
  if (mqtt::is_error(reason) && !is_over && !lacks_place) {
    complain(fmt::format("was told {} for #{}", mqtt::reason_code_name(reason), found->second));
  } else if (!lacks_place) {
    ledger_.acknowledged(found->second);
  }
  in_flight_.erase(found);
}

void SimClient::discarded(mqtt::PacketId id) { in_flight_.erase(id); }

void SimClient::subscribed(mqtt::PacketId id, ByteView reason_codes) {
  const bool is_granted = reason_codes[0] == std::byte(plan_.subscribes_at);
  const bool is_of_group = !requests_.contains(id);
  if (!is_granted && !(is_of_group && ledger_.group().may_refuse())) {
    complain("may not subscribe");
  }
  if (joins_ == id && plan_.is_durable && is_granted) {
    ledger_.group().is_kept(ledger_.last());
  }
  if (const auto found = requests_.find(id); found != requests_.end()) {
    session_->subscribed(found->second.filter, found->second.kept);
    requests_.erase(found);
  }
}

void SimClient::unsubscribed(mqtt::PacketId id, ByteView /*reason_codes*/) { requests_.erase(id); }

void SimClient::disconnected(const client::Ending& ending) {
  using enum mqtt::ReasonCode;
  const bool is_fair = ending.reason == kServerShuttingDown || ending.reason == kServerBusy ||
                       ending.reason == kSessionTakenOver;
  if (ending.by != client::EndedBy::kNetwork && !is_fair) {
    complain(fmt::format("was let go: {} {}", mqtt::reason_code_name(ending.reason), ending.text));
  }
  connection_ended();
}

void SimClient::complain(const std::string& what) {
  if (complaint_.empty()) {
    complaint_ = plan_.name + " " + what;
  }
}

}  // namespace godwit::node_sim
