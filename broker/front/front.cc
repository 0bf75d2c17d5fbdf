#include "broker/front/front.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/check.h"
#include "broker/front/common/mutant.h"
#include "broker/front/dispatch.h"
#include "broker/front/parts.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::front {
namespace {

void publish_memory_use(const Front::Parts& parts) {
  if (parts.settings.memory_use != nullptr) {
    parts.settings.memory_use->publish(parts.settings.self,
                                       parts.probe.memory_bytes(/*with_routes=*/false));
  }
}

}  // namespace

// NOLINTNEXTLINE(readability-function-size): a pure room gets each port from its owner.
Front::Front(const FrontSettings& settings, const std::shared_ptr<const access::Policy>& policy,
             Random& random, MetricSheet& metrics, const Log& log, Instant now)
    : parts_(std::make_unique<Parts>(settings, policy, random, metrics, log, now)) {
  CHECK(settings.shards.routes != nullptr);
  parts_->probe.share(*settings.shards.routes);
}

Front::~Front() {
  // Write buffers do not know the slab that their chunks came from.
  parts_->connections.for_each([this](Connection& connection) { parts_->let_go(connection); });
}

std::optional<ConnectionIndex> Front::accept(PeerInfo peer, Turn& turn) {
  // A gateway's socket may come from another thread during the stop, and still gets its answer.
  if (parts_->stopping && peer.kind != PeerKind::kGatewaySocket) {
    return std::nullopt;
  }
  Connection& connection = parts_->add_connection(std::move(peer), turn.now);
  return connection.id.index;
}

ConnectionIndex Front::adopt(PeerInfo peer, std::unique_ptr<PendingConnect> connect, Turn& turn) {
  check_leases(turn);
  if (connect->own_queue) {
    peer.kind = PeerKind::kConnector;
  }
  Connection& connection = parts_->add_connection(std::move(peer), turn.now);
  identified(connection.id.index, std::move(connect->peer), turn);
  if (parts_->stopping) {
    // The connection was being handed over when its old front was told to stop.
    connection.version = connect->version;
    parts_->lifecycle.refuse(connection, mqtt::ReasonCode::kServerUnavailable);
  } else {
    parts_->connect_flow.adopted(connection, std::move(connect), turn.now);
  }
  parts_->take_own_mail(turn.now);
  return connection.id.index;
}

void Front::identified(ConnectionIndex index, PeerIdentity identity, Turn& turn) {
  Connection& connection = parts_->connections.at(index);
  connection.last_packet = turn.now;
  parts_->timers.arm(connection, turn.now + parts_->settings.limits.connect_deadline);
  if (!identity.address.empty()) {
    connection.address = std::move(identity.address);
  }
  if (!identity.certificate_name.empty() || !identity.certificate_chain.empty()) {
    connection.proof = std::make_unique<const TlsProof>(
        TlsProof{std::move(identity.certificate_name), std::move(identity.certificate_chain)});
  }
}

const Connection& Front::at(ConnectionIndex index) const { return parts_->connections.at(index); }

[[gnu::flatten]] bool Front::Parts::holds_or_mounts(Connection& connection, mqtt::Frame& frame,
                                                    Instant now) {
  if (connection.is_metered && throttle.holds(connection, frame)) {
    return true;
  }
  if (connection.is_mounted && !mounting.mount(connection, frame)) {
    lifecycle.malformed(connection, mounting.error());
    take_own_mail(now);
    return true;
  }
  if (holds(connection, frame, now)) {
    return true;
  }
  if (connection.is_metered) {
    throttle.passed(connection);
  }
  if (connection.is_mounted && frame.type == mqtt::PacketType::kPublish) {
    connection.membership().account().received.fetch_add(1, std::memory_order_relaxed);
  }
  return false;
}

