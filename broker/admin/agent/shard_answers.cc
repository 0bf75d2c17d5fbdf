#include "broker/admin/agent/shard_answers.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/admin/agent/questions/remains.h"
#include "broker/shard/maintenance/directory.h"

namespace godwit::admin {
namespace {

// One visit of a sweep reads at most this many sessions.
constexpr std::uint32_t kSweptSlotsMax = 4'096;

void name_node(session::SessionFacts& session, const std::vector<Member>& members) {
  const auto member = std::ranges::find(members, NodeId(session.node_id), &Member::id);
  if (session.connected && member != members.end()) {
    session.node = member->name;
  }
}

std::vector<session::SubscriptionFacts> subscriptions_of(const session::SessionView& view) {
  return view.holds_state() ? view.subscriptions() : std::vector<session::SubscriptionFacts>();
}

Mark mark_of(shard::Sessions& sessions, const shard::DurableSession& session,
             const MarkQuestion& question) {
  Mark mark{{session.number.value(), session.row.epoch.value()},
            session.connected(),
            !question.filter.empty() && sessions.subscription(session, question.filter),
            question.next_sequence.value_or(session.row.next_sequence.value())};
  const std::size_t count = question.with_queue ? 1 : 0;
  for (const auto& one : session.queue.peek(sessions.store_of(session), count)) {
    if (one.sequence.value() < mark.next_sequence) {
      mark.first_queued = one.sequence.value();
    }
  }
  if (!question.with_read_ahead) {
    return mark;
  }
  mark.is_deliverable = session.deliverable();
  for (const shard::InFlight& one : session.window) {
    if (one.sequence.value() < mark.next_sequence &&
        one.row.state == records::WindowState::kAwaitPuback &&
        mark.read_ahead.size() < kPurgedMessagesMax) {
      mark.read_ahead.push_back(one.row.packet_id.value());
    }
  }
  return mark;
}

std::string shown_filter(std::string_view filter) {
  if (filter.size() <= Blockers::kFilterBytesMax) {
    return std::string(filter);
  }
  std::size_t size = Blockers::kFilterBytesMax;
  while ((static_cast<unsigned char>(filter[size]) & 0xC0U) == 0x80U) {
    --size;  // A character of UTF-8 stays whole.
  }
  return std::string(filter.substr(0, size)) + "...";
}

}  // namespace

Outcome<std::uint64_t> ShardAnswers::wait_for(std::uint64_t applied_min) {
  if (part_ >= host_.shape().shard_count) {
    return problem(kInvalid, "It knows no such shard.");
  }
  const Instant until = host_.now() + kApplyTime;
  std::uint64_t applied = 0;
  do {
    const auto visited =
        visits_.shard(shard_, [&](const ReplicaView& view) { applied = view.applied; });
    if (!visited || applied >= applied_min) {
      return after(visited, applied);
    }
  } while (visits_.pause(until));
  return problem(kUnavailable, "Its replica is behind.");
}

Scan ShardAnswers::whole_scan(const session::Sieve& sieve) const {
  return {Scan::Where::kOnePart, {.part = part_}, kWholeScanTime, sieve};
}

// --- one session ---------------------------------------------------------------------------------

Outcome<std::optional<Holding>> ShardAnswers::to(const HoldingQuestion& question) {
  const std::shared_ptr<const AccessState> access = host_.access();
  std::optional<Holding> holding;
  const auto visited = visits_.part(part_, [&](session::SessionDirectory& all, auto /*copy*/) {
    if (const session::SessionView* view = all.find(question.look.client_id)) {
      holding = look_at(*view, question.look, *access->policy);
    }
  });
  if (holding) {
    name_node(holding->session, host_.members());
  }
  return after(visited, holding);
}

Outcome<Mark> ShardAnswers::to(const MarkQuestion& question) {
  Mark mark;
  const auto visited = visits_.shard(shard_, [&](const ReplicaView& view) {
    shard::Sessions& sessions = view.shard->sessions();
    if (const shard::DurableSession* session = sessions.find(TenantId(), question.client_id)) {
      mark = mark_of(sessions, *session, question);
    }
  });
  return after(visited, mark);
}

Outcome<Addressee> ShardAnswers::to(const AddresseeQuestion& question) {
  const auto rest = [](std::uint64_t max, std::uint64_t used) { return max - std::min(max, used); };
  Addressee addressee;
  const auto visited = visits_.shard(shard_, [&](const ReplicaView& view) {
    if (const auto* session = view.shard->sessions().find(TenantId(), question.client_id)) {
      const records::SessionRow& row = session->row;
      addressee = {session->number.value(),
                   row.user_name,
                   row.requeued,
                   session->is_history() ? 0 : rest(row.queue_messages_max, session->queue.size()),
                   rest(row.queue_bytes_max, row.queued_bytes),
                   grant_to_text(row.login.grant),
                   !session->is_connector()};
    }
  });
  return after(visited, addressee);
}

// --- delayed messages ----------------------------------------------------------------------------

Outcome<DueFacts> ShardAnswers::to(const DueQuestion& question) {
  DueFacts facts;
  const auto visited = visits_.shard(shard_, [&](const ReplicaView& view) {
    const records::DueWillRow* will =
        view.shard->wills().find(records::WillNumber(question.number));
    if (will != nullptr && will->delayed != records::Delayed::kNo && will->places == 0) {
      facts.due_milliseconds = records::to_milliseconds(will->due);
    }
    facts.time_milliseconds = records::to_milliseconds(view.shard->time());
  });
  return after(visited, facts);
}

Outcome<DelayedPart> ShardAnswers::to(const DelayedQuestion& question) {
  constexpr std::size_t kLookedAtMax = 4'096;
  if (!question.filter.empty() &&
      mqtt::TopicFilter::check(question.filter, {.topic_levels_max = UINT16_MAX})) {
    return problem(kInvalid, "The filter is not valid.");
  }
  DelayedPart part;
  const auto visited = visits_.shard(shard_, [&](const ReplicaView& view) {
    const shard::Wills& wills = view.shard->wills();
    PageRoom room(question.limit);
    auto next = wills.delayed().lower_bound({records::from_milliseconds(question.due_milliseconds),
                                             records::WillNumber(question.number)});
    for (std::size_t count = 0;
         next != wills.delayed().end() && !room.is_full() && count < kLookedAtMax;
         ++next, ++count) {
      const records::DueWillRow& will = *wills.find(next->second);
      BigEndianReader reader(as_bytes(will.message));
      const mqtt::TopicName topic = records::take_record(reader).value().topic;
      if (question.filter.empty() ||
          mqtt::matches(mqtt::TopicFilter::from_checked(question.filter), topic)) {
        const auto message = shard::Directory(*view.shard, view.now)
                                 .describe(will.message, question.payload_bytes_max)
                                 .value_or(session::MessageFacts());
        room.take(will.client_id.size() + will.user_name.size() + message.topic.size() +
                  message.payload.size());
        part.items.push_back({next->second.value(), records::to_milliseconds(will.due),
                              will.client_id, will.user_name, message});
      }
    }
    if (next != wills.delayed().end()) {
      part.next_due_milliseconds = records::to_milliseconds(next->first);
      part.next_number = next->second.value();
    }
  });
  return after(visited, part);
}

// --- lists in pages ------------------------------------------------------------------------------

template <class Item, class Add>
Outcome<Listed<Item>> ShardAnswers::list(Scan scan, const PageRest& rest, const Add& add) {
  Listed<Item> listed;
  PageRoom room(0);
  scan.room = &room;
  scan.time = std::min<Duration>(std::chrono::microseconds(rest.microseconds), kPageTime);
  const auto run = [&](const Position& from) {
    listed.items.clear();
    room = PageRoom(rest.items, rest.bytes);
    scan.from = {from.process, part_, from.slot, from.copy};
    return run_scan(host_, visits_, scan,
                    [&](const session::SessionView& one) { return add(one, listed.items, room); });
  };
  auto next = run(rest.from);
  if (!next && next.error().kind.status == kGone.status && host_.is_spread()) {
    listed.repeats = rest.from.slot > 0;
    next = run({});
  }
  if (!next) {
    return fail(next.error());
  }
  listed.next = *next;
  listed.bytes_left = room.bytes();
  return listed;
}

Outcome<Listed<session::SessionFacts>> ShardAnswers::to(const SessionsQuestion& question) {
  const std::vector<Member> members = host_.members();
  const bool only_absent = question.state == "absent";
  return list<session::SessionFacts>(
      whole_scan({.is_connected = question.state == "connected"}), question.rest,
      [&](const session::SessionView& view, auto& items, PageRoom& room) -> std::size_t {
        if (!is_selected(view, question.selection) || (only_absent && view.is_connected())) {
          return 0;
        }
        name_node(items.emplace_back(view.facts()), members);
        room.take(view.client_id().size() + view.user().size());
        return 1;
      });
}

// The subscriptions of one session stay on one page, which may thus have more than `limit` items.
Outcome<Listed<SubscriberFacts>> ShardAnswers::to(const SubscribersQuestion& question) {
  const auto fits = [&](const std::string& filter) {
    return (question.group.empty() || filter == question.group) &&
           filter.contains(question.filter_search) &&
           (question.topic.empty() || mqtt::matches(mqtt::TopicFilter::from_checked(filter),
                                                    mqtt::TopicName::from_checked(question.topic)));
  };
  const auto add = [&](const session::SessionView& view, auto& items,
                       PageRoom& room) -> std::size_t {
    if (!is_selected(view, question.selection)) {
      return 0;
    }
    const auto all = subscriptions_of(view);
    for (const session::SubscriptionFacts& one : all) {
      if (fits(one.filter)) {
        items.push_back({std::string(view.client_id()), view.is_connected(), one.filter, one.qos});
        room.take(view.client_id().size() + one.filter.size());
      }
    }
    return all.size();
  };
  Scan scan = whole_scan({.has_shares = !question.topic.empty() || !question.group.empty()});
  scan.topic = question.topic;
  return list<SubscriberFacts>(std::move(scan), question.rest, add);
}

// --- whole shards --------------------------------------------------------------------------------

Outcome<std::vector<GroupFacts>> ShardAnswers::to(const GroupsQuestion& question) {
  // A group that has left the map never returns, because the last name only falls.
  std::map<std::string, GroupFacts> groups;
  Scan scan = whole_scan({.has_shares = true});
  const auto scanned = run_scan(host_, visits_, scan, [&](const session::SessionView& view) {
    const auto all = subscriptions_of(view);
    for (const session::SubscriptionFacts& one : all) {
      if (!mqtt::TopicFilter::from_checked(one.filter).is_shared() ||
          one.filter <= question.after ||
          (!question.tenant.empty() &&
           !one.filter.starts_with(mqtt::shares_of_tenant(question.tenant)))) {
        continue;
      }
      GroupFacts& group = groups[one.filter];
      group.connected += view.is_connected() ? 1 : 0;
      if (group.members++ < GroupFacts::kFirstMembers) {
        group.first_members.emplace_back(view.client_id());
      }
      if (groups.size() - 1 > question.limit) {
        groups.erase(std::prev(groups.end()));
      }
    }
    return all.size();
  });
  if (!scanned) {
    return fail(scanned.error());
  }
  std::vector<GroupFacts> first;
  PageRoom room(question.limit);
  for (auto& [filter, group] : groups) {
    first.emplace_back(std::move(group)).filter = filter;
    if (room.is_full()) {
      break;
    }
    room.take(filter.size());
  }
  return first;
}

Outcome<std::vector<session::QueueFacts>> ShardAnswers::to(const WaitingQuestion& question) {
  std::vector<session::QueueFacts> waiting;
  const auto visited = visits_.part(part_, [&](session::SessionDirectory& all, auto /*copy*/) {
    for (const std::uint64_t group : question.groups) {
      waiting.push_back(all.waiting_in(group));
    }
  });
  return after(visited, waiting);
}

Outcome<std::vector<BacklogFacts>> ShardAnswers::to(const QueuesQuestion& question) {
  return largest_backlogs(host_, visits_, whole_scan({}), question.which);
}

template <class Reply, class Step>
Outcome<Reply> ShardAnswers::sweep(const Step& step) {
  Reply reply;
  std::uint64_t copy = 0;
  Outcome<void> visited;
  for (std::optional<std::uint32_t> slot = 0; slot && visited;) {
    visited = visits_.shard(shard_, [&](const ReplicaView& view) {
      if (std::exchange(copy, view.copy) != view.copy) {
        reply = {};
        slot = 0;
      }
      const std::uint32_t count = shard::Directory(*view.shard, view.now).slot_count();
      const std::uint32_t end = std::min(count, *slot + kSweptSlotsMax);
      step(view, *slot, end, reply);
      slot = end < count ? std::optional(end) : std::nullopt;
    });
  }
  return after(visited, reply);
}

Outcome<UserRemains> ShardAnswers::to(const UserQuestion& question) {
  return sweep<UserRemains>([&](const ReplicaView& view, auto from, auto end, auto& remains) {
    add_remains(*view.shard, view.now, {from, end}, question.user, remains);
  });
}

Outcome<TenantRemains> ShardAnswers::to(const RemainsQuestion& question) {
  return sweep<TenantRemains>([&](const ReplicaView& view, auto from, auto end, auto& remains) {
    add_remains(*view.shard, view.now, {from, end}, question, remains);
  });
}

Outcome<std::optional<std::string>> ShardAnswers::to(const PrefixQuestion& question) {
  return sweep<PrefixQuestion::Reply>(
      [&](const ReplicaView& view, auto from, auto end, auto& found) {
        if (!found) {
          found = shard::Directory(*view.shard, view.now).find_below(question.prefix, from, end);
        }
      });
}

// A filter that has left the list never returns, so the counts are exact.
void Blockers::list(BlockingFilter one) {
  const auto rank = [](const BlockingFilter& its) {
    return std::pair(its.filter.find_first_of("+#"), std::string_view(its.filter));
  };
  const auto place = std::ranges::lower_bound(filters, rank(one), {}, rank);
  if (place != filters.end() && place->filter == one.filter) {
    place->subscriptions += one.subscriptions;
    return;
  }
  filters.insert(place, std::move(one));
  filters.resize(std::min(filters.size(), kFiltersMax));
}

Outcome<Blockers> ShardAnswers::to(const BlockersQuestion& question) {
  const auto is_lost = [&](ShardId id) {
    return std::ranges::count(question.lost, id.value()) > 0;
  };
  const auto add = [&](shard::Sessions& sessions, const shard::DurableSession& its,
                       Blockers& found) {
    for (const records::Subscribe::One& one : sessions.subscriptions(its)) {
      const bool needs_lost = mqtt::TopicFilter::from_checked(one.filter).is_shared()
                                  ? is_lost(visits_.shard_of(one.filter))
                                  : is_lost(shard_) && !its.row.has_clean_routes;
      if (needs_lost && shard::brings_messages(one)) {
        ++found.subscriptions;
        found.list({shown_filter(one.filter), 1});
      }
    }
  };
  const session::Sieve sieve{.has_shares = !is_lost(shard_)};
  return sweep<Blockers>(
      [&](const ReplicaView& view, std::uint32_t from, std::uint32_t end, Blockers& found) {
        shard::Sessions& sessions = view.shard->sessions();
        shard::Directory directory(*view.shard, view.now);
        for (auto slot = directory.next(from, end, sieve); slot < end;
             slot = directory.next(slot + 1, end, sieve)) {
          const session::SessionView* shown = directory.at(slot);
          if (const auto* its =
                  shown != nullptr ? sessions.find(TenantId(), shown->client_id()) : nullptr) {
            add(sessions, *its, found);
          }
        }
      });
}

Outcome<std::vector<ShardFacts>> ShardAnswers::to(const TableQuestion& /*question*/) {
  return visits_.describe_shards();
}

}  // namespace godwit::admin
