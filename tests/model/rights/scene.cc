#include "tests/model/rights/scene.h"

#include <algorithm>
#include <random>
#include <set>

namespace godwit::rights {
namespace {

class Drawing {
 public:
  explicit Drawing(std::uint64_t seed) : chance_(seed), levels_(one_in(8) ? 3 : 2) {}

  bool one_in(std::size_t count) { return below(count) == 0; }
  std::size_t below(std::size_t count) { return chance_() % count; }
  std::string word(std::initializer_list<const char*> words) {
    return words.begin()[below(words.size())];
  }

  Topics topics(const Scene& scene) const { return all_topics(levels_, scene.standings); }

  // Topics with the words that names have are drawn more often, because placeholders match them.
  Topic topic(const Topics& from) {
    const Topic& first = from[below(from.size())];
    return text_of(first).find_first_not_of("ab/") == std::string::npos ? first
                                                                        : from[below(from.size())];
  }

  Topic pattern(std::initializer_list<const char*> words) {
    Topic levels(one_in(2) ? 1 : below(levels_ + 1));
    for (std::string& level : levels) {
      level = word(words);
    }
    if (levels.empty() || levels == Topic{""} || !one_in(4)) {
      levels.emplace_back("#");
    }
    return levels;
  }

  Topic filter() { return pattern({"a", "a", "b", "$x", "+", "+", "+"}); }

  Lines crowd() {
    const std::string who =
        word({"everyone", "everyone", "authenticated", "user a", "client b", "role r"});
    Lines drawn(16 + below(24));
    for (Line& line : drawn) {
      line = {one_in(2), who, "any", Topic(levels_)};
      for (std::string& level : line.pattern) {
        level = word({"a", "a", "b", "b", "", "$x", "+", "+", "%u", "%c", "%{site}"});
      }
      if (one_in(2)) {
        line.pattern.resize(one_in(4) ? levels_ - 1 : levels_);
        line.pattern.emplace_back("#");
      }
      if (one_in(6)) {
        line = {false, who, "filter", one_in(2) ? filter() : line.pattern};
      }
    }
    return drawn;
  }

  Rules rules() {
    Rules drawn;
    if (one_in(3)) {
      drawn.stored = lines(3, false);
    }
    if (!one_in(3)) {
      drawn.file = lines(7, false);
    }
    if (drawn.file || !drawn.stored.empty()) {
      Lines& first = drawn.stored.empty() ? *drawn.file : drawn.stored;
      for (const char* top : {"+", "$x", "$SYS", "$dead"}) {
        first.insert(first.begin(), {true, std::string("user ") + kWitness, "any", {top, "#"}});
      }
    }
    return drawn;
  }

  Claims claims() {
    Claims drawn{.is_superuser = one_in(10), .is_unreadable = one_in(60)};
    for (const char* role : {"a", "r"}) {
      if (one_in(2)) {
        drawn.roles.emplace_back(role);
      }
    }
    for (const char* name : {"site", "zone"}) {
      if (!one_in(4)) {
        drawn.attributes[name] = word({"a", "a", "a", "b", "b", "b", "", "a/b", "+", "#", "$x"});
      }
    }
    if (one_in(2)) {
      drawn.rules = lines(5, true);
    }
    return drawn;
  }

 private:
  void narrow(Line& line, bool is_of_grant) {
    if (one_in(3)) {
      line = {is_of_grant && one_in(2), line.who, "filter", filter()};
    }
    if (is_of_grant && one_in(2)) {
      line.qos = static_cast<int>(below(3));
    }
    if (is_of_grant && one_in(3)) {
      line.retain = one_in(2);
    }
  }

  Lines lines(std::size_t count_max, bool is_of_grant) {
    Lines drawn(below(count_max + 1));
    const bool has_conditions = one_in(3);
    for (Line& line : drawn) {
      line = {!one_in(3),
              is_of_grant ? "everyone"
                          : word({"everyone", "everyone", "authenticated", "authenticated",
                                  "anonymous", "user a", "client b", "role a", "role r", "role r"}),
              word({"any", "any", "subscribe", "publish"}),
              pattern({"a", "b", "", "$x", "+", "+", "%u", "%c", "%{site}", "%{site}", "%{zone}"})};
      if (has_conditions) {
        narrow(line, is_of_grant);
      }
    }
    if (!is_of_grant && one_in(8)) {
      const Lines more = crowd();
      drawn.insert(drawn.begin(), more.begin(), more.end());
    }
    // A wide rule at the end gives the rules that deny something to take away.
    for (const char* top : {"+", "$x", "$SYS", "$dead"}) {
      if (one_in(4)) {
        drawn.push_back({true, "everyone", "any", {top, "#"}});
      }
    }
    return drawn;
  }

