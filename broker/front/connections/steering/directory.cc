#include "broker/front/connections/steering/directory.h"

#include <algorithm>

namespace godwit::front {
namespace {

std::optional<session::ClosingFacts> describe_closing(const Closings::One* one, Instant now) {
  if (one == nullptr) {
    return std::nullopt;
  }
  const auto ago = std::chrono::floor<std::chrono::milliseconds>(now - std::min(now, one->at));
  return session::ClosingFacts{.address = one->address,
                               .by = std::string(name_of(one->by)),
                               .reason = std::string(reason_of(one->by, one->reason)),
                               .detail = one->detail,
                               .milliseconds_ago = static_cast<std::uint64_t>(ago.count())};
}

const char* protocol_name(mqtt::ProtocolVersion version) {
  if (mqtt::is_v5(version)) {
    return "5.0";
  }
  return version == mqtt::ProtocolVersion::k3_1 ? "3.1" : "3.1.1";
}

std::optional<std::string> what_input_waits_for(const Connection& connection) {
  if (connection.waits_for_disk() || connection.waits_for_retained) {
    return "its earlier messages to be stored";
  }
  if (connection.waits_for_rate) {
    return "its rate to allow the next message";
  }
  if (connection.fanning_out) {
    return "its last message to reach all subscribers";
  }
  return connection.waits_for_shards ? std::optional("the reply of a shard") : std::nullopt;
}

}  // namespace

std::uint32_t Directory::next(std::uint32_t from, std::uint32_t end,
                              const session::Sieve& sieve) const {
  for (; from < end; ++from) {
    const SessionSlot* slot = needs_.sessions.find(routing::Subscriber(from));
    if (slot != nullptr && (!sieve.has_shares || slot->session.shares.subscribed() > 0) &&
        (slot->session.queue.size() >= sieve.queued_min ||
         (sieve.or_unsent && !slot->connection->write_buffer.empty()))) {
      break;
    }
  }
  return from;
}

const session::SessionView* Directory::show(const SessionSlot* slot) {
  shown_ = slot;
  return slot != nullptr ? this : nullptr;
}

const session::SessionView* Directory::at(std::uint32_t slot) {
  return show(needs_.sessions.find(routing::Subscriber(slot)));
}

const session::SessionView* Directory::find(std::string_view client_id) {
  return show(
      needs_.sessions.find(session::make_key(needs_.settings.hash_key, TenantId(), client_id)));
}

std::vector<std::uint32_t> Directory::matching(mqtt::TopicName topic, std::uint32_t from,
                                               std::uint32_t end) const {
  std::vector<routing::Match> matches;
  needs_.index.match(TenantId(), topic, matches);
  std::erase_if(matches,
                [](const routing::Match& one) { return SharedGroups::is_group(one.subscriber); });
  return routing::subscribers_in(matches, from, end);
}

std::optional<session::ClosingFacts> Directory::last_closing(std::string_view client_id) const {
  return describe_closing(needs_.lifecycle.closings().find(client_id), needs_.now);
}

std::optional<session::ClosingFacts> Directory::last_refusal(std::string_view client_id) const {
  return describe_closing(needs_.lifecycle.refusals().find(client_id), needs_.now);
}

std::optional<std::uint32_t> Directory::count_by_listener(std::uint32_t from,
                                                          std::span<std::uint64_t> counts) {
  constexpr std::uint32_t kCountedSlotsMax = 4'096;
  const std::uint32_t end = std::min(slot_count(), from + kCountedSlotsMax);
  for (std::uint32_t slot = from; slot < end; ++slot) {
    if (at(slot) != nullptr && !shown_->connection->is_connector &&
        shown_->connection->listener < counts.size()) {
      ++counts[shown_->connection->listener];
    }
  }
  return end < slot_count() ? std::optional(end) : std::nullopt;
}

std::optional<mqtt::Publish> Directory::find_retained(RetainedRead& read) {
  const auto more =
      needs_.retained.read_for_operator(read.filter, needs_.now, read.after, read.ticket);
  read.waits = !more || (*more && needs_.retained.slice().empty());
  if (read.waits || needs_.retained.slice().empty()) {
    return std::nullopt;
  }
  mqtt::Publish message = mqtt::to_publish(*needs_.retained.slice().front(), needs_.now);
  message.retain = true;
  return message;
}

bool Directory::read_retained(RetainedRead& read, std::vector<session::MessageFacts>& to) {
  const std::string before = read.after;
  const std::optional<bool> has_more =
      read.payload_bytes_max == 0
          ? needs_.retained.read_slice(TenantId(), read.filter, needs_.now, read.after)
          : needs_.retained.read_for_operator(read.filter, needs_.now, read.after, read.ticket);
  read.waits = !has_more || (*has_more && read.after == before);
  if (read.waits) {
    return true;
  }
  const std::vector<mqtt::MessageRef>& slice = needs_.retained.slice();
  const std::size_t count = std::min(slice.size(), read.count_max);
  for (std::size_t index = 0; index < count; ++index) {
    to.push_back(
        session::describe(mqtt::to_publish(*slice[index], needs_.now), read.payload_bytes_max));
    to.back().retain = true;
    to.back().payload_bytes = needs_.retained.payload_size(TenantId(), *slice[index]);
  }
  if (count < slice.size()) {
    read.after = to.back().topic;
  }
  return *has_more || count < slice.size();
}

// --- one session ---------------------------------------------------------------------------------

std::string_view Directory::client_id() const { return shown_->session.key.client_id.view(); }

std::string_view Directory::user() const { return shown_->session.principal.user_name.view(); }

std::uint64_t Directory::unsent_bytes() const { return shown_->connection->write_buffer.size(); }

session::QueueFacts Directory::queue() const {
  const session::Session& session = shown_->session;
  return {.messages = session.queue.size(),
          .bytes = session.queue.bytes(),
          .messages_max = needs_.settings.limits.queue_messages_max,
          .bytes_max = needs_.settings.limits.queue_bytes_max,
          .in_flight = session.window.size(),
          .in_flight_max = session.window.limit(),
          .sends_at_once = session.queue.empty() && session.window.size() < session.window.limit()};
}

session::SessionFacts Directory::facts() const {
  const session::Session& session = shown_->session;
  return {.client_id = std::string(client_id()),
          .user = std::string(user()),
          .connected = true,
          .expiry_interval_seconds = session.expiry_interval_seconds,
          .subscriptions = session.subscriptions.size() + session.shares.subscribed(),
          .queue = queue(),
          .authenticator = session::authenticator_of(session.principal.grant),
          .grant = session.principal.grant,
          .login_end_milliseconds = login_end_of(*shown_->connection).milliseconds_since_1970,
          .is_connector = shown_->session.is_connector};
}

std::optional<session::ConnectionFacts> Directory::connection() const {
  const Connection& its = *shown_->connection;
  const session::Session& session = shown_->session;
  const Instant since{std::chrono::seconds(shown_->connected_at_seconds)};
  return session::ConnectionFacts{
      .client_id = std::string(client_id()),
      .user = std::string(user()),
      .address = its.address,
      .certificates = its.certificate_chain().empty()
                          ? std::nullopt
                          : std::optional(std::string(access::ids_in(its.proof->chain))),
      .protocol = protocol_name(its.version),
      .connected_seconds = session::whole_seconds(needs_.now - since),
      .idle_seconds = session::whole_seconds(needs_.now - its.last_packet),
      .keep_alive_seconds = its.keep_alive_seconds,
      .session_expiry_seconds = session.expiry_interval_seconds,
      .subscriptions = session.subscriptions.size() + session.shares.subscribed(),
      .unsent_bytes = unsent_bytes(),
      .unsent_bytes_max = needs_.settings.limits.write_buffer_max,
      .maximum_packet_size = its.maximum_packet_size == UINT32_MAX
                                 ? std::nullopt
                                 : std::optional(its.maximum_packet_size),
      .input_waits_for = what_input_waits_for(its),
      .authenticator = session::authenticator_of(session.principal.grant)};
}

std::optional<session::WillFacts> Directory::will(std::size_t payload_bytes_max) const {
  if (shown_->in_shard == nullptr || !shown_->in_shard->will) {
    return std::nullopt;
  }
  const ArmedWill& armed = *shown_->in_shard->will;
  const mqtt::Publish publish = mqtt::to_publish(*armed.message, armed.message->received());
  return session::WillFacts{session::describe(publish, payload_bytes_max), armed.delay_seconds};
}

std::vector<session::SubscriptionFacts> Directory::subscriptions() const {
  const session::Session& session = shown_->session;
  std::vector<session::SubscriptionFacts> all;
  for (const FilterId filter : session.subscriptions.filters()) {
    const routing::SubscriptionBits bits = *needs_.index.bits(filter, shown_->subscriber);
    all.push_back({.qos = static_cast<std::uint8_t>(bits.granted_qos()),
                   .no_local = bits.no_local != 0,
                   .retain_as_published = bits.retain_as_published != 0,
                   .identifier = session.subscriptions.identifier(bits.place)});
    needs_.index.pattern(filter, all.back().filter);
  }
  session::Shares& shares = needs_.sessions.at(shown_->subscriber).session.shares;
  shares.for_each_filter([&](std::string_view filter, std::uint16_t number) {
    const session::Share& share = shares.at(number);
    all.push_back({.filter = std::string(filter),
                   .qos = static_cast<std::uint8_t>(share.qos),
                   .retain_as_published = share.retain_as_published,
                   .identifier = share.identifier});
  });
  std::ranges::sort(all, {}, &session::SubscriptionFacts::filter);
  return all;
}

std::vector<session::QueuedFacts> Directory::messages(std::size_t count,
                                                      std::size_t payload_bytes_max) const {
  std::vector<session::QueuedFacts> all;
  shown_->session.window.for_each([&](const session::InFlight& one) {
    if (all.size() < count) {
      all.push_back({session::kMessageStates.at(static_cast<std::size_t>(one.state)),
                     one.packet_id.value(),
                     {}});
    }
  });
  const session::MessageQueue& queue = shown_->session.queue;
  for (std::size_t index = 0; index < std::min(count, queue.size()); ++index) {
    mqtt::Publish publish = mqtt::to_publish(*queue.at(index).message, needs_.now);
    publish.qos = queue.at(index).qos;
    publish.retain = queue.at(index).retain;
    all.push_back({session::kMessageStates.front(), std::nullopt,
                   session::describe(publish, payload_bytes_max)});
  }
  return all;
}

}  // namespace godwit::front
