#include "broker/connector/kinds/headers.h"

#include <algorithm>
#include <cstdint>

#include "broker/mqtt/text/utf8.h"

namespace godwit::connector {
namespace {

bool fits_a_string(std::string_view text) {
  return text.size() <= UINT16_MAX && !mqtt::find_invalid_utf8(text);
}

}  // namespace

std::vector<Header> headers_of(const Outgoing& message, std::string_view cluster,
                               std::string& via) {
  std::vector<Header> headers = {{kIdHeader, message.id},
                                 {kTopicHeader, message.publish.topic.text()}};
  via.clear();
  mqtt::Property one;
  for (auto walk = message.publish.properties.walk(); walk.next(one);) {
    if (one.id != mqtt::PropertyId::kUserProperty) {
      continue;
    }
    if (one.text == kViaHeader) {
      via.append(one.value).push_back(',');
    } else if (one.text != kIdHeader && one.text != kTopicHeader) {
      headers.push_back({one.text, one.value});
    }
  }
  headers.push_back({kViaHeader, via.append(cluster)});
  return headers;
}

bool fits_a_topic(std::string_view text) {
  return !text.empty() && fits_a_string(text) && text.find_first_of("+#") == std::string_view::npos;
}

void IncomingProperties::add(Header header) {
  if (header.name == kTopicHeader) {
    return;
  }
  if (header.name != kViaHeader) {
    return add_pair(header, headers_left_);
  }
  for (std::string_view rest = header.value; !rest.empty();) {
    const std::string_view cluster = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), cluster.size() + 1));
    is_from_this_cluster_ = is_from_this_cluster_ || cluster == cluster_;
    add_pair({kViaHeader, cluster}, clusters_left_);
  }
}

void IncomingProperties::add(mqtt::PropertyId id, std::string_view value) {
  const bool fits = id == mqtt::PropertyId::kCorrelationData ? value.size() <= UINT16_MAX
                    : id == mqtt::PropertyId::kResponseTopic ? fits_a_topic(value)
                                                             : fits_a_string(value);
  if (!fits || view().find(id)) {
    return leave_one_out();
  }
  mqtt::PropertiesWriter(bytes_).text(id, value);
}

void IncomingProperties::add_pair(Header header, std::size_t& room) {
  if (room == 0 || !fits_a_string(header.name) || !fits_a_string(header.value)) {
    return leave_one_out();
  }
  --room;
  mqtt::PropertiesWriter(bytes_).pair(header.name, header.value);
}

}  // namespace godwit::connector
