#include "broker/gateway/coap/clients/device_client.h"

#include <fmt/format.h>

#include "base/encoding/percent.h"

namespace godwit::coap {

namespace {

bool is_id_banned(const Context& context, std::string_view id) {
  const auto& bans = context.front.settings().bans;
  return bans != nullptr && !id.empty() && bans->find({id, {}, {}}, context.now());
}

}  // namespace

bool DeviceClient::is_device_banned() const {
  const front::Connection& connection = gateway_port().at(index());
  if (!connection.is_mounted || device_id_.empty()) {
    return is_id_banned(*context_, device_id_);
  }
  return is_id_banned(
      *context_,
      mqtt::stored_client_id({connection.membership().tenant().definition.name, device_id_}));
}

void DeviceClient::failed(mqtt::ReasonCode reason, std::string_view text) {
  end(reason == mqtt::ReasonCode::kNotAuthorized && !text.empty()
          ? Problem{Problem::kForbidden, fmt::format("Access has ended: {}.", text)}
          : problem_of(reason));
}

void DeviceClient::subscribe_or_end(const std::string& filter, mqtt::SubscriptionOptions options) {
  if (is_device_banned()) {
    end(problem_of(mqtt::ReasonCode::kBanned));
  } else if (const auto asked = subscribe({&filter, 1}, options); !asked) {
    end(problem_of(asked.error()));
  }
}

Login::Login(const std::shared_ptr<Context>& context, const Ticket& ticket,
             std::string_view client_name, gateway::DatagramPeerFacts facts)
    : context_(context), ticket_(ticket), facts_(std::move(facts)) {
  const std::string& user =
      ticket.login != nullptr ? ticket.login->proven_user : facts_.proven_name;
  if (!user.empty() || !client_name.empty()) {
    device_id_ = fmt::format("{}{}{}{}", front::kCoapClientPrefix, percent_encoded(user),
                             client_name.empty() ? "" : "/", percent_encoded(client_name));
  }
}

std::string Login::observation_id(std::string_view topic) const {
  return device_id_.empty() ? "" : fmt::format("{}:{}", device_id_, topic);
}

gateway::LocalClient* Login::log_in(client::ClientSettings settings, bool is_quiet,
                                    const gateway::LocalClients::Make& make_client) const {
  // With tenants, only the login says whose device this is.
  if (context_->front.settings().tenants == nullptr && is_id_banned(*context_, device_id_)) {
    ticket_.refuse(problem_of(mqtt::ReasonCode::kBanned));
    return nullptr;
  }
  if (context_->client_count >= context_->settings.devices_max * Limits::kClientsPerDevice) {
    ticket_.refuse({Problem::kFull, "The node has all the clients that coap.devices_max allows."});
    return nullptr;
  }
  const gateway::Caller caller{.listener = facts_.listener,
                               .address = facts_.address,
                               .answered_early = facts_.answered_early,
                               .certificate_name = facts_.proven_name,
                               .credentials = {},
                               .purpose = {},
                               .id_prefix = front::kCoapClientPrefix,
                               .is_quiet = is_quiet,
                               .certificate_chain = facts_.certificate_chain};
  if (const KeptLogin* kept = ticket_.login.get()) {
    settings.user_name = kept->user_name.empty() ? std::nullopt : std::optional(kept->user_name);
    settings.password = kept->password;
  }
  const auto made = context_->clients.log_in(caller, std::move(settings), make_client);
  if (!made) {
    ticket_.refuse(problem_of(made.error()));
    return nullptr;
  }
  static_cast<DeviceClient*>(*made)->set_device_id(device_id_);
  return *made;
}

}  // namespace godwit::coap
