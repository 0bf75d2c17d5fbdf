#include "broker/gateway/http/clients/door_client.h"

namespace godwit::door {

void DoorClient::left(Connection& /*caller*/) {
  note_use();
  if (callers.empty() && !has_logged_in()) {
    disconnect();
  }
}

void DoorClient::subscribe_or_end(std::span<const std::string> filters,
                                  mqtt::SubscriptionOptions options) {
  if (const auto asked = subscribe(filters, options); !asked) {
    end(problem_of(asked.error()));
  }
}

bool DoorClient::charge_or_refuse(Connection& caller) {
  const Request& request = caller.request();
  const std::size_t bytes =
      request.call.name.size() + request.call.properties.size() + request.body.text().size();
  const std::uint32_t seconds = gateway_port().charge(index(), bytes, now());
  if (seconds != 0) {
    caller.refuse({Problem::kQuotaExceeded, "The client publishes faster than its rate.", seconds});
  }
  return seconds == 0;
}

void DoorClient::end(const Problem& problem) {
  disconnect();
  while (!callers.empty()) {
    callers.front()->refuse(problem);
  }
}

void DoorClient::connected(const client::Connected& /*connected*/) {
  std::ranges::for_each(callers, &Connection::wake);
}

void DoorClient::failed(mqtt::ReasonCode reason, std::string_view text) {
  end(reason == mqtt::ReasonCode::kNotAuthorized && !text.empty()
          ? Problem{Problem::kForbidden, "Access has ended, because " + std::string(text) + '.'}
          : problem_of(reason));
}

}  // namespace godwit::door
