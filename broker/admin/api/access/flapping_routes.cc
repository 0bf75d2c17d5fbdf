// These routes show and lift the bans of clients that flap. Each node has its own, in memory.

#include <algorithm>
#include <map>
#include <utility>

#include "broker/admin/api/call.h"

namespace godwit::admin {
namespace {

Outcome<Page<FlappingFacts>> list_flapping(const Call& call) {
  const auto from = call.cursor_as<FlappingQuestion>();
  if (!from) {
    return fail(from.error());
  }
  const std::uint32_t limit = call.number("limit");
  auto gathered = call.ask(FlappingQuestion{from->client_id, from->user, limit + 1});
  std::map<std::pair<std::string, std::string>, FlappingFacts> merged;
  for (const auto& [node, reply] : gathered.replies) {
    for (const FlappingFacts& one : reply.items) {
      FlappingFacts& all = merged.try_emplace({one.client_id, one.user}, one).first->second;
      all.expires_in_seconds = std::max(all.expires_in_seconds, one.expires_in_seconds);
      all.nodes.push_back(node);
    }
  }
  Page<FlappingFacts> page;
  page.missing = std::move(gathered.missing);
  for (auto& [who, one] : merged) {
    if (page.items.size() == limit) {
      page.next = cursor_for(FlappingQuestion{page.items.back().client_id, page.items.back().user});
      break;
    }
    page.items.push_back(std::move(one));
  }
  return page;
}

Outcome<Done> lift_flapping(const Call& call) {
  auto gathered = call.ask(FlappingQuestion{.client_id = call.text("client_id"), .lifts = true});
  if (!gathered.missing.empty()) {
    return Done{"Only the nodes that are named as missing may still ban the client for flapping.",
                std::move(gathered.missing)};
  }
  if (std::ranges::none_of(gathered.replies,
                           [](const auto& one) { return one.second.has_lifted; })) {
    return problem(kNotFound, "No client of this id is banned for flapping.");
  }
  return Done{"The ban is lifted."};
}

}  // namespace

std::vector<Route> flapping_routes() {
  return {
      {.method = "GET",
       .path = "flapping",
       .command = "flapping list",
       .summary = "List the clients that are banned for connecting too often",
       .parameters = {kLimitParameter, kCursorParameter},
       .columns = "client_id user expires_in_seconds nodes",
       .handler = &kHandler<list_flapping>},
      {.method = "DELETE",
       .path = "flapping/{client_id}",
       .role = Role::kSteer,
       .command = "flapping remove",
       .summary = "Lift such a ban at every node",
       .parameters = {kClientParameter},
       .handler = &kHandler<lift_flapping>},
  };
}

}  // namespace godwit::admin
