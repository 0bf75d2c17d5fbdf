// Lets a test speak CoAP to a CoapWorld.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>

#include "base/encoding/split.h"
#include "broker/gateway/coap/codec/block.h"
#include "broker/gateway/coap/codec/message.h"
#include "broker/gateway/coap/codec/request.h"  // It must precede `using enum`.
#include "tests/testkit/coap_world.h"

namespace godwit::coap {

using std::chrono_literals::operator""h;
using std::chrono_literals::operator""min;
using std::chrono_literals::operator""s;
using enum OptionNumber;
using Numbers = std::map<OptionNumber, std::uint32_t>;

struct Ask {
  Code code;
  std::string uri;  // It has the form "ps/a?client=b".
  std::string payload = {};
  Numbers options = {};
  Type type = Type::kConfirmable;
};

struct Got {
  Head head;
  std::string code;  // It has the form "2.05", and is "none" if nothing has come.
  std::string payload;
  Numbers options;
};

class CoapTest : public testing::Test {
 public:
  static constexpr std::uint16_t kPlain = 1;
  static constexpr std::uint16_t kSensor = 99;
  static constexpr std::uint16_t kLamp = testkit::CoapWorld::kFirstSecure;

  Bytes datagram_of(const Ask& ask) {
    const auto parts = split(ask.uri, '?');
    std::multimap<OptionNumber, std::string_view> all;
    for (std::size_t at = 0; at < parts.size(); ++at) {
      for (const std::string_view one : split(parts[at], at == 0 ? '/' : '&')) {
        all.emplace(at == 0 ? kUriPath : kUriQuery, one);
      }
    }
    for (const auto& option : ask.options) {
      all.emplace(option.first, "");
    }
    Bytes out;
    ++last_id;
    Writer writer({ask.type, ask.code, last_id, {{static_cast<std::byte>(last_id)}, 1}}, out);
    for (const auto& [number, text] : all) {
      ask.options.contains(number) ? writer.number(number, ask.options.at(number))
                                   : writer.option(number, as_bytes(text));
    }
    writer.payload(as_bytes(ask.payload));
    return out;
  }

  Got next(std::uint16_t port) {
    world->settle();
    auto& inbox = world->sent[port];
    if (inbox.empty()) {
      return {.code = "none"};
    }
    const Message message = decode(inbox.front()).value();
    const auto code = static_cast<unsigned>(message.head.code);
    Got got{message.head, fmt::format("{}.{:02}", code / 32, code % 32),
            std::string(as_text(message.payload))};
    OptionWalk walk(message.options);
    for (Option option; walk.next(option);) {
      got.options[option.number] = option.as_number();
    }
    inbox.pop_front();
    return got;
  }

  Got send(std::uint16_t port, const Bytes& datagram) {
    world->receive(port, datagram);
    return next(port);
  }
  Got ask(std::uint16_t port, const Ask& what) { return send(port, datagram_of(what)); }
  Got observe(std::uint16_t port, const std::string& uri) {
    return ask(port, {Code::kGet, uri, "", {{kObserve, 0}}});
  }
  Got reply(std::uint16_t port, const Got& to, Type type = Type::kAcknowledgement) {
    Bytes out;
    const Writer writer({.type = type, .id = to.head.id}, out);
    return send(port, out);
  }
  void post(const std::string& uri, const std::string& payload, const Numbers& options = {}) {
    ASSERT_EQ(ask(kSensor, {Code::kPost, uri, payload, options}).code, "2.04");
  }

  // Nothing stays behind when all devices have fallen silent.
  void TearDown() override {
    world->holds_shards = false;
    world->pass(3h);
    EXPECT_EQ(world->metric("godwit_coap_devices"), 0);
    EXPECT_EQ(world->metric("godwit_coap_observations"), 0);
    EXPECT_EQ(world->metric("godwit_coap_held_bytes"), 0);
  }

  std::optional<testkit::CoapWorld> world{std::in_place};
  std::uint16_t last_id = 0;
};

}  // namespace godwit::coap
