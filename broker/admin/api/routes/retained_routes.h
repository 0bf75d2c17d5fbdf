// Reads the retained messages of this node's fronts, a page at a time.
#pragma once

#include <string>
#include <vector>

#include "broker/admin/api/call.h"
#include "broker/front/connections/steering/directory.h"

namespace godwit::admin {

// Each front is the home of some topics.
struct RetainedCursor {
  std::uint16_t fronts = 0;
  std::uint16_t front = 0;
  std::string after;
  std::string node = {};  // Any node with as many fronts can continue.
};
GODWIT_FIELDS(RetainedCursor, fronts, front, after, node);

// Reads up to `read.count_max` messages from `at` on. At the end, `at.front` is the number of
// fronts.
[[nodiscard]] Outcome<std::vector<session::MessageFacts>> read_retained(
    const Call& call, front::Directory::RetainedRead read, RetainedCursor& at);

}  // namespace godwit::admin
