#include "tests/sim/cluster/script/draw.h"

#include <algorithm>

#include "tests/sim/cluster/script/draft.h"

namespace godwit::cluster_sim {

namespace {

std::string_view draw_theme(Draft& draft) {
  std::size_t left = draft.below(100);
  for (const Theme& theme : kThemes) {
    if (left < theme.percent) {
      return theme.name;
    }
    left -= theme.percent;
  }
  return {};
}

void draw_machines(Draft& draft) {
  draft.head()
      .with("shards", draft.pick<std::size_t>({1, 2, 2, 3, 3, 3, 4}))
      .with("tick", draft.pick<std::size_t>({5, 10, 0, 0}))
      .with("threads", draft.pick<std::size_t>({0, 0, 2, 3}))
      .with("workers", draft.pick<std::size_t>({0, 0, 2, 3}))
      .with("sync", draft.maybe(3, 40))
      .with("skew", draft.maybe(3, 100'000))
      .with("tight", draft.maybe(3, 1'000))
      .with("narrow", draft.maybe(16, 4'000))
      .with("short_logs", draft.maybe(2))
      .with("retained", draft.maybe(8, 6));
}

// The operator asks for a higher level at any time, also before an upgrade is complete.
void draw_level(Draft& draft, std::size_t one_in) {
  if (!draft.one_in(one_in)) {
    return;
  }
  const std::size_t level = draft.pick<std::size_t>({1, 3});
  draft.head().with("level", level);
  if (draft.plan().nodes > 1 && draft.one_in(2)) {
    const std::size_t outdated = draft.below(3);
    draft.head().with("outdated", 1 + outdated);
    draft.add(kOpening + draft.below(draft.length), "upgrade", {std::to_string(outdated)});
  }
  for (std::size_t left = draft.below(5); left > 0; --left) {
    const std::string asked = draft.place(draft.plan().nodes);
    draft.add(kOpening + draft.below(draft.length), "raise", {asked})
        .with("level", membership::kNewestLevel - draft.below(2));
  }
}

void draw_roll_back(Draft& draft) {
  const std::size_t place = draft.below(3);
  draft.head().with("level", 1).with("rolls_back", 1 + place);
  for (std::size_t left = 1 + draft.below(3); left > 0; --left) {
    const std::size_t at = kOpening + draft.below(draft.length);
    draft.add(at, draft.pick({"kill", "stop"}), {std::to_string(place)})
        .with("for", draft.below(3'000));
  }
}

void draw_alone(Draft& draft) {
  draft.head().with("nodes", 1);
  for (std::size_t left = 4 + draft.below(5); left > 0; --left) {
    const std::size_t at = kOpening + draft.below(draft.length);
    draft.storms.push_back(
        {at, draft.pick({"a", "b", "c"}), draft.pick({"t/1", "share/1", "kept/all"})});
    draft.add(at, draft.pick({"kill", "kill", "kill", "kill", "stop", "hang", "fill"}), {"0"})
        .with("for", draft.below(draft.one_in(4) ? 3'000 : 500));
  }
  if (draft.one_in(8)) {
    draft.head().with("room", 3);
    draft.add(kOpening + draft.below(draft.length), "convert");
  }
}

void draw_many(Draft& draft) {
  const std::size_t nodes = draft.pick<std::size_t>({3, 3, 3, 4, 5});
  draft.head().with("nodes", nodes).with("edges", nodes == 3 ? 1 + draft.maybe(3) : draft.maybe(3));
  draft.head().with("spread", nodes > 3 ? draft.maybe(2) : 0);
  draw_storms(draft, 2);
}

void draw_outage(Draft& draft) {
  const std::size_t nodes = draft.pick<std::size_t>({3, 5, 5});
  draft.head()
      .with("nodes", nodes)
      .with("shards", 3 + draft.below(2))
      .with("spread", nodes > 3 ? draft.maybe(3) : 0);
  draft.length = 8'000;
  draw_storms(draft, draft.below(2));
  const std::size_t first = draft.below(nodes);
  const std::size_t second = (first + 1 + draft.below(nodes - 1)) % nodes;
  if (draft.one_in(5)) {
    draft
        .add(kOpening + draft.below(draft.length), "cut",
             {std::to_string(first), std::to_string(second)})
        .with("stays");
    return;
  }
  for (const std::size_t place : {first, nodes > 3 ? second : first}) {
    const std::size_t at = 3'000 + draft.below(3'000);  // The shards have witnesses by then.
    draft.add(at, draft.pick({"kill", "kill", "isolate", "freeze"}), {std::to_string(place)})
        .with("stays");
  }
  if (nodes > 3 && draft.one_in(3)) {
    const std::size_t at = 7'000 + draft.below(6'000);
    draft.add(at, draft.pick({"kill", "stop"}), {draft.place(nodes)}).with("for", 500);
  }
}

}  // namespace

Script draw_script(std::uint64_t seed, std::string_view theme) {
  Draft draft(seed);
  const std::string_view drawn = draw_theme(draft);
  theme = theme.empty() ? drawn : theme;
  draft.length = 5'000 + draft.below(7'000);
  draw_machines(draft);
  if (theme == "alone") {
    draw_alone(draft);
    draw_level(draft, 5);
  } else if (theme == "three") {
    draw_storms(draft, draft.one_in(8) ? 0 : 1 + draft.below(3));
    if (sim::mix(seed) % 16 == 0) {
      draw_roll_back(draft);
    } else {
      draw_level(draft, 5);
    }
  } else if (theme == "many") {
    draw_many(draft);
  } else if (theme == "outage") {
    draw_outage(draft);
  } else if (theme == "founding") {
    draw_founding(draft);
  } else if (theme == "disks") {
    draw_disks(draft);
    draw_level(draft, 2);
  } else if (theme == "copies") {
    draw_copies(draft);
  } else if (theme == "scaling") {
    draw_scaling(draft);
  } else {
    draw_moves(draft);
  }
  draw_clients(draft);
  draft.head().with("beat", draft.pick<std::size_t>({0, 10, 20, 50}));
  draw_expiring(draft);
  Script script(draft.lines.begin(), draft.lines.end());
  std::ranges::stable_sort(script, {}, &Line::at);
  return script;
}

}  // namespace godwit::cluster_sim
