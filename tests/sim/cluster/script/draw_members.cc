// Draws the themes in which disks vanish, and nodes come and go.

#include "tests/sim/cluster/script/draft.h"

namespace godwit::cluster_sim {

namespace {

void draw_interruption(Draft& draft, std::size_t at, std::size_t length_max) {
  const std::string one = draft.place(draft.plan().room);
  const std::string other = draft.place(draft.plan().room);
  Line& line = draft.one_in(4)
                   ? draft.add(at, "cut", {one, other})
                   : draft.add(at, draft.pick({"kill", "kill", "isolate", "hang"}), {one});
  line.with("for", draft.below(length_max));
}

void draw_noise(Draft& draft) {
  if (!draft.one_in(3)) {
    draft.add(0, "noise")
        .with("for", draft.length)
        .with("frames", draft.maybe(2, 10))
        .with("batches", draft.maybe(2, 10))
        .with("chunks", draft.maybe(3, 10))
        .with("delay", draft.below(80));
  }
}

void draw_mount(Draft& draft, std::size_t at, const std::string& place) {
  draft.add(at, "mount", {place}).with("former", draft.maybe(2, 3));
}

// One change at a time, and no fault.
void draw_planned_scaling(Draft& draft) {
  draft.head().with("planned");
  for (std::size_t at = 500; at < draft.length; at += 1'000) {
    const std::string place = draft.place(draft.plan().room);
    const std::size_t kind = draft.below(8);
    if (kind < 2) {
      draft.add(at, "join", {"free"});
    } else if (kind < 4) {
      draft.add(at, "stop", {place}).with("stays");
    } else if (kind < 5) {
      draft.add(at, "kill", {place}).with("stays");
    } else {
      draft.add(at, "remove", {place}).with("to_one", draft.below(3));
    }
    draft.add(at, "rest");
    draft.add(at, "heal");
    if (draft.one_in(2)) {
      draft.add(at, "convert");
    }
    draft.add(at, "rest");
  }
}

// Returns the time at which the change has begun.
std::size_t draw_move(Draft& draft, std::size_t at) {
  const std::string place = std::to_string(1 + draft.below(draft.plan().nodes - 1));
  const std::size_t kind = draft.below(8);
  if (kind == 0) {
    draft.add(at, "wipe", {place});
  } else if (kind == 1) {
    draft.add(at, "kill", {place}).with("for", 4'000 + draft.below(8'000));
  } else if (kind < 5) {
    draft.add(at, "remove", {place});
  } else {
    draft.add(at, "join", {"free"});
    if (draft.one_in(4)) {
      draft.add(at + 3'000 * draft.below(2), "fill", {"new"}).with("for", 5'000);
    } else if (draft.one_in(2)) {  // Shards return to their nodes, or turn back on their way.
      at += 2'500 + draft.below(2'500);
      draft.add(at, "remove", {"new"});
    }
  }
  return at;
}

// Each step of a move is a record that every node writes.
void draw_strikes(Draft& draft, std::size_t at, std::size_t count, std::size_t skips_max) {
  for (; count > 0; --count) {
    draft.add(at, "strike")
        .with("skip", draft.below(skips_max))
        .with("write", draft.below(3))
        .with("drop", draft.maybe(2))
        .with("for", draft.below(3'000));
  }
}

// Returns the time at which the change is over. It may turn back on its way.
std::size_t draw_change_of_copies(Draft& draft, std::size_t at, const std::string& copies) {
  draw_strikes(draft, at, draft.below(4), 25);
  draft.add(at, "copies", {copies});
  if (draft.one_in(2)) {
    at += 2'800 + draft.below(1'500);  // The moves begin after a pause.
    if (draft.one_in(3)) {
      draft.add(at, "copies", {copies == "5" ? "3" : "5"});
    } else {
      draw_fault(draft, at, "a");
    }
  }
  draft.add(at + 500, "rest");
  return at + 1'000;
}

}  // namespace

