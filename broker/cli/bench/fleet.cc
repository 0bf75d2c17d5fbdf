#include "broker/cli/bench/fleet.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/cli/pub_sub/stream.h"

namespace godwit::cli {

class Fleet::One final : public client::ClientEvents {
 public:
  One(Fleet& fleet, std::uint32_t its_number, Plan plan, std::unique_ptr<net::Stream> stream)
      : number(its_number),
        client(plan.settings),
        connection(client, *this, fleet.clock_, std::move(stream),
                   plan.reads_much ? net::ClientConnection::kReadBytes : kDeviceReadBytes),
        fleet_(fleet),
        plan_(std::move(plan)) {}

  void set_settled(bool is_settled) {
    if (std::exchange(is_settled_, is_settled) != is_settled) {
      is_settled ? --fleet_.unsettled_ : ++fleet_.unsettled_;
    }
  }
  void fail_with(std::string_view what) {
    if (fleet_.failure_.empty()) {
      fleet_.failure_ = fmt::format("client {}: {}", client.client_id(), what);
    }
  }

  const std::uint32_t number;
  client::Client client;
  net::ClientConnection connection;
  bool is_touched = false;

 private:
  static constexpr std::size_t kDeviceReadBytes = 4'096;

  void connected(const client::Connected& /*connected*/) override {
    const mqtt::FilterRequest request{mqtt::TopicFilter::from_checked(plan_.filter), {plan_.qos}};
    if (plan_.filter.empty()) {
      set_settled(true);
    } else if (!client.subscribe({&request, 1}, 0, fleet_.clock_.now())) {
      fail_with("the broker does not offer this subscription");
    }
  }
  void refused(const client::Refusal& refusal) override {
    fail_with(fmt::format("the broker refuses it: {}", mqtt::reason_code_name(refusal.reason)));
  }
  void subscribed(mqtt::PacketId /*id*/, ByteView codes) override {
    if (codes.front() != static_cast<std::byte>(plan_.qos)) {
      fail_with(fmt::format("the broker does not grant {} at this QoS", plan_.filter));
    }
    set_settled(true);
  }
  void message(const mqtt::Publish& message) override { fleet_.listener_.message(number, message); }
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override {
    fleet_.listener_.answered(number, id, reason);
  }
  void discarded(mqtt::PacketId /*id*/) override {}
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*codes*/) override {}
  void disconnected(const client::Ending& ending) override {
    fail_with(fmt::format("its connection has ended: {} {}",
                          ending.by == client::EndedBy::kServer
                              ? mqtt::reason_code_name(ending.reason)
                              : connection.loss(),
                          ending.text));
  }

  Fleet& fleet_;
  const Plan plan_;
  bool is_settled_ = true;
};

Fleet::Fleet(const ClientTransport& transport, Listener& listener)
    : transport_(transport), listener_(listener) {}

Fleet::~Fleet() = default;

void Fleet::connect(std::uint32_t number, Plan plan) {
  constexpr Duration kConnectTime = std::chrono::seconds(30);
  auto stream = make_client_stream(transport_, random_);
  if (!stream) {
    failure_ = stream.error().text;
    return;
  }
  all_.resize(std::max<std::size_t>(all_.size(), number + 1));
  all_[number] = std::make_unique<One>(*this, number, std::move(plan), *std::move(stream));
  One& one = *all_[number];
  const auto opened = one.connection.open({transport_.host, transport_.port, transport_.from},
                                          clock_.now() + kConnectTime);
  if (!opened || !poller_.add(one.connection.descriptor(), number, net::Interest::kRead)) {
    return one.fail_with(opened ? "the kernel watches no more sockets" : opened.error().text);
  }
  one.set_settled(false);
  touch(one);
}

void Fleet::disconnect(std::uint32_t number) {
  if (number < all_.size() && all_[number] != nullptr && all_[number]->client.open()) {
    all_[number]->client.disconnect();
    all_[number]->set_settled(false);
    touch(*all_[number]);
  }
}

Result<mqtt::PacketId, client::RequestError> Fleet::publish(
    std::uint32_t number, const client::OutgoingMessage& message) {
  touch(*all_[number]);
  return all_[number]->client.publish(message, clock_.now());
}

void Fleet::touch(One& one) {
  if (!std::exchange(one.is_touched, true)) {
    touched_.push_back(one.number);
  }
}

void Fleet::serve(One& one) {
  if (!one.connection.turn(clock_.now())) {
    one.set_settled(true);
  } else if (one.connection.has_output()) {
    touch(one);
  }
}

void Fleet::turn(Instant until) {
  if (clock_.now() >= next_round_) {
    next_round_ = clock_.now() + std::chrono::seconds(1);
    for (const std::unique_ptr<One>& one : all_) {
      if (one != nullptr && (!one->client.open() || one->client.next_deadline() <= clock_.now())) {
        touch(*one);
      }
    }
  }
  const std::vector<std::uint32_t> due = std::exchange(touched_, {});
  for (const std::uint32_t number : due) {
    all_[number]->is_touched = false;
    serve(*all_[number]);
  }
  // Serving a client reads too, so the caller may have work now. Output that a full socket has
  // left is tried again soon.
  constexpr Duration kRetry = std::chrono::microseconds(200);
  const Duration longest = !touched_.empty() ? kRetry
                           : due.empty()     ? std::chrono::milliseconds(100)
                                             : Duration();
  const Duration wait = std::clamp(until - clock_.now(), Duration(), longest);
  // A timeout would be rounded up to milliseconds.
  if (wait > Duration()) {
    poller_.set_alarm(wait);
  }
  for (const auto& event : poller_.wait(wait > Duration() ? Duration::max() : wait).events) {
    serve(*all_[event.key]);
  }
}

}  // namespace godwit::cli
