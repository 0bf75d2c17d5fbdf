// These tests compare SendWindow with a model that is too plain to be wrong.

#include <gtest/gtest.h>

#include <iterator>
#include <map>
#include <random>

#include "broker/session/send_window.h"
#include "tests/unit/session/messages.h"

namespace godwit::session {
namespace {

using mqtt::PacketId;
using mqtt::Qos;

struct ModelEntry {
  SendState state = SendState::kFree;
  std::uint16_t share = 0;
  std::size_t bytes = 0;
};

// The model has the same methods as the window.
class Model {
 public:
  explicit Model(std::uint16_t limit) : limit_(limit) {}

  [[nodiscard]] bool has_room() const { return entries_.size() < limit_; }
  // Returns false if the window should not have chosen this id.
  [[nodiscard]] bool add(std::uint16_t id, const OutgoingMessage& outgoing) {
    const bool qos1 = outgoing.qos == Qos::kAtLeastOnce;
    const ModelEntry entry{.state = qos1 ? SendState::kAwaitPuback : SendState::kAwaitPubrec,
                           .share = outgoing.share,
                           .bytes = outgoing.share == 0 ? 0 : outgoing.message->size_bytes()};
    return id != 0 && entries_.try_emplace(id, entry).second;
  }
  AckOutcome ack(std::uint16_t id, SendState expected) {
    const auto found = entries_.find(id);
    if (found == entries_.end()) {
      return AckOutcome::kUnknown;
    }
    if (found->second.state != expected) {
      return AckOutcome::kWrongPacket;
    }
    entries_.erase(found);
    return AckOutcome::kFinished;
  }
  AckOutcome pubrec(std::uint16_t id, bool error) {
    const auto found = entries_.find(id);
    if (found == entries_.end()) {
      return AckOutcome::kUnknown;
    }
    ModelEntry& entry = found->second;
    if (entry.state == SendState::kAwaitPuback) {
      return AckOutcome::kWrongPacket;
    }
    if (entry.state == SendState::kAwaitPubcomp) {
      return AckOutcome::kSendPubrel;
    }
    if (error) {
      entries_.erase(found);
      return AckOutcome::kFinished;
    }
    entry.state = SendState::kAwaitPubcomp;
    entry.bytes = 0;
    return AckOutcome::kSendPubrel;
  }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] std::size_t bytes() const {
    std::size_t sum = 0;
    for (const auto& [id, entry] : entries_) {
      sum += entry.bytes;
    }
    return sum;
  }
  [[nodiscard]] std::uint16_t share_of(std::uint16_t id) const {
    return entries_.contains(id) ? entries_.at(id).share : std::uint16_t{0};
  }
  // Returns a random id, usually one that is in flight.
  [[nodiscard]] std::uint16_t any_id(std::mt19937_64& random) const {
    if (entries_.empty() || random() % 10 == 0) {
      return static_cast<std::uint16_t>(1 + random() % 65'535);
    }
    return std::next(entries_.begin(), static_cast<std::ptrdiff_t>(random() % entries_.size()))
        ->first;
  }

 private:
  std::map<std::uint16_t, ModelEntry> entries_;
  std::uint16_t limit_;
};

void one_step(SendWindow& window, Model& model, std::mt19937_64& random) {
  const std::uint16_t number = model.any_id(random);
  const PacketId id(number);
  ASSERT_EQ(window.origin_of(id).share, model.share_of(number));
  const std::uint64_t choice = random() % 16;
  if (choice < 3) {
    ASSERT_EQ(window.puback(id), model.ack(number, SendState::kAwaitPuback));
  } else if (choice < 6) {
    const bool error = random() % 5 == 0;
    ASSERT_EQ(window.pubrec(id, error), model.pubrec(number, error));
  } else if (choice < 8) {
    ASSERT_EQ(window.pubcomp(id), model.ack(number, SendState::kAwaitPubcomp));
  } else if (model.has_room()) {
    const OutgoingMessage outgoing{.message = testing::message("x"),
                                   .qos = random() % 2 == 0 ? Qos::kAtLeastOnce : Qos::kExactlyOnce,
                                   .share = static_cast<std::uint16_t>(random() % 3)};
    ASSERT_TRUE(model.add(window.add(outgoing).value(), outgoing));
  }
  ASSERT_EQ(window.has_room(), model.has_room());
  ASSERT_EQ(window.size(), model.size());
  ASSERT_EQ(window.bytes(), model.bytes());
}

TEST(SendWindow, agrees_with_a_plain_map) {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937_64 random(seed);
    const auto limit = static_cast<std::uint16_t>(1 + random() % 40);
    SendWindow window;
    window.set_limit(limit);
    Model model(limit);
    for (int i = 0; i < 3'000; ++i) {
      one_step(window, model, random);
      if (HasFatalFailure()) {
        return;
      }
    }
  }
}

}  // namespace
}  // namespace godwit::session
