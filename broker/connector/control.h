// The administration sees and steers the connectors of its node through this port. Thread: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/connector/message.h"

namespace godwit::connector {

// The cluster stores this about a connector.
struct Record {
  std::string name;
  std::string definition;  // This JSON object has the options. Empty: the file defines it.
  bool is_paused = false;
  friend bool operator==(const Record&, const Record&) = default;
};

struct Status {
  std::string name;
  std::string kind;
  std::string source;      // It is "file" or "api", or empty if only a session is left.
  std::string definition;  // This JSON object has the options that differ from their defaults.
  bool is_owner = false;   // Only the owner fills in the rest.
  // It is starting, running, retrying, blocked (a person has to act), paused or undefined.
  std::string state;
  bool is_subscribed = false;  // The session has the filters and limits of `definition`.
  std::string last_error;
  std::uint64_t last_error_milliseconds = 0;  // It counts from 1970.

  // taken = delivered + filtered + waiting + dead + missing, over the life of the queue. QoS 0 that
  // is not queued counts since this node became the owner.
  std::uint64_t taken = 0;
  std::uint64_t delivered = 0;
  std::uint64_t waiting = 0;
  std::uint64_t dead = 0;
  std::uint64_t missing = 0;
  std::uint64_t waiting_bytes = 0;
  std::uint64_t oldest_age_seconds = 0;
  std::uint64_t received = 0;  // These have come in since this node became the owner.
  std::uint64_t filtered = 0;
  std::uint64_t missing_qos0 = 0;  // So many of the missing ones were never acknowledged.
  std::uint64_t lag = 0;           // These wait at Kafka.
  // These name the first waiting message while an attempt fails or takes long.
  std::string first_id = {};
  std::string first_topic = {};
  // The queue has so many parts. A node has a Status for each, under the name of the part.
  std::uint64_t parts = 1;
  // A history has no backlog. It keeps so many messages, and its oldest has this age.
  std::uint64_t kept = 0;
  std::uint64_t kept_bytes = 0;
  std::uint64_t kept_seconds = 0;
};

// `godwit ctl connectors try` shows what the target would get of this message.
struct Sample {
  std::string topic;
  std::string payload_base64;
  std::vector<Column> properties;
  std::optional<std::string> select;  // It replaces that of the definition.
};

struct Tried {
  std::string outcome;  // It is sent, filtered, dead_letter or not_subscribed.
  std::string error = {};
  std::string topic = {};
  std::string payload = {};  // Bytes that are no UTF-8 are replaced.
  std::vector<Column> columns = {};
};

// Without a message or a flag, the named message does not wait first at this node.
struct Skipped {
  std::uint32_t messages = 0;
  bool is_unconfirmed = false;  // The letters are not known to be on disk, and may follow.
  bool is_busy = false;         // A test or another skip is under way, so nothing is skipped.
};

class Control {
 public:
  virtual ~Control() = default;

  // Lists the connectors that this node knows, by name. The figures are at most a second old.
  [[nodiscard]] virtual std::vector<Status> statuses() const = 0;
  // Checks a definition of the API, also against the allowed files and hosts. Returns the text to
  // store, which Status::definition will show.
  [[nodiscard]] virtual Result<std::string, Problems> check(std::string_view name,
                                                            std::string_view definition) const = 0;
  // Tries the target from this node. It blocks for about 10 seconds at most.
  [[nodiscard]] virtual Result<void> test(std::string_view name) = 0;
  [[nodiscard]] virtual Result<Tried> try_message(std::string_view name, const Sample& sample) = 0;
  // Makes dead letters of the first waiting messages, if `first_id` names the first of them.
  // Returns when the letters are on disk. It blocks as `test` does.
  [[nodiscard]] virtual Skipped skip(std::string_view name, std::string_view first_id,
                                     std::uint32_t count) = 0;
};

// Returns the sentences for a connector whose client id a client has.
[[nodiscard]] inline std::string describe_taken_id(const std::string& client_id) {
  return "The broker needs the client id " + client_id +
         " for this, but a client has a session with it. `godwit ctl sessions end ID` discards "
         "that.";
}

}  // namespace godwit::connector
