// These routes show and change one client.
#include "broker/admin/api/routes/lookup.h"
#include "broker/admin/api/routes/session_change.h"

namespace godwit::admin {

struct ClientFacts {
  std::string client_id;
  std::optional<session::ConnectionFacts> connection;
  std::optional<session::SessionFacts> session;
  std::optional<LoginFacts> login;
  std::vector<session::SubscriptionFacts> first_subscriptions;
  std::optional<session::WillFacts> will;
  std::optional<session::ClosingFacts> last_closed;
  std::optional<session::ClosingFacts> last_refused;
  std::vector<Missing> missing;
};
GODWIT_FIELDS(ClientFacts, client_id, connection, session, login, first_subscriptions, will,
              last_closed, last_refused, missing);

struct QueueContents {
  session::QueueFacts queue;
  std::vector<session::QueuedFacts> items;
  std::vector<Missing> missing;
};
GODWIT_FIELDS(QueueContents, queue, items, missing);

namespace {

Outcome<ClientFacts> show_client(const Call& call) {
  constexpr std::uint32_t kFirstSubscriptions = 20;
  const std::string id = call.text("client_id");
  auto found = look_up(call, {.client_id = id,
                              .subscriptions_max = kFirstSubscriptions,
                              .payload_bytes_max = call.number("payload_bytes")});
  if (!found) {
    return fail(found.error());
  }
  ClientFacts client{.client_id = id,
                     .connection = found->fronts.connection,
                     .last_closed = found->fronts.closed,
                     .last_refused = found->fronts.refused,
                     .missing = found->missing};
  if (const Holding* holding = found->holding()) {
    client.session = holding->session;
    client.first_subscriptions = holding->subscriptions;
    client.will = holding->will;
    client.login = found->judge()->login;
  } else if (!client.last_closed && !client.last_refused) {
    return no_such_client(found->missing);
  }
  return client;
}

Outcome<Page<session::SubscriptionFacts>> show_subscriptions(const Call& call) {
  const auto cursor = call.cursor();
  const auto found = cursor ? look_up(call, {.client_id = call.text("client_id"),
                                             .after = *cursor,
                                             .subscriptions_max = call.number("limit")})
                            : fail(cursor.error());
  if (!found || found->holding() == nullptr) {
    return found ? no_such_client(found->missing) : fail(found.error());
  }
  const std::optional<std::string>& more = found->holding()->more_after;
  return Page<session::SubscriptionFacts>{found->holding()->subscriptions,
                                          more ? std::optional(cursor_for(*more)) : std::nullopt,
                                          found->missing};
}

Outcome<QueueContents> show_queue(const Call& call) {
  const auto found = look_up(call, {.client_id = call.text("client_id"),
                                    .messages_max = call.number("messages"),
                                    .payload_bytes_max = call.number("payload_bytes")});
  if (!found || found->holding() == nullptr) {
    return found ? no_such_client(found->missing) : fail(found.error());
  }
  return QueueContents{found->holding()->session.queue, found->holding()->messages, found->missing};
}

template <front::Steering::Act Which>
Outcome<Done> act_on_client(const Call& call) {
  const std::string id = call.text("client_id");
  if (Which != front::Steering::Act::kDisconnect) {
    if (const auto allowed = require_no_connector(call, id); !allowed) {
      return fail(allowed.error());
    }
  }
  return change_session(call, Which, id);
}

Outcome<Clearing> clear_queue_of_client(const Call& call) {
  const std::string id = call.text("client_id");
  const auto allowed = require_no_connector(call, id);
  return allowed ? clear_queue(call, id) : fail(allowed.error());
}

std::vector<Route> routes_that_show_a_client() {
  return {
      {.method = "GET",
       .path = "clients/{client_id}",
       .command = "clients show",
       .summary = "Show a client's connection, session and will, and why it was closed last",
       .parameters = {kClientParameter, kPayloadBytesParameter},
       .handler = &kHandler<show_client>},
      {.method = "GET",
       .path = "sessions/{client_id}/subscriptions",
       .command = "subscriptions show",
       .summary = "List what a client subscribes to",
       .parameters = {kClientParameter, kLimitParameter, kCursorParameter},
       .columns = "filter qos no_local retain_as_published identifier",
       .handler = &kHandler<show_subscriptions>},
      {.method = "GET",
       .path = "sessions/{client_id}/queue",
       .command = "queues show",
       .summary = "Show the messages in flight to a client, and the first of its queue",
       .parameters = {kClientParameter,
                      {.name = "messages",
                       .type = Parameter::Type::kNumber,
                       .help = "The most messages to show of each kind",
                       .max = 100,
                       .fallback = 10},
                      kPayloadBytesParameter},
       .columns = "state packet_id message.topic message.qos message.payload_bytes "
                  "message.expires_in_seconds message.encoding message.payload",
       .handler = &kHandler<show_queue>},
  };
}

}  // namespace

std::vector<Route> client_routes() {
  using enum front::Steering::Act;
  std::vector<Route> all = routes_that_show_a_client();
  all.push_back({.method = "POST",
                 .path = "clients/{client_id}/disconnect",
                 .role = Role::kSteer,
                 .command = "clients disconnect",
                 .summary = "Close a client's connection; its will is published",
                 .parameters = {kClientParameter},
                 .handler = &kHandler<act_on_client<kDisconnect>>,
                 .reads_replicas = false});
  all.push_back({.method = "DELETE",
                 .path = "sessions/{client_id}",
                 .role = Role::kSteer,
                 .command = "sessions end",
                 .summary = "End a session with its subscriptions and queue",
                 .parameters = {kClientParameter},
                 .handler = &kHandler<act_on_client<kEndSession>>});
  all.push_back(
      {.method = "DELETE",
       .path = "sessions/{client_id}/queue",
       .role = Role::kSteer,
       .command = "queues clear",
       .summary = "Drop the messages that wait for a client",
       .parameters =
           {kClientParameter,
            {.name = "cursor",
             .help =
                 "To clear in steps: `start`, then the `next` of each answer until it is null"}},
       .handler = &kHandler<clear_queue_of_client>});
  all.push_back({.method = "DELETE",
                 .path = "sessions/{client_id}/subscriptions",
                 .role = Role::kSteer,
                 .command = "subscriptions remove",
                 .summary = "Take a subscription away from a client, which is not told",
                 .parameters = {kClientParameter,
                                {.name = "filter",
                                 .type = Parameter::Type::kFilter,
                                 .help = "The filter as the client has subscribed to it",
                                 .is_required = true}},
                 .handler = &kHandler<act_on_client<kUnsubscribe>>});
  for (Route& route : all) {
    route.shard_by = kClientParameter.name;
  }
  return all;
}

}  // namespace godwit::admin
