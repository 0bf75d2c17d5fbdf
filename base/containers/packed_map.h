// A PackedMap is a sorted map from texts to texts for millions of entries. An entry takes about
// eight bytes beside its texts, less the beginnings that it shares with its neighbours.
//
// It is a B-tree whose copies share their nodes. A copy takes constant time, and a change copies at
// most one path. So one thread may change a map while others read copies of it, without a lock.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"

namespace godwit {

struct PackedNode;

class PackedMap {
 public:
  PackedMap() = default;
  PackedMap(const PackedMap& other);
  PackedMap(PackedMap&& other) noexcept = default;
  PackedMap& operator=(PackedMap other) noexcept {
    root_.swap(other.root_);
    return *this;
  }
  ~PackedMap() = default;

  // These two return whether the map has changed.
  bool set(std::string_view key, std::string_view value = {});
  bool erase(std::string_view key);

  [[nodiscard]] std::optional<std::string> find(std::string_view key) const;
  // Returns the value at a position in the order of the keys. The position is below size().
  [[nodiscard]] std::string value_at(std::size_t position) const;
  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] bool empty() const { return root_ == nullptr; }

  // These visit entries in order. A visitor that changes the map must visit a copy.
  void for_each(const std::function<void(std::string_view, std::string_view)>& visit) const;
  // Begins at the first key that is not below `first`, and ends when `visit` returns false.
  void scan(std::string_view first,
            const std::function<bool(std::string_view, std::string_view)>& visit) const;

 private:
  bool change(std::string_view key, std::optional<std::string_view> value);

  std::shared_ptr<PackedNode> root_;
};

// A key or a value may begin with an instant. Such texts sort as the instants do.
inline constexpr std::size_t kPackedInstantBytes = 8;
[[nodiscard]] std::string packed_instant(Instant instant);
[[nodiscard]] Instant unpacked_instant(std::string_view text);

}  // namespace godwit
