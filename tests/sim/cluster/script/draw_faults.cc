// Draws faults of nodes, disks, clocks and links.

#include <algorithm>
#include <array>
#include "tests/sim/cluster/script/draft.h"

namespace godwit::cluster_sim {

namespace {

// A lease goes stale after 2.5 s and ends after 5 s, and a leader counts a tenth longer.
std::size_t draw_length(Draft& draft) {
  if (draft.one_in(3)) {
    return draft.below(draft.one_in(8) ? 14'000 : 1'500);
  }
  const std::size_t edge = draft.pick<std::size_t>({2'500, 2'500, 5'000, 5'500, 6'500});
  return edge - 600 + draft.below(1'200);
}

std::string draw_role(Draft& draft, const std::string& client) {
  const std::string any = draft.place(draft.plan().places());
  return draft.pick({"leader:" + client, "leader:kept/" + client, any});
}

// The node of the client loses two links, and gets them back between the ends of their leases.
void draw_retreat(Draft& draft, const Draft::Storm& storm) {
  draft.add(storm.at - std::min<std::size_t>(storm.at, 300), "move",
            {storm.client, storm.client, storm.topic});
  const std::size_t gap = 800 + draft.below(1'500);
  const std::size_t length = draft.one_in(4) ? gap + draw_length(draft) : 5'500 + draft.below(gap);
  Line fault = draft
                   .add(storm.at, draft.pick({"hold", "hold", "hold", "cut"}),
                        {"at:" + storm.client, "leader:" + storm.client})
                   .with("for", length)
                   .with("stream", draft.maybe(6, 2))
                   .with("oneway", draft.maybe(6, 2));
  fault.at += gap;
  fault.words.back() = "leader:" + storm.topic;
  draft.lines.push_back(fault.with("for", length - gap));
  if (draft.one_in(4)) {
    draw_fault(draft, storm.at + draft.below(length), storm.client);
  }
}

// The nodes of client and listener need a third one, whose links fail too.
void draw_detour(Draft& draft, const Draft::Storm& storm) {
  const std::array ends{"at:" + storm.client, "at:" + storm.listener};
  draft.add(storm.at, "cut", {ends[0], ends[1]}).with("for", 2'000 + draw_length(draft));
  const std::string third = draft.place(2);
  for (std::size_t at = storm.at, left = 3; left > 0; --left) {
    at += draft.below(1'000);
    draft.add(at, left % 2 == 1 || draft.one_in(4) ? "hold" : "cut", {ends.at(left % 2), third})
        .with("for", draft.below(3'000));
  }
}

}  // namespace

void draw_fault(Draft& draft, std::size_t at, const std::string& client) {
  const std::string one = draft.one_in(3) ? draw_role(draft, client) : "at:" + client;
  const std::string other = draw_role(draft, client);
  const std::size_t kind = draft.below(20);
  if (kind < 6) {
    draft.add(at, "hold", {one, other})
        .with("oneway", draft.maybe(3, 2))
        .with("stream", draft.maybe(2, 2));
  } else if (kind < 9) {
    draft.add(at, "cut", {one, other}).with("oneway", draft.maybe(4, 2));
  } else if (kind < 10) {
    draft.add(at, "isolate", {one, other});
  } else if (kind < 12) {
    draft.add(at, "noise")
        .with("frames", draft.maybe(2, 10))
        .with("batches", draft.maybe(2, 10))
        .with("chunks", draft.maybe(3, 20))
        .with("delay", draft.maybe(2, 100))
        .with("frame_delay", draft.maybe(6, 2'000))
        .with("batch_delay", draft.maybe(6, 2'000));
  } else if (kind < 15) {
    draft.add(at, "kill", {draft.one_in(5) ? "all" : one});
  } else if (kind < 17 && draft.plan().line.number("threads") > 1) {
    draft.add(at, "stall", {one});
  } else {
    draft.add(at,
              draft.pick({"stop", "isolate", "isolate", "freeze", "freeze", "hang", "fill", "fill",
                          "drift"}),
              {one});
  }
  const Line& fault = draft.lines.back().with("for", draw_length(draft));
  if (fault.verb == "kill" && draft.one_in(2)) {  // It dies again while it catches up.
    draft.add(at + fault.number("for") + draft.below(600), "kill", {"same"});
  }
}

void draw_storms(Draft& draft, std::size_t count) {
  const bool is_only_storm = count == 1;
  for (; count > 0; --count) {
    const std::size_t kind =
        is_only_storm && draft.one_in(3) ? 0 : draft.below(draft.plan().places() > 3 ? 5 : 4);
    const std::string own = "kept/storm" + std::to_string(count);
    Draft::Storm storm{
        kOpening + draft.below(draft.length * 2 / 3), draft.pick({"a", "b", "c"}),
        kind > 2 ? "t/1" : draft.pick<std::string>({own, own, own, "t/1", "share/1"})};
    // A race that takes seconds needs clients that do nothing else meanwhile.
    if ((kind == 0 || kind > 2) && !draft.one_in(4)) {
      storm.client = "writer" + std::to_string(count);
      storm.listener = "watcher" + std::to_string(count);
      draft.add(0, "client", {storm.client}).with("clean", draft.maybe(4));
      draft.add(0, "client", {storm.listener});
    }
    draft.storms.push_back(storm);
    if (kind == 0) {
      draw_retreat(draft, storm);
    } else if (kind > 2 && (kind == 4 || draft.one_in(2))) {
      draw_detour(draft, storm);
    } else {
      for (std::size_t at = storm.at, left = 2 + draft.below(4); left > 0;
           --left, at += draft.below(1'500)) {
        draw_fault(draft, at, storm.client);
      }
    }
  }
}

}  // namespace godwit::cluster_sim
