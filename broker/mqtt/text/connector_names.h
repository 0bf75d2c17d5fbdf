// The broker and its connectors agree on these names.
#pragma once

#include <string_view>

#include "broker/mqtt/types/reason_code.h"

namespace godwit::mqtt {

// The session of a connector has this user and such a client id. Neither name gives any right,
// because a client may have it too (docs/adr/0055-reserved-names.md).
inline constexpr std::string_view kConnectorUser = "$connector";
inline constexpr std::string_view kConnectorPrefix = "$connector/";
// The session keeps the name of its life as a subscription with this prefix, which a restore drops.
inline constexpr std::string_view kLifeFilter = "$connector/life/";

// This user property, or header, names a cluster that has sent the message out. A bridge whose
// CONNECT has it gets the public name of the cluster in the CONNACK, and then sends back nothing
// that came from there.
inline constexpr std::string_view kViaProperty = "godwit-via";

// With this PUBACK a connector says that its `select` has left the message out. It sends it only
// from feature level 4 on. The standard lets a client send no other code of success than 0.
inline constexpr ReasonCode kFilteredByConnector = ReasonCode::kImplementationSpecificError;

// A dead letter has the topic $dead/REASON/TOPIC, and waits in the queue of kDeadLetterSession.
inline constexpr std::string_view kDeadPrefix = "$dead/";
inline constexpr std::string_view kDeadLetterSession = "$connector/$dead";
// A dead letter ends with three user properties: the session's client id, the milliseconds since
// 1970, and an error text that may be empty. Earlier properties are the publisher's.
inline constexpr std::string_view kDeadSessionProperty = "godwit-dead-session";
inline constexpr std::string_view kDeadTimeProperty = "godwit-dead-time";
inline constexpr std::string_view kDeadErrorProperty = "godwit-dead-error";

}  // namespace godwit::mqtt
