// These routes read retained messages, as a list or as a tree, and delete them.
#include <algorithm>
#include <map>

#include "base/encoding/base64.h"
#include "broker/admin/agent/scans.h"
#include "broker/admin/api/routes/publishing.h"
#include "broker/admin/api/routes/retained_routes.h"
#include "broker/front/connections/steering/directory.h"

namespace godwit::admin {

// The fields are spelt as in the HTTP gateway.
struct MessageProperties {
  std::optional<std::string> content_type;
  std::optional<std::uint32_t> payload_format_indicator;
  std::optional<std::string> response_topic;
  std::optional<std::string> correlation_data_base64;
  std::vector<std::vector<std::string>> user_properties;  // Each has a name and a value.
};
GODWIT_FIELDS(MessageProperties, content_type, payload_format_indicator, response_topic,
              correlation_data_base64, user_properties);

struct RetainedMessage : session::MessageFacts {
  MessageProperties properties;
  std::vector<Missing> missing;
};
template <>
struct Fields<RetainedMessage> {
  static constexpr std::string_view kName = "RetainedMessage";
  template <class Self, class Visit>
  static void each(Self& self, const Visit& visit) {
    Fields<session::MessageFacts>::each(self, visit);
    GODWIT_FIELD(properties) GODWIT_FIELD(missing)
  }
};

struct TreeLevel {
  std::string level;
  std::string topic;
  bool has_message = false;
  bool has_children = false;
};
GODWIT_FIELDS(TreeLevel, level, topic, has_message, has_children);

struct TreeCursor {
  std::optional<std::string> after;
};
GODWIT_FIELDS(TreeCursor, after);

struct Deletion {
  std::uint64_t deleted = 0;
  std::optional<std::string> next;  // The time has run out, and this cursor continues the work.
  std::vector<Missing> missing;
};
GODWIT_FIELDS(Deletion, deleted, next, missing);

Outcome<std::vector<session::MessageFacts>> read_retained(const Call& call,
                                                          front::Directory::RetainedRead read,
                                                          RetainedCursor& at) {
  if (mqtt::TopicFilter::from_checked(read.filter).is_shared()) {
    return problem(kInvalid, "A shared subscription has no retained messages.");
  }
  std::vector<session::MessageFacts> all;
  const std::size_t limit = read.count_max;
  const Instant until = call.host().now() + kPageTime;
  PageRoom room(limit);
  while (at.front < call.host().shape().front_count && !room.is_full() &&
         (read.waits || call.host().now() < until)) {
    const std::size_t before = all.size();
    read.count_max = limit - before;
    read.after = at.after;
    bool has_more = false;
    const auto visited =
        call.visits().front(ThreadIndex(at.front), [&](front::Front& front, front::Turn& turn) {
          has_more = front.directory(turn).read_retained(read, all);
        });
    if (!visited) {
      return fail(visited.error());
    }
    if (read.waits && all.empty() && !call.visits().pause(until + kChangeTime)) {
      return problem(kUnavailable,
                     "No replica has sent a payload. With payload_bytes 0, the list needs none.");
    }
    if (read.waits && !all.empty() && !call.visits().pause(until)) {
      break;
    }
    at.after = has_more ? read.after : "";
    at.front = static_cast<std::uint16_t>(at.front + (has_more ? 0 : 1));
    for (std::size_t index = before; index < all.size(); ++index) {
      room.take(all[index].topic.size() + all[index].payload.size());
    }
  }
  return all;
}

namespace {

Outcome<RetainedCursor> retained_cursor_of(const Call& call) {
  const std::uint16_t fronts = call.host().shape().front_count;
  auto at = call.cursor_as<RetainedCursor>();
  if (at && at->fronts != 0 && at->fronts != fronts) {
    return fail(Problem{kGone, "The cursor is from a node with other io_threads. Begin again.",
                        at->node != call.own_name() ? at->node : ""});
  }
  return at ? RetainedCursor{fronts, at->front, at->after, call.own_name()} : at;
}

std::optional<std::string> next_of(const RetainedCursor& at) {
  return at.front < at.fronts ? std::optional(cursor_for(at)) : std::nullopt;
}

Outcome<Page<session::MessageFacts>> list_retained(const Call& call) {
  const auto filter = call.filter_in_tenant();
  auto at = filter ? retained_cursor_of(call) : fail(filter.error());
  auto items = at ? read_retained(call,
                                  {filter->empty() ? "#" : *filter, call.number("limit"),
                                   call.number("payload_bytes")},
                                  *at)
                  : fail(at.error());
  if (!items) {
    return fail(items.error());
  }
  Page<session::MessageFacts> page{.items = *std::move(items), .next = next_of(*at)};
  call.note_if_behind(page.missing);
  return page;
}

MessageProperties describe_properties(mqtt::PropertiesView all) {
  using enum mqtt::PropertyId;
  MessageProperties facts;
  facts.content_type = all.text(kContentType);
  facts.payload_format_indicator = all.number(kPayloadFormatIndicator);
  facts.response_topic = all.text(kResponseTopic);
  if (const auto data = all.text(kCorrelationData)) {
    facts.correlation_data_base64 = to_base64(as_bytes(*data));
  }
  mqtt::Property one;
  for (auto walk = all.walk(); walk.next(one);) {
    if (one.id == kUserProperty) {
      facts.user_properties.push_back({std::string(one.text), std::string(one.value)});
    }
  }
  return facts;
}

Outcome<RetainedMessage> show_retained(const Call& call) {
  const std::string topic = call.text("topic");
  if (topic.starts_with("$share/")) {
    return problem(kNotFound, "The topic has no retained message.");
  }
  std::optional<RetainedMessage> found;
  front::Directory::RetainedRead read{topic};
  const auto find = [&](front::Front& front, front::Turn& turn) {
    if (const auto message = front.directory(turn).find_retained(read)) {
      found = RetainedMessage{session::describe(*message, call.number("payload_bytes")),
                              describe_properties(message->properties),
                              {}};
    }
  };
  const Instant until = call.host().now() + kChangeTime;
  do {
    if (const auto visited = call.visits().front(call.visits().home_of(topic), find); !visited) {
      return fail(visited.error());
    }
  } while (read.waits && call.visits().pause(until));
  if (read.waits) {
    return problem(kUnavailable,
                   "The topic has a retained message, but no replica has sent its payload.");
  }
  std::vector<Missing> missing;
  call.note_if_behind(missing);
  if (!found) {
    return problem(missing.empty() ? kNotFound : kUnavailable,
                   "The topic has no retained message." + sentences_about(missing));
  }
  found->missing = std::move(missing);
  return *std::move(found);
}

Outcome<front::Directory::Levels> read_levels(const Call& call, ThreadIndex home,
                                              const front::Directory::LevelsRead& read) {
  std::optional<front::Directory::Levels> levels;
  while (!levels) {
    const auto visited = call.visits().front(home, [&](front::Front& front, front::Turn& turn) {
      levels = front.directory(turn).read_levels(read);
    });
    if (!visited) {
      return fail(visited.error());
    }
  }
  return *std::move(levels);
}

Outcome<Page<TreeLevel>> list_levels(const Call& call) {
  const auto cursor = call.cursor_as<TreeCursor>();
  if (!cursor) {
    return fail(cursor.error());
  }
  const front::Directory::LevelsRead read{
      call.has("below") ? std::optional(call.text("below")) : std::nullopt, cursor->after,
      call.number("limit")};
  std::map<std::string, TreeLevel> merged;
  std::optional<std::string> known_until;  // Some front has not told what follows this name.
  for (std::uint16_t home = 0; home < call.host().shape().front_count; ++home) {
    const auto levels = read_levels(call, ThreadIndex(home), read);
    if (!levels) {
      return fail(levels.error());
    }
    for (const auto& one : levels->all) {
      merged[one.name].has_message |= one.has_message;
      merged[one.name].has_children |= one.has_children;
    }
    if (levels->has_more) {
      known_until =
          std::min(known_until.value_or(levels->all.back().name), levels->all.back().name);
    }
  }
  Page<TreeLevel> page;
  PageRoom room(read.count_max);
  for (auto& [name, level] : merged) {
    if (room.is_full() || (known_until && name > *known_until)) {
      break;
    }
    level.level = name;
    level.topic = read.below ? *read.below + '/' + name : name;
    room.take(level.topic.size());
    page.items.push_back(std::move(level));
  }
  if (known_until || page.items.size() < merged.size()) {
    page.next = cursor_for(TreeCursor{page.items.back().level});
  }
  call.note_if_behind(page.missing);
  return page;
}

Outcome<Deletion> delete_retained(const Call& call) {
  constexpr std::size_t kBatch = 256;
  const std::string filter = call.text("filter");
  if (filter.find_first_not_of("+#/") == std::string::npos && filter.ends_with('#') &&
      !call.flag("everything")) {
    return problem(kRefused, "This filter names no level. Set `everything` if that is meant.");
  }
  if (filter.starts_with("$SYS")) {
    return problem(kRefused, "The topics below $SYS belong to the broker.");
  }
  auto at = retained_cursor_of(call);
  if (!at) {
    return fail(at.error());
  }
  Deletion deletion;
  const Instant until = call.host().now() + kChangeTime / 2;
  while (at->front < at->fronts && call.host().now() < until) {
    const auto found = read_retained(call, {filter, kBatch}, *at);
    if (!found) {
      return fail(found.error());
    }
    std::vector<Publication> removals;
    for (const session::MessageFacts& one : *found) {
      removals.push_back({.topic = one.topic, .retain = true});
    }
    if (const auto published = publish_all(call, TenantId(), removals); !published) {
      return fail(published.error());
    }
    deletion.deleted += removals.size();
  }
  deletion.next = next_of(*at);
  return deletion;
}

}  // namespace

std::vector<Route> retained_routes() {
  using enum Parameter::Type;
  return {
      {.method = "GET",
       .path = "retained",
       .command = "retained list",
       .summary = "List retained messages",
       .parameters = {{"filter", kFilter, "Only topics that match; else #"},
                      kTenantParameter,
                      kPayloadBytesParameter,
                      kLimitParameter,
                      kCursorParameter},
       .columns = "topic qos payload_bytes expires_in_seconds encoding payload",
       .handler = &kHandler<list_retained>,
       .is_continued = true},
      {.method = "GET",
       .path = "retained/tree",
       .summary = "List the levels directly below a topic that lead to retained messages",
       .parameters = {{"below", kText, "The topic, which may be empty; else the first levels"},
                      kLimitParameter,
                      kCursorParameter},
       .handler = &kHandler<list_levels>},
      {.method = "GET",
       .path = "retained/message",
       .command = "retained show",
       .summary = "Show the retained message of a topic, with its properties",
       .parameters = {kTopicParameter,
                      {.name = "payload_bytes",
                       .type = kNumber,
                       .help = "The most bytes to show of the payload",
                       .max = std::uint64_t{4} << 20U,
                       .fallback = std::uint64_t{64} << 10U}},
       .handler = &kHandler<show_retained>,
       .shard_by = "topic"},
      {.method = "DELETE",
       .path = "retained",
       .role = Role::kSteer,
       .command = "retained delete",
       .summary = "Delete retained messages by publishing empty ones, which subscribers get",
       .parameters = {{"filter", kFilter, "A topic, or a filter for many", true},
                      {"everything", kFlag, "Agree to a filter such as #"},
                      kCursorParameter},
       .handler = &kHandler<delete_retained>,
       .is_continued = true,
       .shard_by = "filter"},
  };
}

}  // namespace godwit::admin
