// A LoginChecker tries the credentials of POST /login, and answers with their handle.
#pragma once

#include <memory>
#include <utility>

#include "broker/gateway/coap/clients/device_client.h"

namespace godwit::coap {

class LoginChecker final : public DeviceClient {
 public:
  static constexpr bool kIsQuiet = true;

  LoginChecker(Needs needs, std::shared_ptr<Context> context, Ticket ticket)
      : DeviceClient(std::move(needs), std::move(context)), ticket_(std::move(ticket)) {
    // The ticket, the MQTT client and the authenticator each hold the password.
    this->context().budget.hold(held_bytes_, 3 * ticket_.login->password.size());
  }
  ~LoginChecker() override { context().budget.hold(held_bytes_, 0); }

 private:
  [[nodiscard]] bool has_requests() const override { return is_open() && ticket_.is_open(); }
  void connected(const client::Connected& /*connected*/) override {
    const front::SessionSlot* slot = gateway_port().at(index()).slot();
    if (slot == nullptr) {
      return;  // The front has ended the connection again, and `end` gets the reason.
    }
    KeptLogin login = *ticket_.login;
    login.proven_user = slot->session.principal.user_name.view();
    login.end_milliseconds = gateway_port().login_end(index());
    disconnect();
    ticket_.device->note_login();
    ticket_.device->succeed(ticket_.request, as_bytes(context().logins.keep(std::move(login))));
  }
  void end(const Problem& problem) override {
    disconnect();
    ticket_.refuse(problem);
  }

  const Ticket ticket_;
  std::size_t held_bytes_ = 0;
};

}  // namespace godwit::coap
