#include "tests/sim/cluster/script/shrink.h"

#include <algorithm>

namespace godwit::cluster_sim {

Script shrink(Script script, std::size_t tries_max,
              const std::function<bool(const Script&)>& fails) {
  std::size_t tries = 0;
  const auto keep = [&](Script shorter) {
    if (tries++ < tries_max && fails(shorter)) {
      script = std::move(shorter);
    }
  };
  // The first line is the plan. Late lines go first, since they cannot change what came before.
  for (std::ptrdiff_t size = std::ssize(script) / 2; size > 0; size /= 2) {
    for (std::ptrdiff_t end = std::ssize(script); end > 1; end -= size) {
      Script shorter = script;
      shorter.erase(shorter.begin() + std::max<std::ptrdiff_t>(1, end - size),
                    shorter.begin() + end);
      keep(std::move(shorter));
    }
  }
  for (std::size_t index = script.size(); index-- > 0;) {
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): `keep` replaces the script.
    const Line line = script[index];
    for (const auto& [name, value] : line.numbers) {
      Script plainer = script;
      plainer[index].numbers.erase(name);
      keep(std::move(plainer));
    }
  }
  return script;
}

}  // namespace godwit::cluster_sim
