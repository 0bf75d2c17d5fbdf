#include "broker/gateway/coap/server.h"

#include <algorithm>
#include <memory>
#include <unordered_map>
#include <utility>

#include "broker/gateway/coap/device/device.h"
#include "broker/gateway/coap/routes.h"

namespace godwit::coap {
namespace {

using gateway::DatagramPeer;

// A turn handles the deadlines of at most this many devices.
constexpr std::size_t kDeadlinesPerTurn = 512;

bool needs_proof(const Request& request) {
  const bool lists_topics = request.kind == Request::kDiscover && !request.topic.empty();
  // A forged request must neither take the place of a login nor cost the check of a password.
  const bool logs_in = request.kind == Request::kLogin &&
                       (!request.has_more_blocks() || request.block1->number == 0);
  return request.kind == Request::kObserve || request.is_for_queue() || lists_topics || logs_in;
}

class Server final : public gateway::DatagramGateway {
 public:
  Server(const Settings& settings, gateway::LocalClients& clients, MetricSheet& metrics)
      : context_(new Context{settings, clients, Probe(metrics)}) {}

  void attach(gateway::DatagramPort& port) override { context_->network = &port; }
  void receive(const DatagramPeer& peer, ByteView datagram) override;
  void lost(const DatagramPeer& peer) override;
  void advance() override;
  [[nodiscard]] Instant next_deadline() const override {
    return context_->deadlines.empty() ? kNever : context_->deadlines.begin()->first;
  }
  void stop() override;

 private:
  struct Sender {
    const DatagramPeer& peer;
    std::uint64_t key;
    std::shared_ptr<Device> device;  // It is null until a request of the peer is admitted.
  };

  [[nodiscard]] bool fetches_notification(const Sender& sender, const Request& request) const {
    return request.kind == Request::kRead && sender.device != nullptr &&
           sender.device->awaits_fetch(resource_of(*context_, request));
  }
  void take_request(Sender& sender, const Message& message, ByteView datagram);
  [[nodiscard]] AddressProof proof_of(const Sender& sender,
                                      std::optional<std::uint32_t> echo) const;
  [[nodiscard]] bool answers_repetition(const Sender& sender, const Exchange& exchange,
                                        const Request& request);
  [[nodiscard]] std::optional<Problem> lack_of_room(const Sender& sender,
                                                    const Request& request) const;
  [[nodiscard]] bool is_half_full() const;

