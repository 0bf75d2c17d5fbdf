// The broker and its connectors agree on these names.
#pragma once

#include <string_view>

namespace godwit::mqtt {

// No client may log in as this user or use such a client id.
inline constexpr std::string_view kConnectorUser = "$connector";
inline constexpr std::string_view kConnectorPrefix = "$connector/";

// A dead letter has the topic $dead/REASON/TOPIC, and waits in the queue of kDeadLetterSession.
inline constexpr std::string_view kDeadPrefix = "$dead/";
inline constexpr std::string_view kDeadLetterSession = "$connector/$dead";
// Its last three user properties are these: the client id of the session, the milliseconds since
// 1970, and a sentence that may be empty. Earlier ones of the same names are the publisher's.
inline constexpr std::string_view kDeadSessionProperty = "godwit-dead-session";
inline constexpr std::string_view kDeadTimeProperty = "godwit-dead-time";
inline constexpr std::string_view kDeadErrorProperty = "godwit-dead-error";

}  // namespace godwit::mqtt
