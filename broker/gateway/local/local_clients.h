// LocalClients owns the local clients of one I/O thread, gives them their turns, and lets requests
// share a login.
//
// Requests may share a client if they have the same credentials, certificate, listener and host,
// whatever their connection is: a load balancer sends the requests of several users over one
// connection.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "base/encoding/siphash.h"
#include "broker/gateway/local/local_client.h"

namespace godwit::gateway {

struct Caller {
  std::uint16_t listener;
  std::string_view address;
  bool answered_early;
  std::string_view certificate_name;
  std::string_view credentials;             // Neither this text nor the next has a line end.
  std::optional<std::string_view> purpose;  // Callers with the same one share a client.
  std::string_view id_prefix = front::kHttpClientPrefix;  // A generated client id begins so.
  bool is_quiet = true;                                   // See front::PeerInfo.
  std::string_view certificate_chain = {};

  [[nodiscard]] std::string_view host() const { return address.substr(0, address.rfind(':')); }
};

struct LocalSettings {
  HashKey id_key;                // This random key makes client ids unique, and chooses homes.
  std::uint16_t first_home = 0;  // The threads before this one are kept free of clients.
  NodeCount shared_clients;
};

class LocalClients {
 public:
  // This function drops the password check of a client that has gone.
  using Withdraw = std::function<void(front::ConnectionId)>;
  LocalClients(front::Front& front, LocalSettings settings, Withdraw withdraw)
      : context_{front.gateway_port()},
        front_(front),
        settings_(std::move(settings)),
        withdraw_(std::move(withdraw)) {}

  // Gateways call these functions. `find_shared` returns null if the caller must log in.
  [[nodiscard]] front::GatewayPort& port() const { return context_.port; }
  [[nodiscard]] Instant now() const { return context_.now; }
  [[nodiscard]] LocalClient* find_shared(const Caller& caller);
  // Makes a client. Settings without a client id get a unique one.
  using Make = std::function<std::unique_ptr<LocalClient>(LocalClient::Needs)>;
  [[nodiscard]] Result<LocalClient*, mqtt::ReasonCode> log_in(const Caller& caller,
                                                              client::ClientSettings settings,
                                                              const Make& make);
  // Makes a connection whose MQTT bytes the gateway supplies. Returns null while the front stops.
  using MakeConnection =
      std::function<std::unique_ptr<LocalConnection>(LocalContext&, front::ConnectionIndex)>;
  [[nodiscard]] LocalConnection* connect(const Caller& caller, const MakeConnection& make);
  // Returns the one thread of this node that serves what the user has under this name.
  [[nodiscard]] ThreadIndex home_of(std::string_view user, std::string_view name) const;
  // The I/O thread calls Gateway::depart for these sockets at the end of the turn.
  [[nodiscard]] DueList& leaving() { return leaving_; }

  // The I/O thread calls the others. These three take what the front has for a connection without a
  // socket: its output, ResumeInput and CloseConnection. They ignore a client that has gone.
  void flush(front::ConnectionIndex index, front::Turn& turn);
  void resume(front::ConnectionIndex index);
  void close(front::ConnectionIndex index, front::Turn& turn);
  void set_now(Instant now) { context_.now = now; }
  // Tells the clients if the rules have changed. It is called before the gateways advance.
  void follow_rules();
  // Gives the front what the clients have to say, and handles deadlines.
  void advance(front::Turn& turn);
  [[nodiscard]] Instant next_deadline() const {
    return context_.due.empty() && rules_version_ == port().rules_version() ? next_sweep_
                                                                            : Instant::min();
  }
  // Looks whether a retained read has ended or a socket has room. It is called before each flush.
  void poll(front::Turn& turn) {
    if (!context_.polled.empty()) {
      poll_all(turn);
    }
  }

 private:
  using Shared = std::map<std::string, front::ConnectionIndex, std::less<>>;
  struct Entry {
    std::unique_ptr<LocalConnection> client;  // A shared one is a LocalClient.
    Shared::iterator shared;  // It is the end if no further request finds the client.
  };

  [[nodiscard]] const std::string& key_of(const Caller& caller);
  [[nodiscard]] LocalConnection* find(front::ConnectionIndex index);
  void stop_sharing(Entry& entry);
  void poll_all(front::Turn& turn);
  void remove(front::ConnectionIndex index);

  LocalContext context_;
  front::Front& front_;
  const LocalSettings settings_;
  const Withdraw withdraw_;
  std::unordered_map<std::uint32_t, Entry> all_;  // The key is the index in the front.
  Shared shared_;
  DueList leaving_;
  std::string key_;
  std::uint64_t made_ = 0;
  std::uint32_t rules_version_ = 0;
  Instant next_sweep_ = kNever;
};

}  // namespace godwit::gateway
