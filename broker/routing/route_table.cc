#include "broker/routing/route_table.h"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>
#include <utility>

#include "broker/routing/fingerprints/fingerprint_table.h"
#include "broker/routing/fingerprints/level_fingerprints.h"
#include "broker/routing/tree/filter_tree.h"
#include "broker/routing/tree/match_memo.h"

namespace godwit::routing {
namespace {

constexpr std::size_t kShapesMax = 64;

// Takes out of the tenant what belongs to the destination, and returns the part.
mqtt::Part resolve(TenantId& tenant, Destination& destination) {
  using enum Destination::Kind;
  if (destination.kind != kShard && destination.kind != kGroup) {
    return {};
  }
  const mqtt::Part part = part_in(std::exchange(tenant, without_part(tenant)));
  if (destination.kind == kGroup) {
    destination.parts = part.count;
    return {};
  }
  if (is_of_clean(tenant)) {
    tenant = toggle_clean(tenant);
    destination = Destination::of_clean(destination.shard());
  }
  return part;
}

}  // namespace

// A lookup writes only here.
struct alignas(64) RouteTable::Scratch {
  using Number = FingerprintTable::Number;
  struct Seen {
    Destination destination;   // A copy, so that a cached result needs nothing of the table.
    std::uint64_t search = 0;  // The last search that found this destination.
  };

  explicit Scratch(const HashKey& key) : levels(key) {}

  bool recall(TenantId tenant, mqtt::TopicName topic, std::uint64_t version,
              std::vector<Destination>& out) const {
    const auto answer = memo.find(tenant, topic.text(), version);
    if (answer) {
      append(*answer, out);
    }
    return answer.has_value();
  }
  void append(std::span<const Number> numbers, std::vector<Destination>& out) const {
    for (const Number number : numbers) {
      out.push_back(seen[number].destination);
    }
  }

  MatchMemo<Number, 16> memo;
  std::vector<Seen> seen;  // Indexed by number.
  std::uint64_t search = 0;
  LevelFingerprints levels;
  std::vector<std::uint64_t> looks;
  FilterTree::Walk walk;
  std::vector<Number> found;
};

// There are few destinations (threads, nodes, shards, groups) and many filters, so filters refer to
// destinations by small numbers. Each generation and part of a destination has its own number.
class RouteTable::State {
 public:
  explicit State(const HashKey& key) : own_(key), key_(key), others_(key) {}

  bool add(TenantId tenant, mqtt::TopicFilter filter, Destination destination,
           std::uint32_t generation) {
    const mqtt::Part part = resolve(tenant, destination);
    const Number number = number_of(destination, generation, part);
    if (!add(tenant, filter, number)) {
      return false;
    }
    ++version_;
    ++slots_[number].filters;
    if (Counts* marked = counts_of(tenant)) {
      ++(*marked)[number];
    }
    return true;
  }

  bool remove(TenantId tenant, mqtt::TopicFilter filter, Destination destination,
              std::uint32_t generation) {
    const mqtt::Part part = resolve(tenant, destination);
    const auto known = numbers_.find(name_of(destination, generation, part));
    if (known == numbers_.end() || !remove(tenant, filter, known->second)) {
      return false;
    }
    ++version_;
    if (Counts* marked = counts_of(tenant); marked != nullptr && --(*marked)[known->second] == 0) {
      marked->erase(known->second);
    }
    if (--slots_[known->second].filters == 0) {
      release(known);
    }
    return true;
  }

  void sweep(const Destination& destination, std::uint32_t first, std::uint32_t end) {
    auto at = numbers_.lower_bound(name_of(destination, first));
    while (at != numbers_.end() && at->first < name_of(destination, end)) {
      const Number number = at->second;
      prints_.remove_all(number, std::exchange(slots_[number].filters, 0));
      others_.erase_all(number);
      full_.erase(number);
      of_qos0_.erase(number);
      for (Used& used : shapes_) {
        used.filters.erase(number);
      }
      drop_unused_shapes();
      release(at++);
      ++version_;
    }
  }

  void lookup(TenantId tenant, mqtt::TopicName topic, std::vector<Destination>& out) {
    if (!empty() && !own_.recall(tenant, topic, version_, out)) {
      search(tenant, topic, own_, out);
    }
  }

  void search(TenantId tenant, mqtt::TopicName topic, Scratch& scratch,
              std::vector<Destination>& out) const {
    ++scratch.search;
    scratch.found.clear();
    scratch.seen.resize(slots_.size());
    search_prints(tenant, topic, scratch);
    if (others_.size() > 0) {
      others_.walk(tenant, topic, scratch.walk);
      for (const NodeIndex node : scratch.walk.hits) {
        for (const Entry entry : others_.entries(node)) {
          found(entry.key, topic, scratch);
        }
      }
    }
    scratch.memo.keep(tenant, topic.text(), version_, scratch.found);
    scratch.append(scratch.found, out);
  }

