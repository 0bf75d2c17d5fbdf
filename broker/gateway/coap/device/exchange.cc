#include "broker/gateway/coap/device/exchange.h"

#include <algorithm>

namespace godwit::coap {
namespace {

// A longer value would make the challenge larger than short requests. The option may not be empty.
std::uint32_t echo_at(const Context& context, gateway::DatagramPeer peer, Instant time) {
  peer.port = 0;  // Some clients take a new port for each request.
  const auto period = static_cast<std::uint64_t>(time.time_since_epoch() / Limits::kProof);
  return std::max(1U, static_cast<std::uint32_t>(context.hash(peer, ~period)));
}

Head head_of_response(const Exchange& exchange) {
  Head head = exchange.head;
  if (exchange.is_confirmable()) {
    head.type = Type::kAcknowledgement;
  } else {
    head.id |= kConfirmableIds;
  }
  return head;
}

}  // namespace

Response Exchange::success() const {
  if (head.code == Code::kGet) {
    return {.code = Code::kContent};
  }
  Response response{.code = head.code == Code::kDelete ? Code::kDeleted : Code::kChanged};
  if (block1) {
    response.code = block1->has_more ? Code::kContinue : response.code;
    response.block1 = block1->value();
  }
  return response;
}

void send_empty(Context& context, const gateway::DatagramPeer& peer, Type type, std::uint16_t id) {
  encode({.type = type, .id = id}, {.code = Code::kEmpty}, context.datagram);
  context.network->send(peer, context.datagram);
}

bool respond(Context& context, Addressee to, const Exchange& exchange, const Response& response) {
  if (!exchange.wants(response)) {
    if (exchange.is_confirmable()) {
      send_empty(context, to.peer, Type::kAcknowledgement, exchange.head.id);
    }
    return true;
  }
  const Head head = head_of_response(exchange);
  const auto fits = [&](const Response& one) {
    encode(head, one, context.datagram);
    return to.is_proven || context.datagram.size() <= exchange.request_bytes;
  };
  if (!fits(response)) {
    if (response.code == Code::kContent) {
      challenge(context, to.peer, exchange);
      return false;
    }
    Response without_text = response;
    without_text.payload = {};
    if (!fits(without_text)) {
      encode(head, {.code = response.code}, context.datagram);
    }
  }
  context.network->send(to.peer, context.datagram);
  return true;
}

void challenge(Context& context, const gateway::DatagramPeer& peer, const Exchange& exchange) {
  const Response response{.code = context.refusal({Problem::kUnprovenAddress}).code,
                          .echo = echo_at(context, peer, context.now())};
  encode(head_of_response(exchange), response, context.datagram);
  context.network->send(peer, context.datagram);
}

bool is_valid_echo(const Context& context, const gateway::DatagramPeer& peer, std::uint32_t echo) {
  return echo == echo_at(context, peer, context.now()) ||
         echo == echo_at(context, peer, context.now() - Limits::kProof);
}

}  // namespace godwit::coap
