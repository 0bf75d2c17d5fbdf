#include "broker/front/retained/stub_reads.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::front {
namespace {

constexpr std::uint64_t kAsksASlice = 1'024;
// No further slice is asked for while so much is on its way. An ask counts with kAskBytes.
constexpr std::size_t kAskedBytesMax = std::size_t{2} << 20U;
constexpr std::size_t kAskBytes = 256;
// A slice waits so long, and a second more for every kBytesASecond.
constexpr Duration kSlicePatience = std::chrono::seconds(2);
constexpr std::size_t kBytesASecond = std::size_t{1} << 20U;
// A replica with another payload is ahead of this front or behind it. That soon ends.
constexpr Duration kLookAgainAfter = std::chrono::milliseconds(20);
constexpr Duration kFailuresCount = std::chrono::seconds(10);

bool is_stub(const mqtt::MessageRef& message) { return message && message->payload().empty(); }

bool is_of(const records::MessageRecord& record, const mqtt::Message& stub,
           routing::PayloadPrint print) {
  return (record.version == stub.retained_version() || stub.retained_version() == 0) &&
         routing::PayloadPrint::of(record.payload) == print;
}

}  // namespace

std::uint64_t StubReads::begin(Slice slice, Instant now) {
  CHECK(slice.messages.size() <= kAsksASlice);
  Read& read = reads_.emplace(++last_, Read{std::move(slice)}).first->second;
  for (std::size_t at = 0; at < read.slice.messages.size(); ++at) {
    if (const mqtt::MessageRef& message = read.slice.messages[at]; is_stub(message)) {
      const routing::PayloadPrint print =
          store_.find(read.slice.query.tenant, message->topic()).print;
      read.stubs.emplace_hint(read.stubs.end(), at, Stub{print});
      read.bytes += kAskBytes + print.size;
    }
  }
  set_deadline(last_, read, now + kSlicePatience);
  ask_for_waiting(now);
  return last_;
}

void StubReads::set_deadline(std::uint64_t number, Read& read, Instant deadline) {
  deadlines_.erase({std::exchange(read.deadline, deadline), number});
  deadlines_.emplace(deadline, number);
}

void StubReads::ask_for_waiting(Instant now) {
  for (auto next = reads_.upper_bound(last_asked_);
       next != reads_.end() && asked_bytes_ < kAskedBytesMax; ++next) {
    auto& [number, read] = *next;
    last_asked_ = number;
    asked_bytes_ += read.bytes;
    read.asked = now;
    read.unanswered = read.stubs.size();
    set_deadline(number, read,
                 now + kSlicePatience + std::chrono::seconds(read.bytes / kBytesASecond));
    const TenantId tenant = read.slice.query.tenant;
    for (const auto& [at, stub] : read.stubs) {
      const mqtt::Message& message = *read.slice.messages[at];
      const ShardId shard = link_.shard_of(tenant, message.topic().text());
      const auto failed = failures_.find(shard);
      const bool has_failed =
          failed != failures_.end() && now < failed->second.last + kFailuresCount;
      link_.mail().retained_asks.push_back(
          {self_, number * kAsksASlice + at, shard, tenant, std::string(message.topic().text()),
           message.retained_version(), has_failed ? failed->second.count : 0});
    }
  }
}

void StubReads::take(const records::RetainedFound& found, Instant now) {
  const auto its = reads_.find(found.number / kAsksASlice);
  if (its == reads_.end()) {
    return;
  }
  Read& read = its->second;
  const auto stub = read.stubs.find(found.number % kAsksASlice);
  if (stub == read.stubs.end() || stub->second.found) {
    return;
  }
  stub->second.found = found;
  if (resolve(read.slice.query.tenant, read.slice.messages[stub->first], stub->second, now)) {
    read.stubs.erase(stub);
  }
  if (--read.unanswered == 0) {
    set_deadline(its->first, read, read.stubs.empty() ? Instant::min() : now + kLookAgainAfter);
  }
}

// The topic may have a newer value by now. Taking that is like reading the slice later.
bool StubReads::resolve(TenantId tenant, mqtt::MessageRef& message, const Stub& stub, Instant now) {
  const auto [present, print] = store_.find(tenant, message->topic());
  const bool is_same = present && &*present == &*message;
  const bool has_none = !stub.found || stub.found->record.empty();
  const records::MessageRecord record =
      has_none ? records::MessageRecord() : read_record(stub.found->record);
  if (!is_stub(present)) {
    message = present;
  } else if (!has_none && is_of(record, *present, print)) {
    rare_branch<"a retained payload is read back">();
    message = routing::with_payload(*present, record.payload);
    store_.set(tenant, message, true);
  } else if (!has_none && is_of(record, *message, stub.print)) {
    message = routing::with_payload(*message, record.payload);
  } else if (is_same && stub.found && stub.found->is_as_far &&
             ((has_none && link_.is_clustered() && present->expiry_interval_seconds()) ||
              is_stuck(present, now))) {
    // A shard tells nobody of an expiry, and its time may be ahead of that of the stub.
    message = has_none ? mqtt::MessageRef() : mqtt::MessageRef::make(to_publish(record, {}), now);
    store_.set(tenant, has_none ? present : message, true);
  } else {
    return false;
  }
  return true;
}

// The front of a single node is ahead of its shard. If a write is refused, it would stay so.
bool StubReads::is_stuck(const mqtt::MessageRef& stub, Instant now) {
  constexpr Duration kStuck = std::chrono::seconds(10);
  constexpr std::size_t kStuckMax = 1'024;
  if (link_.is_clustered()) {
    return false;
  }
  if (stuck_.size() >= kStuckMax && !stuck_.contains(&*stub)) {
    std::erase_if(stuck_, [&](const auto& one) { return now >= one.second.second + 2 * kStuck; });
    return false;
  }
  return now >= stuck_.try_emplace(&*stub, stub, now).first->second.second + kStuck &&
         stuck_.erase(&*stub) > 0;
}

void StubReads::cut(Read& read, Instant now) {
  Slice& slice = read.slice;
  for (const auto& [at, stub] : read.stubs) {
    if (!resolve(slice.query.tenant, slice.messages[at], stub, now) &&
        planted(Mutant::kSkipsUnreadValues)) {
      slice.messages[at] = {};
    }
  }
  std::erase_if(slice.messages, [](const mqtt::MessageRef& one) { return !one; });
  const auto first = std::ranges::find_if(slice.messages, is_stub);
  if (first == slice.messages.end()) {
    return;
  }
  // Slices that were asked for together count as one attempt.
  Failures& failures = failures_[link_.shard_of(slice.query.tenant, (*first)->topic().text())];
  if (read.asked != kNever && read.asked >= failures.last) {
    failures = {read.asked < failures.last + kFailuresCount ? failures.count + 1 : 1, now};
  }
  slice.messages.erase(first, slice.messages.end());
  slice.after = slice.messages.empty() ? slice.query.after
                                       : std::string(slice.messages.back()->topic().text());
  slice.more = true;
}

std::map<std::uint64_t, StubReads::Slice> StubReads::take_ended(Instant now) {
  std::map<std::uint64_t, Slice> ended;
  while (now >= next_deadline()) {
    const std::uint64_t number = deadlines_.extract(deadlines_.begin()).value().second;
    Read read = std::move(reads_.extract(number).mapped());
    asked_bytes_ -= read.asked == kNever ? 0 : read.bytes;
    cut(read, now);
    ended.emplace(number, std::move(read.slice));
  }
  ask_for_waiting(now);
  return ended;
}

}  // namespace godwit::front