  [[nodiscard]] bool empty() const { return numbers_.empty(); }
  [[nodiscard]] bool has_full_queues() const { return !full_.empty(); }
  [[nodiscard]] bool has_qos0_queues() const { return !of_qos0_.empty(); }
  [[nodiscard]] bool has_parts() const { return slots_of_parts_ > 0; }
  [[nodiscard]] std::uint8_t parts_of(std::uint64_t group) const {
    const Destination widest{Destination::Kind::kGroup, group, mqtt::kPartsMax};
    const auto end = numbers_.upper_bound(name_of(widest, UINT32_MAX));
    const Destination* last =
        end == numbers_.begin() ? nullptr : &slots_[std::prev(end)->second].destination;
    return last != nullptr && last->kind == widest.kind && last->number == group ? last->parts : 0;
  }
  [[nodiscard]] std::size_t bytes() const { return prints_.bytes() + others_.bytes(); }
  [[nodiscard]] std::uint64_t version() const { return version_; }
  [[nodiscard]] const HashKey& key() const { return key_; }

 private:
  using Number = FingerprintTable::Number;
  using Name =
      std::tuple<Destination::Kind, std::uint64_t, std::uint8_t, std::uint32_t, std::uint32_t>;
  using Numbers = std::map<Name, Number>;
  using Counts = std::map<Number, std::size_t>;
  struct Slot {
    [[nodiscard]] bool is_of_parts() const { return destination.parts > 1 || !part.is_whole(); }

    Destination destination;
    mqtt::Part part;
    std::size_t filters = 0;  // Number of filters that use this slot; 0 means free.
    Number oldest = 0;        // The destination's first slot, which stands for all in a result.
  };
  struct Used {
    Shape shape;
    std::map<Number, std::size_t> filters;  // By slot, because a print does not show its shape.
  };

  Counts* counts_of(TenantId tenant) {
    if (is_of_qos0_queues(tenant)) {
      return &of_qos0_;
    }
    return is_of_full_queues(tenant) ? &full_ : nullptr;
  }

  static Name name_of(const Destination& destination, std::uint32_t generation,
                      mqtt::Part part = {}) {
    return {destination.kind, destination.number, destination.parts, generation, part.number()};
  }

  Number number_of(const Destination& destination, std::uint32_t generation, mqtt::Part part) {
    const auto [at, is_new] = numbers_.try_emplace(name_of(destination, generation, part), 0);
    if (is_new) {
      if (free_.empty()) {
        free_.push_back(static_cast<Number>(slots_.size()));
        slots_.emplace_back();
      }
      at->second = free_.back();
      free_.pop_back();
      slots_[at->second].destination = destination;
      slots_[at->second].part = part;
      slots_of_parts_ += slots_[at->second].is_of_parts() ? 1 : 0;
      note_oldest(destination);
    }
    return at->second;
  }

  void release(Numbers::iterator at) {
    slots_of_parts_ -= slots_[at->second].is_of_parts() ? 1 : 0;
    free_.push_back(at->second);
    numbers_.erase(at);
    note_oldest(slots_[free_.back()].destination);
  }

  void note_oldest(const Destination& destination) {
    const auto oldest = numbers_.lower_bound(name_of(destination, 0));
    const auto end = numbers_.upper_bound(name_of(destination, UINT32_MAX));
    for (auto at = oldest; at != end; ++at) {
      slots_[at->second].oldest = oldest->second;
    }
  }

  // Exact filters need no entry in shapes_, because only one exact shape fits a topic: the one with
  // the topic's length. Other filters without an entry go to others_.
  Used* find(const Shape& shape) {
    const auto known =
        shape.is_exact() ? shapes_.end() : std::ranges::find(shapes_, shape, &Used::shape);
    return known == shapes_.end() ? nullptr : &*known;
  }

  void drop_unused_shapes() {
    std::erase_if(shapes_, [](const Used& used) { return used.filters.empty(); });
  }

