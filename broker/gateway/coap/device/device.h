// A Device is one CoAP endpoint: an address with a port, or a DTLS association. It holds the open
// requests, and decides in which message each answer travels. device_blocks.cc cuts large answers.
//
// The server and the local clients own a device together. A closed device sends nothing.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/containers/fifo.h"
#include "broker/gateway/coap/device/address_proof.h"
#include "broker/gateway/coap/device/exchange.h"
#include "broker/gateway/coap/device/outbox.h"
#include "broker/gateway/coap/device/transfers.h"

namespace godwit::coap {

// A Content is a message for a device, with the block that it gets first.
struct Content {
  mqtt::MessageRef message;  // Null stands for an empty payload.
  Resource resource;
  Block block;
  Observation* observation = nullptr;
  std::optional<std::uint32_t> observe = {};
  std::optional<std::uint64_t> receipt = {};  // A Fetcher names its message, and serves each block.
};

class Device {
 public:
  Device(Context& context, const gateway::DatagramPeer& peer,
         const gateway::DatagramPeerFacts& facts);
  ~Device();
  Device(const Device&) = delete;
  Device& operator=(const Device&) = delete;

  [[nodiscard]] const gateway::DatagramPeer& peer() const { return peer_; }
  // Endpoints with the same key share a publisher. They have the same id, login, host and listener.
  [[nodiscard]] std::uint64_t publisher_key(std::string_view client_name,
                                            const KeptLogin* kept) const;
  [[nodiscard]] AddressProof& proof() { return proof_; }

  // Only a device that has logged in keeps its place between requests.
  void note_login() { has_logged_in_ = true; }

  // A request is named by its Exchange::hash. An answer to one that is not open is ignored.
  [[nodiscard]] bool has_room() const { return open_.size() + outbox_.size() < Limits::kRequests; }
  void open(const Exchange& exchange);
  [[nodiscard]] const Exchange* find(std::uint64_t request) const;
  // Answers a publish, a block, a deregistration or a login, without remembering the request.
  void succeed(std::uint64_t request, ByteView payload = {});
  void refuse(std::uint64_t request, const Problem& problem);
  // Ends a request that a newer one has replaced, without a response.
  void dismiss(std::uint64_t request);
  // Returns false if the content was not sent.
  bool answer(std::uint64_t request, const Content& content);
  // Answers from a message whose blocks the device is fetching. Returns false if there is none.
  [[nodiscard]] bool answer_from_download(std::uint64_t request, Resource resource,
                                          const Request& asked);
  // Returns true while the device has to fetch the blocks of a notification.
  [[nodiscard]] bool awaits_fetch(Resource resource) const;
  // Keeps the request from being carried out again.
  void remember(std::uint64_t request);
  [[nodiscard]] Transfers& transfers();

  [[nodiscard]] std::span<Observation* const> observations() const { return observations_; }
  void add(Observation& observation);
  // Takes back what is under way for the observation. Neither function sends.
  void withdraw(const Observation& observation);
  void remove(const Observation& observation);
  void notify(const Content& content);
  void notify_of_end(const Token& token, const Problem& problem);
  // Takes an empty ACK or RST.
  void settle(const Head& head);

  // Handles the deadline in Context::deadlines. Returns false if the device can be forgotten.
  [[nodiscard]] bool advance();
  // Tells the device once that its requests and observations have failed.
  void say_farewell(const Problem& problem);
  void close();

  // Returns the number of live publishers and fetchers that this device has caused.
  [[nodiscard]] std::uint16_t& publishers() { return publishers_; }

 private:
  [[nodiscard]] std::optional<Exchange> take(std::uint64_t request);
  bool reply(const Exchange& exchange, const Response& response);
  void send(const Token& token, const Response& response, Observation* observation = nullptr);
  void keep_download(const Content& content, const Response& first);
  void advance_requests();
  void advance_transfers();
  void advance_outbox();
  void give_up();
  // The deadline only moves forward when it has come, so most requests do not touch it.
  void wake_by(Instant time);
  void cancel_deadline();

  Context& context_;
  const gateway::DatagramPeer peer_;
  const std::uint64_t login_;  // This is a hash of user, certificate, host and listener.
  AddressProof proof_;
  Instant heard_;
  Deadlines::iterator deadline_;
  Fifo<Exchange> open_;
  Outbox outbox_;
  std::vector<Observation*> observations_;
  std::unique_ptr<Transfers> transfers_;
  std::uint16_t publishers_ = 0;
  const bool has_user_;
  bool has_logged_in_ = false;
  bool is_closed_ = false;
};

// A local client answers a request through its ticket.
struct Ticket {
  std::shared_ptr<Device> device;
  std::uint64_t request = 0;
  std::shared_ptr<const KeptLogin> login = {};  // It is null if the request has named none.

  [[nodiscard]] bool is_open() const { return device->find(request) != nullptr; }
  void confirm() const {
    device->remember(request);
    device->succeed(request);
  }
  void refuse(const Problem& problem) const { device->refuse(request, problem); }
};

}  // namespace godwit::coap
