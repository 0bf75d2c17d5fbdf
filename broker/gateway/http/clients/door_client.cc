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
