#include "broker/node/listeners/listeners.h"

#include <fmt/format.h>

#include <sstream>
#include <utility>

namespace godwit::node {
namespace {

std::vector<std::string> words_of(const std::string& text) {
  std::istringstream words(text);
  std::vector<std::string> found;
  for (std::string word; words >> word;) {
    found.push_back(word);
  }
  return found;
}

net::ServerLayers layers_of(const config::ListenerKind& kind, const config::ListenerConfig& config,
                            std::shared_ptr<const net::TlsContext> context, bool is_development) {
  net::ServerLayers layers{
      .proxy_protocol = config.proxy_protocol, .tls = std::move(context), .websocket = {}};
  if (kind.websocket) {
    layers.websocket = std::make_shared<const net::WebSocketSettings>(
        net::WebSocketSettings{.path = config.websocket.path,
                               .origins = words_of(config.websocket.origins),
                               .is_for_this_machine = is_development});
  }
  return layers;
}

}  // namespace

void Listeners::bind(const config::Config& config, const config::TlsContexts& contexts,
                     const net::Listener::Needs& needs, net::IoMailbox& udp_thread,
                     Problems& problems) {
  is_development_ = config.profile == config::Profile::kDevelopment;
  std::size_t number = 0;
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    const std::vector<config::ListenerConfig>& list = config.listeners.*kind.list;
    // `--bind` takes the place of all plain listeners.
    const std::string_view flag = kind.name == "tcp" && list.size() == 1 ? "--bind" : "";
    for (std::size_t i = 0; i < list.size(); ++i) {
      const BindOption option{
          .section = kind.section, .instance = i, .flag = flag, .value = list[i].bind};
      bind_one({number, kind, list[i], contexts[number], option}, needs, problems);
      ++number;
    }
  }
  if (!udp_.listeners.empty()) {
    udp_thread_ = &udp_thread;
    udp_.contexts = contexts;
  }
}

void Listeners::bind_one(const Configured& wanted, const net::Listener::Needs& needs,
                         Problems& problems) {
  // The address was validated when the configuration was read.
  const std::vector<config::BindAddress> addresses = config::parse_bind(wanted.config.bind).value();
  for (const config::BindAddress& address : addresses) {
    const auto opened =
        wanted.kind.uses_udp() ? open_udp(wanted, address) : open_tcp(wanted, address, needs);
    if (opened) {
      bound_.push_back({std::string(wanted.kind.name), *opened, wanted.number});
    } else if (!address.optional || !opened.error().no_such_address) {
      problems.push_back(listen_problem(opened.error(), wanted.option));
      return;
    }
  }
}

Result<std::string, net::ListenError> Listeners::open_tcp(const Configured& wanted,
                                                          const config::BindAddress& address,
                                                          const net::Listener::Needs& needs) {
  auto listener = net::Listener::open(
      {.number = static_cast<std::uint16_t>(wanted.number),
       .ip = address.ip,
       .port = address.port,
       .layers = layers_of(wanted.kind, wanted.config, wanted.context, is_development_),
       .gateway = wanted.kind.gateway},
      needs);
  if (!listener) {
    return fail(listener.error());
  }
  listeners_.push_back({wanted.number, std::move(*listener)});
  return listeners_.back().listener->address();
}

Result<std::string, net::ListenError> Listeners::open_udp(const Configured& wanted,
                                                          const config::BindAddress& address) {
  auto socket = net::UdpSocket::open(address.ip, address.port);
  if (!socket) {
    return fail(socket.error());
  }
  udp_.listeners.push_back(
      {.socket = std::move(*socket),
       .number = static_cast<std::uint16_t>(wanted.number),
       .answered_early = wanted.config.durability == config::Durability::kMemory});
  return udp_.listeners.back().socket->address();
}

void Listeners::start() {
  for (const Numbered& one : listeners_) {
    one.listener->start();
  }
  if (udp_thread_ != nullptr) {
    udp_thread_->post_always(std::exchange(udp_, {}));
  }
}

void Listeners::close() {
  for (const Numbered& one : listeners_) {
    one.listener->close();
  }
}

void Listeners::set_tls(const config::TlsContexts& contexts) {
  for (const Numbered& one : listeners_) {
    one.listener->set_tls(contexts[one.number]);
  }
  net::Revocations revocations;
  for (const auto& context : contexts) {
    revocations.lists.push_back(context == nullptr ? nullptr : context->revoked());
  }
  for (net::IoMailbox* thread : threads_) {
    thread->post_always(revocations);
  }
  if (!udp_.listeners.empty()) {
    udp_.contexts = contexts;
  } else if (udp_thread_ != nullptr) {
    udp_thread_->post_always(net::DatagramSetup{{}, contexts});
  }
}

std::vector<std::string> listener_kinds(const config::ListenersConfig& config) {
  std::vector<std::string> names;
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    const std::size_t count = (config.*kind.list).size();
    for (std::size_t i = 0; i < count; ++i) {
      names.push_back(count == 1 ? std::string(kind.name) : fmt::format("{}.{}", kind.name, i));
    }
  }
  return names;
}

std::vector<std::vector<std::string>> door_origins(const config::ListenersConfig& config) {
  std::vector<std::vector<std::string>> origins;
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    for (const config::ListenerConfig& listener : config.*kind.list) {
      origins.push_back(words_of(listener.door_origins));
    }
  }
  return origins;
}

std::vector<front::TlsRules> tls_rules(const config::ListenersConfig& config) {
  std::vector<front::TlsRules> rules;
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    for (const config::ListenerConfig& listener : config.*kind.list) {
      rules.push_back({.ignores_user_name = listener.tls.user_name == config::TlsUserName::kIgnored,
                       .binds_client_id = listener.tls.client_id == config::TlsClientId::kUser});
    }
  }
  return rules;
}

std::vector<config::Durability> listener_durabilities(const config::ListenersConfig& config) {
  std::vector<config::Durability> durabilities;
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    for (const config::ListenerConfig& listener : config.*kind.list) {
      durabilities.push_back(listener.durability);
    }
  }
  return durabilities;
}

}  // namespace godwit::node