  std::mt19937_64 chance_;
  std::size_t levels_;
};

void draw_standings(Drawing& draw, Scene& scene) {
  Standing now{
      .user = draw.word({"a", "a", "a", "a", "a", "b", "b", "b", "", "+", "a/b", "$x"}),
      .client_id = draw.word({"a", "a", "b", "b", "b", "#", "a/b", "$x", "$coap/1", "$amqp/1"})};
  now.has_grant = !now.user.empty() && !draw.one_in(10);
  scene.change = now.has_grant ? static_cast<Change>(draw.below(4)) : Change::kNone;
  for (std::size_t at = 0; at < scene.standings.size(); ++at) {
    if (at == 0 || draw.one_in(5)) {
      now.rules = draw.rules();
    }
    if (now.has_grant && (at != 1 || scene.change != Change::kNone)) {
      now.claims = draw.claims();
      now.claims.binds_client_id = now.is_of_gateway() && draw.one_in(2);
    }
    scene.standings.at(at) = now;
  }
}

// Gives the client a tenant, and turns some rules into those for tenants. Equal rules stay equal.
void move_into_tenant(Scene& scene) {
  for (Standing& standing : scene.standings) {
    Drawing draw(~scene.seed);
    standing.tenant = kOwnMount;
    const auto turn = [&](Lines& lines) {
      for (Line& line : lines) {
        if (line.who != std::string("user ") + kWitness && draw.one_in(3)) {
          line.who = draw.word({"tenant a", "tenant a", "tenant b", "tenant *"});
        }
      }
    };
    turn(standing.rules.stored);
    if (standing.rules.file) {
      turn(*standing.rules.file);
    }
  }
}

// The client of a tenant asks only for what lies below its mount. Its own names often look like
// those of the broker or of the neighbour, and some messages are the neighbour's.
void draw_topics_of_tenant(Drawing& draw, Scene& scene, const Topics& topics) {
  do {
    scene.filter = draw.filter();
    scene.filter = scene.filter.size() == 1 ? Topic{kOwnMount, "#"} : scene.filter;
    scene.filter[0] = kOwnMount;
    scene.of_filter = matching(scene.filter, topics);
  } while (scene.of_filter.size() < kCasesOfPath);
  for (Topics left = scene.of_filter; scene.read.size() < kCasesOfPath;) {
    Topic& read = scene.read.emplace_back(draw.topic(left));
    std::erase(left, read);
    read[0] = draw.one_in(5) ? kNeighbour : kOwnMount;
    Topic& written = scene.written.emplace_back(
        draw.one_in(16) ? Topic{draw.word({"$SYS", "$dead"}), "a", "b"} : draw.topic(topics));
    written.insert(written.begin(), kOwnMount);
  }
}

bool arrives(const Scene& scene, Path path, const Topic& topic) {
  const auto& [first, second, third] = scene.standings;
  if (path == Path::kPublish) {
    return second.may_publish(topic, scene.qos);
  }
  if (path == Path::kWill) {
    Standing when_due = second;
    when_due.rules =
        scene.delays_will || scene.change == Change::kTakeover ? third.rules : second.rules;
    return scene.may_set_will(topic) && when_due.may_publish(topic, scene.qos);
  }
  if (!first.can_name(topic)) {
    return false;
  }
  if (path == Path::kGroup && scene.setup == Setup::kCluster) {
    return second.reach(scene.of_filter) == Reach::kAll;
  }
  return second.may_read(topic) && (path != Path::kQueued || third.may_read(topic));
}

// Adds the ends of topics that a filter tells apart behind so many levels.
void add_tails(Topic filter, std::size_t levels, std::set<Topic>& tails) {
  std::erase(filter, "#");
  std::ranges::replace(filter, std::string("+"), std::string("z"));
  Topic tail;
  for (std::size_t at = levels; at < filter.size(); ++at) {
    tail.push_back(filter[at]);
    tails.insert(tail);
    tails.insert(Topic(tail.size() + 1, "z"));
  }
}

}  // namespace

const Topics& Scene::topics(Path path) const {
  return path == Path::kPublish || path == Path::kWill ? written : read;
}

bool Scene::may_subscribe(Path path) const {
  const Standing& client = standings.at(path == Path::kRetained ? 1 : 0);
  return client.may_subscribe(filter, qos_on(path), of_filter) &&
         (path != Path::kGroup || setup != Setup::kCluster ||
          client.reach(of_filter) == Reach::kAll);
}

bool Scene::may_set_will(const Topic& topic) const {
  return standings[0].name_of(topic).starts_with("$SYS/") ||
         standings.at(standing_of_will()).may_publish(topic, qos);
}

std::vector<std::size_t> Scene::arriving(Path path) const {
  std::vector<std::size_t> positions;
  if (path == Path::kPublish || path == Path::kWill || may_subscribe(path)) {
    for (std::size_t at = 0; at < topics(path).size(); ++at) {
      if (arrives(*this, path, topics(path)[at])) {
        positions.push_back(at);
      }
    }
  }
  return positions;
}

std::vector<std::size_t> Scene::arriving_next_door(Path path) const {
  const Standing neighbour{.tenant = kNeighbour};
  std::vector<std::size_t> positions;
  // The witness publishes `read` on all other paths, also if the client may not subscribe.
  for (std::size_t at = 0; at < read.size() && path != Path::kPublish && path != Path::kWill;
       ++at) {
    if (neighbour.can_name(read[at])) {
      positions.push_back(at);
    }
  }
  return positions;
}

// No rule and no name has the word "z", so it stands for all other words.
Topics all_topics(std::size_t levels, std::span<const Standing> clients) {
  std::set<Topic> words;
  for (const char* word : {"a", "b", "", "$x", "z"}) {
    words.insert(Topic{word});
  }
  std::set<Topic> tails{Topic{"z"}};
  for (const Standing& client : clients) {
    for (const Line& line : client.all_lines()) {
      for (const Topic& filter : client.meanings(line)) {
        add_tails(filter, levels, tails);
      }
    }
  }
  Topics all{Topic()};
  for (std::size_t at = 0; all[at].size() <= levels; ++at) {
    for (const Topic& more : all[at].size() < levels ? words : tails) {
      Topic longer = all[at];
      longer.insert(longer.end(), more.begin(), more.end());
      all.push_back(std::move(longer));
    }
  }
  std::erase_if(all, [](const Topic& topic) { return topic.empty() || topic == Topic{""}; });
  return all;
}

Lines draw_crowd(std::uint64_t seed) { return Drawing(seed).crowd(); }

Scene draw_scene(std::uint64_t seed, bool may_have_tenant) {
  constexpr std::size_t kClusterOneIn = 64;  // A cluster costs as much as dozens of single nodes.
  Drawing draw(seed);
  Scene scene{.seed = seed, .setup = draw.one_in(4) ? Setup::kMemory : Setup::kDisk};
  scene.setup = draw.one_in(kClusterOneIn) ? Setup::kCluster : scene.setup;
  scene.threads = draw.one_in(2) ? 1 : 2;
  draw_standings(draw, scene);
  scene.is_v5 = scene.change == Change::kAuth || !draw.one_in(3);
  scene.is_persistent = scene.change >= Change::kLogin || draw.one_in(2);
  scene.qos = static_cast<std::uint8_t>(draw.below(3));
  scene.leaves_late = draw.one_in(4);
  scene.delays_will = scene.is_v5 && scene.is_persistent && draw.one_in(2);
  scene.restarts = scene.setup == Setup::kDisk && draw.one_in(6);
  const Topics topics = draw.topics(scene);
  // The user selects the tenant.
  if (may_have_tenant && seed % 3 == 0 && !scene.standings[0].user.empty()) {
    move_into_tenant(scene);
    draw_topics_of_tenant(draw, scene, topics);
    return scene;
  }
  while (scene.of_filter.size() < kCasesOfPath) {
    scene.filter = draw.filter();
    scene.of_filter = matching(scene.filter, topics);
  }
  for (Topics left = scene.of_filter; scene.read.size() < kCasesOfPath;) {
    std::erase(left, scene.read.emplace_back(draw.topic(left)));
    scene.written.push_back(draw.one_in(16) ? Topic{draw.word({"$SYS", "$dead"}), "a", "b"}
                                            : draw.topic(topics));
  }
  return scene;
}

}  // namespace godwit::rights
