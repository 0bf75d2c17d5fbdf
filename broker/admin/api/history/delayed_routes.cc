// These routes list and cancel delayed messages. The id of one is SHARD-NUMBER.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/encoding/whole_number.h"
#include "broker/admin/api/cluster/shard_reader.h"
#include "broker/connector/field.h"

namespace godwit::admin {

struct DelayedMessage {
  std::string id;
  std::string due;
  std::string client_id;
  std::string user;
  session::MessageFacts message;
};
GODWIT_FIELDS(DelayedMessage, id, due, client_id, user, message);

// The list has the order of these fields.
struct DelayedCursor {
  std::uint64_t due = 0;
  std::uint32_t shard = 0;
  std::uint64_t number = 0;
  // NOLINTNEXTLINE(modernize-use-nullptr): as in StrongId.
  friend auto operator<=>(const DelayedCursor&, const DelayedCursor&) = default;
};
GODWIT_FIELDS(DelayedCursor, due, shard, number);

namespace {

Outcome<Page<DelayedMessage>> list_delayed(const Call& call) {
  const auto filter = call.filter_in_tenant();
  const auto from = filter ? call.cursor_as<DelayedCursor>() : fail(filter.error());
  if (!from) {
    return fail(from.error());
  }
  ShardReader shards(call);
  const std::uint32_t limit = call.number("limit");
  std::map<DelayedCursor, DelayedFacts> first;
  DelayedCursor known_until{UINT64_MAX};  // A shard has left out the messages from here on.
  for (std::uint32_t shard = 0; shard < call.host().shape().shard_count; ++shard) {
    auto reply = shards.ask(shard, DelayedQuestion{from->due + (shard < from->shard ? 1 : 0),
                                                   shard == from->shard ? from->number : 0, *filter,
                                                   limit, call.number("payload_bytes")});
    if (!reply) {
      return fail(reply.error());
    }
    for (DelayedFacts& one : reply->items) {
      first.emplace(DelayedCursor{one.due_milliseconds, shard, one.number}, std::move(one));
    }
    if (reply->next_due_milliseconds != 0) {
      known_until =
          std::min(known_until, {reply->next_due_milliseconds, shard, reply->next_number});
    }
    while (first.size() > limit) {
      known_until = std::min(known_until, first.extract(std::prev(first.end())).key());
    }
  }
  Page<DelayedMessage> page;
  for (auto one = first.begin(); one != first.end() && one->first < known_until; ++one) {
    DelayedFacts& its = one->second;
    page.items.push_back({fmt::format("{}-{}", one->first.shard, its.number),
                          connector::time_text(its.due_milliseconds), std::move(its.client_id),
                          std::move(its.user), std::move(its.message)});
  }
  if (known_until.due != UINT64_MAX) {
    page.next = cursor_for(known_until);
  }
  call.note_if_behind(page.missing);
  return page;
}

Outcome<Done> cancel_delayed(const Call& call) {
  constexpr Duration kRepeatTime = std::chrono::seconds(1);
  const std::string id = call.text("id");
  const std::size_t dash = id.find('-');
  const std::uint16_t shard = whole_number<std::uint16_t>(id.substr(0, dash)).value_or(UINT16_MAX);
  const std::uint64_t number = whole_number(id.substr(dash + 1)).value_or(0);
  if (dash == std::string::npos || number == 0 || shard >= call.host().shape().shard_count) {
    return problem(kInvalid,
                   "An id is two numbers with a dash, as `godwit ctl delayed list` has it.");
  }
  ShardReader shards(call);
  const auto before = shards.ask(shard, DueQuestion{number});
  if (!before || !before->due_milliseconds) {
    return before ? problem(kNotFound, "No such message waits. It may have been published.")
                  : fail(before.error());
  }
  const Instant until = call.host().now() + kChangeTime;
  Instant again = call.host().now();
  do {
    // The time of a shard's state never falls, and nothing is published before it is due.
    const auto now = shards.ask(shard, DueQuestion{number});
    if (now && now->time_milliseconds >= *before->due_milliseconds) {
      return problem(kGone, "The message has become due, and may have been published.");
    }
    if (now && !now->due_milliseconds) {
      return Done{"The message is cancelled."};
    }
    if (call.host().now() >= again) {
      call.host().request(ShardId(shard),
                          records::WillFire{.will = records::WillNumber(number), .cancels = true},
                          until);
      again = call.host().now() + kRepeatTime;
    }
  } while (call.visits().pause(until));
  return problem(kUnconfirmed, "It is not confirmed that the message is cancelled. Try again.");
}

}  // namespace

std::vector<Route> delayed_routes() {
  return {
      {.method = "GET",
       .path = "delayed",
       .command = "delayed list",
       .summary = "List the delayed messages in the order in which they are due",
       .parameters = {{.name = "filter",
                       .type = Parameter::Type::kFilter,
                       .help = "Only the messages of these topics"},
                      kTenantParameter,
                      kPayloadBytesParameter,
                      kLimitParameter,
                      kCursorParameter},
       .columns = "id due client_id message.topic message.encoding message.payload",
       .handler = &kHandler<list_delayed>},
      {.method = "DELETE",
       .path = "delayed/{id}",
       .role = Role::kSteer,
       .command = "delayed cancel",
       .summary = "Remove a delayed message before it is due",
       .parameters = {{.name = "id", .help = "Its id in the list", .is_required = true, .max = 32}},
       .handler = &kHandler<cancel_delayed>},
  };
}

}  // namespace godwit::admin
