#include "base/containers/packed_map.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <span>
#include <utility>
#include <vector>

#include "base/check.h"

namespace godwit {

// A node is never empty. Nodes are not merged, so a map that shrinks has smaller ones.
struct PackedNode {
  struct Child {
    std::string first;  // No key of the child is lower, unless it is the first child.
    std::shared_ptr<PackedNode> node;
  };

  std::atomic<bool> is_shared = false;  // A node never changes once it has had a second owner.
  std::size_t count = 0;                // This counts all entries below the node.
  std::vector<Child> children;          // A leaf has none.
  // A leaf has the common beginning of its keys, that of its values, and then the rest of each key
  // and value. Each text follows its length.
  std::string bytes;
};

namespace {

constexpr std::size_t kLeafEntriesMax = 64;
// Larger leaves pass through more size classes of the allocator, and leave more holes there.
constexpr std::size_t kLeafBytesMax = 2'047;
constexpr std::size_t kChildrenMax = 32;
constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63U;

using PackedEntry = std::pair<std::string, std::string>;

void append_packed(std::string& to, std::string_view text) {
  std::size_t size = text.size();
  for (; size >= 0x80; size >>= 7U) {
    to += static_cast<char>(size | 0x80U);
  }
  to += static_cast<char>(size);
  to += text;
}

struct LeafReader {
  explicit LeafReader(const PackedNode& leaf) : rest(leaf.bytes) {}

  std::string_view take() {
    const char* at = rest.data();
    std::size_t size = 0;
    for (std::size_t shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      byte = static_cast<unsigned char>(*at++);
      size |= (byte & 0x7FU) << shift;
    }
    rest.remove_prefix(static_cast<std::size_t>(at - rest.data()) + size);
    return {at, size};
  }
  bool next(PackedEntry& entry) {
    if (rest.empty()) {
      return false;
    }
    entry.first.assign(key_prefix).append(take());
    entry.second.assign(value_prefix).append(take());
    return true;
  }
  // Reads up to the place of a key, and returns the rest of its value if it is there.
  std::optional<std::string_view> seek(std::string_view key) {
    if (!key.starts_with(key_prefix)) {
      return std::nullopt;
    }
    key.remove_prefix(key_prefix.size());
    for (; !rest.empty(); from_place = rest) {
      const int order = take().compare(key);
      if (order > 0) {
        break;
      }
      if (const std::string_view value = take(); order == 0) {
        return value;
      }
    }
    rest = from_place;
    return std::nullopt;
  }

