#include "broker/gateway/coap/routes.h"

#include <utility>

#include "broker/gateway/coap/clients/fetcher.h"
#include "broker/gateway/coap/clients/login_checker.h"
#include "broker/gateway/coap/clients/observer.h"
#include "broker/gateway/coap/clients/publisher.h"
#include "broker/gateway/coap/clients/reader.h"
#include "broker/gateway/coap/clients/session_remover.h"
#include "broker/gateway/coap/codec/content_format.h"

namespace godwit::coap {
namespace {

void route_publish(const std::shared_ptr<Context>& context, Ticket ticket, Request& request,
                   Type type) {
  Bytes whole;
  if (request.block1 &&
      !ticket.device->transfers().add_block(resource_of(*context, request), request, whole)) {
    return ticket.refuse({Problem::kIncomplete});
  }
  Publisher::serve(context, std::move(ticket), request,
                   type == Type::kConfirmable ? mqtt::Qos::kAtLeastOnce : mqtt::Qos::kAtMostOnce);
}

void answer_read(const Ticket& ticket, const Content& content,
                 std::optional<std::uint16_t> accept) {
  if (!content.message) {
    return ticket.refuse({Problem::kNoValue});
  }
  if (content.message->payload().size() > kPayloadBytesMax) {
    return ticket.refuse({Problem::kNotOffered, "The message has more than 64 KiB."});
  }
  const auto type = content.message->properties().text(mqtt::PropertyId::kContentType);
  if (accept && type && format_of(*type) != accept) {
    return ticket.refuse({Problem::kNotAcceptable});
  }
  ticket.device->answer(ticket.request, content);
}

void route_read(const std::shared_ptr<Context>& context, const Ticket& ticket,
                const Request& request, Resource resource) {
  if (ticket.device->answer_from_download(ticket.request, resource, request)) {
    return;
  }
  const auto done = [resource, block = request.block2, accept = request.accept](
                        const Ticket& its, mqtt::MessageRef value) {
    answer_read(its, {std::move(value), resource, block}, accept);
  };
  if (request.topic.empty()) {
    return done(ticket, link_message(request.lists_collection, {}, context->now()));
  }
  Login(context, ticket, request.client_name)
      .make<Reader>({}, Read{ticket, request.topic, done, request.kind == Request::kDiscover,
                             request.lists_collection});
}

void remove_session(const Login& login, const Ticket& ticket, const Request& request) {
  client::ClientSettings settings;
  settings.client_id = login.observation_id(request.topic);
  login.make<SessionRemover>(std::move(settings), ticket);
}

// The response has no payload, which a device might take for one more message.
void route_cancel(const std::shared_ptr<Context>& context, const Ticket& ticket,
                  const Request& request, Resource resource) {
  // No login comes before these answers, so they take no place among the recent requests.
  const auto answer_empty = [&] { ticket.device->answer(ticket.request, {{}, resource, {}}); };
  if (Observer* observer = Observer::find(*ticket.device, resource)) {
    if (observer->token != ticket.device->find(ticket.request)->head.token) {
      return answer_empty();  // RFC 7641 section 4.1: it means an earlier registration.
    }
    observer->leave();
  }
  const Login login(context, ticket, request.client_name);
  if (request.keeps_session || login.device_id().empty()) {
    return answer_empty();
  }
  remove_session(login, ticket, request);
}

void route_queue(const std::shared_ptr<Context>& context, const Ticket& ticket,
                 const Request& request) {
  const Login login(context, ticket, request.client_name);
  if (login.device_id().empty()) {
    ticket.refuse({Problem::kBadRequest, "A queue needs a user or client=NAME."});
  } else if (request.kind == Request::kFetch) {
    Fetcher::serve(context, login, ticket, request);
  } else {
    remove_session(login, ticket, request);
  }
}

void route_login(const std::shared_ptr<Context>& context, Ticket ticket, const Request& request) {
  const gateway::DatagramPeer& peer = ticket.device->peer();
  const gateway::DatagramPeerFacts facts = context->network->facts_of(peer);
  if (!facts.proven_name.empty()) {
    return ticket.refuse({Problem::kBadRequest, "The key or the certificate is the login."});
  }
  auto password = context->logins.collect(context->hash_of_tag(request, context->hash(peer)),
                                          ticket.request, request);
  if (!password) {
    return ticket.refuse({Problem::kIncomplete});
  }
  if (request.has_more_blocks()) {
    return ticket.device->succeed(ticket.request);
  }
  ticket.login = std::make_shared<const KeptLogin>(
      KeptLogin{facts.listener, std::string(request.user_name), *std::move(password)});
  Login(context, ticket, {}).make<LoginChecker>({}, ticket);
}

// Returns null if the handle is not valid for this device.
std::shared_ptr<const KeptLogin> login_named(Context& context, const Device& device,
                                             std::string_view handle) {
  const gateway::DatagramPeerFacts facts = context.network->facts_of(device.peer());
  auto login = facts.proven_name.empty() ? context.logins.find(handle, facts.listener) : nullptr;
  return login == nullptr || context.front.has_passed(login->end_milliseconds) ? nullptr : login;
}

}  // namespace

Resource resource_of(const Context& context, const Request& request) {
  const unsigned kind =
      (request.kind == Request::kDiscover ? 1U : 0U) + (request.lists_collection ? 1U : 0U);
  const std::uint64_t seed =
      request.login_handle ? context.hash(as_bytes(*request.login_handle), kind) : kind;
  return static_cast<Resource>(
      context.hash(as_bytes(request.topic), context.hash(as_bytes(request.client_name), seed)));
}

void route(const std::shared_ptr<Context>& context, Ticket ticket, Request& request, Type type) {
  if (request.kind == Request::kLogin) {
    return route_login(context, std::move(ticket), request);
  }
  if (request.login_handle) {
    ticket.login = login_named(*context, *ticket.device, *request.login_handle);
    if (ticket.login == nullptr) {
      return ticket.refuse({Problem::kUnauthenticated, "The login is unknown or has expired."});
    }
  }
  if (request.publishes()) {
    return route_publish(context, std::move(ticket), request, type);
  }
  if (request.is_for_queue()) {
    return route_queue(context, ticket, request);
  }
  const Resource resource = resource_of(*context, request);
  if (request.kind == Request::kObserve) {
    Observer::serve(context, ticket, request, resource);
  } else if (request.kind == Request::kCancel) {
    route_cancel(context, ticket, request, resource);
  } else {
    route_read(context, ticket, request, resource);
  }
}

}  // namespace godwit::coap
