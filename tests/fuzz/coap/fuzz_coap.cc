// Sends datagrams to the CoAP server, which runs on a real front with real shards. An input is a
// row of steps: a byte that chooses the peer and the action, a length, and so many bytes.
//
// A valid message must be written as it was read. The server must send only valid messages, and an
// unproven peer no more than it has sent. Nothing may stay when the peers have gone.
#include <algorithm>
#include <array>
#include <optional>

#include "base/encoding/big_endian.h"
#include "broker/gateway/coap/codec/message.h"
#include "tests/testkit/coap_world.h"

namespace godwit::coap {
namespace {

using testkit::CoapWorld;

// A new world costs as much as hundreds of inputs, so they share its sessions and retained
// messages.
constexpr std::size_t kInputsPerWorld = 5'000;
constexpr std::size_t kChallengeBytes = 10;
constexpr std::array<std::uint16_t, 4> kPorts = {1, 2, CoapWorld::kFirstSecure,
                                                 CoapWorld::kFirstSecure + 1};

void check_round_trip(const Message& message, ByteView datagram) {
  static Bytes again;
  Writer writer(message.head, again);
  OptionWalk walk(message.options);
  for (Option option; walk.next(option);) {
    writer.option(option.number, option.value);
  }
  writer.payload(message.payload);
  CHECK(as_text(again) == as_text(datagram));
}

bool has_echo(const Message& message) {
  OptionWalk walk(message.options);
  Option option;
  while (option.number != OptionNumber::kEcho && walk.next(option)) {
  }
  return option.number == OptionNumber::kEcho;
}

class Run {
 public:
  Run(CoapWorld& world, std::size_t number) : world_(world), number_(number) {}

  void step(std::size_t choice, ByteView bytes) {
    const std::size_t peer = choice % kPorts.size();
    switch (choice / kPorts.size()) {
      case 0:
        reply(kPorts[peer], Type::kAcknowledgement);
        break;
      case 1:
        reply(kPorts[peer], Type::kReset);
        break;
      case 2:
        world_.lose(kPorts[peer]);
        break;
      case 3:
        world_.jump(std::chrono::seconds(1 << (3 * peer)));
        break;
      case 4:
        world_.holds_shards = peer == 0;
        break;
      default:
        send(peer, Bytes(bytes.begin(), bytes.end()));
    }
    if (choice < 128) {
      world_.settle();
    }
  }

  void finish() {
    world_.holds_shards = false;
    world_.settle();
    for (std::size_t peer = 0; peer < kPorts.size(); ++peer) {
      world_.lose(kPorts[peer]);
      std::size_t bytes = 0;
      for (const Bytes& datagram : world_.sent[kPorts[peer]]) {
        CHECK(decode(datagram).value().is_well_formed && datagram.size() <= 1'152);
        bytes += datagram.size();
      }
      CHECK(kPorts[peer] >= CoapWorld::kFirstSecure || has_echoed_ || bytes <= allowed_[peer]);
      world_.sent[kPorts[peer]].clear();
    }
    world_.settle();
  }

 private:
  void send(std::size_t peer, Bytes datagram) {
    if (const auto message = decode(datagram)) {
      if (message->is_well_formed) {
        check_round_trip(*message, datagram);
      }
      has_echoed_ = has_echoed_ || has_echo(*message);
      allowed_[peer] += std::max(datagram.size(), kChallengeBytes + message->head.token.size);
      // Otherwise the server would take most requests for repeats of an earlier input.
      set_id(datagram, static_cast<std::uint16_t>(message->head.id + number_));
    }
    world_.receive(kPorts[peer], datagram);
  }

  void reply(std::uint16_t port, Type type) {
    if (const auto& sent = world_.sent[port]; !sent.empty()) {
      Bytes datagram;
      const Writer writer({.type = type, .id = decode(sent.back()).value().head.id}, datagram);
      world_.receive(port, datagram);
    }
  }

  CoapWorld& world_;
  const std::size_t number_;
  std::array<std::size_t, kPorts.size()> allowed_ = {};
  bool has_echoed_ = false;
};

void run_input(ByteView input) {
  static std::optional<CoapWorld> world;
  static std::size_t number = 0;
  if (number++ % kInputsPerWorld == 0) {
    for (const char* name :
         {"godwit_coap_devices", "godwit_coap_observations", "godwit_coap_held_bytes"}) {
      CHECK(!world || world->metric(name) == 0);
    }
    world.emplace();
  }
  Run run(*world, number);
  for (BigEndianReader reader(input); reader.left() >= 2;) {
    const std::size_t choice = reader.number(1);
    const std::size_t size = reader.number(1);
    run.step(choice, reader.run(std::min(size, reader.left())));
  }
  run.finish();
}

}  // namespace
}  // namespace godwit::coap

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  godwit::coap::run_input(std::as_bytes(std::span(data, size)));
  return 0;
}
