#include "broker/gateway/http/door.h"

#include <fmt/format.h>

#include <unordered_map>
#include <utility>

#include "broker/gateway/http/caller.h"
#include "broker/gateway/http/clients/choice.h"
#include "broker/gateway/http/page/documents.h"
#include "broker/http/conditions.h"
#include "broker/http/parts.h"

namespace godwit::door {

namespace {

using front::ConnectionIndex;

class Door final : public gateway::StreamGateway {
 public:
  Door(DoorSettings settings, gateway::NodeCount held, gateway::LocalClients& clients,
       MetricSheet& metrics)
      : settings_(std::move(settings)), context_{clients, Probe(metrics), std::move(held)} {}

  void accept(ConnectionIndex socket, std::uint16_t listener) override;
  void receive(ConnectionIndex socket, std::string_view input) override;
  void lost(ConnectionIndex socket) override { connections_.erase(socket.value()); }
  [[nodiscard]] std::unique_ptr<gateway::Luggage> depart(ConnectionIndex socket) override;
  void arrive(ConnectionIndex socket, std::uint16_t listener,
              std::unique_ptr<gateway::Luggage> luggage) override;
  void advance() override;
  [[nodiscard]] Instant next_deadline() const override {
    return context_.due.empty() ? next_sweep_ : Instant::min();
  }
  void stop() override {
    is_stopping_ = true;
    std::ranges::for_each(connections_, [](auto& one) { one.second.stop(); });
  }

 private:
  void route(Connection& caller, const http::Head& head);
  [[nodiscard]] Result<Call, Problem> call_of(const http::Head& head) const;
  void serve(Connection& caller, const http::Request& request);

  const DoorSettings settings_;
  Context context_;
  std::unordered_map<std::uint32_t, Connection> connections_;  // The key is the front's index.
  const Connection::Router router_ = std::bind_front(&Door::route, this);
  Instant next_sweep_ = kNever;
  bool is_stopping_ = false;
};

Result<Call, Problem> Door::call_of(const http::Head& head) const {
  if (!head.has_readable_body()) {
    return fail(Problem{Problem::kBadRequest, http::kUnreadableBody});
  }
  if (head.body_bytes > context_.codec().maximum_packet_size) {
    return fail(Problem{Problem::kTooLarge});
  }
  auto call = parse_call(head.request, context_.codec());
  const auto unmet = call ? http::unmet_field(head.request) : std::nullopt;
  return unmet ? fail(problem_of(*unmet)) : std::move(call);
}

// The origin is judged first, so that every answer to an allowed page has the CORS fields.
void Door::route(Connection& caller, const http::Head& head) {
  const http::Request& request = head.request;
  auto cors =
      check_origin(request, {settings_.origins.at(caller.listener()), settings_.is_development});
  if (!cors) {
    return caller.refuse(cors.error());
  }
  std::string& fields = caller.request().answer_fields;
  fields = std::move(*cors);
  auto call = call_of(head);
  if (call) {
    caller.request().is_event_source =
        call->kind == Call::kListen && request.method == "GET" &&
        http::weight_of("text/event-stream", request.field("Accept")) > 0;
    caller.request().call = std::move(*call);
    const std::uint32_t key_seconds = take_key(caller, request, context_.port.settings());
    if (key_seconds > 0) {
      fields += fmt::format("Godwit-Key-Seconds: {}\r\n", key_seconds);
    }
    // A fetch with its acknowledgement can be repeated as it is.
    const bool honours_key = key_seconds > 0 || caller.request().call.kind == Call::kFetch;
    if (const std::string ignored = http::ignored_fields(request, honours_key); !ignored.empty()) {
      fields += fmt::format("{}: {}\r\n", http::kIgnoredField, ignored);
    }
    return serve(caller, request);
  }
  if (call.error().kind != Problem::kWrongMethod) {
    return caller.refuse(call.error());
  }
  const std::string methods = methods_for(request.target);
  fields += fmt::format("Allow: {}\r\n", methods);
  if (request.method != "OPTIONS") {
    return caller.refuse(call.error());
  }
  // An allowed page may send any field. The parser lets no line end into a value.
  const std::string_view asked = request.field("Access-Control-Request-Headers");
  fields += fmt::format(
      "Access-Control-Allow-Methods: {}\r\nAccess-Control-Max-Age: 600\r\n"
      "Access-Control-Allow-Headers: Authorization, Content-Type, Last-Event-ID{}{}\r\n",
      methods, asked.empty() ? "" : ", ", asked);
  caller.answer({.status = 204});
}

void Door::serve(Connection& caller, const http::Request& request) {
  // A request from another thread must not reach a local client that has not yet heard of the stop.
  if (is_stopping_) {
    return caller.refuse(problem_of(mqtt::ReasonCode::kServerShuttingDown));
  }
  const std::string_view authorization = request.field("Authorization");
  if (const ThreadIndex home =
          home_of(caller, authorization, context_, settings_.has_authenticators);
      home != context_.port.settings().self) {
    return caller.move_to(home);
  }
  const Call::Kind kind = caller.request().call.kind;
  context_.probe.requests[kind]->increment();
  if (kind == Call::kDescribe) {
    return caller.answer({.body = door_openapi(), .content_type = "application/yaml"});
  }
  if (kind == Call::kPage) {
    const WebPage page = web_page(assembled_page());
    return caller.answer(
        {.body = page.html,
         .content_type = "text/html; charset=utf-8",
         .fields = fmt::format("Content-Security-Policy: {}\r\n", page.content_security_policy)});
  }
  if (const auto client = client_for(caller, authorization, context_)) {
    caller.hand_to(**client);
  } else {
    caller.refuse(client.error());
  }
}

void Door::accept(ConnectionIndex socket, std::uint16_t listener) {
  connections_.erase(socket.value());  // A closed connection may still have this index.
  connections_.try_emplace(socket.value(), context_, socket, listener);
  next_sweep_ = std::min(next_sweep_, context_.now() + Limits::kSweep);
}

void Door::receive(ConnectionIndex socket, std::string_view input) {
  if (const auto found = connections_.find(socket.value()); found != connections_.end()) {
    found->second.receive(input, router_);
    if (found->second.is_closed()) {
      connections_.erase(found);
    }
  }
}

std::unique_ptr<gateway::Luggage> Door::depart(ConnectionIndex socket) {
  const auto found = connections_.find(socket.value());
  auto luggage = found == connections_.end() ? nullptr : found->second.pack();
  if (luggage != nullptr) {
    context_.probe.moves.increment();
    connections_.erase(found);
  }
  return luggage;
}

void Door::arrive(ConnectionIndex socket, std::uint16_t listener,
                  std::unique_ptr<gateway::Luggage> luggage) {
  accept(socket, listener);
  connections_.at(socket.value()).unpack(std::move(luggage), router_);
}

void Door::advance() {
  if (context_.now() >= next_sweep_) {
    std::ranges::for_each(connections_, [](auto& one) { one.second.sweep(); });
    next_sweep_ = connections_.empty() ? kNever : context_.now() + Limits::kSweep;
  }
  context_.due.work_off([&](ConnectionIndex socket) { receive(socket, {}); });
}

}  // namespace

gateway::GatewaySettings::Make door_with(DoorSettings settings) {
  return [its = std::move(settings), held = gateway::NodeCount()](gateway::LocalClients& clients,
                                                                  MetricSheet& metrics) {
    return std::make_unique<Door>(its, held, clients, metrics);
  };
}

}  // namespace godwit::door
