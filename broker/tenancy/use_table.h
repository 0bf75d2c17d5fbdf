// A UseTable holds what each node uses of each tenant's quotas. Each change gets a version, so a
// node tells another only what that has not heard yet.
//
// The class is pure, and one thread at a time may use it.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"

namespace godwit::tenancy {

struct Use {
  static constexpr std::uint32_t kMore = UINT32_MAX;  // The node has slowed its clients.

  std::uint32_t connections = 0;
  std::uint32_t sessions = 0;
  // These two are the demand of the last second.
  std::uint32_t messages = 0;
  std::uint32_t bytes = 0;
  friend bool operator==(const Use&, const Use&) = default;
};

// Returns how much of a rate a node may use. No other node has to yield more than an equal part,
// and what they leave is for this one.
[[nodiscard]] std::uint32_t share_of(std::uint32_t rate, std::vector<std::uint32_t> other_demands);

class UseTable {
 public:
  // A use that has ended is reported for so many calls of `tick`. Who was silent for longer has to
  // ask from the start.
  static constexpr std::uint32_t kEndedTicks = 30;

  void set(NodeId node, std::string_view tenant, const Use& use);
  // Ends the uses for which `is_over` holds.
  void end_if(const std::function<bool(NodeId node, const std::string& tenant)>& is_over);
  void tick();

  [[nodiscard]] std::uint64_t version() const { return version_; }
  // Returns a line for each change behind the version `since` at the nodes that are wanted.
  [[nodiscard]] std::string report(std::uint64_t since,
                                   const std::function<bool(NodeId)>& is_wanted) const;
  // Takes a report, up to its first malformed line. It skips the lines about `self`.
  void take(std::string_view report, NodeId self);

  // Returns the tenants whose uses have changed since the last call.
  [[nodiscard]] std::set<std::string> take_changed() { return std::exchange(changed_, {}); }
  [[nodiscard]] std::vector<Use> of_others(const std::string& tenant, NodeId self) const;

 private:
  using Key = std::pair<std::string, NodeId>;
  struct Entry {
    Use use;
    std::uint64_t version = 0;
  };
  using Entries = std::map<Key, Entry>;

  Entries entries_;
  std::map<std::uint64_t, Entries::iterator> by_version_;
  std::uint64_t version_ = 0;
  std::set<std::uint64_t> ended_;       // These are the versions of the entries without a use.
  std::deque<std::uint64_t> at_ticks_;  // These are the versions at the last ticks.
  std::set<std::string> changed_;
};

}  // namespace godwit::tenancy
