#include "cluster/membership/features.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::membership {

static_assert(kNewestLevel == kLevels.size());
static_assert(std::ranges::all_of(kFeatures, [](const FeatureRow& row) {
  return row_of(row.feature).name == row.name && row.level <= kNewestLevel;
}));

std::string describe_lack(Feature feature) {
  return fmt::format(
      "{} need feature level {}. Upgrade all nodes, and run `godwit cluster raise-level`.",
      row_of(feature).name, level_of(feature));
}

}  // namespace godwit::membership