[[gnu::flatten]] std::size_t Front::receive(ConnectionIndex index, std::span<const std::byte> input,
                                            Turn& turn) {
  Parts& parts = *parts_;
  Connection& connection = parts.connections.at(index);
  check_leases(turn);
  Parts::InputShare& share = parts.input_share_of(connection);
  connection.has_held_packet = connection.has_held_packet && connection.waits_for_drain;
  std::size_t used = 0;
  while (used < input.size() && parts.wants_input(connection)) {
    auto frame = mqtt::next_frame(input.subspan(used), packet_size_max(connection, parts.settings));
    if (!frame) {
      const auto type = static_cast<mqtt::PacketType>(std::to_integer<unsigned>(input[used]) >> 4U);
      refuse_frame(parts, connection, type, frame.error());
      parts.take_own_mail(turn.now);
      return input.size();
    }
    if (!frame->has_value()) {
      break;
    }
    if (share.packets == 0 || parts.long_fanouts.deliveries() >= share.deliveries_end) {
      parts.end_turn_of(connection);
      break;
    }
    const std::size_t size = (*frame)->bytes.size();
    if (connection.is_metered || connection.is_mounted
            ? parts.holds_or_mounts(connection, **frame, turn.now)
            : parts.holds(connection, **frame, turn.now)) {
      break;
    }
    --share.packets;
    used += size;
    dispatch(parts, connection, **frame, turn.now);
    parts.take_own_mail(turn.now);
  }
  // MQTT-3.14.4-1, MQTT-3.1.4-6: input after the end of the connection is ignored.
  return connection.is<Closed>() ? input.size() : used;
}

bool Front::is_settled() const {
  if (parts_->stop_rounds.is_running()) {
    return false;
  }
  if (parts_->event_publisher.has_given_up()) {
    return !parts_->pending_acks.has_one_of_a_client();
  }
  return parts_->pending_acks.empty() && parts_->events.empty();
}

bool Front::wants_input(ConnectionIndex index) const {
  return parts_->wants_input(parts_->connections.at(index));
}

void Front::note_unread(ConnectionIndex index, const Turn& turn) {
  if (wants_input(index)) {
    parts_->connections.at(index).last_packet = turn.now;
  }
}

void Front::written(ConnectionIndex index, std::size_t count, Turn& turn) {
  Connection& connection = parts_->connections.at(index);
  const bool was_full = parts_->output_is_full(connection);
  parts_->wire.written(connection, count);
  Beat::written(connection, turn.now);
  SessionSlot* slot = connection.slot();
  if (slot == nullptr) {
    return;
  }
  if (was_full && !parts_->output_is_full(connection)) {
    parts_->wire.effect(ResumeInput{index});
  }
  parts_->retained.room_has_grown(*slot);
  if (!slot->session.queue.empty() || slot->session.shares.has_stalled()) {
    parts_->delivery.pump(*slot, turn.now);
    parts_->shared.written(*slot);
    parts_->take_own_mail(turn.now);
  }
  parts_->history_readers.room_has_grown(connection);
}

void Front::lost(ConnectionIndex index, Turn& turn) {
  parts_->turn_time = turn.now;
  Connection& connection = parts_->connections.at(index);
  if (connection.is<AwaitShard>()) {
    parts_->admission.hung_up(connection.id, turn.now);
  }
  parts_->lifecycle.lost(connection);
  parts_->take_own_mail(turn.now);
}

void Front::release(ConnectionIndex index) {
  Connection& connection = parts_->connections.at(index);
  parts_->let_go(connection);
  parts_->connections.remove(connection);
}

bool Front::awaits_authentication(ConnectionId id) const {
  const Connection* connection = parts_->connections.find(id);
  return connection != nullptr && connection->is<Authenticating>();
}

bool Front::waits_outside(ConnectionId id) const {
  const Connection* connection = parts_->connections.find(id);
  return connection != nullptr && (connection->is<Authenticating>() ||
                                   (connection->is<AwaitShard>() && parts_->admission.waits(id)));
}

std::optional<std::size_t> Front::take_departures() { return parts_->admission.take_departures(); }

void Front::authenticated(ConnectionId id, access::AuthenticationResult result, Turn& turn) {
  check_leases(turn);
  Connection* connection = parts_->connections.find(id);
  if (connection != nullptr) {
    take_authentication(*parts_, *connection, std::move(result), turn.now);
  }
  parts_->take_own_mail(turn.now);
}