  bool add(TenantId tenant, mqtt::TopicFilter filter, Number number) {
    const Shape shape = shape_of(filter);
    Used* used = find(shape);
    if (used == nullptr && !shape.is_exact()) {
      if (shapes_.size() == kShapesMax || shape.too_deep) {
        return add_to_others(tenant, filter, number);
      }
      used = &shapes_.emplace_back(Used{shape, {}});
    }
    own_.levels.read(tenant, filter, shape);
    const bool is_first = prints_.add(own_.levels.print(shape), number);
    if (is_first && used != nullptr) {
      ++used->filters[number];
    }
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
    if (Used* used = find(shape); used != nullptr || shape.is_exact()) {
      own_.levels.read(tenant, filter, shape);
      switch (prints_.remove(own_.levels.print(shape), number)) {
        case FingerprintTable::Removed::kLast:
          if (used != nullptr && --used->filters[number] == 0) {
            used->filters.erase(number);
            drop_unused_shapes();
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

  void search_prints(TenantId tenant, mqtt::TopicName topic, Scratch& scratch) const {
    scratch.levels.read(tenant, topic);
    scratch.looks.clear();
    look(Shape{.length = scratch.levels.length()}, scratch);
    for (const Used& used : shapes_) {
      // MQTT-4.7.2-1
      const bool begins_with_wildcard = (used.shape.plus & 1U) != 0 || used.shape.length == 0;
      if (scratch.levels.fits(used.shape) &&
          !(topic.begins_with_dollar() && begins_with_wildcard)) {
        look(used.shape, scratch);
      }
    }
    for (const std::uint64_t print : scratch.looks) {
      prints_.for_each(print, [&](Number number) { found(number, topic, scratch); });
    }
  }

  void look(const Shape& shape, Scratch& scratch) const {
    scratch.looks.push_back(scratch.levels.print(shape));
    prints_.prefetch(scratch.looks.back());
  }

  void found(Number number, mqtt::TopicName topic, Scratch& scratch) const {
    const Slot& slot = slots_[number];
    if (!slot.part.takes(topic.text())) {
      return;
    }
    if (Scratch::Seen& seen = scratch.seen[slot.oldest]; seen.search != scratch.search) {
      seen = {slot.destination, scratch.search};
      scratch.found.push_back(slot.oldest);
    }
  }

  Scratch own_;  // For changes and for `lookup`.
  HashKey key_;
  FingerprintTable prints_;
  std::vector<Used> shapes_;
  FilterTree others_;

  Numbers numbers_;
  std::vector<Slot> slots_;
  std::vector<Number> free_;
  Counts full_;     // So many filters of a slot are those of full queues.
  Counts of_qos0_;  // So many are those of queues that take QoS 0.
  std::size_t slots_of_parts_ = 0;
  std::uint64_t version_ = 0;
};

RouteTable::Reader::Reader(const RouteTable& table)
    : table_(table.state_.get()), scratch_(std::make_unique<Scratch>(table_->key())) {}
RouteTable::Reader::~Reader() = default;

bool RouteTable::Reader::recall(TenantId tenant, mqtt::TopicName topic, std::uint64_t version,
                                std::vector<Destination>& out) const {
  return scratch_->recall(tenant, topic, version, out);
}
void RouteTable::Reader::search(TenantId tenant, mqtt::TopicName topic,
                                std::vector<Destination>& out) {
  table_->search(tenant, topic, *scratch_, out);
}

RouteTable::RouteTable(HashKey key) : state_(std::make_unique<State>(key)) {}
RouteTable::RouteTable(RouteTable&&) noexcept = default;
RouteTable& RouteTable::operator=(RouteTable&&) noexcept = default;
RouteTable::~RouteTable() = default;

bool RouteTable::add(TenantId tenant, mqtt::TopicFilter filter, Destination destination,
                     std::uint32_t generation) {
  return state_->add(tenant, filter, destination, generation);
}
bool RouteTable::remove(TenantId tenant, mqtt::TopicFilter filter, Destination destination,
                        std::uint32_t generation) {
  return state_->remove(tenant, filter, destination, generation);
}
void RouteTable::sweep(Destination destination, std::uint32_t first, std::uint32_t end) {
  state_->sweep(destination, first, end);
}
void RouteTable::lookup(TenantId tenant, mqtt::TopicName topic,
                        std::vector<Destination>& out) const {
  state_->lookup(tenant, topic, out);
}
bool RouteTable::empty() const { return state_->empty(); }
bool RouteTable::has_full_queues() const { return state_->has_full_queues(); }
bool RouteTable::has_qos0_queues() const { return state_->has_qos0_queues(); }
bool RouteTable::has_parts() const { return state_->has_parts(); }
std::uint8_t RouteTable::parts_of(std::uint64_t group) const { return state_->parts_of(group); }
std::size_t RouteTable::bytes() const { return state_->bytes(); }
std::uint64_t RouteTable::version() const { return state_->version(); }

}  // namespace godwit::routing
