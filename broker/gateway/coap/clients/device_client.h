// A DeviceClient is a local client that acts for CoAP devices. A Login says under which name.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "broker/gateway/coap/device/device.h"
#include "broker/gateway/local/local_client.h"

namespace godwit::coap {

class DeviceClient : public gateway::LocalClient {
 public:
  DeviceClient(Needs needs, std::shared_ptr<Context> context)
      : LocalClient(std::move(needs)), context_(std::move(context)) {
    ++context_->client_count;
  }
  ~DeviceClient() override { --context_->client_count; }

  void set_device_id(std::string id) { device_id_ = std::move(id); }

 protected:
  // Disconnects, and refuses all requests.
  virtual void end(const Problem& problem) = 0;
  void failed(mqtt::ReasonCode reason, std::string_view text) final;
  void subscribe_or_end(const std::string& filter, mqtt::SubscriptionOptions options);

  // A ban on the id of a device also applies to its reads and observations, which have other ids.
  [[nodiscard]] bool is_device_banned() const;
  [[nodiscard]] Context& context() const { return *context_; }
  [[nodiscard]] const std::shared_ptr<Context>& shared_context() const { return context_; }

 private:
  const std::shared_ptr<Context> context_;
  std::string device_id_;
};

class Login {
 public:
  // Without facts, the request of the ticket must be open.
  Login(const std::shared_ptr<Context>& context, const Ticket& ticket, std::string_view client_name)
      : Login(context, ticket, client_name, context->network->facts_of(ticket.device->peer())) {}
  Login(const std::shared_ptr<Context>& context, const Ticket& ticket, std::string_view client_name,
        gateway::DatagramPeerFacts facts);

  // Both ids are empty for a device without a user and a name, whose clients get random ids.
  [[nodiscard]] const std::string& device_id() const { return device_id_; }
  [[nodiscard]] std::string observation_id(std::string_view topic) const;

  // Returns null if it has refused the request.
  template <class Client, class... Arguments>
  Client* make(client::ClientSettings&& settings, Arguments&&... arguments) const {
    return static_cast<Client*>(
        log_in(std::move(settings), Client::kIsQuiet, [&](DeviceClient::Needs needs) {
          return std::make_unique<Client>(std::move(needs), context_,
                                          std::forward<Arguments>(arguments)...);
        }));
  }

 private:
  gateway::LocalClient* log_in(client::ClientSettings settings, bool is_quiet,
                               const gateway::LocalClients::Make& make_client) const;

  const std::shared_ptr<Context>& context_;
  const Ticket& ticket_;
  const gateway::DatagramPeerFacts facts_;
  std::string device_id_;
};

}  // namespace godwit::coap
