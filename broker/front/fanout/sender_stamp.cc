#include "broker/front/fanout/sender_stamp.h"

#include <algorithm>
#include <string>

#include "broker/mqtt/text/tenant_names.h"

namespace godwit::front {

bool stamp_sender(mqtt::Publish& publish, const Sender& sender, const FrontSettings& settings,
                  Bytes& buffer) {
  const auto matches = [&](const StampRule& rule) {
    return mqtt::matches(mqtt::TopicFilter::from_checked(rule.filter), publish.topic);
  };
  if (std::ranges::none_of(settings.stamps, matches)) {
    return false;
  }
  buffer.clear();
  mqtt::PropertiesWriter writer(buffer);
  mqtt::Property one;
  for (auto walk = publish.properties.walk(); walk.next(one);) {
    if (one.id != mqtt::PropertyId::kUserProperty ||
        (one.text != kClientStamp && one.text != kUserStamp && one.text != kTimeStamp)) {
      writer.add(one);
    }
  }
  if (!sender.client_id.empty()) {
    writer.pair(kClientStamp, settings.tenants != nullptr ? mqtt::own_client_id(sender.client_id)
                                                          : sender.client_id);
  }
  if (!sender.user_name.empty()) {
    writer.pair(kUserStamp, sender.user_name);
  }
  if (!sender.is_will) {
    writer.pair(kTimeStamp, std::to_string(settings.milliseconds_since_1970()));
  }
  publish.properties = mqtt::PropertiesView::from_checked(buffer);
  return true;
}

}  // namespace godwit::front
