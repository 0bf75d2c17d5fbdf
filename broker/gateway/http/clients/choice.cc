#include "broker/gateway/http/clients/choice.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding/percent.h"
#include "broker/gateway/http/caller.h"
#include "broker/gateway/http/clients/event_stream.h"
#include "broker/gateway/http/clients/history_reader.h"
#include "broker/gateway/http/clients/publisher.h"
#include "broker/gateway/http/clients/queue_reader.h"
#include "broker/gateway/http/clients/value_reader.h"
#include "broker/http/conditions.h"
#include "broker/mqtt/text/gateway_names.h"

namespace godwit::door {

namespace {

gateway::Caller caller_of(const Connection& connection, std::string_view authorization) {
  const front::Connection& socket = connection.socket();
  return {.listener = connection.listener(),
          .address = socket.address,
          .answered_early = socket.answered_early,
          .certificate_name = socket.certificate_name(),
          .credentials = authorization,
          .purpose = {},
          .certificate_chain = socket.certificate_chain()};
}

std::string user_of(const client::ClientSettings& settings, const gateway::Caller& caller) {
  return caller.certificate_name.empty() ? settings.user_name.value_or("")
                                         : std::string(caller.certificate_name);
}

// Each user has sessions of its own. The front refuses a name that a password does not prove,
// and replaces it by the user that an authenticator names.
void name_session(client::ClientSettings& settings, const gateway::Caller& caller,
                  std::string_view name) {
  settings.client_id = fmt::format("{}{}/{}", front::kHttpClientPrefix,
                                   percent_encoded(user_of(settings, caller)), name);
}

void keep_session(client::ClientSettings& settings, std::uint32_t seconds) {
  settings.clean_start = false;
  settings.adopts_session = true;
  settings.session_expiry_seconds = seconds;
}

template <class Client>
Result<Responder*, Problem> log_in(const gateway::Caller& caller, client::ClientSettings&& settings,
                                   Context& context) {
  const auto made = context.clients.log_in(
      caller, std::move(settings),
      [&](DoorClient::Needs needs) { return std::make_unique<Client>(std::move(needs), context); });
  return made ? Result<Responder*, Problem>(static_cast<Client*>(*made))
              : fail(problem_of(made.error()));
}

// Every node computes the same name.
std::string name_of_key(const Request& request) {
  std::string name(mqtt::kHttpKeyPrefix);
  for (std::uint64_t half = 0; half < 2; ++half) {
    std::uint64_t hash = siphash({0, half}, as_bytes(request.call.idempotency_key));
    hash = siphash({hash, half}, as_bytes(request.call.name));
    name += fmt::format("{:016x}", siphash({hash, half}, as_bytes(request.body.text())));
  }
  return name;
}

// Each key takes its share of kKeyTime, and the shares may reach that far into the future.
bool takes_one_more_key(Context& context) {
  const std::size_t keys_max =
      context.port.settings().memory_budget_bytes / Limits::kBudgetDivisor / Limits::kKeyBytes;
  const Instant until =
      std::max(context.keys_until, context.now()) +
      Duration(Limits::kKeyTime) / std::max<Duration::rep>(1, static_cast<Duration::rep>(keys_max));
  const bool has_room = until <= context.now() + Limits::kKeyTime;
  context.keys_until = has_room ? until : context.keys_until;
  return has_room;
}

// A body is read only after a login, and the name of a key's session needs the body. So a KeyRelay
// has the first login, and hands the request on.
class KeyRelay final : public DoorClient {
 public:
  using DoorClient::DoorClient;