  std::string_view rest;
  const std::string_view key_prefix = take();
  const std::string_view value_prefix = take();
  std::string_view from_place = rest;  // It begins with the entry that `seek` has found.
};

std::vector<PackedEntry> unpack_leaf(const PackedNode& leaf) {
  std::vector<PackedEntry> entries(leaf.count);
  LeafReader reader(leaf);
  for (PackedEntry& entry : entries) {
    reader.next(entry);
  }
  return entries;
}

void pack_leaf(std::span<const PackedEntry> entries, PackedNode& leaf) {
  const auto common = [](std::string_view one, std::string_view other) {
    return std::string_view(one.begin(), std::ranges::mismatch(one, other).in1);
  };
  const std::string_view key_prefix = common(entries.front().first, entries.back().first);
  std::string_view value_prefix = entries.front().second;
  for (const PackedEntry& entry : entries) {
    value_prefix = common(value_prefix, entry.second);
  }
  leaf.bytes.clear();
  append_packed(leaf.bytes, key_prefix);
  append_packed(leaf.bytes, value_prefix);
  for (const auto& [key, value] : entries) {
    append_packed(leaf.bytes, std::string_view(key).substr(key_prefix.size()));
    append_packed(leaf.bytes, std::string_view(value).substr(value_prefix.size()));
  }
  leaf.bytes.shrink_to_fit();
  leaf.count = entries.size();
}

// Without `value`, the entry is removed. Returns whether the leaf has changed.
bool change_leaf(PackedNode& leaf, std::string_view key, std::optional<std::string_view> value) {
  LeafReader reader(leaf);
  if (value && !(key.starts_with(reader.key_prefix) && value->starts_with(reader.value_prefix))) {
    std::vector<PackedEntry> entries = unpack_leaf(leaf);
    std::erase_if(entries, [&](const PackedEntry& one) { return one.first == key; });
    const PackedEntry entry(key, *value);
    entries.insert(std::ranges::lower_bound(entries, entry), entry);
    pack_leaf(entries, leaf);
    return true;
  }
  const std::optional<std::string_view> former = reader.seek(key);
  if (value ? former == value->substr(reader.value_prefix.size()) : !former) {
    return false;
  }
  std::string entry;
  if (value) {
    append_packed(entry, key.substr(reader.key_prefix.size()));
    append_packed(entry, value->substr(reader.value_prefix.size()));
  }
  // A text that grew in place would double its memory.
  const std::size_t before = leaf.bytes.size() - reader.from_place.size();
  std::string bytes;
  bytes.reserve(before + entry.size() + reader.rest.size());
  bytes.append(leaf.bytes, 0, before).append(entry).append(reader.rest);
  leaf.bytes.swap(bytes);
  leaf.count = leaf.count + (value ? 1U : 0U) - (former ? 1U : 0U);
  return true;
}

// Takes the upper half from a node that is too large.
std::optional<PackedNode::Child> split_if_full(PackedNode& node) {
  const bool is_full_leaf = node.children.empty() &&
                            node.count > (node.bytes.size() > kLeafBytesMax ? 1 : kLeafEntriesMax);
  if (!is_full_leaf && node.children.size() <= kChildrenMax) {
    return std::nullopt;
  }
  const auto upper = std::make_shared<PackedNode>();
  if (is_full_leaf) {
    const std::vector<PackedEntry> entries = unpack_leaf(node);
    const std::size_t half = entries.size() / 2;
    pack_leaf(std::span(entries).first(half), node);
    pack_leaf(std::span(entries).subspan(half), *upper);
    return PackedNode::Child{entries[half].first, upper};
  }
  for (PackedNode::Child& child : std::span(node.children).subspan(kChildrenMax / 2)) {
    upper->count += child.node->count;
    upper->children.push_back(std::move(child));
  }
  node.children.resize(kChildrenMax / 2);
  node.children.shrink_to_fit();
  node.count -= upper->count;
  return PackedNode::Child{upper->children.front().first, upper};
}

PackedNode& make_unshared(std::shared_ptr<PackedNode>& node) {
  if (node->is_shared) {
    auto own = std::make_shared<PackedNode>();
    own->count = node->count;
    own->children = node->children;
    own->bytes = node->bytes;
    for (const PackedNode::Child& child : own->children) {
      child.node->is_shared = true;
    }
    node = std::move(own);
  }
  return *node;
}

template <class Node>
auto child_for(Node& node, std::string_view key) {
  return std::prev(std::partition_point(
      std::next(node.children.begin()), node.children.end(),
      [&](const PackedNode::Child& child) { return key.compare(child.first) >= 0; }));
}

}  // namespace

PackedMap::PackedMap(const PackedMap& other) : root_(other.root_) {
  if (root_ != nullptr) {
    root_->is_shared = true;
  }
}

bool PackedMap::set(std::string_view key, std::string_view value) {
  if (!empty()) {
    return change(key, value);
  }
  const PackedEntry entry(key, value);
  root_ = std::make_shared<PackedNode>();
  pack_leaf({&entry, 1}, *root_);
  return true;
}

bool PackedMap::erase(std::string_view key) { return !empty() && change(key, std::nullopt); }

bool PackedMap::change(std::string_view key, std::optional<std::string_view> value) {
  std::vector<std::pair<PackedNode*, std::vector<PackedNode::Child>::iterator>> path;
  PackedNode* node = &make_unshared(root_);
  while (!node->children.empty()) {
    node = &make_unshared(path.emplace_back(node, child_for(*node, key)).second->node);
  }
  const std::size_t before = node->count;
  if (!change_leaf(*node, key, value)) {
    return false;
  }
  for (const std::size_t after = node->count; !path.empty(); path.pop_back()) {
    const auto [parent, child] = path.back();
    parent->count = parent->count + after - before;
    if (child->node->count == 0) {
      parent->children.erase(child);
    } else if (auto upper = split_if_full(*child->node)) {
      parent->children.insert(std::next(child), *std::move(upper));
    }
  }
  if (root_->count == 0) {
    root_ = nullptr;
  } else if (auto upper = split_if_full(*root_)) {
    auto root = std::make_shared<PackedNode>();
    root->count = root_->count + upper->node->count;
    root->children = {{{}, root_}, *std::move(upper)};
    root_ = std::move(root);
  }
  return true;
}

std::optional<std::string> PackedMap::find(std::string_view key) const {
  const PackedNode* node = root_.get();
  if (node == nullptr) {
    return std::nullopt;
  }
  while (!node->children.empty()) {
    node = child_for(*node, key)->node.get();
  }
  LeafReader reader(*node);
  const auto rest = reader.seek(key);
  return rest ? std::optional(std::string(reader.value_prefix).append(*rest)) : std::nullopt;
}

std::string PackedMap::value_at(std::size_t position) const {
  CHECK(position < size());
  const PackedNode* node = root_.get();
  while (!node->children.empty()) {
    auto child = node->children.begin();
    for (; position >= child->node->count; ++child) {
      position -= child->node->count;
    }
    node = child->node.get();
  }
  LeafReader reader(*node);
  for (std::size_t texts = 2 * position + 1; texts > 0; --texts) {
    reader.take();
  }
  return std::string(reader.value_prefix).append(reader.take());
}

std::size_t PackedMap::size() const { return empty() ? 0 : root_->count; }

void PackedMap::for_each(
    const std::function<void(std::string_view, std::string_view)>& visit) const {
  scan({}, [&](std::string_view key, std::string_view value) {
    visit(key, value);
    return true;
  });
}

void PackedMap::scan(std::string_view first,
                     const std::function<bool(std::string_view, std::string_view)>& visit) const {
  PackedEntry entry;
  std::string_view next = first;
  for (bool has_next = !empty(); std::exchange(has_next, false); first = next) {
    const PackedNode* node = root_.get();
    while (!node->children.empty()) {
      const auto child = child_for(*node, first);
      if (std::next(child) != node->children.end()) {
        next = std::next(child)->first;
        has_next = true;
      }
      node = child->node.get();
    }
    for (LeafReader reader(*node); reader.next(entry);) {
      if (entry.first >= first && !visit(entry.first, entry.second)) {
        return;
      }
    }
  }
}

std::string packed_instant(Instant instant) {
  const auto bits = static_cast<std::uint64_t>(instant.time_since_epoch().count()) ^ kSignBit;
  std::string text;
  for (std::size_t place = kPackedInstantBytes; place > 0; --place) {
    text += static_cast<char>(bits >> (8 * (place - 1)));
  }
  return text;
}

Instant unpacked_instant(std::string_view text) {
  std::uint64_t bits = 0;
  for (const char byte : text.substr(0, kPackedInstantBytes)) {
    bits = bits << 8U | static_cast<unsigned char>(byte);
  }
  return Instant(Duration(static_cast<Duration::rep>(bits ^ kSignBit)));
}

}  // namespace godwit