void Front::answers(const std::vector<records::Answer>& answers, Turn& turn) {
  check_leases(turn);
  for (const records::Answer& answer : answers) {
    take_answer(*parts_, answer, turn.now);
    parts_->take_own_mail(turn.now);
  }
  parts_->publish_order.advance(turn.now);
  parts_->take_own_mail(turn.now);
  parts_->route_wait.advance(turn.now);
  parts_->large_publishes.advance(turn.now);
}

void Front::know_route(const records::RouteTold& route) {
  if (planted(Mutant::kRoutesUnknownAtStart)) {
    return;
  }
  const auto filter = mqtt::TopicFilter::from_checked(route.filter);
  if (!filter.is_shared()) {
    if (parts_->settings.self == ThreadIndex(0)) {  // It loads the table for all fronts.
      routing::ProcessRoutes::Writing(*parts_->settings.shards.routes)
          .table()
          .add(route.tenant, filter, routing::Destination::of(route.shard), route.generation);
      parts_->probe.show_routes();
    }
  } else if (!parts_->link.is_clustered()) {
    parts_->groups.durable_member(route, true);
  } else {
    take_answer(*parts_, route, Instant());
  }
}

void Front::know_group(TenantId tenant, records::GroupId group) {
  if (parts_->link.is_clustered()) {
    return;  // The group's shard knows its members.
  }
  parts_->groups.end_if_unknown(tenant, group.value());
}

void Front::know_retained(std::string_view bytes, std::chrono::milliseconds age, Instant now) {
  const records::MessageRecord record = read_record(bytes);
  const bool is_over = record.lifetime && *record.lifetime <= age;
  if (!is_over && parts_->retained_home.is_home(record.tenant, record.topic) &&
      !planted(Mutant::kRetainedUnknownAtStart)) {
    parts_->retained_home.load(record, age, now);
    publish_memory_use(*parts_);
  }
}

void Front::mail(MailBatch& batch, Turn& turn) {
  CHECK(wants_mail());
  check_leases(turn);
  std::swap(parts_->mail, batch);
  parts_->take_mail(turn.now);
  parts_->take_own_mail(turn.now);
  if (wants_mail()) {
    std::swap(parts_->mail, batch);
  }
}

bool Front::wants_mail() const { return !parts_->mail_waits; }

void Front::tick(Turn& turn) {
  check_leases(turn);
  parts_->timers.advance(turn.begun, [&](const ConnectionId& id) {
    if (Connection* connection = parts_->connections.find(id)) {
      connection_due(*parts_, *connection, turn.begun);
    }
  });
  parts_->stages.tick(turn.now);
  parts_->connect_flow.take_over_waiting(parts_->link, turn.now);
  parts_->session_opens.admit_waiting(turn.now);
  parts_->large_publishes.advance(turn.now);
  parts_->takeovers.advance();
  parts_->throttle.advance();
  parts_->route_wait.advance(turn.now);
  parts_->retained_quota.advance(turn.now);
  parts_->way_waits.advance(turn.now);
  parts_->stop_rounds.tick(turn.now);
  parts_->group_storage.tick(turn.now);
  parts_->begin_next_turn(turn.now);
  parts_->advance_fanouts(turn.now);
  parts_->retained_home.tick(turn.now);
  if (parts_->retained.has_work()) {
    parts_->retained.advance(turn.now);
  }
  parts_->history_cursors.advance(turn.now);
  parts_->event_publisher.advance(turn.now);
  parts_->lifecycle.advance();
  parts_->take_own_mail(turn.now);
}

// It comes before all that can give a connection output and then close it: a closed connection has
// no session, so no lease guards its last bytes.
void Front::check_leases(const Turn& turn) {
  parts_->turn_time = turn.now;
  if (turn.now >= parts_->lease_guard.next_deadline()) [[unlikely]] {
    parts_->lease_guard.advance(turn.now);
    parts_->take_own_mail(turn.now);
  }
}