  void serve(Connection& connection) override {
    if (!charge_or_refuse(connection)) {
      return;
    }
    if (const Call& call = connection.request().call; context().port.denies_publish(
            index(), mqtt::TopicName::from_checked(call.name), call.asked_qos)) {
      return connection.refuse({Problem::kForbidden});
    }
    if (!takes_one_more_key(context())) {
      return connection.refuse(
          {Problem::kQuotaExceeded,
           "Too many requests with an Idempotency-Key have come in the last minutes."});
    }
    const Request& request = connection.request();
    const gateway::Caller caller = caller_of(connection, request.call.authorization);
    client::ClientSettings settings = login_of(caller.credentials).value();
    name_session(settings, caller, name_of_key(request));
    keep_session(settings, Limits::kKeyTime.count());
    settings.never_releases = true;
    const auto publisher = log_in<Publisher>(caller, std::move(settings), context());
    if (!publisher) {
      return connection.refuse(publisher.error());
    }
    connection.hand_to(**publisher);
  }
};

Result<Responder*, Problem> new_client(const Call& call, const gateway::Caller& caller,
                                       client::ClientSettings settings, Context& context) {
  settings.limits.receive_maximum = Limits::kBatchMessages;
  switch (call.kind) {
    case Call::kRead:
      return log_in<ValueReader>(caller, std::move(settings), context);
    case Call::kListen:
    case Call::kHistory:
      return call.history.empty() ? log_in<EventStream>(caller, std::move(settings), context)
                                  : log_in<HistoryReader>(caller, std::move(settings), context);
    case Call::kFetch:
      name_session(settings, caller, call.name);
      keep_session(settings, call.session_expiry_seconds);
      settings.acknowledges_late = true;
      return log_in<QueueReader>(caller, std::move(settings), context);
    case Call::kDeleteQueue:
      name_session(settings, caller, call.name);
      return log_in<QueueRemover>(caller, std::move(settings), context);
    default:
      return call.idempotency_key.empty() ? log_in<Publisher>(caller, std::move(settings), context)
                                          : log_in<KeyRelay>(caller, std::move(settings), context);
  }
}

}  // namespace

std::uint32_t take_key(Connection& connection, const http::Request& request,
                       const front::FrontSettings& settings) {
  Call& call = connection.request().call;
  const std::string_view key = request.field(http::kIdempotencyKey);
  const auto seconds =
      std::min<std::uint32_t>(Limits::kKeyTime.count(), settings.limits.session_expiry_seconds_max);
  // A retained message must be in its place at the answer. A leader up to 0.3.0 answers sooner.
  if (key.empty() || !call.publishes() || call.retain || call.qos == mqtt::Qos::kAtMostOnce ||
      settings.offers.maximum_qos != mqtt::Qos::kExactlyOnce || seconds == 0) {
    return 0;
  }
  // The name has the same length for every key and body.
  const std::string_view authorization = request.field("Authorization");
  client::ClientSettings login = login_of(authorization).value_or(client::ClientSettings());
  name_session(login, caller_of(connection, authorization), name_of_key(connection.request()));
  if (login.client_id.size() > settings.limits.client_id_bytes_max) {
    return 0;
  }
  call.idempotency_key = key;
  call.authorization = authorization;
  call.asked_qos = std::exchange(call.qos, mqtt::Qos::kExactlyOnce);
  return seconds;
}

ThreadIndex home_of(Connection& connection, std::string_view authorization, const Context& context,
                    bool has_authenticators) {
  const front::FrontSettings& here = context.port.settings();
  const Call& call = connection.request().call;
  const bool names_queue = call.kind == Call::kFetch || call.kind == Call::kDeleteQueue;
  if (here.thread_count == 1 || (!names_queue && !call.publishes())) {
    return here.self;
  }
  // The first thread passes a shard's QoS 2 messages on to live subscribers. An answer from another
  // thread could come before that, and the next message overtake. The limit of keys is kept there
  // too.
  if (!call.idempotency_key.empty()) {
    return ThreadIndex(0);
  }
  const auto login = login_of(authorization);
  if (!login) {
    return here.self;
  }
  const gateway::Caller caller = caller_of(connection, authorization);
  const std::string user = user_of(*login, caller);
  if (!names_queue) {
    return context.clients.home_of(user.empty() ? authorization : user, caller.host());
  }
  // The home of a session depends only on what its client id is made of. With authenticators, the
  // user is not known before the login.
  return context.clients.home_of(has_authenticators ? std::string_view() : user, call.name);
}

Result<Responder*, Problem> client_for(Connection& connection, std::string_view authorization,
                                       Context& context) {
  const Call& call = connection.request().call;
  gateway::Caller caller = caller_of(connection, authorization);
  std::string queue;
  if (call.kind == Call::kFetch) {
    caller.purpose = queue = fmt::format("{} {}", call.name, call.session_expiry_seconds);
  } else if (call.publishes()) {
    caller.purpose = call.idempotency_key.empty() ? "" : "key";
  }
  // The listener is one of the door's, so its clients are too.
  if (gateway::LocalClient* shared = context.clients.find_shared(caller)) {
    return static_cast<DoorClient*>(shared);
  }
  auto settings = login_of(authorization);
  return settings ? new_client(call, caller, *std::move(settings), context)
                  : fail(settings.error());
}

}  // namespace godwit::door
