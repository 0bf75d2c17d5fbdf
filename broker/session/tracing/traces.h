// A trace follows one client, topic filter or address for an operator. Fronts and shards hold a
// pointer to the running traces, which is null nearly always and then costs one comparison. A watch
// is a trace that gets only the accepted messages, with the start of their payloads.
//
// A Traces object is immutable, and all threads share it. The class is pure.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/encoding/address.h"
#include "broker/mqtt/text/topic.h"
#include "broker/session/facts.h"

namespace godwit::session {

// No event has a password, and only that of a watch has a payload.
struct TraceEvent {
  std::string client_id;
  std::string address;
  std::string kind;  // "received", "sent", "dropped", "refused" or "closed".
  std::string text;
  std::optional<MessageFacts> message = {};
};

// Any thread may call a sink.
class TraceSink {
 public:
  virtual ~TraceSink() = default;
  // Returns false, and counts the event as left out, if the trace is at its limit.
  [[nodiscard]] virtual bool admit() = 0;
  virtual void add(TraceEvent event) = 0;
};

// An event belongs to a trace if it fits every condition that is not empty.
struct Trace {
  std::string client_id;
  std::string filter;  // A valid topic filter.
  std::string host;    // An IP address.
  std::shared_ptr<TraceSink> sink;
  std::size_t payload_bytes_max = 0;
};

class Traces {
 public:
  // A field is empty if it is not known.
  struct About {
    std::string_view client_id;
    std::string_view address;
    mqtt::TopicName topic = {};
  };

  explicit Traces(std::vector<Trace> all) : all_(std::move(all)) {}

  // Calls `text` only if a trace takes the event.
  template <class Text>
  void note(const About& about, std::string_view kind, const Text& text) const {
    for (const Trace& trace : all_) {
      if (fits(trace, about) && trace.sink->admit()) {
        trace.sink->add(
            {std::string(about.client_id), std::string(about.address), std::string(kind), text()});
      }
    }
  }
  // Shows a message to watches.
  void show(std::string_view client_id, const mqtt::Publish& publish) const {
    for (const Trace& watch : all_) {
      if (fits(watch, {client_id, {}, publish.topic}) && watch.sink->admit()) {
        watch.sink->add({.client_id = std::string(client_id),
                         .message = describe(publish, watch.payload_bytes_max)});
      }
    }
  }
  // Returns false if no trace would take an event of this client that names no address.
  [[nodiscard]] bool may_follow(std::string_view client_id) const {
    return std::ranges::any_of(all_, [&](const Trace& trace) {
      return trace.host.empty() && (trace.client_id.empty() || trace.client_id == client_id);
    });
  }
  // `reason` is the label of godwit_messages_dropped_total.
  void note_drop(const About& about, std::string_view reason) const {
    note(about, "dropped",
         [&] { return std::string(reason) + " topic=" + shortened(about.topic); });
  }
  // Returns a name that is short enough for an event.
  [[nodiscard]] static std::string shortened(mqtt::TopicName topic) {
    constexpr std::size_t kBytesMax = 200;
    const std::string_view text = topic.text();
    return std::string(text.substr(0, kBytesMax)) + (text.size() > kBytesMax ? "..." : "");
  }

 private:
  [[nodiscard]] static bool fits(const Trace& trace, const About& about) {
    return (trace.client_id.empty() || trace.client_id == about.client_id) &&
           (trace.host.empty() || trace.host == host_in(about.address)) &&
           (trace.filter.empty() ||
            (!about.topic.empty() &&
             mqtt::matches(mqtt::TopicFilter::from_checked(trace.filter), about.topic)));
  }

  std::vector<Trace> all_;
};

}  // namespace godwit::session
