#include "cluster/membership/features.h"

#include <gmock/gmock.h>

#include <fstream>
#include <sstream>
#include <string>

#include "tests/testkit/folders.h"

namespace godwit::membership {
namespace {

TEST(Features, the_page_about_upgrades_has_the_table) {
  std::string table;
  for (const LevelRow& row : kLevels) {
    std::string names;
    for (const FeatureRow& feature : kFeatures) {
      if (feature.level == row.level) {
        names.append(feature.name).append(". ");
      }
    }
    table.append("| " + std::to_string(row.level) + " | ").append(row.release);
    table.append(" | " + std::to_string(row.peer_version) + " | ").append(names).append("|\n");
  }
  std::ostringstream page;
  page << std::ifstream(testkit::data_path("../../docs/operations/upgrade.md")).rdbuf();
  EXPECT_NE(page.str().find("---|\n" + table + "\n"), std::string::npos) << table;
}

}  // namespace
}  // namespace godwit::membership
