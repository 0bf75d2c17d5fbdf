// These routes list clients, sessions, subscribers, shared groups and queues. A storage node has a
// replica of every shard, so only connections have to be asked of other nodes.
#include <algorithm>
#include <map>

#include "broker/admin/agent/scans.h"
#include "broker/admin/api/routes/lookup.h"

namespace godwit::admin {

struct ListCursor {
  std::string node;
  Position position;
};
GODWIT_FIELDS(ListCursor, node, position);

struct SubscriberFacts {
  std::string client_id;
  bool connected = false;
  std::string filter;
  std::uint8_t qos = 0;
};
GODWIT_FIELDS(SubscriberFacts, client_id, connected, filter, qos);

struct GroupFacts {
  std::string filter;
  std::uint64_t members = 0;
  std::uint64_t connected = 0;
  std::uint64_t waiting_messages = 0;
  std::uint64_t waiting_bytes = 0;
  std::vector<std::string> first_members;
};
GODWIT_FIELDS(GroupFacts, filter, members, connected, waiting_messages, waiting_bytes,
              first_members);

namespace {

Selection selection_of(const Call& call) {
  return {call.text("search"), call.text("user"), call.text("address")};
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
    page.missing.insert(page.missing.end(), gathered.missing.begin(), gathered.missing.end());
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

// Makes a page of what `add` takes from the sessions on this node.
template <class Item, class Add>
Outcome<Page<Item>> scan_page(const Call& call, Scan scan, const Add& add) {
  const auto cursor = call.cursor_as<ListCursor>();
  if (!cursor) {
    return fail(cursor.error());
  }
  if (!cursor->node.empty() && cursor->node != call.own_name()) {
    return fail(Problem{kGone, "The node that has begun this list is no member. Begin again.",
                        cursor->node});
  }
  Page<Item> page;
  PageRoom room(call.number("limit"));
  scan.from = cursor->position;
  scan.room = &room;
  const auto next =
      run_scan(call.host(), call.visits(), scan,
               [&](const session::SessionView& one) { return add(one, page.items, room); });
  if (!next) {
    return fail(next.error());
  }
  if (*next) {
    page.next = cursor_for(ListCursor{call.own_name(), **next});
  }
  call.note_if_behind(page.missing);
  return page;
}

Outcome<Page<session::SessionFacts>> list_sessions(const Call& call) {
  const Selection selection = selection_of(call);
  const std::string state = call.text("state");
  const std::vector<Member> members = call.host().members();
  return scan_page<session::SessionFacts>(
      call, {.where = Scan::Where::kShards, .sieve = {.is_connected = state == "connected"}},
      [&](const session::SessionView& view, auto& items, PageRoom& room) -> std::size_t {
        if (!is_selected(view, selection) || (state == "absent" && view.is_connected())) {
          return 0;
        }
        name_node(items.emplace_back(view.facts()), members);
        room.take(view.client_id().size() + view.user().size());
        return 1;
      });
}

// The subscriptions of one session stay on one page, which may thus have more than `limit` items.
template <class Fits>
Outcome<Page<SubscriberFacts>> list_subscribers_by(const Call& call, const std::string& topic,
                                                   const Fits& fits) {
  return scan_page<SubscriberFacts>(
      call, {.where = Scan::Where::kStates, .sieve = {.has_shares = true}, .topic = topic},
      [&](const session::SessionView& view, auto& items, PageRoom& room) {
        const auto all =
            view.holds_state() ? view.subscriptions() : std::vector<session::SubscriptionFacts>();
        for (const session::SubscriptionFacts& one : all) {
          if (fits(mqtt::TopicFilter::from_checked(one.filter))) {
            items.push_back(
                {std::string(view.client_id()), view.is_connected(), one.filter, one.qos});
            room.take(view.client_id().size() + one.filter.size());
          }
        }
        return all.size();
      });
}

Outcome<Page<SubscriberFacts>> list_subscribers(const Call& call) {
  const std::string topic = call.text("topic");
  return list_subscribers_by(call, topic, [&](mqtt::TopicFilter filter) {
    return mqtt::matches(filter, mqtt::TopicName::from_checked(topic));
  });
}

Outcome<Page<SubscriberFacts>> list_members(const Call& call) {
  const std::string group = call.text("filter");
  if (!mqtt::TopicFilter::from_checked(group).is_shared()) {
    return problem(kInvalid, "`filter` must begin with $share/ and the name of the group.");
  }
  return list_subscribers_by(call, {},
                             [&](mqtt::TopicFilter filter) { return filter.text() == group; });
}

// Adds what waits in the group's shard, and in its home on a node that is alone.
Outcome<void> count_waiting(const Call& call, GroupFacts& group) {
  const HostShape& shape = call.host().shape();
  const auto count = [&](session::SessionDirectory& directory) {
    const session::QueueFacts waiting = directory.waiting_in(call.visits().hash_of(group.filter));
    group.waiting_messages += waiting.messages;
    group.waiting_bytes += waiting.bytes;
  };
  Outcome<void> visited = call.visits().part(call.visits().shard_of(group.filter).value(), count);
  for (std::uint32_t part = shape.shard_count;
       visited && !shape.is_clustered && part < call.visits().part_count(); ++part) {
    visited = call.visits().part(part, count);
  }
  return visited;
}

Outcome<Page<GroupFacts>> list_groups(const Call& call) {
  constexpr std::size_t kFirstMembers = 5;
  const auto after = call.cursor();
  if (!after) {
    return fail(after.error());
  }
  // The map keeps only the groups of this page, and one more. A group that has left it never
  // returns, because the last name only falls.
  const std::size_t limit = call.number("limit");
  std::map<std::string, GroupFacts> groups;
  Scan scan{.where = Scan::Where::kStates, .time = kWholeScanTime, .sieve = {.has_shares = true}};
  const auto scanned = run_scan(call.host(), call.visits(), scan, [&](const auto& view) {
    const auto all =
        view.holds_state() ? view.subscriptions() : std::vector<session::SubscriptionFacts>();
    for (const session::SubscriptionFacts& one : all) {
      if (!mqtt::TopicFilter::from_checked(one.filter).is_shared() || one.filter <= *after) {
        continue;
      }
      GroupFacts& group = groups[one.filter];
      group.connected += view.is_connected() ? 1 : 0;
      if (group.members++ < kFirstMembers) {
        group.first_members.emplace_back(view.client_id());
      }
      if (groups.size() > limit + 1) {
        groups.erase(std::prev(groups.end()));
      }
    }
    return all.size();
  });
  if (!scanned) {
    return fail(scanned.error());
  }
  Page<GroupFacts> page;
  PageRoom room(limit);
  for (auto& [filter, group] : groups) {
    if (room.is_full()) {
      page.next = cursor_for(page.items.back().filter);
      break;
    }
    group.filter = filter;
    if (const auto counted = count_waiting(call, group); !counted) {
      return fail(counted.error());
    }
    room.take(filter.size());
    page.items.push_back(std::move(group));
  }
  call.note_if_behind(page.missing);
  return page;
}

template <bool OfConnected>
Outcome<Page<BacklogFacts>> list_backlogs(const Call& call) {
  const BacklogsQuestion question{call.number("limit"), OfConnected};
  auto in_shards = largest_backlogs(call.host(), call.visits(), Scan::Where::kShards, question);
  if (!in_shards) {
    return fail(in_shards.error());
  }
  Page<BacklogFacts> page{.items = *std::move(in_shards)};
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
       .parameters = {kRankedParameter},
       .columns = "client_id connected messages bytes dropped",
       .handler = &kHandler<list_backlogs<false>>,
       .needs_storage = true},
      {.method = "GET",
       .path = "slow-subscribers",
       .command = "clients slow",
       .summary = "List the connected clients that are furthest behind",
       .parameters = {kRankedParameter},
       .columns = "client_id messages bytes unsent_bytes dropped",
       .handler = &kHandler<list_backlogs<true>>,
       .needs_storage = true},
  };
}

}  // namespace

std::vector<Route> list_routes() {
  std::vector<Route> all = routes_that_list_clients();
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
                 .parameters = {kLimitParameter, kCursorParameter},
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