  const std::shared_ptr<Context> context_;
  // The key is a keyed hash of the peer.
  std::unordered_map<std::uint64_t, std::shared_ptr<Device>> devices_;
  bool is_stopping_ = false;
};

void Server::receive(const DatagramPeer& peer, ByteView datagram) {
  const std::optional<Message> message = decode(datagram);
  if (!message) {
    return context_->probe.malformed.increment();
  }
  Sender sender{peer, context_->hash(peer), nullptr};
  if (const auto found = devices_.find(sender.key); found != devices_.end()) {
    if (found->second->peer() != peer) {
      return;  // Two hashes collide, and a peer must never act under another's name.
    }
    sender.device = found->second;
  }
  const Head& head = message->head;
  const bool is_reply = head.type == Type::kAcknowledgement || head.type == Type::kReset;
  const bool is_empty = message->is_well_formed && head.code == Code::kEmpty;
  if (message->is_well_formed && !is_empty && !is_reply && class_of(head.code) == 0) {
    return take_request(sender, *message, datagram);
  }
  if (!is_empty || head.type == Type::kNonConfirmable) {
    context_->probe.malformed.increment();
  } else if (is_reply && sender.device != nullptr) {
    sender.device->settle(head);
  }
  // RFC 7252 sections 4.2 and 4.3: this answers a ping, and rejects anything else.
  if (head.type == Type::kConfirmable) {
    send_empty(*context_, peer, Type::kReset, head.id);
  }
}

void Server::take_request(Sender& sender, const Message& message, ByteView datagram) {
  Context& context = *context_;
  Exchange exchange{message.head, context.hash(datagram, sender.key), datagram.size(),
                    context.now()};
  auto request = parse_request(message, context.front.settings().limits.codec);
  // Such a request may have the stale Echo of its registration.
  const bool counts_echo = request && !fetches_notification(sender, *request);
  const AddressProof proof = proof_of(sender, counts_echo ? request->echo : std::nullopt);
  if (sender.device != nullptr) {
    sender.device->proof() = proof;
  }
  const Addressee to{sender.peer, proof.holds(context.now())};
  if (!request) {
    const Response refusal = context.refusal(request.error());
    if (request.error().kind == Problem::kBadOption && !exchange.is_confirmable()) {
      return send_empty(context, sender.peer, Type::kReset, message.head.id);  // Section 5.4.1
    }
    respond(context, to, exchange, refusal);
    return;
  }
  exchange.block1 = request->block1;
  exchange.no_response =
      request->kind == Request::kObserve ? std::uint8_t{0} : request->no_response;
  if (answers_repetition(sender, exchange, *request)) {
    return context.probe.duplicates.increment();
  }
  if (!to.is_proven && counts_echo && (needs_proof(*request) || is_half_full())) {
    return challenge(context, sender.peer, exchange);
  }
  if (const auto problem = lack_of_room(sender, *request)) {
    respond(context, to, exchange, context.refusal(*problem));
    return;
  }
  if (sender.device == nullptr) {
    sender.device =
        std::make_shared<Device>(context, sender.peer, context.network->facts_of(sender.peer));
    sender.device->proof() = proof;
    devices_.emplace(sender.key, sender.device);
    context.probe.devices.add(1);
  }
  context.probe.requests[request->kind]->increment();
  sender.device->open(exchange);
  route(context_, {std::move(sender.device), exchange.hash}, *request, message.head.type);
}

AddressProof Server::proof_of(const Sender& sender, std::optional<std::uint32_t> echo) const {
  const auto& trusting = context_->settings.trusting_listeners;
  AddressProof proof;
  if (sender.device != nullptr) {
    proof = sender.device->proof();
  } else if (sender.peer.association != 0 ||
             (!trusting.empty() &&
              std::ranges::count(trusting, context_->network->facts_of(sender.peer).listener) >
                  0)) {
    proof = AddressProof::permanent();
  }
  if (echo && is_valid_echo(*context_, sender.peer, *echo)) {
    proof.renew(context_->now());
  } else if (echo) {
    proof.revoke();  // So somebody who guesses blindly loses a hit with the next guess.
  }
  return proof;
}

// Reads and refused requests are not remembered, because they may be carried out again.
bool Server::answers_repetition(const Sender& sender, const Exchange& exchange,
                                const Request& request) {
  const Exchange* open = sender.device == nullptr ? nullptr : sender.device->find(exchange.hash);
  if (open == nullptr && !context_->recent.has(exchange.hash, context_->now())) {
    return false;
  }
  if (!exchange.is_confirmable() || (open != nullptr && !open->is_acknowledged)) {
    return true;
  }
  if (open != nullptr || request.kind == Request::kRead) {
    send_empty(*context_, sender.peer, Type::kAcknowledgement, exchange.head.id);
  } else {
    respond(*context_, {sender.peer, false}, exchange, exchange.success());
  }
  return true;
}

std::optional<Problem> Server::lack_of_room(const Sender& sender, const Request& request) const {
  if (is_stopping_) {
    return problem_of(mqtt::ReasonCode::kServerShuttingDown);
  }
  if (sender.device == nullptr && devices_.size() >= context_->settings.devices_max) {
    return Problem{Problem::kFull, "The node has reached coap.devices_max."};
  }
  if (sender.device != nullptr && !sender.device->has_room()) {
    return Problem{Problem::kBusy};
  }
  const bool frees_memory = request.kind == Request::kCancel ||
                            request.kind == Request::kEndQueue ||
                            fetches_notification(sender, request);
  if (context_->budget.is_full() && !frees_memory) {
    return Problem{Problem::kFull, "The node's memory for CoAP is used up."};
  }
  return std::nullopt;
}

// Senders that may be forged leave half of each limit to the others.
bool Server::is_half_full() const {
  const std::size_t devices_max = context_->settings.devices_max;
  const gateway::Budget& budget = context_->budget;
  return 2 * devices_.size() >= devices_max ||
         2 * context_->client_count >= devices_max * Limits::kClientsPerDevice ||
         std::cmp_greater(2 * budget.of_node.read(),
                          budget.settings.memory_budget_bytes / gateway::Limits::kBudgetDivisor);
}

void Server::lost(const DatagramPeer& peer) {
  const auto found = devices_.find(context_->hash(peer));
  if (found != devices_.end() && found->second->peer() == peer) {
    found->second->close();
    devices_.erase(found);
    context_->probe.devices.add(-1);
  }
}

void Server::advance() {
  for (std::size_t left = kDeadlinesPerTurn; left > 0 && next_deadline() <= context_->now();
       --left) {
    if (Device& device = *context_->deadlines.begin()->second; !device.advance()) {
      lost(device.peer());
    }
  }
}

void Server::stop() {
  is_stopping_ = true;
  const Problem problem = problem_of(mqtt::ReasonCode::kServerShuttingDown);
  for (const auto& [key, device] : std::exchange(devices_, {})) {
    device->say_farewell(problem);
    device->close();
  }
  context_->probe.devices.set(0);
}

}  // namespace

gateway::GatewaySettings::Make server_with(Settings settings) {
  return [its = std::move(settings)](gateway::LocalClients& clients, MetricSheet& metrics) {
    return std::make_unique<Server>(its, clients, metrics);
  };
}

}  // namespace godwit::coap
