#include "broker/connector/runner/trial.h"

#include <algorithm>

#include "broker/connector/checks.h"
#include "broker/connector/runner/kinds.h"
#include "broker/connector/session/letter.h"
#include "broker/net/sockets/poll_timeout.h"
#include "broker/outbound/reader/files.h"

namespace godwit::runner {
namespace {

// A trial has no messages in either direction.
class TrialPort final : public connector::Port, private connector::Bookmarks {
 public:
  explicit TrialPort(const Surroundings& node)
      : node_(node), deadline_(node.clock.now() + std::chrono::seconds(10)) {}

  [[nodiscard]] bool is_ready() const { return is_ready_; }
  [[nodiscard]] const std::string& warning() const { return warning_; }

 private:
  bool wait(Instant until, std::span<pollfd> others) override {
    poll(others.data(), others.size(), net::poll_timeout(now(), std::min(until, deadline_)));
    return now() < deadline_;
  }
  Awaited awaited() override { return {{}, deadline_}; }
  [[nodiscard]] const Clock& clock() const override { return node_.clock; }
  void ready() override {
    is_ready_ = true;
    deadline_ = now();
  }
  void connected() override {}
  void warn(std::string_view text) override { warning_ = text; }
  [[nodiscard]] bool is_trial() const override { return true; }
  [[nodiscard]] std::string_view cluster_name() const override { return node_.cluster_name; }
  [[nodiscard]] std::string_view life() const override { return "0000000000000000"; }
  const connector::Outgoing* next() override { return nullptr; }
  void delivered(const connector::Outgoing& /*message*/) override {}
  void reject(const connector::Outgoing& /*message*/, std::string_view /*why*/) override {}
  [[nodiscard]] bool is_rejecting() const override { return false; }
  void left_out(const connector::Outgoing& /*message*/) override {}
  void tried(const connector::Outgoing& /*witness*/) override {}
  connector::Sequel refused(const connector::Outgoing& /*message*/,
                            const connector::Refusal& /*refusal*/) override {
    return connector::Sequel::kStop;
  }
  [[nodiscard]] std::uint64_t last_delivered() const override { return 0; }
  [[nodiscard]] bool has_caught_up() const override { return true; }
  Instant out_has_failed(const outbound::Fault& /*fault*/) override { return kNever; }
  [[nodiscard]] bool has_room() const override { return false; }
  std::uint64_t publish(const connector::Incoming& /*message*/) override { return 1; }
  [[nodiscard]] std::uint64_t published() const override { return 0; }
  [[nodiscard]] bool has_earlier_incoming() const override { return false; }
  void show_lag(std::uint64_t /*messages*/) override {}
  connector::Bookmarks& bookmarks() override { return *this; }
  [[nodiscard]] std::optional<std::uint64_t> find(std::string_view /*name*/) const override {
    return std::nullopt;
  }
  void set(std::string_view /*name*/, std::uint64_t /*value*/) override {}
  [[nodiscard]] bool are_stored() const override { return true; }

  const Surroundings& node_;
  Instant deadline_;
  bool is_ready_ = false;
  std::string warning_;
};

}  // namespace

Result<void> try_target(const connector::Definition& definition, const Surroundings& node) {
  TrialPort port(node);
  const auto ended = attempt(definition, port, false);
  if (ended && port.is_ready()) {
    return {};
  }
  const auto files = reader::read_credentials(connector::files_of(definition));
  if (!ended && ended.error().is_lasting && files && files->other_password != files->password &&
      attempt(definition, port, true) && port.is_ready()) {
    return {};
  }
  const std::string fault = ended ? "the target has not answered within 10 s" : ended.error().text;
  return fail(Error{
      connector::presentable(port.warning().empty() ? fault : fault + "; " + port.warning())});
}

}  // namespace godwit::runner
