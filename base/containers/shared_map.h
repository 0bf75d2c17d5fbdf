// A SharedMap is an unordered map from texts to values, whose copies share their nodes. A copy
// takes constant time, and a change copies one path. So other threads may read earlier copies
// meanwhile.
//
// A change names its edition, which must be higher than those of all maps that this one was copied
// from. Nodes of the same edition are changed in place. The hash is not keyed, so the keys must not
// come from clients.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace godwit {

enum class Edition : std::uint64_t {};

template <class Value>
class SharedMap {
 public:
  [[nodiscard]] bool empty() const { return root_ == nullptr; }
  [[nodiscard]] std::size_t size() const { return size_; }

  [[nodiscard]] const Value* find(std::string_view key) const {
    const Node* node = root_.get();
    for (std::size_t way = empty() ? 0 : way_of(key); node != nullptr && node->key != key;
         way /= kSides) {
      node = node->sides[way % kSides].get();
    }
    return node == nullptr ? nullptr : &node->value;
  }

  // Calls `test` with keys and values until it returns true.
  template <class Test>
  bool any_of(const Test& test) const {
    return any_below(root_.get(), test);
  }

  // Returns the value for a change, and adds it if it is missing.
  Value& change(std::string_view key, Edition edition) {
    Link& link = own_path(key, edition);
    if (link == nullptr) {
      link = std::make_shared<Node>(Node{std::string(key), {}, edition, {}});
      ++size_;
    }
    return link->value;
  }

  // A leaf from below takes the place of the key, which lies on that leaf's path too.
  void erase(std::string_view key, Edition edition) {
    Link& link = own_path(key, edition);
    if (link == nullptr) {
      return;
    }
    Link* leaf = &link;
    while (Link* below = own(*leaf, edition).some_side()) {
      leaf = below;
    }
    if (leaf != &link) {
      link->key = std::move((*leaf)->key);
      link->value = std::move((*leaf)->value);
    }
    leaf->reset();
    --size_;
  }

 private:
  // This is a digital search tree: the digits of a key's hash lead to the first free place.
  static constexpr std::size_t kSides = 4;
  struct Node;
  using Link = std::shared_ptr<Node>;
  struct Node {
    std::string key;
    Value value;
    Edition edition;
    std::array<Link, kSides> sides;

    Link* some_side() {
      Link* side = std::ranges::find_if(sides, [](const Link& one) { return one != nullptr; });
      return side == sides.end() ? nullptr : side;
    }
  };

  static std::size_t way_of(std::string_view key) { return std::hash<std::string_view>()(key); }

  static Node& own(Link& link, Edition edition) {
    if (link->edition != edition) {
      link = std::make_shared<Node>(*link);
      link->edition = edition;
    }
    return *link;
  }

  Link& own_path(std::string_view key, Edition edition) {
    Link* link = &root_;
    for (std::size_t way = way_of(key); *link != nullptr && own(*link, edition).key != key;
         way /= kSides) {
      link = &(*link)->sides[way % kSides];
    }
    return *link;
  }

  template <class Test>
  static bool any_below(const Node* node, const Test& test) {
    return node != nullptr &&
           (test(node->key, node->value) || std::ranges::any_of(node->sides, [&](const Link& side) {
              return any_below(side.get(), test);
            }));
  }

  Link root_;
  std::size_t size_ = 0;
};

}  // namespace godwit
