#include "broker/routing/route_table.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/routing/fingerprints/fingerprint_table.h"
#include "broker/routing/fingerprints/level_fingerprints.h"
#include "broker/routing/tree/filter_tree.h"
#include "broker/routing/tree/match_memo.h"

namespace godwit::routing {
namespace {

constexpr std::size_t kShapesMax = 64;

struct Before {
  bool operator()(const Destination& a, const Destination& b) const {
    return std::pair(a.kind, a.number) < std::pair(b.kind, b.number);
  }
};

}  // namespace

// There are few destinations (threads, nodes, shards, groups) and many filters, so filters refer to
// destinations by small numbers.
class RouteTable::State {
 public:
  explicit State(const HashKey& key) : levels_(key), others_(key) {}

  bool add(TenantId tenant, mqtt::TopicFilter filter, const Destination& destination) {
    ++changes_;
    const Number number = number_of(destination);
    const bool is_first = add(tenant, filter, number);
    slots_[number].filters += is_first ? 1 : 0;
    return is_first;
  }

  bool remove(TenantId tenant, mqtt::TopicFilter filter, const Destination& destination) {
    const auto known = numbers_.find(destination);
    if (known == numbers_.end() || !remove(tenant, filter, known->second)) {
      return false;
    }
    ++changes_;
    if (--slots_[known->second].filters == 0) {
      free_.push_back(known->second);
      numbers_.erase(known);
    }
    return true;
  }

  void lookup(TenantId tenant, mqtt::TopicName topic, std::vector<Destination>& out) {
    if (empty()) {
      return;
    }
    auto answer = memo_.find(tenant, topic.text(), changes_);
    if (!answer) {
      search(tenant, topic);
      memo_.keep(tenant, topic.text(), changes_, found_);
      answer = found_;
    }
    for (const Number number : *answer) {
      out.push_back(slots_[number].destination);
    }
  }

  [[nodiscard]] bool empty() const { return prints_.size() == 0 && others_.size() == 0; }
  [[nodiscard]] std::size_t bytes() const { return prints_.bytes() + others_.bytes(); }

 private:
  using Number = FingerprintTable::Number;
  struct Slot {
    Destination destination;
    std::size_t filters = 0;   // Number of filters that use this destination; 0 means free.
    std::uint64_t search = 0;  // The last search that found this destination.
  };
  struct Used {
    Shape shape;
    std::size_t filters = 0;
  };

  Number number_of(const Destination& destination) {
    const auto [at, is_new] = numbers_.try_emplace(destination, 0);
    if (is_new) {
      if (free_.empty()) {
        free_.push_back(static_cast<Number>(slots_.size()));
        slots_.emplace_back();
      }
      at->second = free_.back();
      free_.pop_back();
      slots_[at->second].destination = destination;
    }
    return at->second;
  }

  // Returns null if filters of this shape go to others_. Exact filters need no entry in shapes_,
  // because only one exact shape fits a topic: the one with the topic's length.
  Used* find(const Shape& shape) {
    if (shape.is_exact()) {
      return &exact_;
    }
    const auto known = std::ranges::find(shapes_, shape, &Used::shape);
    return known == shapes_.end() ? nullptr : &*known;
  }

  bool add(TenantId tenant, mqtt::TopicFilter filter, Number number) {
    const Shape shape = shape_of(filter);
    Used* used = find(shape);
    if (used == nullptr && shapes_.size() < kShapesMax && !shape.too_deep) {
      used = &shapes_.emplace_back(Used{shape});
    }
    if (used == nullptr) {
      return add_to_others(tenant, filter, number);
    }
    levels_.read(tenant, filter, shape);
    const bool is_first = prints_.add(levels_.print(shape), number);
    used->filters += is_first ? 1 : 0;
    return is_first;
  }

  bool add_to_others(TenantId tenant, mqtt::TopicFilter filter, Number number) {
    const FilterTree::Put put = others_.put(tenant, filter, {number, 1});
    if (put.replaced) {
      *others_.find(put.node, number) += *put.replaced;
    }
    return !put.replaced;
  }

  // Returns true if this was the destination's last reference to the filter.
  bool remove(TenantId tenant, mqtt::TopicFilter filter, Number number) {
    const Shape shape = shape_of(filter);
    if (Used* used = find(shape)) {
      levels_.read(tenant, filter, shape);
      switch (prints_.remove(levels_.print(shape), number)) {
        case FingerprintTable::Removed::kLast:
          if (--used->filters == 0 && used != &exact_) {
            std::swap(*used, shapes_.back());
            shapes_.pop_back();
          }
          return true;
        case FingerprintTable::Removed::kOneOfSeveral:
          return false;
        case FingerprintTable::Removed::kNothing:
          break;  // shapes_ was full when the filter was added, so it may be in others_.
      }
    }
    const NodeIndex node = others_.find(tenant, filter);
    std::uint32_t* count = others_.find(node, number);
    if (count == nullptr || --*count > 0) {
      return false;
    }
    return others_.erase(node, number);
  }

  void search(TenantId tenant, mqtt::TopicName topic) {
    ++search_;
    found_.clear();
    levels_.read(tenant, topic);
    looks_.clear();
    look(Shape{.length = levels_.length()});
    for (const Used& used : shapes_) {
      // MQTT-4.7.2-1
      const bool begins_with_wildcard = (used.shape.plus & 1U) != 0 || used.shape.length == 0;
      if (levels_.fits(used.shape) && !(topic.begins_with_dollar() && begins_with_wildcard)) {
        look(used.shape);
      }
    }
    for (const std::uint64_t print : looks_) {
      prints_.for_each(print, [this](Number number) { found(number); });
    }
    if (others_.size() > 0) {
      for (const NodeIndex node : others_.match(tenant, topic)) {
        for (const Entry entry : others_.entries(node)) {
          found(entry.key);
        }
      }
    }
  }

  void look(const Shape& shape) {
    looks_.push_back(levels_.print(shape));
    prints_.prefetch(looks_.back());
  }

  void found(Number number) {
    if (std::exchange(slots_[number].search, search_) != search_) {
      found_.push_back(number);
    }
  }

  LevelFingerprints levels_;
  FingerprintTable prints_;
  std::vector<Used> shapes_;
  Used exact_;
  FilterTree others_;

  std::map<Destination, Number, Before> numbers_;
  std::vector<Slot> slots_;
  std::vector<Number> free_;

  std::uint64_t changes_ = 0;
  MatchMemo<Number, 16> memo_;

  // Scratch space of a search.
  std::uint64_t search_ = 0;
  std::vector<std::uint64_t> looks_;
  std::vector<Number> found_;
};

RouteTable::RouteTable(HashKey key) : state_(std::make_unique<State>(key)) {}
RouteTable::RouteTable(RouteTable&&) noexcept = default;
RouteTable& RouteTable::operator=(RouteTable&&) noexcept = default;
RouteTable::~RouteTable() = default;

bool RouteTable::add(TenantId tenant, mqtt::TopicFilter filter, Destination destination) {
  return state_->add(tenant, filter, destination);
}
bool RouteTable::remove(TenantId tenant, mqtt::TopicFilter filter, Destination destination) {
  return state_->remove(tenant, filter, destination);
}
void RouteTable::lookup(TenantId tenant, mqtt::TopicName topic,
                        std::vector<Destination>& out) const {
  state_->lookup(tenant, topic, out);
}
bool RouteTable::empty() const { return state_->empty(); }
std::size_t RouteTable::bytes() const { return state_->bytes(); }

}  // namespace godwit::routing
