// Turns MQTT's properties into the headers of Kafka or RabbitMQ, and back. The code is pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "broker/connector/message.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::connector {

inline constexpr std::string_view kIdHeader = "godwit-id";
inline constexpr std::string_view kTopicHeader = "godwit-topic";
// It lists the clusters that have sent the message out, separated by commas.
inline constexpr std::string_view kViaHeader = mqtt::kViaProperty;

inline constexpr std::string_view kOwnMessageWarning =
    "messages whose header godwit-via names this cluster are not taken in again";
inline constexpr std::string_view kUnfitHeaderWarning =
    "headers that are no text, too long or too many for MQTT are left out";

struct Header {
  std::string_view name;
  std::string_view value;
};

// Returns our three headers, and the user properties of other names. One view points into `via`.
[[nodiscard]] std::vector<Header> headers_of(const Outgoing& message, std::string_view cluster,
                                             std::string& via);

// Says whether the text is valid in MQTT, is not empty and has no wildcard.
[[nodiscard]] bool fits_a_topic(std::string_view text);

// Collects the properties of one incoming message, and leaves out what MQTT cannot carry.
class IncomingProperties {
 public:
  // Together they leave room for those of a dead letter within the default `user_properties_max`.
  static constexpr std::size_t kHeadersMax = 40;
  static constexpr std::size_t kClustersMax = 16;

  explicit IncomingProperties(std::string_view cluster) : cluster_(cluster) {}

  void add(Header header);
  // Takes the first Content Type, Response Topic or Correlation Data.
  void add(mqtt::PropertyId id, std::string_view value);
  void leave_one_out() { is_complete_ = false; }

  [[nodiscard]] mqtt::PropertiesView view() const {
    return mqtt::PropertiesView::from_checked(bytes_);
  }
  [[nodiscard]] bool is_from_this_cluster() const { return is_from_this_cluster_; }
  [[nodiscard]] bool is_complete() const { return is_complete_; }

 private:
  void add_pair(Header header, std::size_t& room);

  std::string_view cluster_;
  Bytes bytes_;
  std::size_t headers_left_ = kHeadersMax;
  std::size_t clusters_left_ = kClustersMax;
  bool is_from_this_cluster_ = false;
  bool is_complete_ = true;
};

}  // namespace godwit::connector
