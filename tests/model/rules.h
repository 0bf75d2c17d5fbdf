// Access rules of a trace: topics that some clients may not publish to, or not see.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <utility>

#include "tests/model/vocabulary.h"

namespace godwit::model {

struct Rules {
  using Denied = std::set<std::pair<std::size_t, TopicIndex>>;  // Client and topic.
  Denied publish;
  Denied subscribe;

  // Returns the text of a rule file.
  [[nodiscard]] std::string text() const;
};

}  // namespace godwit::model