void draw_founding(Draft& draft) {
  draft.head().with("unfounded");
  draft.length = 2'000;
  if (draft.one_in(5)) {  // The founder decides on two disks, and each reaches another node first.
    draft.add(0, "await", {"founder"}).with("most", 400);
    draft.add(0, "mount", {"0"});
    draft.add(0, "await", {"founder"}).with("most", 400);
    draft.add(0, "isolate", {"2"}).with("for", 400 + draft.below(300));
    draft.add(400, "isolate", {"1"}).with("for", draft.below(2'000));
    draft.add(400, "mount", {"0"}).with("former");
    return;
  }
  draw_noise(draft);
  const std::string unsteady = draft.one_in(4) ? draft.place(3) : "0";
  for (std::size_t at = draft.below(100); at < 1'200; at += draft.below(60 + at / 4)) {
    if (draft.one_in(2)) {
      draw_interruption(draft, at, 400);
      continue;
    }
    if (draft.one_in(2)) {  // Most can go wrong in the moment after the founder's decision.
      draft.add(at, "await", {"founder"}).with("most", 400);
    }
    draw_mount(draft, at, unsteady);
  }
}

void draw_disks(Draft& draft) {
  draw_noise(draft);
  const std::string copied = draft.place(3);
  draft.add(kOpening + draft.below(500), "copy", {copied});
  if (draft.one_in(6)) {  // A node returns after long, when another has started without its volume.
    const std::size_t away = 1 + draft.below(2);
    draft.add(kOpening, "kill", {std::to_string(away)}).with("for", 7'000);
    draft.add(kOpening + 7'000, "mount", {std::to_string(3 - away)});
    draft.length = 10'000;
    return;
  }
  const std::size_t pause = 500 + draft.below(2'500);
  for (std::size_t at = 1'000; at < draft.length; at += draft.below(pause)) {
    const std::string place = draft.place(3);
    const std::size_t kind = draft.below(at == 1'000 ? 5 : 12);
    if (kind < 1) {
      draft.add(at, "wipe", {place});
    } else if (kind < 4) {
      draft.add(at, "damage", {place})
          .with("groups", 1 + draft.below(15))
          .with("row", draft.below(3));
    } else if (kind < 5) {
      draft.add(at, "roll-back").with("noticed", draft.below(2));
    } else if (kind < 8) {
      draw_mount(draft, at, place);
    } else {
      draw_interruption(draft, at, 2'000);
    }
  }
}

void draw_scaling(Draft& draft) {
  // Below level 3 a sixth node has to wait. Above, it would spread the cluster.
  const bool is_old = draft.one_in(3);
  draft.head()
      .with("nodes", 3 + draft.below(3))
      .with("room", is_old ? 6 : 5)
      .with("zones", draft.maybe(3, 3));
  draft.head().with("level", is_old ? 1 : 0).with("outdated", is_old ? 4 : 0);
  draft.length = 4'000;
  if (draft.one_in(2)) {
    return draw_planned_scaling(draft);
  }
  draw_noise(draft);
  for (std::size_t at = kOpening; at < draft.length; at += draft.below(700)) {
    const std::string place = draft.place(draft.plan().room);
    const std::size_t kind = draft.below(8);
    if (kind < 2) {
      draft.add(at, draft.pick({"join", "join", "wipe"}), {place});
    } else if (kind < 4) {
      draft.add(at, "stop", {place}).with("for", draft.below(3'000));
    } else if (kind < 6) {
      draft.add(at, "remove", {place}).with("to_one", draft.below(2));
    } else {
      draw_interruption(draft, at, 5'000);
    }
  }
}

void draw_moves(Draft& draft) {
  const std::size_t nodes = draft.pick<std::size_t>({3, 4, 4, 5});
  const bool is_planned = draft.one_in(4);
  draft.head()
      .with("nodes", nodes)
      .with("room", nodes + 2)
      .with("zones", draft.maybe(3, 3))
      .with("recopy", 4'000 + draft.below(4'000))
      .with("planned", is_planned ? 1 : 0)
      .with("edges", draft.maybe(6));
  std::size_t at = kOpening;
  for (int change = 0; change < 3; ++change, at += 500) {
    draw_strikes(draft, at, is_planned ? 0 : draft.below(4), 6);
    if (change > 0) {
      at = draw_move(draft, at);
    } else if (nodes == 5 && draft.one_in(2)) {
      draft.add(at, "join", {"free"});
    } else {
      draft.add(at, "spread");
    }
    at += 1'000;
    if (!is_planned && draft.one_in(2)) {
      draw_fault(draft, at - draft.below(1'000), "a");
    }
    draft.add(at, "rest");
  }
  draft.length = at;
}

// Four nodes have to refuse five copies, and so have some zones.
void draw_copies(Draft& draft) {
  const std::size_t nodes = draft.pick<std::size_t>({4, 5, 5, 5, 5, 5, 6, 6});
  draft.head()
      .with("nodes", nodes)
      .with("room", nodes + 1)
      .with("zones", draft.maybe(4, 3))
      .with("spread", draft.maybe(2))
      .with("recopy", 4'000 + draft.below(4'000));
  std::size_t at = draw_change_of_copies(draft, kOpening, "5");
  const std::size_t first = draft.below(nodes);
  const std::size_t distance = 1 + draft.below(nodes - 1);
  if (draft.one_in(3)) {
    at = draw_move(draft, at);
  } else {
    draft.add(at, "wipe", {std::to_string(first)}).with("also", distance);
  }
  at += 1'000;
  draft.add(at, "rest");
  if (draft.one_in(2)) {
    draft.length = draw_change_of_copies(draft, at, "3");
    return;
  }
  draft.add(at, "heal");
  for (const std::size_t place : {first, (first + distance) % nodes}) {
    const std::size_t begin = at + draft.below(1'000);
    draft.add(begin, draft.pick({"kill", "kill", "isolate", "freeze"}), {std::to_string(place)})
        .with("stays");
  }
  draft.length = at + 1'500;
}

}  // namespace godwit::cluster_sim