Instant Front::next_deadline() const {
  if (parts_->long_fanouts.has_work() || parts_->retained.has_work() ||
      parts_->connect_flow.has_waiting() || parts_->takeovers.has_waiting() ||
      parts_->pending_acks.has_answered() || parts_->mail_had_its_turn) {
    return Instant::min();
  }
  // This runs in every turn, and std::min would loop over a copy of the list.
  const auto earliest = [](Instant first, auto... others) {
    ((first = std::min(first, others)), ...);
    return first;
  };
  return earliest(parts_->timers.next_deadline(), parts_->group_storage.next_deadline(),
                  parts_->route_wait.next_deadline(), parts_->retained_quota.next_deadline(),
                  parts_->admission.next_deadline(), parts_->large_publishes.next_deadline(),
                  parts_->event_publisher.next_deadline(), parts_->lease_guard.next_deadline(),
                  parts_->throttle.next_deadline(), parts_->way_waits.next_deadline(),
                  parts_->stop_rounds.next_deadline(), parts_->beat.next_deadline(),
                  parts_->retained_home.next_deadline(), parts_->history_cursors.next_deadline());
}

void Front::set_policy(const access::Policy& policy, Turn& turn) {
  check_leases(turn);
  parts_->policy = policy;
  parts_->gateway_port.rules_changed();
  parts_->long_fanouts.authorize_again();
  parts_->retained.authorize_again();
  parts_->history_readers.authorize_again();
  parts_->sessions.for_each(
      [this](SessionSlot& slot) { parts_->subscriptions.authorize_again(slot); });
  parts_->take_own_mail(turn.now);
}

void Front::publish_internal(std::string_view topic, std::string_view payload, Turn& turn) {
  mqtt::Publish publish;
  publish.topic = mqtt::TopicName::from_checked(topic);
  publish.payload = as_bytes(payload);
  publish.retain = parts_->settings.offers.retained_messages;
  parts_->probe.show({}, publish);
  parts_->fanout.distribute(publish,
                            {.tenant = TenantId(0), .received = turn.now, .is_in_shards = true});
  parts_->take_own_mail(turn.now);
}

void Front::stop(std::span<const records::WillToMatch> waiting_wills, Turn& turn,
                 std::string_view server_reference) {
  if (std::exchange(parts_->stopping, true)) {
    return;
  }
  check_leases(turn);
  parts_->event_publisher.stop(turn.now);
  parts_->long_fanouts.stop();
  while (parts_->long_fanouts.has_work()) {
    parts_->advance_fanouts(turn.now);
  }
  // Wills go out first, so that subscribers receive them before they are disconnected.
  parts_->wills.publish_at_stop(waiting_wills, turn.now);
  parts_->way_waits.stop();
  parts_->stop_rounds.begin(server_reference, turn.now);
  parts_->take_own_mail(turn.now);
}

Directory& Front::directory(Turn& turn) {
  check_leases(turn);
  return parts_->directory;
}

Steering& Front::steering(Turn& turn) {
  check_leases(turn);
  return parts_->steering;
}

Front::Messages Front::operator_messages(Turn& turn) {
  check_leases(turn);
  return {parts_->operator_publishes, parts_->operator_reads};
}

GatewayPort& Front::gateway_port() { return parts_->gateway_port; }

void Front::take_dirty(std::vector<ConnectionIndex>& out) {
  DCHECK(out.empty());
  parts_->stages.flushing();
  out.swap(parts_->wire.dirty());
  for (const ConnectionIndex index : out) {
    parts_->connections.at(index).dirty = false;
  }
}

Effects& Front::effects() {
  publish_memory_use(*parts_);
  return parts_->wire.effects();
}
std::vector<MailBatch>& Front::outgoing() { return parts_->mailroom.batches(); }
records::ShardMail& Front::shard_mail() {
  parts_->beat.sort(parts_->link.mail(), parts_->stopping || parts_->pending_acks.take_hurry(),
                    parts_->turn_time);
  return parts_->link.mail();
}
const WriteBuffer& Front::write_buffer(ConnectionIndex index) const {
  const Connection& connection = at(index);
  return connection.is_suspended ? parts_->no_output : connection.write_buffer;
}
std::size_t Front::output_bytes() const { return parts_->wire.output_bytes(); }
std::size_t Front::connection_count() const { return parts_->connections.size(); }

}  // namespace godwit::front
