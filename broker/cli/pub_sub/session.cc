#include "broker/cli/pub_sub/session.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>

#include "base/check.h"
#include "base/encoding/plain_text.h"
#include "base/os/early_signals.h"
#include "broker/cli/pub_sub/output/debug.h"
#include "broker/cli/pub_sub/stream.h"

namespace godwit::cli {
namespace {

constexpr Duration kConnectMax = std::chrono::seconds(30);

constexpr std::string_view kRefusedConnection = "Connection refused";

std::string_view hint(mqtt::ReasonCode reason) {
  switch (reason) {
    case mqtt::ReasonCode::kBadUserNameOrPassword:
    case mqtt::ReasonCode::kNotAuthorized:
      return "; look at --username and --password-file";
    case mqtt::ReasonCode::kClientIdentifierNotValid:
      return "; give another --id";
    case mqtt::ReasonCode::kUnsupportedProtocolVersion:
      return "; try --protocol 3.1.1";
    default:
      return "";
  }
}

// Returns " (text)", or an empty string if `text` is empty.
std::string own_words(std::string_view text) {
  return text.empty() ? std::string() : fmt::format(" ({})", text);
}

std::string elsewhere(std::string_view server_reference) {
  return server_reference.empty() ? std::string()
                                  : fmt::format("; it says: go to {}", server_reference);
}

}  // namespace

PubSubSession::PubSubSession(std::string_view name, const PubSubConnection& connection)
    : name_(name), settings_(connection), client_(connection.settings) {
  if (!connection.debug) {
    return;
  }
  client_.watch([this](mqtt::Sender sender, ByteView packet) {
    const std::string line =
        debug_line(client_.client_id(), settings_.settings.version, sender, packet);
    static_cast<void>(std::fwrite(line.data(), 1, line.size(), stdout));
    static_cast<void>(std::fflush(stdout));
  });
}

PubSubSession::~PubSubSession() {
  if (signals_ >= 0) {
    ::close(signals_);
  }
}

void PubSubSession::warn(std::string_view text) const {
  if (!settings_.quiet) {
    fmt::print(stderr, "godwit {}: {}\n", name_, printable(text));
  }
}

void PubSubSession::report(std::string_view text) {
  warn(text);
  exit_code_ = os::kExitFailure;
}

std::string PubSubSession::where() const {
  return net::address_text({settings_.transport.host, settings_.transport.port});
}

bool PubSubSession::connect(Instant deadline) {
  auto stream = make_client_stream(settings_.transport, random_);
  if (!stream) {
    report(stream.error().text);
    exit_code_ = os::kExitUsage;  // A file that the transport names is unusable.
    return false;
  }
  client::ClientEvents& events = *this;
  connection_.emplace(client_, events, clock_, std::move(*stream));
  const ClientTransport& transport = settings_.transport;
  const auto opened = connection_->open({transport.host, transport.port, transport.from},
                                        std::min(deadline, add_saturating(now(), kConnectMax)));
  if (!opened) {
    const bool is_refused = opened.error().text.ends_with(kRefusedConnection);
    report(opened.error().text +
           (is_refused ? "; is the broker running? (`godwit serve --development`)" : ""));
    return false;
  }
  sigset_t ending;
  sigemptyset(&ending);
  sigaddset(&ending, SIGINT);
  sigaddset(&ending, SIGTERM);
  if (!os::hang_up_is_ignored()) {
    sigaddset(&ending, SIGHUP);
  }
  ::pthread_sigmask(SIG_BLOCK, &ending, nullptr);
  signals_ = ::signalfd(-1, &ending, SFD_CLOEXEC | SFD_NONBLOCK);
  CHECK(signals_ >= 0);
  while (!client_.online() && now() < deadline) {
    if (!turn(deadline)) {
      return false;
    }
  }
  return client_.online();
}

bool PubSubSession::turn(Instant until, std::span<pollfd> others) {
  others_.assign(others.begin(), others.end());
  others_.push_back({.fd = signals_, .events = POLLIN, .revents = 0});
  const bool goes_on = connection_->turn(until, others_);
  std::copy_n(others_.begin(), others.size(), others.begin());
  if ((others_.back().revents & POLLIN) != 0) {
    take_signals();
  }
  return goes_on && client_.open() && !interrupted_;
}

void PubSubSession::take_signals() {
  signalfd_siginfo signal{};
  while (::read(signals_, &signal, sizeof(signal)) > 0) {
    interrupted_ = true;
  }
}

int PubSubSession::finish() {
  client_.disconnect();
  // A second signal ends the wait for a clean disconnect.
  interrupted_ = false;
  pollfd signals{.fd = signals_, .events = POLLIN, .revents = 0};
  while (connection_ && !interrupted_ && connection_->turn(kNever, {&signals, 1})) {
    take_signals();
  }
  if (connection_ && !interrupted_ && exit_code_ == os::kExitOk && connection_->has_output()) {
    report(fmt::format("the connection to {} was lost{} before everything was sent", where(),
                       own_words(connection_->loss())));
  }
  return exit_code_;
}

void PubSubSession::refused(const client::Refusal& refusal) {
  report(fmt::format("{} refused the connection: {}{}{}{}", where(),
                     reason_code_name(refusal.reason), own_words(refusal.text),
                     elsewhere(refusal.server_reference), hint(refusal.reason)));
}

void PubSubSession::disconnected(const client::Ending& ending) {
  constexpr std::string_view kNoReconnect = "; this program does not reconnect, run it again";
  switch (ending.by) {
    case client::EndedBy::kServer:
      return report(fmt::format("{} ended the connection: {}{}{}{}", where(),
                                reason_code_name(ending.reason), own_words(ending.text),
                                elsewhere(ending.server_reference), kNoReconnect));
    case client::EndedBy::kNetwork:
      return report(fmt::format("the connection to {} was lost{}{}", where(),
                                own_words(connection_->loss()), kNoReconnect));
    case client::EndedBy::kBadPacket:
      return report(fmt::format("{} sent what MQTT does not allow: {}", where(), ending.text));
    case client::EndedBy::kUnanswering:
      return report(fmt::format("{} does not answer: {}{}", where(), ending.text, kNoReconnect));
  }
}

void PubSubSession::connected(const client::Connected&) {}
void PubSubSession::message(const mqtt::Publish&) {}
void PubSubSession::published(mqtt::PacketId, mqtt::ReasonCode) {}
void PubSubSession::discarded(mqtt::PacketId) {}
void PubSubSession::subscribed(mqtt::PacketId, ByteView) {}
void PubSubSession::unsubscribed(mqtt::PacketId, ByteView) {}

}  // namespace godwit::cli
