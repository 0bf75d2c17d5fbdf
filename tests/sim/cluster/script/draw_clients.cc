// Draws the clients and their traffic. Each seed has its own subset of the features.

#include <algorithm>
#include <array>

#include "tests/sim/cluster/script/draft.h"

namespace godwit::cluster_sim {

namespace {

constexpr std::array kNames{"a", "b", "c", "d", "e"};

class Traffic {
 public:
  explicit Traffic(Draft& draft) : draft_(draft) {}

  void draw() {
    for (const char* name : kNames) {
      introduce(name);
    }
    add_backends();
    add_group();
    draft_.add(opening_, "await", {"all"});
    for (std::size_t left = 70; left > 0; --left) {
      const std::string name = kNames.at(draft_.below(kNames.size()));
      act(name, any_time());
    }
    for (const Draft::Storm& storm : draft_.storms) {
      accompany(storm);
    }
    if (draft_.one_in(3)) {
      shrink_cache();
    }
    if (has_level_4_ && draft_.one_in(5)) {
      add_past();
    }
    if (has_level_4_ && draft_.one_in(6)) {
      draft_.add(opening_, "tenants")
          .with("every", 1 + draft_.length / 30)
          .with("steered", draft_.maybe(2));
    }
  }

 private:
  void add_past() {
    draft_.add(opening_, "past")
        .with("parts", 1 + draft_.maybe(2, 3))
        .with("kept", draft_.maybe(4, 12))
        .with("every", 1 + draft_.length / 40)
        .with("size", draft_.maybe(3, 5'000))
        .with("exactly", draft_.maybe(3));
  }

  // Only a payload of some size leaves the memory.
  void shrink_cache() {
    draft_.head().with("cache", draft_.pick<std::size_t>({1, 1, 300, 3'000}));
    for (Line& line : draft_.lines) {
      if (line.verb == "publish" && (line.has("retain") || line.has("mixed")) &&
          !line.has("empty") && !line.has("size")) {
        line.with("size", draft_.pick<std::size_t>({40, 40, 300}));
      }
    }
  }

  void add_group() {
    if (has_group_ && draft_.one_in(2)) {
      draft_.head().with("parts", 2 + draft_.below(4)).with("mixed", draft_.maybe(2));
    }
    if (!group_refuses_) {
      return;
    }
    draft_.head().with("refuses");
    for (const char* name : {"m", "n"}) {
      draft_.add(opening_, "client", {name})
          .with("queue", 4 + draft_.below(20))
          .with("window", 1 + draft_.below(8));
      draft_.add(opening_, "subscribe", {name, "$share/g/share/#"}).with("qos", 1);
      draft_.add(opening_ + kOpening + draft_.below(500), "leave", {name}).with("for", 4'000);
    }
  }

  std::size_t any_time() { return opening_ + kOpening + draft_.below(draft_.length); }

  void introduce(const std::string& name) {
    Line& line = draft_.add(opening_, "client", {name});
    const bool is_old = draft_.one_in(3);
    const bool is_durable = !draft_.one_in(3);
    line.with("v3", is_old ? 1 : 0)
        .with("clean", is_durable ? 0 : 1)
        .with("window", 1 + draft_.below(30))
        .with("patience", draft_.one_in(3) ? 300 + draft_.below(3'000) : 0)
        .with("keep_alive", 3 * draft_.maybe(6, 3))
        .with("memory", has_memory_ ? draft_.maybe(2) : 0)
        .with("lazy", draft_.maybe(4, 5))
        .with("socket", 20 * draft_.maybe(8, 20));
    if (draft_.one_in(2)) {
      line.with("will")
          .with("will_qos", draft_.pick<std::size_t>({0, 1, 1, 2}))
          .with("will_retain", draft_.maybe(4))
          .with("will_delay", is_old ? 0 : draft_.maybe(5, 2));
    }
    will_qos_[name] = line.number("will_qos");
    kept_qos_[name] = draft_.pick<std::size_t>({1, 1, 1, 2, 2, 0});
    if (name == "d" && has_level_) {
      line.with("guest", draft_.maybe(3));
    }
    if (name == "e" && has_queue_) {
      const std::size_t kind = has_level_ ? draft_.below(3) : 0;
      line.with("queue", 2 + draft_.below(8))
          .with("refuses", kind == 1 ? 1 : 0)
          .with("letters", kind == 2 ? 1 : 0);
      draft_.add(opening_, "subscribe", {name, "t/#"}).with("qos", 1);
      draft_.add(any_time(), "leave", {name}).with("for", 4'000);
    }
    subscribe(name, opening_);
  }

  void add_backends() {
    const bool has_connector = has_level_ && draft_.one_in(6);
    if (has_connector || (has_queue_ && has_level_)) {
      draft_.add(opening_, "client", {"letters"});
      draft_.add(opening_, "subscribe", {"letters", "$dead/#"}).with("qos", 1);
    }
    if (has_connector) {
      draft_.add(opening_, "connector", {"t/1"})
          .with("qos0", has_level_4_ && draft_.one_in(2) ? 1 : 0)
          .with("parts", has_level_4_ ? 1 + draft_.maybe(2, 3) : 1);
      for (int left = 4; left > 0; --left) {
        const std::size_t at = any_time();
        draft_.add(at, "target", {draft_.pick({"accepts", "fails", "rejects", "moves"})});
      }
    }
    if (draft_.one_in(3)) {
      draft_.add(opening_, "client", {"archive"});
      draft_.add(opening_, "subscribe", {"archive", "t/+"}).with("qos", 2);
      draft_.add(opening_, "subscribe", {"archive", "lasting"}).with("qos", 1);
      draft_.add(opening_ + 1, "leave", {"archive"}).with("stays");
      if (const std::size_t at = any_time(); draft_.one_in(2)) {
        draft_.add(at, "backup", {draft_.place(draft_.plan().nodes), "archive"});
      }
    }
  }

  std::string any_filter() {
    return draft_.pick({"t/0", "t/1", "t/+", "t/#", "kept/#", "kept/all", "will/#"});
  }

  void subscribe(const std::string& name, std::size_t at) {
    if (has_group_ && !group_refuses_ && name != "e" && draft_.one_in(2)) {
      draft_.add(at, "subscribe", {name, "$share/g/share/#"}).with("qos", 1 + kept_qos_[name] % 2);
      return;
    }
    draft_.add(at, "subscribe", {name, any_filter()})
        .with("qos", has_qos_0_ ? draft_.below(3) : 1 + draft_.below(2))
        .with("no_local", draft_.maybe(10));
  }

  Line& publish(const std::string& name, std::size_t at, std::size_t kind) {
    const std::size_t qos = draft_.pick<std::size_t>({0, 1, 1, 2});
    if (kind < 2) {
      return draft_.add(at, "publish", {name, "kept/" + name})
          .with("qos", kept_qos_[name])
          .with("retain");
    }
    if (kind < 3) {
      return draft_.add(at, "publish", {name, "kept/all"}).with("qos", 1 + qos / 2).with("retain");
    }
    if (kind < 4) {
      return draft_.add(at, "publish", {name, "will/" + name}).with("qos", will_qos_[name]);
    }
    if (kind < 7 && has_group_) {
      return draft_.add(at, "publish", {name, "share/1"}).with("qos", qos);
    }
    const std::size_t topic = draft_.below(3);
    return draft_.add(at, "publish", {name, "t/" + std::to_string(topic)})
        .with("qos", qos)
        .with("mixed", topic == 0 && qos > 0 ? draft_.maybe(2) : 0)
        .with("expiry", topic == 2 ? draft_.maybe(4, 3) : 0);
  }

  void act(const std::string& name, std::size_t at) {
    const std::size_t kind = draft_.below(20);
    if (kind < 11) {
      Line& line = publish(name, at, draft_.below(12));
      if (line.has("retain") && draft_.one_in(4)) {
        line.with("empty");
      } else {
        line.with("count", 1 + draft_.below(15))
            .with("every", draft_.maybe(3, 60))
            .with("size", draft_.maybe(10, 3'000));
      }
    } else if (kind < 12 && draft_.one_in(2)) {
      race(name, at);
    } else if (kind < 14) {
      subscribe(name, at);
    } else if (kind < 15) {
      draft_.add(at, "unsubscribe", {name, any_filter()});
    } else if (kind < 16 && has_rules_) {
      draft_.add(at - draft_.below(80), "publish", {"e", "share/1"}).with("qos").with("count", 12);
      draft_.add(at, "rules", {"at:" + name, name}).with("some", draft_.below(2));
    } else if (kind < 16) {
      draft_.add(at, "read", {draft_.pick({"kept/#", "kept/all", "kept/a"})});
    } else {
      come_or_go(name, at);
    }
  }

  void come_or_go(const std::string& name, std::size_t at) {
    if (draft_.one_in(3)) {
      draft_.add(at, "move", {name});
    } else {
      draft_.add(at, draft_.pick({"leave", "drop"}), {name}).with("for", draft_.maybe(2, 2'500));
    }
    if (draft_.one_in(4)) {
      draft_.add(at + draft_.below(200), "move", {name});
    }
    if (draft_.one_in(2)) {
      subscribe(name, at + 200);
    }
  }

  // The client publishes into the storm, and goes on at another node.
  void accompany(const Draft::Storm& storm) {
    const std::size_t at = storm.at - draft_.below(kOpening);
    const bool is_kept = storm.topic.starts_with("kept/");
    const std::string filter = storm.topic == "share/1" ? "$share/g/share/#" : storm.topic;
    draft_.add(draft_.one_in(3) ? at : at / 2, "subscribe", {storm.listener, filter})
        .with("qos", 1 + kept_qos_[storm.listener] % 2);
    const Line flow =
        draft_.add(at, "publish", {storm.client, storm.topic})
            .with("retain", is_kept ? 1 : 0)
            .with("qos", draft_.pick<std::size_t>({is_kept ? 1U : 0U, is_kept ? 1U : 0U, 1, 2}))
            .with("count", 10 + draft_.below(15))
            .with("every", 100 + draft_.below(220))
            .with("size", draft_.maybe(6, 3'000));
    if (draft_.one_in(2) || is_kept) {
      std::size_t moves = at + draft_.pick<std::size_t>({0, 2'500, 2'500, 2'500});
      moves += draft_.below(2'500);
      draft_.add(moves, "move", {storm.client});
      draft_.lines.emplace_back(flow).with("count", 2).at = moves;
    }
    race(kNames.at(draft_.below(kNames.size())), at);
  }

  // Another client sees values at QoS 0, and replaces or removes them before they are stored.
  void react(const std::string& name, const std::string& topic, std::size_t at) {
    const std::string other = kNames.at(draft_.below(kNames.size()));
    draft_.add(at / 2, "subscribe", {other, topic});
    draft_.add(at, "publish", {name, topic}).with("retain").with("count", 3);
    draft_.add(at + draft_.below(120), "publish", {other, topic})
        .with("retain")
        .with("qos", draft_.below(3))
        .with("empty", draft_.below(2));
  }

  // A SUBSCRIBE meets the only writes of a topic, so no later value hides a missed one.
  void race(const std::string& name, std::size_t at) {
    const std::string topic = "kept/race" + std::to_string(draft_.lines.size());
    if (draft_.one_in(5)) {
      react(name, topic, at);
      return;
    }
    const std::size_t written = at - std::min(at, draft_.below(draft_.one_in(3) ? 1'000 : 40));
    draft_.add(written, "publish", {name, topic})
        .with("retain")
        .with("qos", 1 + draft_.below(2))
        .with("count", 1 + draft_.below(3))
        .with("every", draft_.below(80));
    const std::size_t asked = at - std::min(at, draft_.below(40));
    draft_.add(asked, "subscribe", {kNames.at(draft_.below(kNames.size())), topic}).with("qos", 1);
  }

  Draft& draft_;
  const std::size_t opening_ = draft_.head().has("unfounded") ? 1'200 : 0;
  const bool has_level_ = draft_.plan().level >= level_of(membership::Feature::kQueueChoices);
  const bool has_group_ = draft_.one_in(3);
  const bool has_rules_ = has_group_ && draft_.one_in(2);
  const bool has_qos_0_ = draft_.one_in(2);
  const bool has_memory_ = draft_.one_in(6);
  const bool has_queue_ = draft_.one_in(4);
  const bool has_level_4_ = draft_.plan().level >= level_of(membership::Feature::kParts);
  const bool group_refuses_ = has_group_ && has_level_4_ && draft_.one_in(4);
  std::map<std::string, std::size_t> will_qos_;
  std::map<std::string, std::size_t> kept_qos_;
};

}  // namespace

void draw_clients(Draft& draft) { Traffic(draft).draw(); }

// A clean session gets a message at QoS 2 through the publisher's shard, on a lane to its node.
void draw_expiring(Draft& draft) {
  if (draft.storms.empty() || draft.head().has("unfounded") || !draft.one_in(5)) {
    return;
  }
  draft.add(0, "client", {"hasty"});
  draft.add(0, "client", {"brief"}).with("clean");
  draft.add(0, "subscribe", {"brief", "t/2"}).with("qos", draft.below(3));
  draft.add(draft.storms.front().at, "publish", {"hasty", "t/2"})
      .with("qos", 2)
      .with("expiry")
      .with("count", 20)
      .with("every", 20 + draft.below(150));
}

}  // namespace godwit::cluster_sim
