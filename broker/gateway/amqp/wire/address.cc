#include "broker/gateway/amqp/wire/address.h"

#include <bit>
#include <utility>

#include "base/encoding/percent.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/mqtt/text/queue_prefix.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::amqp {
namespace {

constexpr std::string_view kTopicScheme = "topic://";
constexpr std::string_view kSharePrefix = "$share/";
constexpr std::string_view kQueueGroup = "$queue";
constexpr std::string_view kNoReleaseCapability = "x-opt-no-release";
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

struct LinkNames {
  std::string_view container;
  std::string_view link;

  // JMS tells the links of one subscription apart by what follows a `|`.
  [[nodiscard]] std::string_view subscription() const { return link.substr(0, link.find('|')); }
  [[nodiscard]] std::string keeper(bool is_global) const {
    return (is_global ? "global/" : "container/" + percent_encoded(container) + "/") +
           percent_encoded(subscription());
  }
};

std::string group_filter(std::string_view group, std::string_view filter) {
  return std::string(kSharePrefix).append(group).append("/").append(filter);
}

Verdict check_filter(std::string_view filter, const mqtt::CodecLimits& limits) {
  if (const auto error = mqtt::TopicFilter::check(filter, limits)) {
    return refuse(Reason::kBadAddress,
                  std::string("the address is no topic filter: ").append(mqtt::explain(*error)));
  }
  return {};
}

KeptGroup queue_with(std::string filter) {
  const std::string prefix = mqtt::queue_as_share(mqtt::kQueuePrefix);
  std::string name = filter.starts_with(prefix)
                         ? "queue/" + percent_encoded(filter.substr(prefix.size()))
                         : "group/" + percent_encoded(filter.substr(kSharePrefix.size()));
  return {std::move(name), std::move(filter)};
}

// JMS adds `topic` to `shared`, and means its own container unless it says `global`. With `shared`
// alone, the links of all containers meet in one group.
void share_by_name(LinkRequest& request, const Value& capabilities, const LinkNames& names) {
  const std::string_view name = names.subscription();
  const bool is_plain = name.find_first_of("/+#") == std::string_view::npos;
  const std::string filter = std::move(request.address);
  request.address = group_filter(is_plain ? std::string(name) : percent_encoded(name), filter);
  const bool is_global = has_capability(capabilities, "global");
  if (!is_global && !has_capability(capabilities, "topic")) {
    return;
  }
  if (request.is_durable) {
    request.former_address = request.address;
  }
  if (!is_global) {
    request.address = group_filter(percent_encoded(names.container) + "|" + percent_encoded(name) +
                                       (request.is_durable ? "" : "|volatile"),
                                   filter);
  }
  if (std::exchange(request.is_durable, false)) {
    request.kind = is_global ? LinkKind::kSharedGlobal : LinkKind::kSharedInContainer;
    request.kept = {names.keeper(is_global), request.address};
  }
}

void join_queue(LinkRequest& request) {
  if (!request.address.starts_with(kSharePrefix)) {
    if (std::exchange(request.is_durable, false)) {
      request.former_address = request.address;
    }
    request.address = group_filter(kQueueGroup, request.address);
  }
  if (!request.is_durable) {  // A durable member keeps the group itself.
    request.kind = LinkKind::kQueue;
    request.kept = queue_with(request.address);
  }
}

Result<LinkRequest, Refusal> read_source(const Fields& source, const LinkNames& names,
                                         const mqtt::CodecLimits& limits) {
  if (Value first; Elements(source[7]).next(first)) {
    return refuse(Reason::kNotSupported, "selectors and other filters are not supported");
  }
  LinkRequest request{.address = without_scheme(source[0].text()),
                      .is_durable = source[1].number() != 0 || source[2].text() == "never",
                      .accepts_by_default = source[8].descriptor == Descriptor::kAccepted};
  if (request.address.starts_with(mqtt::kQueuePrefix)) {
    request.address = mqtt::queue_as_share(request.address);
  }
  const bool names_group = request.address.starts_with(kSharePrefix);
  const bool asks_for_queue = has_capability(source[10], "queue");
  const bool copies = source[6].text() == "copy";  // Durable subscriptions say so too.
  if (copies && !request.is_durable && (names_group || asks_for_queue)) {
    return refuse(Reason::kNotSupported,
                  "a queue or group cannot be browsed: the distribution mode `copy` is not "
                  "supported there");
  }
  if (has_capability(source[10], "shared") && !names_group) {
    share_by_name(request, source[10], names);
  } else if (asks_for_queue && !copies) {
    join_queue(request);
  }
  Verdict verdict = check_filter(request.address, limits);
  if (verdict && !request.former_address.empty()) {
    verdict = check_filter(request.former_address, limits);
  }
  if (!verdict) {
    return fail(std::move(verdict.error()));
  }
  return request;
}

// A source that lists outcomes takes no others (part 3.5.3).
bool takes_released(const Fields& source, const Fields& target) {
  Value first;
  const bool lists_outcomes = source[9].is_text() || Elements(source[9]).next(first);
  return (!lists_outcomes || has_capability(source[9], "amqp:released:list")) &&
         !has_capability(target[6], kNoReleaseCapability);
}

Result<LinkRequest, Refusal> read_target(const Fields& target, const Fields& source,
                                         const mqtt::CodecLimits& limits) {
  LinkRequest request{.address = {}, .takes_released = takes_released(source, target)};
  if (without_scheme(target[0].text()).empty()) {
    return request;
  }
  auto topic = topic_of(target[0].text(), limits);
  if (!topic) {
    return fail(std::move(topic.error()));
  }
  auto queue = queue_of(*topic, has_capability(target[6], "queue"), limits);
  if (!queue) {
    return fail(std::move(queue.error()));
  }
  request.address = std::move(*topic);
  request.kept = std::move(*queue);
  return request;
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

Result<KeptGroup, Refusal> queue_of(std::string& topic, bool asks_for_queue,
                                    const mqtt::CodecLimits& limits) {
  std::string filter;
  if (topic.starts_with(mqtt::kQueuePrefix)) {
    filter = mqtt::queue_as_share(topic);
  } else if (asks_for_queue && !topic.starts_with(kSharePrefix)) {  // The broker refuses those.
    filter = group_filter(kQueueGroup, topic);
  } else {
    return KeptGroup{};
  }
  if (auto verdict = check_filter(filter, limits); !verdict) {
    return fail(std::move(verdict.error()));
  }
  topic = mqtt::TopicFilter::from_checked(filter).pattern();
  return queue_with(std::move(filter));
}

Result<LinkRequest, Refusal> read_attach(const Value& attach, std::string_view container,
                                         const mqtt::CodecLimits& limits) {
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
  if (!client_receives) {
    return read_target(terminus, fields_of(fields[5]), limits);
  }
  const LinkNames names{container, fields[0].text()};
  if (node.is_null()) {
    const bool is_global = has_capability(fields[12], "global") || names.link.ends_with("|global");
    return LinkRequest{
        .address = {}, .kind = LinkKind::kLookup, .kept = {names.keeper(is_global), {}}};
  }
  return read_source(terminus, names, limits);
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

std::uint32_t identifier_of(std::string_view filter) {
  return mqtt::TopicFilter::from_checked(filter).is_shared() ? 0 : wildcards_of(filter);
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
