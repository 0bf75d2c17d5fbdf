// These routes list, retry and discard dead letters.
#include <fmt/format.h>

#include "broker/admin/agent/scans.h"
#include "broker/admin/api/connectors/letter_queue.h"
#include "broker/admin/api/connectors/letter_sweep.h"
#include "broker/connector/field.h"

namespace godwit::admin {

struct DeadLetterFacts {
  std::string time;
  std::string reason;
  std::string session;
  std::string error;
  session::MessageFacts message;  // It has the original topic.
};
GODWIT_FIELDS(DeadLetterFacts, time, reason, session, error, message);

struct DeadLetterPage : Page<DeadLetterFacts> {
  std::uint64_t waiting = 0;  // This counts all letters, chosen or not.
};
GODWIT_FIELDS(DeadLetterPage, items, next, missing, waiting);

struct LettersCursor {
  std::uint64_t from = 0;
};
GODWIT_FIELDS(LettersCursor, from);

// The numbers count from the first request of a sweep.
struct DeadLettersSwept {
  std::string message;
  std::uint64_t removed = 0;
  std::uint64_t failed = 0;  // These were chosen, and stay.
  std::optional<std::string> next = {};
};
GODWIT_FIELDS(DeadLettersSwept, message, removed, failed, next);

namespace {

LetterChoice letter_choice_of(const Call& call) {
  const auto given = [&](const char* name) {
    return call.has(name) ? std::optional(call.text(name)) : std::nullopt;
  };
  return {given("session"), given("reason")};
}

Outcome<DeadLetterFacts> describe_letter(const LetterQueue& queue, const DeadLetter& letter,
                                         std::size_t payload_bytes_max) {
  const auto payload = queue.payload_of(letter, payload_bytes_max);
  if (!payload) {
    return fail(payload.error());
  }
  mqtt::Publish publish;
  publish.payload = *payload;
  publish.qos = letter.whole.qos;
  session::MessageFacts message = session::describe(publish, payload_bytes_max);
  message.topic = letter.topic;
  if (letter.whole.is_ref) {
    message.payload_bytes = records::read_ref(letter.whole.payload).value().size;
  }
  return DeadLetterFacts{connector::time_text(letter.time_milliseconds), std::string(letter.reason),
                         std::string(letter.session), std::string(letter.error),
                         std::move(message)};
}

// Adds the chosen letters of one slice to the page.
Outcome<void> list_slice(const Call& call, LettersCursor& at, PageRoom& room,
                         DeadLetterPage& page) {
  const LetterQueue queue(call);
  const LetterChoice choice = letter_choice_of(call);
  const auto slice = queue.read(at.from);
  if (!slice) {
    return fail(slice.error());
  }
  for (auto one = slice->letters.begin(); one != slice->letters.end() && !room.is_full(); ++one) {
    at.from = one->sequence.value() + 1;
    if (const DeadLetter letter = DeadLetter::read(one->record); choice.has(letter)) {
      auto facts = describe_letter(queue, letter, call.number("payload_bytes"));
      if (!facts) {
        return fail(facts.error());
      }
      room.take(letter.session.size() + letter.error.size() + letter.topic.size() +
                facts->message.payload.size());
      page.items.push_back(*std::move(facts));
    }
  }
  page.waiting = slice->waiting;
  page.next = slice->letters.empty() || at.from >= slice->end ? std::nullopt
                                                              : std::optional(cursor_for(at));
  return {};
}

Outcome<DeadLetterPage> list_letters(const Call& call) {
  auto at = call.cursor_as<LettersCursor>();
  Outcome<void> listed = at ? LetterQueue(call).require_replica() : fail(at.error());
  DeadLetterPage page;
  PageRoom room(call.number("limit"));
  const Instant until = call.host().now() + kPageTime;
  do {
    listed = listed ? list_slice(call, *at, room, page) : listed;
  } while (listed && page.next && !room.is_full() && call.host().now() < until);
  call.note_if_behind(page.missing);
  return after(listed, page);
}

DeadLettersSwept report_of_sweep(const SweepState& state, bool retries) {
  DeadLettersSwept report{
      fmt::format("Dead letters {}: {}.", retries ? "given back" : "discarded", state.removed),
      state.removed};
  for (const auto& [count, why] :
       {std::pair(state.no_session, "their session is gone"),
        std::pair(state.no_room, "their session's queue is full"),
        std::pair(state.too_large, "they are larger than their queue's room"),
        std::pair(state.not_authorized, "the rules deny them"),
        std::pair(state.invalid, "their topic or size is not valid")}) {
    report.failed += count;
    report.message += count > 0 ? fmt::format(" Kept because {}: {}.", why, count) : "";
  }
  if (state.at < state.end) {
    report.message += fmt::format(" Still to look at: {}.", state.end - state.at);
    report.next = cursor_for(state);
  }
  return report;
}

template <bool Retries>
Outcome<DeadLettersSwept> take_letters_out(const Call& call) {
  auto state = call.cursor_as<SweepState>();
  if (!state) {
    return fail(state.error());
  }
  const SweepOrder order{Retries, letter_choice_of(call),
                         call.has("count") ? call.long_number("count") : UINT64_MAX};
  auto swept = sweep_letters(call, order, *state);
  DeadLettersSwept report = report_of_sweep(*state, Retries);
  if (!swept && report.removed > 0) {
    swept.error().detail += ' ' + report.message;
  }
  return after(swept, report);
}

}  // namespace

std::vector<Route> letter_routes() {
  constexpr Parameter kSession{.name = "session",
                               .help = "Only letters of this client id, such as $connector/NAME",
                               .min = 1};
  constexpr Parameter kReason{.name = "reason",
                              .type = Parameter::Type::kChoice,
                              .help = "Only letters with this reason",
                              .choices =
                                  "queue_full expired cleared session_ended too_large rejected "
                                  "invalid_topic invalid_size skipped"};
  constexpr Parameter kCount{.name = "count",
                             .type = Parameter::Type::kNumber,
                             .help = "Only the first so many; else all",
                             .min = 1};
  return {
      {.method = "GET",
       .path = "dead-letters",
       .command = "dead list",
       .summary = "List the dead letters, which stay where they are",
       .parameters = {kSession, kReason, kPayloadBytesParameter, kLimitParameter, kCursorParameter},
       .columns = "time reason session message.topic error message.encoding message.payload",
       .handler = &kHandler<list_letters>,
       .is_continued = true},
      {.method = "POST",
       .path = "dead-letters/retry",
       .role = Role::kSteer,
       .command = "dead retry",
       .summary = "Give dead letters back to the sessions that have lost them",
       .parameters = {kSession, kReason, kCount, kCursorParameter},
       .handler = &kHandler<take_letters_out<true>>,
       .is_continued = true},
      {.method = "DELETE",
       .path = "dead-letters",
       .role = Role::kSteer,
       .command = "dead clear",
       .summary = "Discard dead letters for good",
       .parameters = {kSession, kReason, kCount, kCursorParameter},
       .handler = &kHandler<take_letters_out<false>>,
       .is_continued = true},
  };
}

}  // namespace godwit::admin
