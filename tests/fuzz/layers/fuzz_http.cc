// Fuzzes the parsers of the HTTP door. A body must not depend on how its bytes are cut, and every
// request that is accepted must become valid MQTT.
#include <algorithm>
#include <cstdint>
#include <string>

#include "base/check.h"
#include "broker/gateway/http/call.h"
#include "broker/gateway/http/caller.h"
#include "broker/gateway/http/limits.h"
#include "broker/http/body.h"
#include "broker/http/conditions.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::door {
namespace {

constexpr std::size_t kBodyBytesMax = 100;
constexpr mqtt::CodecLimits kSmallLimits{.topic_levels_max = 4, .user_properties_max = 2};

struct BodyOutcome {
  std::string text;
  std::optional<std::size_t> end;
  std::optional<unsigned> problem;
  bool operator==(const BodyOutcome&) const = default;
};

BodyOutcome read_body(const http::Head& head, std::string_view wire, std::size_t piece) {
  http::Body body(head.body_bytes, kBodyBytesMax);
  std::size_t used = 0;
  for (std::size_t arrived = 0; arrived < wire.size() && !body.is_complete();) {
    arrived = std::min(arrived + piece, wire.size());
    std::string_view input = wire.substr(used, arrived - used);
    if (const auto taken = body.take(input); !taken) {
      return {.problem = taken.error().status};
    }
    used = arrived - input.size();
    CHECK(body.text().size() <= kBodyBytesMax);
  }
  return {std::string(body.text()), body.is_complete() ? std::optional(used) : std::nullopt, {}};
}

void check_call(const Call& call) {
  for (const std::string& filter : call.filters) {
    CHECK(!mqtt::TopicFilter::check(filter, kSmallLimits));
  }
  if (!call.publishes()) {
    return;
  }
  Bytes packet;
  mqtt::encode(mqtt::Publish{.topic = mqtt::TopicName::from_checked(call.name),
                             .properties = mqtt::PropertiesView::from_checked(call.properties),
                             .message_expiry_interval = call.message_expiry_seconds},
               mqtt::ProtocolVersion::k5_0, packet);
  const auto decoded = mqtt::decode_publish(**mqtt::next_frame(packet, mqtt::kPacketSizeCeiling),
                                            {.version = mqtt::ProtocolVersion::k5_0,
                                             .sender = mqtt::Sender::kClient,
                                             .limits = kSmallLimits});
  CHECK(decoded && decoded->topic.text() == call.name);
}

void check_request(std::string_view wire) {
  const auto head = http::parse_head(wire, Limits::kHeadBytes, "");
  if (!head || !head->has_value() || (*head)->body_bytes > kBodyBytesMax) {
    return;
  }
  wire.remove_prefix((*head)->size);
  CHECK(read_body(**head, wire, wire.size()) == read_body(**head, wire, 1 + wire.size() % 7));
  const http::Request& request = (*head)->request;
  if (const auto call = parse_call(request, kSmallLimits)) {
    check_call(*call);
  }
  if (const std::string* field = http::find_field(request.fields, "Authorization")) {
    const auto login = login_of(*field);
    CHECK(!login || client::check(*login));
  }
  if (const auto unmet = http::unmet_field(request)) {
    CHECK(kProblems.at(problem_of(*unmet).kind).status == unmet->status);
  }
  const std::string allowed = "http://a";
  const std::string cors =
      check_origin(request, {{&allowed, 1}, wire.size() % 2 == 0}).value_or("");
  CHECK(cors.empty() || http::names_equal(http::parse_fields(cors)->front().value, allowed));
}

}  // namespace
}  // namespace godwit::door

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  godwit::door::check_request({reinterpret_cast<const char*>(data), size});
  return 0;
}
