#include "broker/connector/kinds/mqtt/subscriptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/connector/kinds/mqtt/reasons.h"

namespace godwit::bridge {

using mqtt::TopicFilter;

// Bit 0 stands for a final #, bit N for a + at level N, and the highest bit ends the levels.
std::uint32_t shape_of(TopicFilter filter) {
  constexpr std::uint32_t kPastIdentifiers = 1U << 28U;
  std::uint32_t shape = 0;
  std::uint32_t bit = 2;
  std::string_view level;
  for (auto levels = filter.levels(); bit < kPastIdentifiers && levels.next(level);) {
    if (level == "#") {
      shape |= 1U;
    } else {
      shape |= level == "+" ? bit : 0;
      bit <<= 1U;
    }
  }
  return filter.is_shared() || bit == kPastIdentifiers ? 0 : shape | bit;
}

std::string filter_of(std::uint32_t shape, mqtt::TopicName topic) {
  std::string filter;
  std::string_view level;
  auto levels = topic.levels();
  for (std::uint32_t rest = shape >> 1U; rest > 1; rest >>= 1U) {
    if (!levels.next(level)) {
      return {};
    }
    filter.append((rest & 1U) != 0 ? "+" : level).push_back('/');
  }
  if (shape > 1 && (shape & 1U) != 0) {
    filter.push_back('#');
  } else if (levels.next(level)) {
    filter.clear();
  } else {
    filter.pop_back();
  }
  return filter;
}

Subscriptions::Subscriptions(const Remote& remote, connector::Port& port, bool is_v5)
    : port_(port), is_v5_(is_v5), copies_retained_(remote.definition.copy_retained) {
  for (const connector::Way& way : remote.routes.in()) {
    // In a trial, a member of a group would take messages from the others.
    const bool is_shared = way.filter.starts_with("$share/") || way.filter.starts_with("$queue/");
    if (const auto same = std::ranges::find(ways_, way.filter, &connector::Way::filter);
        same != ways_.end()) {
      same->qos = std::max(same->qos, way.qos);
    } else if (!is_shared || !port.is_trial()) {
      ways_.push_back(way);
    }
  }
}

// Each filter has a packet of its own, for its identifier. Some brokers take only eight in one.
std::optional<outbound::Fault> Subscriptions::send(client::Client& client, Instant now) {
  for (; sent_ < ways_.size() && asked_.size() < kAskedMax; ++sent_) {
    mqtt::FilterRequest request{TopicFilter::from_checked(ways_[sent_].filter),
                                {.qos = ways_[sent_].qos}};
    std::uint32_t shape = 0;
    if (is_v5_) {
      request.options.no_local = !request.filter.is_shared();  // MQTT-3.8.3-4
      request.options.retain_as_published = true;
      request.options.retain_handling =
          copies_retained_ ? mqtt::RetainHandling::kSend : mqtt::RetainHandling::kDoNotSend;
      shape = client.offer().subscription_identifier_available ? shape_of(request.filter) : 0;
    }
    const auto id = client.subscribe({&request, 1}, shape, now);
    if (!id) {
      return outbound::Fault{fmt::format("cannot subscribe to {}: {}", ways_[sent_].filter,
                                         client::request_error_text(id.error())),
                             true};
    }
    asked_.emplace(id->value(), sent_);
  }
  // New filters come first, so that a topic in an old and a new filter is never without one.
  for (; are_granted() && removed_ < old_.size(); ++removed_) {
    const auto filter = TopicFilter::from_checked(old_[removed_]);
    if (const auto id = client.unsubscribe({&filter, 1}, now); !id && is_passing(id.error())) {
      break;
    }
  }
  return std::nullopt;
}

std::optional<outbound::Fault> Subscriptions::answered(mqtt::PacketId id, mqtt::ReasonCode code) {
  const connector::Way& way = ways_[asked_.at(id.value())];
  const std::string& filter = way.filter;
  if (mqtt::is_error(code)) {
    return fault_of("refuses the filter " + filter, code);
  }
  if (code == mqtt::ReasonCode::kSuccess && way.qos != mqtt::Qos::kAtMostOnce) {
    port_.warn(
        fmt::format("the remote broker grants only QoS 0 for {}, so messages may be lost", filter));
  }
  asked_.erase(id.value());
  return std::nullopt;
}

Admission Subscriptions::admission_of(const mqtt::Publish& message) {
  const std::string_view topic = message.topic.text();
  if (std::ranges::any_of(ways_,
                          [&](const auto& way) { return connector::brings(way.filter, topic); })) {
    note_old_filters(message);
    return Admission::kWanted;
  }
  // RabbitMQ turns the dots of a filter into slashes.
  if (std::ranges::any_of(ways_, [&](const connector::Way& way) {
        std::string changed = way.filter;
        std::ranges::replace(changed, '.', '/');
        return !TopicFilter::check(changed, {}) && connector::brings(changed, topic);
      })) {
    return Admission::kChanged;
  }
  note_old_filters(message);
  if (!std::exchange(has_warned_, true)) {
    port_.warn(fmt::format("messages that match no filter of `in` are discarded, such as one to {}",
                           topic));
  }
  return Admission::kUnwanted;
}

void Subscriptions::note_old_filters(const mqtt::Publish& message) {
  mqtt::Property one;
  for (auto walk = message.properties.walk(); old_.size() < kOldMax && walk.next(one);) {
    if (one.id == mqtt::PropertyId::kSubscriptionIdentifier) {
      std::string filter = filter_of(one.number, message.topic);
      if (std::ranges::count(ways_, filter, &connector::Way::filter) == 0 &&
          std::ranges::count(old_, filter) == 0 && !TopicFilter::check(filter, {})) {
        old_.push_back(std::move(filter));
      }
    }
  }
}

}  // namespace godwit::bridge
