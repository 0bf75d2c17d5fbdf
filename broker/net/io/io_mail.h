// Defines the items that other threads put into an I/O thread's mailbox.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "base/threads/mailbox.h"
#include "broker/access/authentication/authenticator.h"
#include "broker/front/delivery/mail.h"
#include "broker/front/front.h"
#include "broker/front/state/pending_connect.h"
#include "broker/gateway/gateway.h"
#include "broker/net/datagrams/datagram_setup.h"
#include "broker/net/layers/stream.h"
#include "broker/net/sockets/owned_socket.h"
#include "broker/net/sockets/rest.h"

namespace godwit::net {

// A listener sends this connected, non-blocking socket.
struct NewSocket {
  OwnedSocket socket;
  std::string address;              // The peer's address.
  std::uint16_t listener = 0;       // Index into IoThreadSettings::listener_names.
  std::unique_ptr<Stream> stream;   // Null for plain TCP.
  gateway::GatewayId gateway = {};  // It takes the input instead of the front.
  bool is_connector = false;        // It comes from a connector, and has no listener.
};

// A gateway's socket takes this along to another thread.
struct GatewayMove {
  gateway::GatewayId gateway = {};
  front::PeerIdentity peer;
  std::string output;  // These bytes are not sent yet.
  std::unique_ptr<gateway::Luggage> luggage;
};

// Another I/O thread hands over a connection whose session lives on the receiving thread.
struct HandedOver {
  OwnedSocket socket;
  std::uint16_t listener = 0;
  std::unique_ptr<Stream> stream;
  Rest rest;  // Bytes that were read but not yet parsed.
  std::unique_ptr<front::PendingConnect> connect;
  std::unique_ptr<GatewayMove> of_gateway = nullptr;  // A gateway's socket has no `connect`.
};

// The authentication pool sends this result.
struct AuthenticationDone {
  front::ConnectionId connection;
  access::AuthenticationResult result;
};

// This message is passed to Front::publish_internal.
struct InternalPublish {
  std::string topic;
  std::string payload;
};
using InternalPublishes = std::vector<InternalPublish>;

// The shard server's thread sends these answers, which are passed to Front::answers.
struct ShardAnswers {
  std::vector<records::Answer> all;
};

// The thread calls this function with its front. New access rules and an operator's requests arrive
// in this way. A thread that has ended drops it.
struct FrontCall {
  std::function<void(front::Front&, front::Turn&)> call;
};

// A reload sends these lists, by listener. The thread then sends itself this item without lists,
// until it has looked at all its connections (io/revocation.h).
struct Revocations {
  std::vector<std::shared_ptr<const access::RevokedCertificates>> lists;
  std::uint32_t next_slot = 0;
};

// Tells the thread to stop and to finish by the drain deadline.
struct Stop {
  std::string server_reference;  // Where the clients should go; it may be empty.
};

using IoMail =
    std::variant<front::MailBatch, NewSocket, HandedOver, AuthenticationDone, InternalPublishes,
                 FrontCall, ShardAnswers, DatagramSetup, Revocations, Stop>;
using IoMailbox = Mailbox<IoMail>;

}  // namespace godwit::net
