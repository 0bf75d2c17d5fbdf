// A DoorClient is the local client that answers requests. Each subclass serves one kind of them.
#pragma once

#include <span>
#include <string>
#include <utility>

#include "broker/gateway/http/connection.h"

namespace godwit::door {

class DoorClient : public gateway::LocalClient, public Responder {
 public:
  DoorClient(Needs needs, Context& context) : LocalClient(std::move(needs)), context_(context) {}

  [[nodiscard]] bool has_logged_in() const override { return is_online(); }
  void time_out(Connection& /*caller*/) override { end({Problem::kUnavailable}); }
  void left(Connection& caller) override;

 protected:
  // Pays for a publish. Returns false if it is over the rate, and has been refused.
  [[nodiscard]] bool charge_or_refuse(Connection& caller);
  void subscribe_or_end(std::span<const std::string> filters, mqtt::SubscriptionOptions options);
  // Disconnects, and refuses all requests.
  void end(const Problem& problem);
  [[nodiscard]] Context& context() const { return context_; }

  void connected(const client::Connected& connected) override;
  void failed(mqtt::ReasonCode reason, std::string_view text) override;
  [[nodiscard]] bool has_requests() const override { return !callers.empty(); }

 private:
  Context& context_;
};

}  // namespace godwit::door
