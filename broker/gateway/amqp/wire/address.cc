#include "broker/gateway/amqp/wire/address.h"

#include <bit>

#include "base/encoding/percent.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/mqtt/text/queue_prefix.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::amqp {
namespace {

constexpr std::string_view kTopicScheme = "topic://";
constexpr unsigned kIdentifierBits = 28;

bool has_capability(const Value& capabilities, std::string_view name) {
  Elements elements(capabilities);
  Value one = capabilities;
  while (one.text() != name) {
    if (!elements.next(one)) {
      return false;
    }
  }
  return true;
}

Result<LinkRequest, Refusal> read_source(const Fields& source, std::string_view link_name,
                                         const mqtt::CodecLimits& limits) {
  if (Value first; Elements(source[7]).next(first)) {
    return refuse(Reason::kNotSupported, "selectors and other filters are not supported");
  }
  std::string filter = without_scheme(source[0].text());
  if (filter.starts_with(mqtt::kQueuePrefix)) {
    filter = mqtt::queue_as_share(filter);
  }
  if (has_capability(source[10], "shared") && !filter.starts_with("$share/")) {
    const std::string_view group = link_name.substr(0, link_name.find('|'));
    const bool is_plain = group.find_first_of("/+#") == std::string_view::npos;
    filter = "$share/" + (is_plain ? std::string(group) : percent_encoded(group)) + "/" + filter;
  }
  if (const auto error = mqtt::TopicFilter::check(filter, limits)) {
    return refuse(Reason::kBadAddress,
                  std::string("the address is no topic filter: ").append(mqtt::explain(*error)));
  }
  return LinkRequest{.address = std::move(filter),
                     .is_durable = source[1].number() != 0 || source[2].text() == "never",
                     .accepts_by_default = source[8].descriptor == Descriptor::kAccepted};
}

}  // namespace

std::string without_scheme(std::string_view address) {
  if (address.starts_with(kTopicScheme)) {
    address.remove_prefix(kTopicScheme.size());
  } else if (address.starts_with("amqp://") || address.starts_with("amqps://")) {
    const std::size_t slash = address.find('/', address.find('/') + 2);
    address.remove_prefix(slash == std::string_view::npos ? address.size() : slash + 1);
    return percent_decoded(address).value_or(std::string(address));
  }
  return std::string(address);
}

Result<std::string, Refusal> topic_of(std::string_view address, const mqtt::CodecLimits& limits) {
  std::string topic = without_scheme(address);
  if (const auto error = mqtt::TopicName::check(topic, limits)) {
    return refuse(Reason::kBadAddress,
                  std::string("the address is no topic: ").append(mqtt::explain(*error)));
  }
  return topic;
}

Result<LinkRequest, Refusal> read_attach(const Value& attach, const mqtt::CodecLimits& limits) {
  const Fields fields = fields_of(attach);
  const bool client_receives = fields[2].is_true();
  const Value& node = fields[client_receives ? 5 : 6];
  if (!node.is_null() &&
      node.descriptor != (client_receives ? Descriptor::kSource : Descriptor::kTarget)) {
    return refuse(Reason::kNotSupported,
                  "transactions are not supported, only plain sources and targets");
  }
  const Fields terminus = fields_of(node);
  if (terminus[4].is_true()) {
    return refuse(Reason::kNotSupported, "dynamic nodes are not supported; name a topic");
  }
  if (fields[0].bytes.size() > Limits::kNameBytes) {
    return refuse(Reason::kBadAddress, "the link's name is longer than " +
                                           std::to_string(Limits::kNameBytes) + " bytes");
  }
  if (client_receives) {
    return read_source(terminus, fields[0].text(), limits);
  }
  if (without_scheme(terminus[0].text()).empty()) {
    return LinkRequest{};
  }
  auto topic = topic_of(terminus[0].text(), limits);
  if (!topic) {
    return fail(std::move(topic.error()));
  }
  return LinkRequest{.address = std::move(*topic)};
}

std::uint32_t wildcards_of(std::string_view filter) {
  std::uint32_t bits = 1;
  mqtt::TopicLevels levels(filter);
  for (std::string_view level; levels.next(level) && level != "#";) {
    bits = bits << 1U | (level == "+" ? 1U : 0U);
    if (bits >> (kIdentifierBits - 1) != 0) {
      return 0;
    }
  }
  return bits << 1U | (filter.ends_with('#') ? 1U : 0U);
}

std::string filter_from(std::uint32_t wildcards, std::string_view topic) {
  std::string filter;
  mqtt::TopicLevels levels(topic);
  std::string_view level;
  for (std::uint32_t bit = std::bit_floor(wildcards) / 2; bit > 1 && levels.next(level); bit /= 2) {
    filter.append((wildcards & bit) != 0 ? "+" : level).push_back('/');
  }
  if ((wildcards & 1U) != 0) {
    filter.push_back('#');
  } else if (!filter.empty()) {
    filter.pop_back();
  }
  return filter;
}

}  // namespace godwit::amqp
