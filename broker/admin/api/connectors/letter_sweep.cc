#include "broker/admin/api/connectors/letter_sweep.h"

#include <algorithm>

#include "broker/admin/agent/scans.h"
#include "broker/admin/api/connectors/letter_queue.h"
#include "broker/admin/api/connectors/requeues.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/shard/delivery/session_delivery.h"

namespace godwit::admin {
namespace {

// A request begins no further slice after this time.
constexpr Duration kSweepTime = std::chrono::seconds(1);

class LetterSweep {
 public:
  LetterSweep(const Call& call, const SweepOrder& order, SweepState& state)
      : call_(call), order_(order), state_(state), until_(call.host().now() + kChangeTime) {}

  Outcome<void> step() {
    auto slice = queue_.read(state_.has_found ? 0 : state_.at);
    if (!slice) {
      return fail(slice.error());
    }
    const std::uint64_t head = slice->end - slice->waiting;
    if (state_.end != 0 && head != state_.head) {
      return problem(kRefused,
                     "Another request has moved or removed dead letters meanwhile. List what is "
                     "left, and begin again without a cursor.");
    }
    state_.head = head;
    state_.end = state_.end == 0 ? slice->end : std::min(state_.end, slice->end);
    std::erase_if(slice->letters,
                  [&](const auto& one) { return one.sequence.value() >= state_.end; });
    if (slice->letters.empty() || (state_.removed >= order_.count && !state_.has_copied)) {
      state_.at = state_.end;
      return {};
    }
    std::vector<Item> items = choose(*slice);
    state_.at = slice->letters.back().sequence.value() + 1;
    if (!state_.has_found) {
      state_.has_found = std::ranges::any_of(items, &Item::leaves);
      if (state_.has_found) {  // The work begins at the head.
        state_.at = std::min(head, state_.end - 1);
      }
      return {};
    }
    Outcome<void> done = order_.retries ? give_back(items) : Outcome<void>();
    done = done ? copy_to_tail(items) : done;
    done = done ? queue_.remove(*slice, until_) : done;
    if (done) {
      state_.removed += static_cast<std::uint64_t>(std::ranges::count_if(items, &Item::leaves));
      state_.head = state_.at;
    } else if (!order_.retries) {
      return problem(
          kUnconfirmed,
          "The last step is not confirmed. It may still discard its chosen letters, and others may "
          "be there twice. List what is left first: a repeated count discards further letters.");
    }
    return done;
  }

 private:
  struct Item {
    DeadLetter letter;
    bool leaves = false;
    const Requeues::Chain* chain = nullptr;  // These two are used within `give_back`.
    std::size_t place = 0;
  };

  // Cuts the slice behind the letter that completes the count.
  std::vector<Item> choose(LetterQueue::Slice& slice) const {
    std::vector<Item> items;
    std::uint64_t left = order_.count - std::min(order_.count, state_.removed);
    for (const shard::QueuedRecord& one : slice.letters) {
      Item& item = items.emplace_back(Item{DeadLetter::read(one.record)});
      item.leaves = left > 0 && order_.choice.has(item.letter);
      if (item.leaves && --left == 0) {
        break;
      }
    }
    slice.letters.resize(items.size());
    return items;
  }

  // Returns the counter of the reason for which the letter stays, or null.
  std::uint64_t* obstacle_to(const DeadLetter& letter, const Addressee& to) const {
    if (!letter.can_be_retried()) {
      return &state_.invalid;
    }
    if (to.session == 0) {
      return &state_.no_session;
    }
    // The rules may have changed, or the client id may be another user's by now.
    const access::Principal principal{TenantId(), to.user, grant_from_text(to.grant)};
    if (!access_->policy->authorize({principal, letter.session, to.is_connector()},
                                    access::Action::kSubscribe,
                                    mqtt::TopicName::from_checked(letter.topic))) {
      return &state_.not_authorized;
    }
    return nullptr;
  }

  Outcome<void> offer(Item& item, Requeues& requeues) {
    const auto chain = requeues.chain_for(item.letter.session);
    if (!chain) {
      return fail(chain.error());
    }
    if (std::uint64_t* counter = obstacle_to(item.letter, (*chain)->to)) {
      ++*counter;
      item.leaves = false;
      return {};
    }
    const auto payload = queue_.payload_of(item.letter);
    if (!payload) {
      return fail(payload.error());
    }
    std::string record = item.letter.as_original(*payload);
    // It may never fit, and in the chain it would hold up all letters behind it.
    if (shard::cost_of(as_bytes(record), {}) > (*chain)->to.bytes_free) {
      ++state_.too_large;
      item.leaves = false;
      return {};
    }
    item.chain = *chain;
    item.place = (*chain)->records.size();
    (*chain)->records.push_back(std::move(record));
    return {};
  }

  Outcome<void> give_back(std::vector<Item>& items) {
    Requeues requeues(call_, shards_);
    Outcome<void> done;
    for (Item& item : items) {
      done = done && item.leaves ? offer(item, requeues) : done;
    }
    done = done ? requeues.run(until_) : done;
    for (Item& item : items) {
      if (done && item.leaves && item.place >= item.chain->taken) {
        ++state_.no_room;
        item.leaves = false;
      }
    }
    return done;
  }

  Outcome<void> copy_to_tail(const std::vector<Item>& items) {
    Requeues requeues(call_, shards_);
    const auto chain = requeues.chain_for(mqtt::kDeadLetterSession);
    if (!chain) {
      return letters_unconfirmed();
    }
    for (const Item& item : items) {
      if (item.leaves) {
        continue;
      }
      const auto payload = queue_.payload_of(item.letter);
      if (!payload) {
        return letters_unconfirmed();
      }
      (*chain)->records.push_back(item.letter.as_letter(*payload));
      state_.has_copied = true;
    }
    const bool is_copied = requeues.run(until_) && (*chain)->taken == (*chain)->records.size();
    return is_copied ? Outcome<void>() : letters_unconfirmed();
  }

  const Call& call_;
  const SweepOrder& order_;
  SweepState& state_;
  const Instant until_;
  const std::shared_ptr<const AccessState> access_ = call_.host().access();
  const LetterQueue queue_{call_};
  ShardReader shards_{call_};
};

}  // namespace

Outcome<void> sweep_letters(const Call& call, const SweepOrder& order, SweepState& state) {
  const std::unique_lock lock(call.letters_mutex(), std::try_to_lock);
  if (!lock.owns_lock()) {
    return problem(kUnavailable, "Another request retries or clears dead letters. Try again.");
  }
  Outcome<void> done = LetterQueue(call).require_leader();
  LetterSweep sweep(call, order, state);
  const Instant until = call.host().now() + kSweepTime;
  do {
    done = done ? sweep.step() : done;
  } while (done && state.at < state.end && call.host().now() < until);
  return done;
}

}  // namespace godwit::admin
