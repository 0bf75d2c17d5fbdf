// model_check_rights compares the broker with the model of the rules (README.md).
#include <fmt/format.h>

#include <atomic>
#include <cstdlib>

#include "tests/model/rights/play.h"
#include "tests/model/rights/print.h"
#include "tests/testkit/seeds.h"

namespace godwit::rights {
namespace {

class Tally {
 public:
  testkit::SeedOutcome run(std::uint64_t seed, bool readable) {
    const Scene scene = draw_scene(seed);
    if (readable) {
      fmt::print("{}\n", json_of(scene));
    }
    ++scenes_;
    clusters_ += scene.setup == Setup::kCluster ? 1 : 0;
    tenants_ += scene.has_tenant() ? 1 : 0;
    std::size_t arriving = 0;
    for (std::size_t path = 0; path < kPathNames.size(); ++path) {
      const std::size_t count = scene.arriving(static_cast<Path>(path)).size();
      allowed_.at(path) += count;
      arriving += count;
    }
    return {.violation = play(scene), .acknowledged = arriving, .steps = kCasesOfScene};
  }

  void print() const {
    if (scenes_ == 0) {
      return;
    }
    for (std::size_t path = 0; path < kPathNames.size(); ++path) {
      const std::size_t allowed = allowed_.at(path);
      fmt::print("{:<9}{:>9} allowed {:>9} denied\n", kPathNames.at(path), allowed,
                 scenes_ * kCasesOfPath - allowed);
    }
    fmt::print("{} cases agree, {} of them on three nodes and {} in a tenant\n",
               scenes_ * kCasesOfScene, clusters_ * kCasesOfScene, tenants_ * kCasesOfScene);
  }

 private:
  static constexpr std::size_t kCasesOfScene = kCasesOfPath * kPathNames.size();

  std::atomic<std::size_t> scenes_ = 0;
  std::atomic<std::size_t> clusters_ = 0;
  std::atomic<std::size_t> tenants_ = 0;
  std::array<std::atomic<std::size_t>, kPathNames.size()> allowed_ = {};
};

}  // namespace
}  // namespace godwit::rights

int main(int count, char** values) {
  if (count == 4 && std::string_view(values[1]) == "sample") {
    godwit::rights::print_sample(std::strtoull(values[2], nullptr, 10),
                                 std::strtoull(values[3], nullptr, 10));
    return 0;
  }
  godwit::rights::Tally tally;
  const int code = godwit::testkit::run_seeds(
      count, values,
      {.name = "model_check_rights",
       .about = "What rules and grants allow on each path; `sample FIRST COUNT` prints scenes",
       .run = [&](std::uint64_t seed, bool readable) { return tally.run(seed, readable); }});
  if (code == 0) {
    tally.print();
  }
  return code;
}
