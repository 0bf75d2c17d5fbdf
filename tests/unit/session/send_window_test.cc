// These tests cover QoS 1 and 2 messages in flight to one client: ids, quota and memory.

#include "broker/session/send_window.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/unit/session/messages.h"

namespace godwit::session {
namespace {

using mqtt::PacketId;
using mqtt::Qos;
using testing::message;

PacketId add(SendWindow& window, Qos qos = Qos::kAtLeastOnce) {
  EXPECT_TRUE(window.has_room());
  return window.add({.message = message("x"), .qos = qos});
}

PacketId id_of(int number) { return PacketId(static_cast<std::uint16_t>(number)); }

using Payloads = std::vector<std::string>;

Payloads payloads_in(const SendWindow& window) {
  Payloads payloads;
  window.for_each([&](const InFlight& entry) {
    if (entry.message) {
      payloads.emplace_back(as_text(entry.message->payload()));
    }
  });
  return payloads;
}

// MQTT-2.2.1-4, MQTT-4.3.2-1, MQTT-4.3.3-1, MQTT311-4.3.2-1.
TEST(SendWindow, gives_each_message_the_id_after_the_last_one) {
  SendWindow window;
  window.set_limit(10);
  EXPECT_EQ(add(window), id_of(1));
  EXPECT_EQ(add(window, Qos::kExactlyOnce), id_of(2));
  EXPECT_EQ(window.puback(id_of(1)), AckOutcome::kFinished);
  EXPECT_EQ(add(window), id_of(3));
}

// MQTT-2.2.1-4, MQTT311-2.3.1-4: an id is never 0 and never one that is in use. An id is also
// skipped if another id holds its place in the table.
TEST(SendWindow, wraps_its_ids_past_zero_and_past_those_still_busy) {
  SendWindow window;
  window.set_limit(10);
  EXPECT_EQ(add(window), id_of(1));  // This id stays in use.
  PacketId last = id_of(1);
  for (PacketId id = add(window); id > last; id = add(window)) {
    last = id;
    ASSERT_EQ(window.puback(id), AckOutcome::kFinished);
  }
  EXPECT_EQ(last, id_of(65'535));
  EXPECT_EQ(window.size(), 2U);
  EXPECT_EQ(window.puback(id_of(2)), AckOutcome::kFinished);
}

TEST(SendWindow, has_no_room_once_every_id_is_in_flight) {
  SendWindow window;
  window.set_limit(65'535);
  for (int id = 1; id <= 65'535; ++id) {
    ASSERT_EQ(add(window), id_of(id));
  }
  EXPECT_FALSE(window.has_room());
  EXPECT_EQ(window.size(), 65'535U);

  EXPECT_EQ(window.puback(id_of(777)), AckOutcome::kFinished);
  EXPECT_EQ(add(window), id_of(777));
  EXPECT_FALSE(window.has_room());
}

// MQTT-4.9.0-1, MQTT-4.9.0-2, E-050.
TEST(SendWindow, of_one_is_freed_by_the_end_of_the_exchange_only) {
  SendWindow window;
  window.set_limit(1);
  const PacketId qos1 = add(window);
  EXPECT_FALSE(window.has_room());
  EXPECT_EQ(window.puback(qos1), AckOutcome::kFinished);

  const PacketId qos2 = add(window, Qos::kExactlyOnce);
  EXPECT_EQ(window.pubrec(qos2, false), AckOutcome::kSendPubrel);
  EXPECT_FALSE(window.has_room());
  EXPECT_EQ(window.pubcomp(qos2), AckOutcome::kFinished);

  // MQTT-4.4.0-2: an error ends the exchange at once.
  EXPECT_EQ(window.pubrec(add(window, Qos::kExactlyOnce), true), AckOutcome::kFinished);
  EXPECT_TRUE(window.has_room());
  EXPECT_EQ(window.size(), 0U);
}

TEST(SendWindow, keeps_no_message_that_cannot_return_to_a_group) {
  SendWindow window;
  window.set_limit(10);
  const PacketId id = add(window);
  EXPECT_EQ(payloads_in(window), Payloads{});
  EXPECT_EQ(window.bytes(), 0U);
  EXPECT_EQ(window.origin_of(id).share, 0);
}

// MQTT-4.3.3-6, MQTT311-4.3.3-1: the message is not sent again once its PUBREL was sent.
TEST(SendWindow, keeps_the_message_until_it_is_not_needed_any_more) {
  SendWindow window;
  window.set_limit(10);
  const mqtt::MessageRef hello = message("hello");
  const PacketId qos1 = window.add({.message = hello, .qos = Qos::kAtLeastOnce, .share = 3});
  const PacketId qos2 =
      window.add({.message = hello, .qos = Qos::kExactlyOnce, .share = 4, .kept = id_of(77)});
  EXPECT_EQ(payloads_in(window), (Payloads{"hello", "hello"}));
  EXPECT_EQ(window.bytes(), 2 * hello->size_bytes());

  EXPECT_EQ(window.puback(qos1), AckOutcome::kFinished);
  EXPECT_EQ(window.bytes(), hello->size_bytes());
  EXPECT_EQ(window.origin_of(qos1).share, 0);

  EXPECT_EQ(window.pubrec(qos2, false), AckOutcome::kSendPubrel);
  EXPECT_EQ(payloads_in(window), Payloads{});
  EXPECT_EQ(window.bytes(), 0U);
  // The group learns of the end of the exchange only at PUBCOMP.
  EXPECT_EQ(window.origin_of(qos2).share, 4);
  EXPECT_EQ(window.origin_of(qos2).kept, id_of(77));
}

// E-069, MQTT-2.2.1-5.
TEST(SendWindow, tells_stray_acks_from_wrong_ones) {
  SendWindow window;
  EXPECT_EQ(window.puback(id_of(1)), AckOutcome::kUnknown);
  window.set_limit(10);
  const PacketId qos1 = add(window);
  const PacketId qos2 = add(window, Qos::kExactlyOnce);

  EXPECT_EQ(window.puback(id_of(9)), AckOutcome::kUnknown);
  EXPECT_EQ(window.pubrec(id_of(9), false), AckOutcome::kUnknown);
  EXPECT_EQ(window.pubcomp(id_of(9)), AckOutcome::kUnknown);
  // This other id has the same place in the table.
  EXPECT_EQ(window.puback(id_of(1 + 1024)), AckOutcome::kUnknown);

  EXPECT_EQ(window.pubrec(qos1, false), AckOutcome::kWrongPacket);
  EXPECT_EQ(window.pubcomp(qos1), AckOutcome::kWrongPacket);
  EXPECT_EQ(window.puback(qos2), AckOutcome::kWrongPacket);
  EXPECT_EQ(window.pubcomp(qos2), AckOutcome::kWrongPacket);
  EXPECT_EQ(window.pubrec(qos2, false), AckOutcome::kSendPubrel);
  EXPECT_EQ(window.pubrec(qos2, false), AckOutcome::kSendPubrel);  // A repeated PUBREC.
  EXPECT_EQ(window.puback(qos2), AckOutcome::kWrongPacket);
  EXPECT_EQ(window.size(), 2U);
}

}  // namespace
}  // namespace godwit::session
