// A [[stamp]] table makes the broker say who has published a message, and when, in user properties.
// They replace what the publisher has sent under those names, so receivers can trust them.
//
// Thread: the front's. Pure.
#pragma once

#include <string_view>

#include "base/bytes.h"
#include "broker/front/common/settings.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::front {

inline constexpr std::string_view kClientStamp = "godwit-client";
inline constexpr std::string_view kUserStamp = "godwit-user";
inline constexpr std::string_view kTimeStamp = "godwit-time";

// An empty name gives no property.
struct Sender {
  std::string_view client_id = {};
  std::string_view user_name = {};
  bool is_will = false;  // It is stamped long before it is published, and so gets no time.
};

// Returns false if no table matches the topic. Otherwise the properties now point into `buffer`.
bool stamp_sender(mqtt::Publish& publish, const Sender& sender, const FrontSettings& settings,
                  Bytes& buffer);

}  // namespace godwit::front
