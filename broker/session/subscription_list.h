// The subscriptions of a session, except the shared ones. Each takes four bytes.
//
// A subscription is identified by its place in the list. Each entry of the topic index stores that
// place, so a lookup by filter text reaches the list entry in one step, however long the list is.
// The FilterId in the list leads back to the options and the text, which only the index stores.
//
// The class is pure, and is used on the session's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "base/containers/thin_vector.h"
#include "base/ids.h"

namespace godwit::session {

class SubscriptionList {
 public:
  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(filters_.size()); }
  // Returns the filters, indexed by place.
  [[nodiscard]] std::span<const FilterId> filters() const {
    return {filters_.begin(), filters_.end()};
  }

  // Appends a subscription; its place is the previous size(). `identifier` is the Subscription
  // Identifier (MQTT 5.0, 3.8.2.1.2), or 0 for none.
  void add(FilterId filter, std::uint32_t identifier);
  // Removes the subscription at `place` and moves the last one there. Returns the moved filter, or
  // none if the removed subscription was the last.
  std::optional<FilterId> remove(std::uint32_t place);

  void set_identifier(std::uint32_t place, std::uint32_t identifier);
  [[nodiscard]] std::uint32_t identifier(std::uint32_t place) const;

 private:
  ThinVector<FilterId> filters_;
  // Identifiers by place. The vector is empty until one is set, because few clients use them.
  ThinVector<std::uint32_t> identifiers_;
};
static_assert(sizeof(SubscriptionList) == 16);

}  // namespace godwit::session
