// A Permission allows or denies actions on the topics of a pattern. A line of the rules file is a
// permission for somebody; the rules of a grant are permissions for its holder. The code is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/mqtt/types/types.h"

namespace godwit::access {

enum class Action : std::uint8_t { kPublish, kSubscribe };

// A Request is an action, with what its packet says. A delivery has no packet of the client.
struct Request {
  Request(Action its_action) : action(its_action) {}  // NOLINT(google-explicit-constructor)
  [[nodiscard]] static Request to_publish(mqtt::Qos its_qos, bool is_retained) {
    Request request(Action::kPublish);
    request.qos = its_qos;
    request.retain = is_retained;
    return request;
  }

  Action action;
  std::optional<mqtt::Qos> qos;  // It is empty without a packet.
  bool retain = false;
  std::string_view filter;  // This is the filter of a SUBSCRIBE, without a share.
};

// Conditions narrow a permission to some packets.
struct Conditions {
  // These are sets, with a bit for each value.
  static constexpr std::uint8_t kAnyQos = 0b111;
  static constexpr std::uint8_t kAnyRetain = 0b11;
  std::uint8_t qos = kAnyQos;
  std::uint8_t retain = kAnyRetain;  // It does not concern a subscription.
  bool is_exact = false;             // The filter of the SUBSCRIBE must be the pattern itself.

  friend bool operator==(const Conditions&, const Conditions&) = default;
};

struct PatternLevel {
  enum class Kind : std::uint8_t { kLiteral, kPlus, kHash, kClientId, kUserName, kAttribute };
  Kind kind = Kind::kLiteral;
  std::string text;  // This is the text of a literal, or the name of an attribute.

  [[nodiscard]] bool is_placeholder() const { return kind >= Kind::kClientId; }
};

struct Permission {
  bool allow = false;
  bool publish = false;
  bool subscribe = false;
  std::vector<PatternLevel> pattern = {};
  Conditions conditions = {};

  [[nodiscard]] bool is_about(Action action) const {
    return action == Action::kPublish ? publish : subscribe;
  }
  [[nodiscard]] bool has_conditions_for(Action action) const;
  // Conditions are judged at the SUBSCRIBE, so deliveries follow the widest reading of them. A
  // publish without a packet follows the narrowest.
  [[nodiscard]] bool applies_to(const Request& request) const;
};

// Reads a topic filter in which %c, %u and %{NAME} may stand for whole levels.
[[nodiscard]] Result<std::vector<PatternLevel>> parse_pattern(std::string_view text);
[[nodiscard]] std::string text_of(const std::vector<PatternLevel>& pattern);
// Returns the placeholder that EMQX writes as ${clientid}, ${username} or ${client_attrs.NAME}.
[[nodiscard]] std::optional<PatternLevel> placeholder_of_emqx(std::string_view level);
// Says whether two filters match the same topics.
[[nodiscard]] bool is_same_filter(std::string_view one, std::string_view other);
// Returns true if a literal level contains `%{`, which its writer probably meant as a placeholder.
[[nodiscard]] bool has_stray_placeholder(const std::vector<PatternLevel>& pattern);

// A name has 1 to 64 of the characters a-z A-Z 0-9 _ - and the dot.
[[nodiscard]] bool is_attribute_name(std::string_view name);
// Returns true if the text contains `/`, `+` or `#`, and so cannot stand for a level.
[[nodiscard]] bool has_topic_characters(std::string_view text);

}  // namespace godwit::access
