#include "tests/model/rights/print.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::rights {
namespace {

// No word of a scene needs an escape.
template <class Range, class Print>
std::string joined(const Range& range, Print print) {
  std::string text;
  for (const auto& one : range) {
    text += (text.empty() ? "" : ", ") + print(one);
  }
  return text;
}

std::string json_of_lines(const std::optional<Lines>& lines) {
  const auto print = [](const Line& line) {
    return fmt::format(
        R"(["{}", "{}", "{}", "{}"{}{}])", line.allow ? "allow" : "deny", line.who, line.what,
        text_of(line.pattern), line.qos ? fmt::format(R"(, "qos {}")", *line.qos) : "",
        line.retain.has_value() ? fmt::format(R"(, "retain {}")", *line.retain) : "");
  };
  return lines ? fmt::format("[{}]", joined(*lines, print)) : "null";
}

std::string json_of_standing(const Standing& one) {
  const Claims& claims = one.claims;
  return fmt::format(
      R"({{"stored": {}, "file": {}, "has_grant": {}, "roles": [{}], "attributes": {{{}}}, )"
      R"("rules": {}, "is_superuser": {}, "is_unreadable": {}, "binds_client_id": {}}})",
      json_of_lines(one.rules.stored), json_of_lines(one.rules.file), one.has_grant,
      joined(claims.roles, [](const std::string& role) { return fmt::format(R"("{}")", role); }),
      joined(
          claims.attributes,
          [](const auto& pair) { return fmt::format(R"("{}": "{}")", pair.first, pair.second); }),
      json_of_lines(claims.rules), claims.is_superuser, claims.is_unreadable,
      claims.binds_client_id);
}

std::string json_of_paths(const Scene& scene) {
  Words paths;
  for (std::size_t at = 0; at < kPathNames.size(); ++at) {
    const auto path = static_cast<Path>(at);
    paths.push_back(fmt::format(
        R"("{}": {{"may_subscribe": {}, "topics": [{}], "arriving": [{}]}})", kPathNames.at(at),
        scene.may_subscribe(path),
        joined(scene.topics(path),
               [](const Topic& topic) { return fmt::format(R"("{}")", text_of(topic)); }),
        fmt::join(scene.arriving(path), ", ")));
  }
  return fmt::format("{{{}}}", fmt::join(paths, ", "));
}

Scene for_real_cluster(Scene scene) {
  scene.setup = Setup::kCluster;
  scene.change = Change::kNone;
  scene.standings[1] = scene.standings[0];
  scene.standings[2].rules = scene.standings[0].rules;
  for (Standing& standing : scene.standings) {
    standing.claims.is_superuser = standing.claims.is_unreadable = false;
  }
  return scene;
}

// A sample is small. So its scenes take turns in showing each path with both outcomes; a group of a
// cluster gets all topics or none.
bool is_telling(const Scene& scene, std::uint64_t turn) {
  const auto is_mixed = [&](Path path) { return scene.arriving(path).size() % kCasesOfPath != 0; };
  return is_mixed(Path::kPublish) && is_mixed(Path::kQueued) &&
         (turn % 3 == 0 ? scene.may_subscribe(Path::kGroup) : is_mixed(Path::kLive));
}

// A gateway chooses the QoS and the filters of its packets itself.
bool suits_every_protocol(const Standing& client) {
  return client.has_grant && !client.user.starts_with('$') && !client.is_of_gateway() &&
         std::ranges::none_of(client.all_lines(), [](const Line& line) {
           return line.qos.has_value() || line.retain.has_value() || line.what == "filter";
         });
}

}  // namespace

std::string json_of(const Scene& scene) {
  constexpr std::array kSetups = {"disk", "memory", "cluster"};
  constexpr std::array kChanges = {"none", "auth", "login", "takeover"};
  return fmt::format(
      R"({{"seed": {}, "setup": "{}", "threads": {}, "change": "{}", "is_v5": {}, )"
      R"("is_persistent": {}, "qos": {}, "leaves_late": {}, )"
      R"("delays_will": {}, "restarts": {}, "user": "{}", )"
      R"("tenant": "{}", "client_id": "{}", "filter": "{}", "standings": [{}], "paths": {}}})",
      scene.seed, kSetups.at(static_cast<std::size_t>(scene.setup)), scene.threads,
      kChanges.at(static_cast<std::size_t>(scene.change)), scene.is_v5, scene.is_persistent,
      scene.qos, scene.leaves_late, scene.delays_will, scene.restarts, scene.standings[0].user,
      scene.standings[0].tenant, scene.standings[0].client_id, text_of(scene.filter),
      joined(scene.standings, json_of_standing), json_of_paths(scene));
}

void print_sample(std::uint64_t first, std::uint64_t count) {
  for (std::uint64_t seed = first, printed = 0; printed < count; ++seed) {
    const Scene by_mqtt = for_real_cluster(draw_scene(seed, /*may_have_tenant=*/false));
    if (!std::ranges::all_of(by_mqtt.standings, suits_every_protocol) ||
        !is_telling(by_mqtt, printed)) {
      continue;
    }
    Scene by_gateway = by_mqtt;
    for (Standing& standing : by_gateway.standings) {
      standing.client_id = "$http/1";
    }
    by_gateway.of_filter = matching(by_gateway.filter, all_topics(3, by_gateway.standings));
    if (is_telling(by_gateway, printed)) {
      fmt::print("{{\"mqtt\": {}, \"gateway\": {}}}\n", json_of(by_mqtt), json_of(by_gateway));
      ++printed;
    }
  }
}

}  // namespace godwit::rights
