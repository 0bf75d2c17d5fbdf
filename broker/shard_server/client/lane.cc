#include "broker/shard_server/client/lane.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/records/message_record.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

using records::LaneSequence;

namespace {

// An early PUBACK waits behind those of its connection. After a refusal it never goes out, and its
// message must not stay to arrive before the resend of the refused one (P-22).
void follow_refusals(Publish& publish, std::set<records::ConnectionNumber>& refused,
                     Answers& answers) {
  if (!publish.connection) {
    return;
  }
  if (!publish.is_acknowledged) {
    refused.insert(*publish.connection);
  } else if (refused.contains(*publish.connection)) {
    publish.is_acknowledged = false;
    answers.tell(publish.from, Refused{std::exchange(publish.token, {}), Refusal::kBusy});
  }
}

}  // namespace

void Lane::add(Publish publish, Instant now) {
  bytes_ += publish.record.size();
  last_off_beat_ = publish.beat == 0 ? end() : last_off_beat_;
  waiting_.push_back({std::move(publish), now});
}

std::size_t Lane::batch_messages_max() const {
  const std::size_t unsent = waiting_.size() - sent_;
  if (unsent <= kBatchMessagesUnchecked) {
    return unsent;
  }
  const std::size_t receivers = receivers_of_(waiting_[sent_].publish.record);
  return std::clamp<std::size_t>(kBatchCopiesMax / std::max<std::size_t>(1, receivers), 1, unsent);
}

std::optional<records::PublishBatch> Lane::next_batch(std::size_t bytes_max, Instant now) {
  if (!has_unsent()) {
    return std::nullopt;
  }
  records::PublishBatch batch{
      .lane = id_, .first = records::after(first_, sent_), .cutoffs_sum = cutoffs_.sum_of(node_)};
  const std::size_t end = sent_ + batch_messages_max();
  batch.messages.reserve(std::min(bytes_max, bytes_ / waiting_.size() * (end - sent_)));
  do {
    const Waiting& next = waiting_[sent_];
    const auto age = std::chrono::floor<std::chrono::seconds>(now - next.since);
    if (age.count() > 0) {
      batch.messages += records::aged(std::string(next.publish.record), age);
    } else {
      batch.messages += next.publish.record.view();
    }
    ++sent_;
  } while (sent_ < end &&
           batch.messages.size() + waiting_[sent_].publish.record.size() <= bytes_max);
  return batch;
}

void Lane::taken(LaneSequence last, Answers& answers) {
  while (!waiting_.empty() && first_ <= last) {
    const Publish& first = waiting_.front().publish;
    bytes_ -= first.record.size();
    answers.tell(first.from, Done{first.token, first_ <= last_extended_});
    waiting_.pop_front();
    first_ = records::after(first_);
    denials_ = 0;
    sent_ -= std::min<std::size_t>(sent_, 1);
    if (planted(Mutant::kLaneLosesUnsent) && has_unsent()) {
      answers.tell(waiting_.back().publish.from, Done{waiting_.back().publish.token});
      waiting_.pop_back();
    }
  }
}

void Lane::take_attach_reply(LaneSequence last, Answers& answers) {
  taken(planted(Mutant::kLaneTakesMore) ? records::after(last) : last, answers);
  if (!planted(Mutant::kLaneNotRewound)) {
    rewind();
  }
}

void Lane::give_up(Publish& publish, Answers& answers) {
  if (publish.is_acknowledged && !planted(Mutant::kGivesUpAcknowledged)) {
    rare_branch<"a lane keeps an acknowledged publish">();
    answers.tell(publish.from, Done{std::exchange(publish.token, {})});
    return;
  }
  rare_branch<"a lane gives a publish up">();
  answers.tell(publish.from, Refused{std::exchange(publish.token, {}), Refusal::kUnavailable});
  const SharedText nothing = records::shared_record({.qos = mqtt::Qos::kAtMostOnce});
  bytes_ -= publish.record.size() - nothing.size();
  publish.record = nothing;
}

bool Lane::give_up_if(const std::function<bool(const Publish&)>& is_it, Answers& answers) {
  std::set<records::ConnectionNumber> refused;
  bool has_any = false;
  for (Waiting& one : waiting_) {
    if (is_it(one.publish)) {
      follow_refusals(one.publish, refused, answers);
      give_up(one.publish, answers);
      has_any = true;
    }
  }
  return has_any;
}

void Lane::give_up(const IsGivenUp& is_given_up, Answers& answers) {
  const auto is_it = [&](const Publish& one) {
    BigEndianReader reader(as_bytes(one.record));
    return is_given_up(one.from, records::take_record(reader).value());
  };
  give_up_if(is_it, answers);
}

bool Lane::give_up_awaited(Answers& answers) {
  return give_up_if([](const Publish& one) { return one.token != Token(); }, answers);
}

void Lane::cut_off(const records::Cutoffs& cutoffs, Answers& answers) {
  node_ = cutoffs.front().node;
  if (std::ranges::count_if(cutoffs, [&](const auto& one) { return cutoffs_.raise(one); }) > 0) {
    give_up_if([&](const Publish& one) { return one.token != Token() && shuts_out(one, answers); },
               answers);
    rewind();
  }
}

bool Lane::shuts_out(const Publish& publish, Answers& answers) const {
  if (!cutoffs_.find(node_, publish.author.home).covers(publish.author)) {
    return false;
  }
  rare_branch<"a publish is cut off">();
  answers.tell(publish.from, records::CutOff{publish.author.connection});
  return true;
}

bool Lane::has_any(const std::function<bool(std::string_view record)>& is_it) const {
  return std::ranges::any_of(waiting_,
                             [&](const Waiting& one) { return is_it(one.publish.record); });
}

void Lane::add_refs(records::PayloadRefs& refs) const {
  for (const Waiting& one : waiting_) {
    if (const auto ref = records::ref_in(as_bytes(one.publish.record))) {
      refs.push_back(*ref);
    }
  }
}

bool Lane::rewind(LaneSequence expected, Answers& answers) {
  const std::uint64_t place = expected.value() - std::min(expected, first_).value();
  sent_ = std::min<std::size_t>(sent_, place);
  if (expected >= first_ || is_lost()) {
    return false;
  }
  ++denials_;
  if (is_lost()) {
    for (const Waiting& one : std::exchange(waiting_, {})) {
      answers.tell(one.publish.from, Refused{one.publish.token, Refusal::kUnavailable});
    }
    sent_ = 0;
    bytes_ = 0;
  }
  return is_lost();
}

}  // namespace godwit::shard_server
