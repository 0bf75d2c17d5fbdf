#include "broker/net/door/door.h"

#include <fmt/format.h>

#include <unordered_map>
#include <utility>

#include "broker/net/door/clients/local_clients.h"
#include "broker/net/door/http/caller.h"
#include "broker/net/door/page/documents.h"

namespace godwit::net {

using front::ConnectionIndex;

struct Door::Parts {
  Parts(DoorSettings its_settings, const Needs& needs)
      : settings(std::move(its_settings)),
        front(needs.front),
        context{front.gateway_port(), DoorProbe(needs.metrics)},
        clients(context, front, settings.id_key, needs.withdraw_login) {}

  void route(DoorConnection& caller, const http::Request& request);
  void serve(DoorConnection& caller, const http::Request& request);
  void sweep();
  // Empties a list, to which the visit may add new entries.
  template <class Visit>
  void work_off(std::vector<ConnectionIndex>& list, Visit visit) {
    working.swap(list);
    std::ranges::for_each(working, visit);
    working.clear();
  }

  const DoorSettings settings;
  front::Front& front;
  DoorContext context;
  LocalClients clients;
  std::unordered_map<std::uint32_t, DoorConnection> connections;  // The key is the front's index.
  const DoorConnection::Router router = std::bind_front(&Parts::route, this);
  Instant next_sweep = kNever;
  std::vector<ConnectionIndex> working;
};

void Door::Parts::route(DoorConnection& caller, const http::Request& request) {
  auto cors = check_origin(request, settings.origins.at(caller.listener()));
  if (!cors) {
    return caller.refuse(cors.error());
  }
  std::string& fields = caller.request().answer_fields;
  fields = std::move(*cors);
  auto call = parse_call(request, context.codec());
  if (call) {
    caller.request().call = std::move(*call);
    return serve(caller, request);
  }
  if (call.error().kind != DoorProblem::kWrongMethod) {
    return caller.refuse(call.error());
  }
  const std::string methods = methods_for(request.target);
  fields += fmt::format("Allow: {}\r\n", methods);
  if (request.method != "OPTIONS") {
    return caller.refuse(call.error());
  }
  fields += fmt::format(
      "Access-Control-Allow-Methods: {}\r\nAccess-Control-Max-Age: 600\r\n"
      "Access-Control-Allow-Headers: Authorization, Content-Type, Last-Event-ID\r\n",
      methods);
  caller.answer({.status = 204});
}

void Door::Parts::serve(DoorConnection& caller, const http::Request& request) {
  const DoorCall::Kind kind = caller.request().call.kind;
  context.probe.requests[kind]->increment();
  if (kind == DoorCall::kDescribe) {
    return caller.answer({.body = door_openapi(), .content_type = "application/yaml"});
  }
  if (kind == DoorCall::kPage) {
    const WebPage page = web_page(assembled_page());
    return caller.answer(
        {.body = page.html,
         .content_type = "text/html; charset=utf-8",
         .fields = fmt::format("Content-Security-Policy: {}\r\n", page.content_security_policy)});
  }
  if (const auto client = clients.for_request(caller, request.field("Authorization"))) {
    caller.hand_to(**client);
  } else {
    caller.refuse(client.error());
  }
}

void Door::Parts::sweep() {
  for (auto& [index, connection] : connections) {
    connection.sweep();
  }
  clients.sweep();
  next_sweep = connections.empty() && clients.empty() ? kNever : context.now + DoorLimits::kSweep;
}

Door::Door(DoorSettings settings, const Needs& needs)
    : parts_(std::make_unique<Parts>(std::move(settings), needs)) {}

Door::~Door() = default;

void Door::accept(ConnectionIndex socket, std::uint16_t listener, front::Turn& turn) {
  parts_->context.now = turn.now;
  parts_->connections.erase(socket.value());  // A closed connection may still have this index.
  parts_->connections.try_emplace(socket.value(), parts_->context, socket, listener);
  parts_->next_sweep = std::min(parts_->next_sweep, turn.now + DoorLimits::kSweep);
}

void Door::receive(ConnectionIndex socket, std::string_view input, front::Turn& turn) {
  parts_->context.now = turn.now;
  if (const auto found = parts_->connections.find(socket.value());
      found != parts_->connections.end()) {
    found->second.receive(input, parts_->router);
    if (found->second.is_closed()) {
      parts_->connections.erase(found);
    }
  }
}

void Door::lost(ConnectionIndex socket) { parts_->connections.erase(socket.value()); }

void Door::flush_client(ConnectionIndex index, front::Turn& turn) {
  parts_->context.now = turn.now;
  if (LocalClient* client = parts_->clients.find(index)) {
    client->receive(parts_->front, turn);
  }
}

void Door::resume_client(ConnectionIndex index) {
  if (LocalClient* client = parts_->clients.find(index)) {
    client->wake();
  }
}

void Door::close_client(ConnectionIndex index, front::Turn& turn) {
  flush_client(index, turn);
  if (LocalClient* client = parts_->clients.find(index)) {
    client->lost();
    parts_->clients.remove(index);
  }
}

void Door::advance(front::Turn& turn) {
  Parts& parts = *parts_;
  parts.context.now = turn.now;
  if (turn.now >= parts.next_sweep) {
    parts.sweep();
  }
  parts.work_off(parts.context.due_connections,
                 [&](ConnectionIndex socket) { receive(socket, {}, turn); });
  parts.work_off(parts.context.due_clients, [&](ConnectionIndex index) {
    if (LocalClient* client = parts.clients.find(index)) {
      client->send(parts.front, turn);
      if (!client->is_open()) {
        parts.clients.hang_up(index, turn);
      }
    }
  });
}

Instant Door::next_deadline() const {
  const DoorContext& context = parts_->context;
  return context.due_connections.empty() && context.due_clients.empty() ? parts_->next_sweep
                                                                        : Instant::min();
}

void Door::poll(front::Turn& turn) {
  if (parts_->context.polled_clients.empty()) {
    return;
  }
  parts_->context.now = turn.now;
  parts_->work_off(parts_->context.polled_clients, [&](ConnectionIndex index) {
    if (LocalClient* client = parts_->clients.find(index)) {
      client->poll(parts_->front, turn);
    }
  });
}

void Door::stop(front::Turn& turn) {
  parts_->context.now = turn.now;
  for (auto& [index, connection] : parts_->connections) {
    connection.stop();
  }
}

}  // namespace godwit::net
