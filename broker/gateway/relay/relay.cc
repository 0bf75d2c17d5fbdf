#include "broker/gateway/relay/relay.h"

#include <deque>
#include <map>
#include <unordered_map>
#include <utility>

#include "broker/gateway/relay/peer.h"

namespace godwit::relay {
namespace {

using front::ConnectionIndex;

struct FirstBytes final : gateway::Luggage {
  std::string input;
};

class Relay final : public gateway::StreamGateway {
 public:
  Relay(RelaySettings settings, gateway::LocalClients& clients, MetricSheet& metrics)
      : settings_(std::move(settings)),
        context_{clients, Probe(metrics, settings_.child_metrics)} {}

  void accept(ConnectionIndex socket, std::uint16_t listener) override;
  void receive(ConnectionIndex socket, std::string_view input) override;
  void lost(ConnectionIndex socket) override;
  [[nodiscard]] std::unique_ptr<gateway::Luggage> depart(ConnectionIndex socket) override;
  void arrive(ConnectionIndex socket, std::uint16_t listener,
              std::unique_ptr<gateway::Luggage> luggage) override;
  void advance() override;
  [[nodiscard]] Instant next_deadline() const override;
  void stop() override;

 private:
  // A newcomer is a socket that waits for its first byte, for its move, or for a child.
  struct Newcomer {
    std::uint16_t listener;
    Instant deadline;
    std::string input = {};
  };

  void welcome(ConnectionIndex socket, std::uint16_t listener);
  void admit(ConnectionIndex socket);
  void refuse(ConnectionIndex socket, Cut why);
  [[nodiscard]] bool make_room();
  void pass_on(PeerId id, std::string_view input);
  void close_socket(Peer& peer);
  void remove(PeerId id);
  void cut(PeerId id, Cut why);
  void note(Cut why, std::string_view address);

  void hear_child(ByteView input);
  [[nodiscard]] Result<void, Violation> take(const Frame& frame);
  [[nodiscard]] Result<void, Violation> take_for_peer(const Frame& frame);
  [[nodiscard]] Result<void, Violation> count(const Frame& frame);
  void watch_child();
  void close_pair();
  void forget_child();
  void sweep();

  [[nodiscard]] Instant now() const { return context_.clients.now(); }
  [[nodiscard]] bool is_stopping() const { return stopped_by_ != kNever; }
  [[nodiscard]] bool can_resume() const {
    return !waiting_.empty() && context_.backlog() < Limits::kBacklogForSockets;
  }

