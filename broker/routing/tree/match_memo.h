// A cache of the recent match results of a filter tree. Publishers repeat their topics, and a walk
// down the tree hashes each level twice.
//
// The cache is direct-mapped: a topic has one slot, and the newest result replaces the older one. A
// result is valid until the tree changes. Long topics and results with many nodes are not cached,
// and cost a normal walk. The hash has no secret on purpose: a forced collision causes only a walk,
// which any new topic causes too.
//
// The class is pure; one tree owns it and uses it on its thread. The cache allocates nothing before
// the first result, and then 104 KiB, or a little more with a larger kNodes.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "base/ids.h"

namespace godwit::routing {

template <class Node, std::size_t kNodes = 5>
class MatchMemo {
 public:
  static constexpr std::size_t kPlaces = 1'024;
  static constexpr std::size_t kTopicBytesMax = 64;
  static constexpr std::size_t kNodesMax = kNodes;

  // `change` is the tree's change counter. The result is valid until the next `keep`.
  [[nodiscard]] std::optional<std::span<const Node>> find(TenantId tenant, std::string_view topic,
                                                          std::uint64_t change) const {
    if (places_ == nullptr || topic.size() > kTopicBytesMax) {
      return std::nullopt;
    }
    const Answer& answer = (*places_)[place_of(topic)];
    if (answer.change != change || answer.tenant != tenant || answer.topic_size != topic.size() ||
        std::memcmp(answer.topic.data(), topic.data(), topic.size()) != 0) {
      return std::nullopt;
    }
    return std::span<const Node>(answer.nodes.data(), answer.node_count);
  }

  void keep(TenantId tenant, std::string_view topic, std::uint64_t change,
            std::span<const Node> nodes) {
    if (topic.size() > kTopicBytesMax || nodes.size() > kNodesMax) {
      return;
    }
    if (places_ == nullptr) {
      places_ = std::make_unique<std::array<Answer, kPlaces>>();
    }
    Answer& answer = (*places_)[place_of(topic)];
    answer.change = change;
    answer.tenant = tenant;
    answer.topic_size = static_cast<std::uint8_t>(topic.size());
    answer.node_count = static_cast<std::uint8_t>(nodes.size());
    std::memcpy(answer.topic.data(), topic.data(), topic.size());
    std::copy(nodes.begin(), nodes.end(), answer.nodes.begin());
  }

 private:
  struct Answer {
    std::uint64_t change = UINT64_MAX;  // No change counter reaches this value.
    TenantId tenant;
    std::uint8_t topic_size = 0;
    std::uint8_t node_count = 0;
    std::array<Node, kNodesMax> nodes;
    std::array<char, kTopicBytesMax> topic;
  };
  static_assert(sizeof(Answer) <= 84 + kNodes * sizeof(Node));

  [[nodiscard]] static std::size_t place_of(std::string_view topic) {
    std::uint64_t mixed = topic.size();
    const auto mix = [&mixed](std::uint64_t word) {
      mixed = (mixed ^ word) * 0x9E3779B97F4A7C15U;
      mixed ^= mixed >> 32U;
    };
    std::uint64_t word = 0;
    if (topic.size() < sizeof(word)) {
      for (const char byte : topic) {
        word = word << 8U | static_cast<unsigned char>(byte);
      }
    } else {
      const std::size_t last = topic.size() - sizeof(word);  // The last word may overlap another.
      for (std::size_t at = 0; at < last; at += sizeof(word)) {
        std::memcpy(&word, topic.data() + at, sizeof(word));
        mix(word);
      }
      std::memcpy(&word, topic.data() + last, sizeof(word));
    }
    mix(word);
    mix(0);  // The highest bytes of the last word need a second round to reach the low bits.
    return static_cast<std::size_t>(mixed % kPlaces);
  }

  std::unique_ptr<std::array<Answer, kPlaces>> places_;
};

}  // namespace godwit::routing
