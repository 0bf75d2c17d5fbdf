// The server, its devices and its local clients share a Context. The clients outlive the server at
// the end of the process, so they own the context together.
#pragma once

#include <map>
#include <unordered_map>

#include "broker/gateway/coap/codec/response.h"
#include "broker/gateway/coap/common/kept_logins.h"
#include "broker/gateway/coap/common/observe_numbers.h"
#include "broker/gateway/coap/common/probe.h"
#include "broker/gateway/coap/common/recent_requests.h"
#include "broker/gateway/coap/common/settings.h"
#include "broker/gateway/datagram_gateway.h"
#include "broker/gateway/local/local_clients.h"

namespace godwit::coap {

class Device;
class Fetcher;
class Publisher;

using Deadlines = std::multimap<Instant, Device*>;

struct Context {
  const Settings settings;
  gateway::LocalClients& clients;
  Probe probe;
  front::GatewayPort& front = clients.port();
  gateway::Budget budget = {front.settings(), probe.held_bytes, {}};
  RecentRequests recent{front.settings().memory_budget_bytes / Limits::kBudgetBytesPerRequest};
  KeptLogins logins{settings.key,
                    front.settings().memory_budget_bytes / Limits::kLoginBudgetDivisor,
                    probe.logins_dropped};
  ObserveNumbers observe_numbers{settings.devices_max};
  gateway::DatagramPort* network = nullptr;
  Deadlines deadlines = {};
  std::unordered_map<std::uint64_t, Publisher*> publishers = {};  // See Device::publisher_key.
  std::unordered_map<std::uint64_t, Fetcher*> fetchers = {};
  std::size_t client_count = 0;
  std::uint64_t draws = 0;
  Bytes datagram = {};  // Each response is encoded here.

  [[nodiscard]] Instant now() const { return clients.now(); }
  // A result may be the seed of the next call.
  [[nodiscard]] std::uint64_t hash(ByteView bytes, std::uint64_t seed = 0) const {
    return siphash({settings.key.k0, settings.key.k1 ^ seed}, bytes);
  }
  [[nodiscard]] std::uint64_t hash(const gateway::DatagramPeer& peer,
                                   std::uint64_t seed = 0) const {
    return hash(std::as_bytes(std::span(&peer, 1)), seed);
  }
  [[nodiscard]] std::uint64_t hash_of_tag(const Request& request, std::uint64_t seed) const {
    return request.tag ? hash(*request.tag, hash(ByteView(), seed)) : seed;
  }
  [[nodiscard]] std::uint64_t random() { return hash(ByteView(), ++draws); }

  // Counts the problem, and returns a response that points into it.
  [[nodiscard]] Response refusal(const Problem& problem) const {
    probe.refused[problem.kind]->increment();
    Response response = response_of(problem);
    if (problem.kind == Problem::kTooLarge) {
      response.size1 =
          std::min(kPayloadBytesMax, front.settings().limits.codec.maximum_packet_size);
    }
    return response;
  }
};

}  // namespace godwit::coap