  const RelaySettings settings_;
  Context context_;
  FrameReader reader_;
  std::map<ConnectionIndex, Newcomer> newcomers_;
  std::unordered_map<PeerId, Peer> peers_;
  std::unordered_map<ConnectionIndex, PeerId> sockets_;
  std::deque<PeerId> waiting_;  // These peers wait for room in the pair.
  std::uint64_t peers_made_ = 0;
  Duration patience_ = {};  // The child may stay silent for this long.
  Instant next_sweep_ = kNever;
  Instant stopped_by_ = kNever;
};

void Relay::accept(ConnectionIndex socket, std::uint16_t listener) {
  // No PROXY header has been read yet, so no client can have chosen this address.
  if (!context_.port.at(socket).address.starts_with(kChildAddress)) {
    return welcome(socket, listener);
  }
  if (context_.pair) {
    context_.probe.exited.increment();
    close_pair();
  }
  context_.pair = socket;
  patience_ = Limits::kStart;
  next_sweep_ = now();
}

void Relay::welcome(ConnectionIndex socket, std::uint16_t listener) {
  newcomers_.emplace(socket, Newcomer{listener, now() + Limits::kLogin});
  next_sweep_ = std::min(next_sweep_, now() + Limits::kSweep);
}

void Relay::receive(ConnectionIndex socket, std::string_view input) {
  if (socket == context_.pair) {
    return hear_child(as_bytes(input));
  }
  if (const auto found = sockets_.find(socket); found != sockets_.end()) {
    return pass_on(found->second, input);
  }
  const auto newcomer = newcomers_.find(socket);
  if (newcomer == newcomers_.end() || input.empty() || is_stopping()) {
    return;
  }
  newcomer->second.input += input;
  if (context_.port.settings().self != settings_.home) {
    context_.clients.leaving().add(socket);
  } else if (context_.pair) {
    admit(socket);
  } else if (newcomers_.size() > settings_.peers_max) {
    refuse(socket, Cut::kNoProcess);
  } else {
    context_.port.set_reading(socket, false);
  }
}

void Relay::lost(ConnectionIndex socket) {
  newcomers_.erase(socket);
  if (socket == context_.pair) {
    context_.probe.exited.increment();
    forget_child();
  } else if (const auto known = sockets_.extract(socket)) {
    peers_.at(known.mapped()).socket_ended();
    context_.send({Kind::kClose, known.mapped(), kSocket});
  }
}

std::unique_ptr<gateway::Luggage> Relay::depart(ConnectionIndex socket) {
  const auto found = newcomers_.find(socket);
  if (found == newcomers_.end() || found->second.input.empty()) {
    return nullptr;
  }
  auto luggage = std::make_unique<FirstBytes>();
  luggage->to = settings_.home;
  luggage->input = std::move(found->second.input);
  newcomers_.erase(found);
  return luggage;
}

void Relay::arrive(ConnectionIndex socket, std::uint16_t listener,
                   std::unique_ptr<gateway::Luggage> luggage) {
  welcome(socket, listener);
  receive(socket, static_cast<FirstBytes&>(*luggage).input);
}

void Relay::admit(ConnectionIndex socket) {
  if (!make_room()) {
    return refuse(socket, Cut::kFull);
  }
  const auto newcomer = newcomers_.extract(socket);
  const PeerId id{++peers_made_};
  peers_.try_emplace(id, context_, id, socket, newcomer.mapped().listener);
  sockets_.emplace(socket, id);
  context_.probe.connections.increment();
  pass_on(id, newcomer.mapped().input);
}

void Relay::refuse(ConnectionIndex socket, Cut why) {
  note(why, context_.port.at(socket).address);
  newcomers_.erase(socket);
  context_.port.close(socket);
}

bool Relay::make_room() {
  if (peers_.size() >= settings_.peers_max && !context_.strangers.empty()) {
    const PeerId oldest = *context_.strangers.begin();
    if (now() >= peers_.at(oldest).came_at() + Limits::kStranger) {
      cut(oldest, Cut::kCrowdedOut);
    }
  }
  return peers_.size() < settings_.peers_max;
}

void Relay::pass_on(PeerId id, std::string_view input) {
  if (peers_.at(id).receive(as_bytes(input))) {
    waiting_.push_back(id);
  }
}

void Relay::close_socket(Peer& peer) {
  if (const auto socket = peer.socket()) {
    context_.port.close(*socket);
    sockets_.erase(*socket);
    peer.socket_ended();
  }
}

void Relay::remove(PeerId id) {
  Peer& peer = peers_.at(id);
  close_socket(peer);
  peer.end();
  peers_.erase(id);
  std::erase(waiting_, id);
  context_.probe.connections.decrement();
}

void Relay::cut(PeerId id, Cut why) {
  if (const Peer& peer = peers_.at(id); peer.socket()) {
    note(why, peer.address());
  }
  remove(id);
}

void Relay::note(Cut why, std::string_view address) {
  const auto row = static_cast<std::size_t>(why);
  context_.probe.cuts[row]->increment();
  settings_.log.client_event(
      LogLevel::kInfo, "amqp_connection_cut",
      {{"peer", address}, {"reason", kCuts[row].label}, {"detail", kCuts[row].detail}});
}

void Relay::hear_child(ByteView input) {
  patience_ = Limits::kSilence;
  const auto read = reader_.read(input, [this](const Frame& frame) { return take(frame); });
  if (!read) {
    context_.probe.violations.increment();
    settings_.log.error(
        "amqp_process_violation",
        {{"sent", read.error()},
         {"detail",
          "the node replaces the process. This is a bug or an attack; please report it"}});
    close_pair();
  }
}

Result<void, Violation> Relay::take(const Frame& frame) {
  switch (frame.kind) {
    case Kind::kAlive:
      context_.probe.process_up.set(1);
      return {};
    case Kind::kLog:
      settings_.log.client_event(LogLevel::kWarn, "amqp_process_said",
                                 {{"text", as_text(frame.body).substr(0, Limits::kLogBytes)}});
      return {};
    case Kind::kCount:
      return count(frame);
    case Kind::kPeer:
    case Kind::kAllowed:
    case Kind::kDenied:
    case Kind::kRules:
    case Kind::kStop:
      return fail(Violation("a frame that only the node sends"));
    default:
      return take_for_peer(frame);
  }
}

Result<void, Violation> Relay::take_for_peer(const Frame& frame) {
  const auto found = peers_.find(frame.peer);
  if (found == peers_.end()) {
    return {};
  }
  Peer& peer = found->second;
  if (frame.kind == Kind::kForget || (frame.kind == Kind::kClose && frame.channel == kSocket)) {
    close_socket(peer);
  }
  auto taken = peer.take(frame);
  // A client can drive an honest child to these limits, so only that client is closed.
  if (peer.channel_count() > settings_.channels_max) {
    cut(frame.peer, Cut::kTooManyChannels);
  }
  while (std::cmp_greater(context_.probe.held_bytes.read(), settings_.held_bytes_max)) {
    const auto held = [](const auto& one) { return one.second.held_bytes(); };
    cut(std::ranges::max_element(peers_, {}, held)->first, Cut::kMemory);
  }
  return taken;
}

Result<void, Violation> Relay::count(const Frame& frame) {
  const auto row = static_cast<std::size_t>(frame.channel);
  if (row >= settings_.child_metrics.size()) {
    return fail(Violation("a count for an unknown metric"));
  }
  const auto delta = static_cast<std::int32_t>(frame.amount);
  Metric& metric = *context_.probe.of_child[row];
  const bool is_gauge = settings_.child_metrics[row].kind == MetricKind::kGauge;
  if (delta < (is_gauge ? -metric.read() : 0) || delta > INT64_MAX - metric.read()) {
    return fail(Violation("a count out of range"));
  }
  metric.add(delta);
  return {};
}

void Relay::watch_child() {
  patience_ -= Limits::kSweep;
  // A socket's last read may go beyond its window.
  const std::size_t backlog_max =
      settings_.held_bytes_max + settings_.peers_max * 2 * Window::kSocketBytes;
  if (patience_ >= Duration::zero() && context_.backlog() <= backlog_max) {
    return context_.send({Kind::kAlive});
  }
  context_.probe.hung.increment();
  settings_.log.warn("amqp_process_hung",
                     {{"detail", "it does not read or answer, so the node replaces it"}});
  close_pair();
}

void Relay::close_pair() {
  context_.port.close(*context_.pair);
  forget_child();
}

void Relay::forget_child() {
  settings_.child_is_over(context_.port.at(*context_.pair).address);
  context_.pair.reset();
  reader_ = {};
  waiting_.clear();
  while (!peers_.empty()) {
    cut(peers_.begin()->first, Cut::kNoProcess);
  }
  context_.probe.process_up.set(0);
  for (std::size_t row = 0; row < settings_.child_metrics.size(); ++row) {
    if (settings_.child_metrics[row].kind == MetricKind::kGauge) {
      context_.probe.of_child[row]->set(0);
    }
  }
}

void Relay::sweep() {
  for (auto next = newcomers_.begin(); next != newcomers_.end();) {
    const auto& [socket, newcomer] = *next++;
    if (context_.pair && !newcomer.input.empty()) {
      admit(socket);
    } else if (now() >= newcomer.deadline) {
      refuse(socket, newcomer.input.empty() ? Cut::kNoLogin : Cut::kNoProcess);
    }
  }
  for (auto next = peers_.begin(); next != peers_.end();) {
    auto& [id, peer] = *next++;
    peer.stay_if_slowed();
    if (now() >= peer.ends_by()) {
      remove(id);
    } else if (now() >= peer.came_at() + Limits::kLogin && context_.strangers.contains(id)) {
      cut(id, Cut::kNoLogin);
    }
  }
  if (context_.pair) {
    watch_child();
  }
  next_sweep_ = context_.pair || !newcomers_.empty() ? now() + Limits::kSweep : kNever;
}

void Relay::advance() {
  context_.tell_of_rules();
  if (now() >= next_sweep_) {
    sweep();
  }
  for (auto next = context_.watched.begin(); next != context_.watched.end();) {
    const PeerId id = *next++;
    Peer& peer = peers_.at(id);
    peer.give_credit();
    if (peer.is_finished()) {
      remove(id);
    } else if (!peer.owes_credit()) {
      context_.watched.erase(id);
    }
  }
  for (std::size_t left = Limits::kResumedPerTurn; left > 0 && can_resume(); --left) {
    peers_.at(waiting_.front()).end_wait();
    waiting_.pop_front();
  }
  if (context_.pair && is_stopping() && (sockets_.empty() || now() >= stopped_by_)) {
    close_pair();
  }
}

Instant Relay::next_deadline() const {
  if (!context_.pair) {
    return next_sweep_;
  }
  const auto has_work = [this](PeerId id) {
    const Peer& peer = peers_.at(id);
    return !peer.owes_credit() || peer.can_give_credit();
  };
  const bool is_due = can_resume() || (is_stopping() && sockets_.empty()) ||
                      std::ranges::any_of(context_.watched, has_work);
  return is_due ? Instant::min() : std::min(next_sweep_, stopped_by_);
}

void Relay::stop() {
  for (const auto& [socket, newcomer] : std::exchange(newcomers_, {})) {
    context_.port.close(socket);
  }
  if (!is_stopping()) {
    stopped_by_ = now() + Limits::kStop;
    context_.send({Kind::kStop});
  }
}

}  // namespace

gateway::GatewaySettings::Make relay_with(RelaySettings settings) {
  return [its = std::move(settings)](gateway::LocalClients& clients, MetricSheet& metrics) {
    return std::make_unique<Relay>(its, clients, metrics);
  };
}

}  // namespace godwit::relay
