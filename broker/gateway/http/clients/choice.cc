#include "broker/gateway/http/clients/choice.h"

#include <fmt/format.h>

#include <utility>

#include "base/encoding/percent.h"
#include "broker/gateway/http/caller.h"
#include "broker/gateway/http/clients/event_stream.h"
#include "broker/gateway/http/clients/publisher.h"
#include "broker/gateway/http/clients/queue_reader.h"
#include "broker/gateway/http/clients/value_reader.h"

namespace godwit::door {

namespace {

std::unique_ptr<DoorClient> make_client(Call::Kind kind, DoorClient::Needs needs,
                                        Context& context) {
  switch (kind) {
    case Call::kRead:
      return std::make_unique<ValueReader>(std::move(needs), context);
    case Call::kListen:
      return std::make_unique<EventStream>(std::move(needs), context);
    case Call::kFetch:
      return std::make_unique<QueueReader>(std::move(needs), context);
    case Call::kDeleteQueue:
      return std::make_unique<QueueRemover>(std::move(needs), context);
    default:
      return std::make_unique<Publisher>(std::move(needs), context);
  }
}

void choose_session(client::ClientSettings& settings, const Call& call,
                    std::string_view certified) {
  settings.limits.receive_maximum = Limits::kBatchMessages;
  if (call.kind != Call::kFetch && call.kind != Call::kDeleteQueue) {
    return;
  }
  // Each user has queues of its own. The front refuses a name that the login does not prove.
  settings.client_id = fmt::format(
      "{}{}/{}", front::kLocalClientPrefix,
      percent_encoded(certified.empty() ? settings.user_name.value_or("") : certified), call.name);
  if (call.kind == Call::kFetch) {
    settings.clean_start = false;
    settings.adopts_session = true;
    settings.acknowledges_late = true;
    settings.session_expiry_seconds = call.session_expiry_seconds;
  }
}

}  // namespace

Result<Responder*, Problem> client_for(Connection& connection, std::string_view authorization,
                                       Context& context) {
  const Call& call = connection.request().call;
  const front::Connection& socket = connection.socket();
  const std::string queue =
      call.kind == Call::kFetch ? fmt::format("{} {}", call.name, call.session_expiry_seconds) : "";
  const gateway::Caller caller{
      connection.listener(),
      socket.address,
      socket.answered_early,
      socket.certificate_name == nullptr ? std::string_view() : *socket.certificate_name,
      authorization,
      call.publishes() || !queue.empty() ? std::optional<std::string_view>(queue) : std::nullopt};
  // The listener is one of the door's, so its clients are too.
  if (gateway::LocalClient* shared = context.clients.find_shared(caller)) {
    return static_cast<DoorClient*>(shared);
  }
  auto settings = login_of(authorization);
  if (!settings) {
    return fail(settings.error());
  }
  choose_session(*settings, call, caller.certificate_name);
  const auto made = context.clients.log_in(
      caller, std::move(*settings),
      [&](DoorClient::Needs needs) { return make_client(call.kind, std::move(needs), context); });
  return made ? Result<Responder*, Problem>(static_cast<DoorClient*>(*made))
              : fail(problem_of(made.error()));
}

}  // namespace godwit::door
