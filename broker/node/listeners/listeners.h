// Binds every listener of the configuration, with its protocol layers.
//
// A configured listener may have several addresses (`localhost`, `*`). They share the listener's
// number, which the I/O threads map to its name.
//
// Owner: the node, which destroys it after the service thread has stopped. Thread: the owner's; the
// service thread calls `start` and `set_tls`.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/config/address.h"
#include "broker/config/config.h"
#include "broker/config/files/tls_load.h"
#include "broker/config/listener_kind.h"
#include "broker/config/sources/setting.h"
#include "broker/net/accept/listener.h"
#include "broker/net/io/io_mail.h"
#include "broker/node/process/listen_problem.h"

namespace godwit::node {

struct BoundAddress {
  std::string kind;                          // A ListenerKind::name, or "http".
  std::string address;                       // Includes the port that was actually bound.
  std::optional<std::size_t> listener = {};  // The listener of `http.bind` has no number.
};

class Listeners {
 public:
  // Binds all listeners, and adds a problem for each listener that fails. The thread of
  // `udp_thread` gets the UDP sockets at the start, and serves them as long as it runs.
  void bind(const config::Config& config, const config::TlsContexts& contexts,
            const net::Listener::Needs& needs, net::IoMailbox& udp_thread, Problems& problems);
  // These I/O threads get the revocation lists of each reload.
  void connect(std::vector<net::IoMailbox*> threads) { threads_ = std::move(threads); }
  void start();
  void close();
  // Sets the TLS contexts for new connections. `contexts` must have as many elements as in `bind`.
  void set_tls(const config::TlsContexts& contexts);

  [[nodiscard]] const std::vector<BoundAddress>& bound() const { return bound_; }

 private:
  // This is one listener of the configuration.
  struct Configured {
    std::size_t number;
    const config::ListenerKind& kind;
    const config::ListenerConfig& config;
    const std::shared_ptr<const net::TlsContext>& context;
    BindOption option;
  };
  struct Numbered {
    std::size_t number;
    std::unique_ptr<net::Listener> listener;
  };

  void bind_one(const Configured& wanted, const net::Listener::Needs& needs, Problems& problems);
  // Both functions return the address that was bound.
  Result<std::string, net::ListenError> open_tcp(const Configured& wanted,
                                                 const config::BindAddress& address,
                                                 const net::Listener::Needs& needs);
  Result<std::string, net::ListenError> open_udp(const Configured& wanted,
                                                 const config::BindAddress& address);

  net::DatagramSetup udp_;                // It is empty again after `start`.
  net::IoMailbox* udp_thread_ = nullptr;  // It is null without UDP sockets.
  std::vector<net::IoMailbox*> threads_;
  std::vector<Numbered> listeners_;
  std::vector<BoundAddress> bound_;
  bool is_development_ = false;
};

// Returns the names by listener number: "tcp", or "tcp.0" if there are several of a kind.
[[nodiscard]] std::vector<std::string> listener_kinds(const config::ListenersConfig& config);
// Returns the foreign origins that the HTTP door serves, by listener number.
[[nodiscard]] std::vector<std::vector<std::string>> door_origins(
    const config::ListenersConfig& config);
// Returns the rules by listener number.
[[nodiscard]] std::vector<front::TlsRules> tls_rules(const config::ListenersConfig& config);
// Returns the durabilities by listener number.
[[nodiscard]] std::vector<config::Durability> listener_durabilities(
    const config::ListenersConfig& config);

}  // namespace godwit::node
