#include "broker/front/packets/history/readers.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/front/shards/message_bytes.h"

namespace godwit::front {
namespace {

using mqtt::ReasonCode;

ReasonCode code_of(HistoryFault fault) {
  switch (fault) {
    case HistoryFault::kInvalid:
    case HistoryFault::kUnknown:
      return ReasonCode::kTopicFilterInvalid;
    case HistoryFault::kNotAuthorized:
      return ReasonCode::kNotAuthorized;
    case HistoryFault::kTooMany:
      return ReasonCode::kQuotaExceeded;
    case HistoryFault::kUnavailable:
      return ReasonCode::kUnspecifiedError;
    default:
      return ReasonCode::kImplementationSpecificError;
  }
}

bool asks_for_marks(const mqtt::Subscribe& packet) {
  mqtt::Property one;
  for (auto walk = packet.properties.walk(); walk.next(one);) {
    if (one.is_user_property(mqtt::kHistoryMarkProperty)) {
      return true;
    }
  }
  return false;
}

}  // namespace

bool HistoryReaders::applies(const mqtt::Subscribe& packet) const {
  return asks_for_marks(packet) || needs_.settings.shards.routes->has_route(
                                       needs_.settings.self, routing::kHistories,
                                       mqtt::TopicName::from_checked(routing::kHistoryRoute));
}

bool HistoryReaders::may_read(const SessionSlot& slot,
                              const mqtt::HistorySubscription& what) const {
  const access::Subject subject = slot.session.subject();
  const auto history = mqtt::TopicName::from_checked(what.prefix.substr(0, what.prefix.rfind('/')));
  const auto filter = mqtt::TopicFilter::from_checked(what.filter);
  access::FilterBudget budget;
  const Connection& connection = *slot.connection;
  return (!connection.is_mounted || connection.membership().mount().contains(what.filter)) &&
         needs_.policy.authorize(subject, access::Action::kSubscribe, history) &&
         needs_.policy.authorize_filter(subject, filter, budget) != access::FilterAccess::kNone &&
         needs_.policy.admits(subject, filter, mqtt::Qos::kAtMostOnce, budget);
}

// --- subscribing ---------------------------------------------------------------------------------

HistoryReaders::Answer HistoryReaders::refusal(const Connection& connection, HistoryFault fault,
                                               std::string reason) {
  reason = reason.empty() ? std::string(explain(fault)) : reason;
  needs_.cursors.count(fault);
  if (fault == HistoryFault::kNotAuthorized) {
    needs_.probe.denied(DeniedAction::kSubscribe);
  }
  needs_.log.client_event(LogLevel::kInfo, "history_refused",
                          {{"client", client_id_of(connection)}, {"detail", reason}});
  return {code_of(fault), std::move(reason)};
}

void HistoryReaders::open(Connection& connection, const mqtt::Subscribe& packet, Then then) {
  Answers answers;
  mqtt::FilterRequest request;
  for (mqtt::FilterRequests rest = packet.requests; rest.next(request);) {
    if (!request.filter.text().starts_with(mqtt::kHistoryPrefix)) {
      continue;
    }
    if (answers.size() > kOfConnectionMax) {  // So one packet cannot cause a million checks.
      answers.push_back({ReasonCode::kQuotaExceeded});
      continue;
    }
    end(connection, request.filter.text());  // MQTT-3.8.4-3: the reader begins anew.
    answers.push_back(open_one(
        connection,
        {.connection = connection.id,
         .subscription = std::string(request.filter.text()),
         .identifier =
             packet.properties.number(mqtt::PropertyId::kSubscriptionIdentifier).value_or(0),
         .wants_marks = asks_for_marks(packet)}));
  }
  by_connection_[connection.id].opening = {std::move(answers), std::move(then)};
  connection.waits_for_drain = true;
  finish_opening(connection);
}

HistoryReaders::Answer HistoryReaders::open_one(Connection& connection, Reader reader) {
  const SessionSlot& slot = *connection.slot();
  const auto what = mqtt::parse_history_subscription(reader.subscription);
  if (!what) {
    return refusal(connection, HistoryFault::kInvalid, what.error().text);
  }
  if (!may_read(slot, *what)) {
    return refusal(connection, HistoryFault::kNotAuthorized);
  }
  if (slot.session.is_persistent()) {
    return refusal(connection, HistoryFault::kPersistent);
  }
  std::vector<std::uint64_t>& its = by_connection_[connection.id].readers;
  const auto number =
      its.size() >= kOfConnectionMax
          ? std::nullopt
          : needs_.cursors.open(
                {std::string(what->name), what->start, std::string(what->filter), true},
                [this](std::uint64_t changed) { serve(changed); }, needs_.now);
  if (!number) {
    return refusal(connection, HistoryFault::kTooMany);
  }
  its.push_back(*number);
  readers_.emplace(*number, std::move(reader));
  return {.reader = *number};
}

void HistoryReaders::finish_opening(Connection& connection) {
  std::optional<Opening>& opening = by_connection_.at(connection.id).opening;
  bool are_all_known = true;
  for (Answer& answer : opening->answers) {
    // A later filter of the same packet may have replaced the reader.
    const HistoryCursor* cursor =
        readers_.contains(answer.reader) ? &needs_.cursors.at(answer.reader) : nullptr;
    if (const auto fault = cursor == nullptr ? std::nullopt : cursor->fault()) {
      close(answer.reader);
      answer = refusal(connection, *fault);
    } else if (cursor != nullptr && !cursor->has_started()) {
      are_all_known = false;
    }
  }
  if (are_all_known) {
    Opening done = *std::exchange(opening, std::nullopt);
    needs_.wire.resume_after_shards(&connection);
    done.then(connection, std::move(done.answers));
  }
}

void HistoryReaders::begin(std::uint64_t reader) {
  if (const auto found = readers_.find(reader); found != readers_.end()) {
    found->second.has_begun = true;
    serve(reader);
  }
}

// --- ending --------------------------------------------------------------------------------------

void HistoryReaders::close(std::uint64_t reader) {
  std::erase(by_connection_.at(readers_.at(reader).connection).readers, reader);
  readers_.erase(reader);
  needs_.cursors.close(reader);
}

bool HistoryReaders::end(const Connection& connection, std::string_view subscription) {
  const auto its = by_connection_.find(connection.id);
  if (its == by_connection_.end()) {
    return false;
  }
  const auto found = std::ranges::find_if(its->second.readers, [&](std::uint64_t one) {
    return readers_.at(one).subscription == subscription;
  });
  if (found == its->second.readers.end()) {
    return false;
  }
  close(*found);
  return true;
}

void HistoryReaders::forget(const Connection& connection) {
  if (const auto its = by_connection_.find(connection.id); its != by_connection_.end()) {
    while (!its->second.readers.empty()) {
      close(its->second.readers.back());
    }
    by_connection_.erase(its);
  }
}

void HistoryReaders::authorize_again() {
  for (auto next = readers_.begin(); next != readers_.end();) {
    const std::uint64_t number = next->first;
    serve(number);
    next = readers_.upper_bound(number);
  }
}

// --- sending -------------------------------------------------------------------------------------

void HistoryReaders::serve(const Connection& connection) {
  const auto its = by_connection_.find(connection.id);
  if (its == by_connection_.end() || its->second.readers.empty() || !has_room(connection)) {
    return;
  }
  // The readers of a connection take turns at its write buffer.
  std::vector<std::uint64_t>& readers = its->second.readers;
  std::rotate(readers.begin(), readers.begin() + 1, readers.end());
  for (const std::uint64_t number : std::vector(readers)) {
    if (readers_.contains(number)) {
      serve(number);
    }
  }
}

void HistoryReaders::serve(std::uint64_t number) {
  Reader& reader = readers_.at(number);
  Connection* connection = needs_.connections.find(reader.connection);
  if (connection == nullptr || !connection->is<Open>()) {
    close(number);
    return;
  }
  if (!reader.has_begun) {
    if (by_connection_.at(connection->id).opening) {
      finish_opening(*connection);
    }
    return;
  }
  SessionSlot& slot = *connection->slot();
  HistoryCursor& cursor = needs_.cursors.at(number);
  const mqtt::HistorySubscription what =
      mqtt::parse_history_subscription(reader.subscription).value();
  if (const auto fault = may_read(slot, what) ? cursor.fault() : HistoryFault::kNotAuthorized) {
    const Answer why = refusal(*connection, *fault);
    close(number);
    needs_.lifecycle.disconnect(*connection, why.code, why.reason);
    return;
  }
  // The first mark says where the reader begins.
  if (reader.wants_marks && reader.told.sequences.empty()) {
    cursor.seek(may_see_of(slot));
    if (cursor.has_position()) {
      send_mark(slot, reader, cursor, what.prefix);
    }
  }
  send_messages(slot, reader, cursor, what.prefix);
  if (reader.wants_marks && cursor.has_position() && has_room(*connection)) {
    send_mark(slot, reader, cursor, what.prefix);
  }
  needs_.cursors.ask(number, needs_.now);
}

HistoryCursor::MaySee HistoryReaders::may_see_of(const SessionSlot& slot) const {
  return [this, &slot](mqtt::TopicName topic) {
    return needs_.policy.authorize(slot.session.subject(), access::Action::kSubscribe, topic);
  };
}

bool HistoryReaders::has_room(const Connection& connection) const {
  constexpr std::size_t kAheadBytes = std::size_t{64} << 10U;
  return connection.write_buffer.size() < kAheadBytes && !needs_.delivery.lack_of_room(connection);
}

void HistoryReaders::send_messages(SessionSlot& slot, Reader& reader, HistoryCursor& cursor,
                                   std::string_view prefix) {
  const HistoryCursor::MaySee may_see = may_see_of(slot);
  while (const auto message = has_room(*slot.connection) ? cursor.next(may_see) : std::nullopt) {
    // The message may be of an earlier tenant with this mount.
    if (slot.connection->is_mounted &&
        records::to_milliseconds(message->time) <=
            needs_.settings.tenants->hidden_until(message->record.topic.text())) {
      continue;
    }
    topic_.assign(prefix).append("/").append(message->record.topic.text());
    const ByteView own = message->record.properties.raw();
    properties_.assign(own.begin(), own.end());
    mqtt::PropertiesWriter(properties_)
        .pair(mqtt::kHistoryTimeProperty,
              fmt::format_int(records::to_milliseconds(message->time)).c_str());
    send(slot, reader, to_publish(message->record, message->age), cursor.position());
    needs_.cursors.count_read();
    if (reader.wants_marks) {
      reader.told = cursor.position();
    }
  }
}

void HistoryReaders::send_mark(SessionSlot& slot, Reader& reader, const HistoryCursor& cursor,
                               std::string_view prefix) {
  constexpr Duration kMarkPause = std::chrono::seconds(1);
  const bool is_end = cursor.is_at_end() && !std::exchange(reader.has_marked_end, true);
  if (is_end || (reader.told != cursor.position() && needs_.now >= reader.marked + kMarkPause)) {
    reader.told = cursor.position();
    reader.marked = needs_.now;
    topic_ = prefix;
    properties_.clear();
    mqtt::PropertiesWriter(properties_)
        .pair(mqtt::kHistoryMarkProperty, is_end ? mqtt::kMarkOfEnd : mqtt::kMarkOfProgress);
    send(slot, reader, {}, reader.told);
  }
}

void HistoryReaders::send(SessionSlot& slot, const Reader& reader, mqtt::Publish publish,
                          const mqtt::HistoryPosition& position) {
  if (topic_.size() > UINT16_MAX) {
    needs_.probe.message_dropped(DropReason::kTooLarge);
    return;
  }
  text_.clear();
  position.append_to(text_);
  mqtt::PropertiesWriter(properties_).pair(mqtt::kHistoryPositionProperty, text_);
  publish.topic = mqtt::TopicName::from_checked(topic_);
  publish.properties = mqtt::PropertiesView::from_checked(properties_);
  publish.qos = mqtt::Qos::kAtMostOnce;
  publish.retain = false;
  layouts_.begin(publish, 1, needs_.now);
  needs_.delivery.deliver(slot,
                          {.all_topics_allowed = true,
                           .identifiers = {&reader.identifier, reader.identifier == 0 ? 0U : 1U}},
                          layouts_);
}

}  // namespace godwit::front
