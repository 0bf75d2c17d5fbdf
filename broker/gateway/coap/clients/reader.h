// A Reader reads retained messages for one request: it subscribes, takes what is retained, and
// leaves. The result is the message of one topic, or the links of a discovery (RFC 6690).
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "broker/gateway/coap/clients/device_client.h"

namespace godwit::coap {

struct Read {
  Ticket ticket;
  std::string filter;
  // This function gets null if the topic has no retained message. The ticket is open.
  std::function<void(const Ticket&, mqtt::MessageRef)> done;
  bool lists = false;
  bool lists_collection = false;
};

// Returns the message that has the link to /ps if that is wanted, and then the other links.
[[nodiscard]] mqtt::MessageRef link_message(bool lists_collection,
                                            const std::set<std::string>& links, Instant now);

class Reader final : public DeviceClient {
 public:
  static constexpr bool kIsQuiet = true;

  Reader(Needs needs, std::shared_ptr<Context> context, Read read)
      : DeviceClient(std::move(needs), std::move(context)), read_(std::move(read)) {}

 private:
  void add_link(const mqtt::Publish& message);
  void finish();

  [[nodiscard]] bool has_requests() const override { return is_open() && read_.ticket.is_open(); }
  void connected(const client::Connected& connected) override;
  void granted() override { is_granted_ = true; }
  void message(const mqtt::Publish& message) override;
  void go_on() override;
  void end(const Problem& problem) override;

  const Read read_;
  mqtt::MessageRef value_;
  std::set<std::string> links_;
  std::size_t link_bytes_ = 0;
  std::size_t payload_bytes_ = 0;
  bool is_granted_ = false;
};

}  // namespace godwit::coap
