// These routes list clients, sessions, subscriptions, shared groups and queues.
#include <algorithm>
#include <map>

#include "broker/admin/agent/scans.h"
#include "broker/admin/api/cluster/shard_reader.h"

namespace godwit::admin {

struct ListCursor {
  std::string node;
  Position position;
};
GODWIT_FIELDS(ListCursor, node, position);

namespace {

Selection selection_of(const Call& call) {
  return {call.text("search"), call.text("user"), call.text("address"), call.text("tenant")};
}

Outcome<Page<session::ConnectionFacts>> list_clients(const Call& call) {
  const auto only = call.chosen_node();
  const auto cursor = only ? call.cursor_as<ListCursor>() : fail(only.error());
  if (!cursor) {
    return fail(cursor.error());
  }
  Page<session::ConnectionFacts> page;
  const Instant until = call.host().now() + kPageTime / 2;
  for (const Member& member : call.host().members()) {
    if (member.name < cursor->node || (!only->empty() && member.name != *only)) {
      continue;
    }
    const auto left = static_cast<std::uint32_t>(call.number("limit") - page.items.size());
    if (left == 0 || call.host().now() >= until) {
      page.next = cursor_for(ListCursor{member.name, {}});
      break;
    }
    const Position from = member.name == cursor->node ? cursor->position : Position();
    auto gathered = call.ask(ConnectionsQuestion{selection_of(call), from, left}, member.name);
    if (gathered.is_gone) {
      return problem(kGone, gathered.missing.front().reason);
    }
    page.missing.append_range(gathered.missing);
    for (auto& [node, reply] : gathered.replies) {
      reply.items.resize(std::min<std::size_t>(reply.items.size(), left));
      for (session::ConnectionFacts& one : reply.items) {
        page.items.emplace_back(std::move(one)).node = node;
      }
      if (reply.next) {
        page.next = cursor_for(ListCursor{node, *reply.next});
        return page;
      }
    }
  }
  return page;
}

// Makes a page from the first `parts` parts. The cursor names the node whose slots it counts.
template <class Item, class Question>
Outcome<Page<Item>> scan_page(const Call& call, ShardReader& shards, std::uint32_t parts,
                              Question question) {
  const auto cursor = call.cursor_as<ListCursor>();
  if (!cursor) {
    return fail(cursor.error());
  }
  if (!shards.is_spread() && !cursor->node.empty() && cursor->node != call.own_name()) {
    return fail(Problem{kGone, "The node that has begun this list is no member. Begin again.",
                        cursor->node});
  }
  Page<Item> page;
  PageRest& rest = question.rest;
  rest = {cursor->position, call.number("limit"), PageRoom::kBytesMax};
  shards.prefer(rest.from.slot > 0 ? cursor->node : "");
  const Instant until = call.host().now() + kPageTime;
  for (Duration left = kPageTime; rest.from.part < parts; left = until - call.host().now()) {
    if (rest.items == 0 || rest.bytes == 0 || left <= Duration() || call.visits().is_stopping()) {
      page.next = cursor_for(ListCursor{shards.source(), rest.from});
      break;
    }
    rest.microseconds = static_cast<std::uint32_t>(left / std::chrono::microseconds(1));
    auto listed = shards.ask(rest.from.part, question);
    if (!listed) {
      return fail(listed.error());
    }
    if (listed->repeats) {
      page.missing.push_back(
          {cursor->node, "It cannot continue shard " + std::to_string(rest.from.part) +
                             ", so the list begins that shard again and repeats some items."});
    }
    // A part that has more ends the page.
    rest = {listed->next.value_or(Position{call.host().shape().process, rest.from.part + 1}),
            rest.items - std::min<std::uint64_t>(rest.items, listed->items.size()),
            listed->next ? 0 : listed->bytes_left};
    std::ranges::move(listed->items, std::back_inserter(page.items));
  }
  call.note_if_behind(page.missing);
  return page;
}

Outcome<Page<session::SessionFacts>> list_sessions(const Call& call) {
  ShardReader shards(call);
  return scan_page<session::SessionFacts>(call, shards, call.host().shape().shard_count,
                                          SessionsQuestion{selection_of(call), call.text("state")});
}

Outcome<Page<SubscriberFacts>> list_subscribers(const Call& call) {
  ShardReader shards(call);
  return scan_page<SubscriberFacts>(
      call, shards, shards.parts_with_state(),
      SubscribersQuestion{call.text("topic"), call.text("filter"), selection_of(call),
                          call.text("filter_search")});
}

Outcome<Page<SubscriberFacts>> list_members(const Call& call) {
  if (!mqtt::TopicFilter::from_checked(call.text("filter")).is_shared()) {
    return problem(kInvalid, "`filter` must begin with $share/ and the name of the group.");
  }
  return list_subscribers(call);
}

// Calls `take` with the reply of each of the first `parts` parts.
template <class Question, class Merge>
Outcome<void> ask_parts(const Call& call, ShardReader& shards, std::uint32_t parts,
                        const Question& question, const Merge& take) {
  const Instant until = call.host().now() + kWholeScanTime;
  for (std::uint32_t part = 0; part < parts; ++part) {
    if (call.host().now() >= until || call.visits().is_stopping()) {
      return problem(kUnavailable, "The node is too busy to read all sessions. Try again.");
    }
    auto reply = shards.ask(part, question);
    if (!reply) {
      return fail(reply.error());
    }
    take(*reply);
  }
  return {};
}

// Adds what waits in one part of each group, and in its home on a node that is alone. Returns the
// groups that have this part.
Outcome<std::vector<GroupFacts*>> count_part(const Call& call, ShardReader& shards,
                                             const std::vector<GroupFacts*>& groups,
                                             std::uint8_t index) {
  const std::uint16_t shard_count = call.host().shape().shard_count;
  const auto id_of = [&](const GroupFacts& group) {
    return records::part_of(records::GroupId(call.visits().hash_of(group.filter)), index);
  };
  std::map<std::uint32_t, std::vector<GroupFacts*>> by_place;
  for (GroupFacts* group : groups) {
    by_place[records::shard_of(id_of(*group), shard_count).value()].push_back(group);
    for (std::uint32_t home = shard_count; home < shards.parts_with_state(); ++home) {
      by_place[home].push_back(group);
    }
  }
  std::vector<GroupFacts*> found;
  for (const auto& [place, some] : by_place) {
    WaitingQuestion question;
    for (const GroupFacts* group : some) {
      question.groups.push_back(id_of(*group).value());
    }
    const auto waiting = shards.ask(place, question);
    if (!waiting) {
      return fail(waiting.error());
    }
    for (std::size_t at = 0; at < std::min(some.size(), waiting->size()); ++at) {
      some[at]->waiting_messages += (*waiting)[at].messages;
      some[at]->waiting_bytes += (*waiting)[at].bytes;
      // A part without members has only the limit of bytes. Its messages count, but it does not.
      if (place < shard_count &&
          ((*waiting)[at].messages_max > 0 || (*waiting)[at].bytes_max > 0)) {
        some[at]->parts = (*waiting)[at].messages_max > 0 ? index + 1U : some[at]->parts;
        found.push_back(some[at]);
      }
    }
  }
  return found;
}

Outcome<void> count_waiting(const Call& call, ShardReader& shards,
                            std::vector<GroupFacts>& groups) {
  Outcome<std::vector<GroupFacts*>> left = std::vector<GroupFacts*>();
  for (GroupFacts& group : groups) {
    left->push_back(&group);
  }
  for (std::uint8_t index = 0; left && !left->empty() && index < mqtt::kPartsMax; ++index) {
    left = count_part(call, shards, *left, index);
  }
  return left ? Outcome<void>() : fail(left.error());
}

Outcome<Page<GroupFacts>> list_groups(const Call& call) {
  const auto last = call.cursor();
  if (!last) {
    return fail(last.error());
  }
  // The map keeps only the groups of this page, and one more.
  const GroupsQuestion question{*last, call.number("limit"), call.text("tenant")};
  std::map<std::string, GroupFacts> groups;
  const auto add = [&](std::vector<GroupFacts>& some) {
    for (GroupFacts& one : some) {
      GroupFacts& group = groups[one.filter];
      group.members += one.members;
      group.connected += one.connected;
      std::ranges::move(one.first_members, std::back_inserter(group.first_members));
      group.first_members.resize(std::min(group.first_members.size(), GroupFacts::kFirstMembers));
      if (groups.size() - 1 > question.limit) {
        groups.erase(std::prev(groups.end()));
      }
    }
  };
  ShardReader shards(call);
  if (auto asked = ask_parts(call, shards, shards.parts_with_state(), question, add); !asked) {
    return fail(std::move(asked.error()));
  }
  Page<GroupFacts> page;
  PageRoom room(question.limit);
  for (auto& [filter, group] : groups) {
    if (room.is_full()) {
      page.next = cursor_for(page.items.back().filter);
      break;
    }
    room.take(filter.size());
    page.items.emplace_back(std::move(group)).filter = filter;
  }
  call.note_if_behind(page.missing);
  return after(count_waiting(call, shards, page.items), page);
}

template <bool OfConnected>
Outcome<Page<BacklogFacts>> list_backlogs(const Call& call) {
  const BacklogsQuestion question{call.number("limit"), OfConnected, call.text("tenant")};
  Page<BacklogFacts> page;
  const auto add = [&](std::vector<BacklogFacts>& some) {
    std::ranges::move(some, std::back_inserter(page.items));
    keep_largest(page.items, question.limit);
  };
  ShardReader shards(call);
  if (auto asked =
          ask_parts(call, shards, call.host().shape().shard_count, QueuesQuestion{question}, add);
      !asked) {
    return fail(std::move(asked.error()));
  }
  // In a cluster no front has a queue.
  if (OfConnected || !call.host().shape().is_clustered) {
    auto gathered = call.ask(question);
    page.missing = std::move(gathered.missing);
    for (auto& [node, reply] : gathered.replies) {
      for (BacklogFacts& one : reply.items) {
        const auto same = std::ranges::find(page.items, one.client_id, &BacklogFacts::client_id);
        (same != page.items.end() ? *same : page.items.emplace_back(one)).unsent_bytes =
            one.unsent_bytes;
      }
    }
  }
  keep_largest(page.items, question.limit);
  call.note_if_behind(page.missing);
  return page;
}

constexpr Parameter kSearchParameter{.name = "search",
                                     .help = "Only client ids that contain this text"};
constexpr Parameter kUserParameter{.name = "user", .help = "Only those of this user"};
constexpr Parameter kRankedParameter{.name = "limit",
                                     .type = Parameter::Type::kNumber,
                                     .help = "The most clients to list",
                                     .min = 1,
                                     .max = 100,
                                     .fallback = 20};

std::vector<Route> routes_that_list_clients() {
  return {
      {.method = "GET",
       .path = "clients",
       .command = "clients list",
       .summary = "List the connected clients of all nodes",
       .parameters = {kSearchParameter,
                      kUserParameter,
                      kTenantParameter,
                      {"address", Parameter::Type::kHost, "Only those from this IP address"},
                      kNodeParameter,
                      kLimitParameter,
                      kCursorParameter},
       .columns = "client_id user node address protocol connected_seconds subscriptions",
       .handler = &kHandler<list_clients>,
       .reads_replicas = false},
      {.method = "GET",
       .path = "sessions",
       .command = "sessions list",
       .summary = "List the stored sessions, also those of absent clients",
       .parameters = {kSearchParameter,
                      kUserParameter,
                      kTenantParameter,
                      {.name = "state",
                       .type = Parameter::Type::kChoice,
                       .help = "Only those whose client is so",
                       .choices = "connected absent"},
                      kLimitParameter,
                      kCursorParameter},
       .columns = "client_id user node absent_seconds expires_in_seconds subscriptions "
                  "queue.messages queue.bytes",
       .handler = &kHandler<list_sessions>,
       .is_continued = true,
       .needs_storage = true},
      {.method = "GET",
       .path = "queues",
       .command = "queues list",
       .summary = "List the longest queues",
       .parameters = {kTenantParameter, kRankedParameter},
       .columns = "client_id connected messages bytes dropped",
       .handler = &kHandler<list_backlogs<false>>,
       .needs_storage = true},
      {.method = "GET",
       .path = "slow-subscribers",
       .command = "clients slow",
       .summary = "List the connected clients that are furthest behind",
       .parameters = {kTenantParameter, kRankedParameter},
       .columns = "client_id messages bytes unsent_bytes dropped",
       .handler = &kHandler<list_backlogs<true>>,
       .needs_storage = true},
  };
}

}  // namespace

std::vector<Route> list_routes() {
  std::vector<Route> all = routes_that_list_clients();
  all.push_back(
      {.method = "GET",
       .path = "subscriptions",
       .command = "subscriptions list",
       .summary = "List the subscriptions of all clients",
       .parameters = {kSearchParameter,
                      kUserParameter,
                      kTenantParameter,
                      {.name = "filter_search", .help = "Only filters that contain this text"},
                      {"topic", Parameter::Type::kTopic, "Only filters that match this topic"},
                      kLimitParameter,
                      kCursorParameter},
       .columns = "client_id connected filter qos",
       .handler = &kHandler<list_subscribers>,
       .is_continued = true,
       .needs_storage = true});
  all.push_back({.method = "GET",
                 .path = "subscribers",
                 .command = "subscriptions match",
                 .summary = "List the subscriptions that match a topic",
                 .parameters = {{"topic", Parameter::Type::kTopic, "The topic name", true},
                                kLimitParameter,
                                kCursorParameter},
                 .columns = "client_id connected filter qos",
                 .handler = &kHandler<list_subscribers>,
                 .is_continued = true,
                 .needs_storage = true});
  all.push_back({.method = "GET",
                 .path = "groups",
                 .command = "groups list",
                 .summary = "List the shared groups, and what waits for them",
                 .parameters = {kTenantParameter, kLimitParameter, kCursorParameter},
                 .columns = "filter members connected waiting_messages waiting_bytes first_members",
                 .handler = &kHandler<list_groups>,
                 .needs_storage = true});
  all.push_back({.method = "GET",
                 .path = "groups/members",
                 .command = "groups members",
                 .summary = "List the members of a shared group",
                 .parameters = {{"filter", Parameter::Type::kFilter, "$share/GROUP/FILTER", true},
                                kLimitParameter,
                                kCursorParameter},
                 .columns = "client_id connected qos",
                 .handler = &kHandler<list_members>,
                 .is_continued = true,
                 .needs_storage = true});
  return all;
}

}  // namespace godwit::admin
