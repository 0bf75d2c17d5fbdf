#include "broker/front/shards/beat.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"

namespace godwit::front {
namespace {

// A client that publishes within so many beats after it has got something may be in a dialogue.
constexpr int kQuietBeats = 4;
constexpr Duration kBeatCountInterval = std::chrono::milliseconds(500);

// These items speak of all that the front has routed so far.
bool has_barrier(const records::ShardMail& mail) {
  const auto ends_drain = [](const records::RoutesTold& one) {
    return one.of == records::Destination(NodeId());
  };
  return !mail.given_up.empty() || !mail.retained_barriers.empty() ||
         std::ranges::any_of(mail.routes_heard, ends_drain);
}

std::set<ShardId> shards_in_a_hurry(const records::ShardMail& mail) {
  std::set<ShardId> shards;
  for (const records::Publish& one : mail.publishes) {
    if (one.beat == 0 && !planted(Mutant::kOvertakesHeld)) {
      shards.insert(one.shard);
    }
  }
  for (const records::Request& one : mail.requests) {
    if (!std::holds_alternative<records::Acks>(one.command)) {
      shards.insert(one.shard);
    }
  }
  return shards;
}

}  // namespace

Beat::Beat(const FrontSettings& settings, MetricSheet& metrics)
    : settings_(settings.shards.is_in_memory ? BeatSettings() : settings.beat),
      fronts_(settings.thread_count),
      held_total_(metrics.add({MetricKind::kCounter, "godwit_beat_publishes_total",
                               "Publishes that were held for the next beat."})) {}

std::uint64_t Beat::admit(Connection& connection, Instant now) {
  PendingAckLine* line = connection.pending_acks.get();
  if (settings_.mode == BeatMode::kOff || line == nullptr || connection.is_local ||
      connection.is_connector) {
    return 0;
  }
  // A client that goes on while its last publish is held does not wait for answers.
  const bool joins = line->is_on_beat && line->first != 0 && now < due_ &&
                     line->last_publish >= due_ - settings_.length;
  const Instant quiet_since = now - kQuietBeats * settings_.length;
  const bool is_hasty = std::exchange(line->last_publish, now) > quiet_since && !joins;
  // One that was hasty the last time may be beginning its next series.
  const bool is_seldom =
      !std::exchange(line->was_hasty, is_hasty) && !is_hasty && line->last_output <= quiet_since;
  line->is_on_beat = joins || (is_seldom && is_worthwhile(now));
  return line->is_on_beat ? hold(now) : 0;
}

std::uint64_t Beat::admit_unawaited(Instant now) {
  return settings_.mode != BeatMode::kOff && is_worthwhile(now) ? hold(now) : 0;
}

std::uint64_t Beat::hold(Instant now) {
  if (!std::exchange(has_admitted_, true) && held_.empty()) {
    due_ = now + settings_.length - (now.time_since_epoch() + settings_.offset) % settings_.length;
  }
  held_total_.increment();
  return static_cast<std::uint64_t>((due_.time_since_epoch() + settings_.offset) /
                                    settings_.length);
}

// The beat begins at three publishes in two beats on this node, and ends below two.
bool Beat::is_worthwhile(Instant now) {
  ++counted_;
  if (now >= counts_since_ + kBeatCountInterval) {
    const Duration elapsed = now - std::exchange(counts_since_, now);
    is_busy_ =
        2 * settings_.length * fronts_ * std::exchange(counted_, 0) / (is_busy_ ? 2 : 3) >= elapsed;
  }
  return is_busy_ || settings_.mode == BeatMode::kFixed;
}

void Beat::exchange(records::ShardMail& mail, bool is_awaited, Instant now) {
  has_admitted_ = false;
  const std::set<ShardId> hurried = shards_in_a_hurry(mail);
  const bool has_others = std::ranges::count(mail.publishes, 0U, &records::Publish::beat) > 0;
  for (records::Publish& one : mail.publishes) {
    held_bytes_ += one.record.size();
    held_.push_back(std::move(one));
  }
  mail.publishes.clear();
  if (now >= due_ || is_awaited || has_barrier(mail) || held_.size() >= kHeldMax ||
      held_bytes_ >= kHeldBytesMax) {
    mail.publishes.swap(held_);
    held_bytes_ = 0;
  } else if (has_others || !hurried.empty()) {
    const auto leaving = std::stable_partition(held_.begin(), held_.end(), [&](const auto& one) {
      return one.beat != 0 && !hurried.contains(one.shard);
    });
    std::move(leaving, held_.end(), std::back_inserter(mail.publishes));
    held_.erase(leaving, held_.end());
    for (const records::Publish& one : mail.publishes) {
      held_bytes_ -= one.record.size();
    }
  }
  for (records::Publish& one : mail.publishes) {
    if (now < due_ && std::exchange(one.beat, 0) != 0) {
      rare_branch<"a held publish leaves before its beat">();
    }
  }
}

}  // namespace godwit::front
