#include "broker/gateway/relay/child/host.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"

namespace godwit::child {

using relay::Frame;
using relay::Kind;
using relay::PeerId;

namespace {

constexpr std::size_t kOutputBytesKept = std::size_t{1} << 20U;

// The rows are in the order of amqp::Count.
constexpr std::array kCountNames = {
    MetricName{MetricKind::kGauge, "godwit_amqp_links", "Attached AMQP links."},
    MetricName{MetricKind::kCounter, "godwit_amqp_messages_received_total",
               "Messages from AMQP clients."},
    MetricName{MetricKind::kCounter, "godwit_amqp_messages_sent_total",
               "Messages to AMQP clients."},
    MetricName{MetricKind::kCounter, "godwit_amqp_messages_released_total",
               "Messages that AMQP receivers gave back."},
    MetricName{MetricKind::kCounter, "godwit_amqp_messages_rejected_total",
               "Messages that AMQP receivers rejected."},
    MetricName{MetricKind::kCounter, "godwit_amqp_messages_expired_total",
               "Messages that expired while they waited for an AMQP receiver."},
};
static_assert(kCountNames.size() == amqp::kCounts);

}  // namespace

std::vector<MetricName> metric_names() {
  std::vector<MetricName> names(kCountNames.begin(), kCountNames.end());
  for (const amqp::ReasonRow& reason : amqp::kReasons) {
    names.push_back({MetricKind::kCounter, "godwit_amqp_refusals_total",
                     "AMQP connections, links and messages that got an error.", "reason",
                     reason.label});
  }
  return names;
}

ByteView Host::turn(ByteView input, Instant now) {
  shared_.now = now;
  shared_.output.clear();
  if (shared_.output.capacity() > kOutputBytesKept) {
    shared_.output.shrink_to_fit();
  }
  const auto read = reader_.read(input, [this](const Frame& frame) {
    take(frame);
    return Result<void, relay::Violation>();
  });
  CHECK(read.has_value());
  while (next_deadline() <= now) {
    const PeerId id = timers_.extract(timers_.begin()).value().second;
    Entry& entry = guests_.at(id);
    entry.armed = kNever;
    wake(id, entry);
  }
  for (const PeerId id : due_) {
    if (const auto found = guests_.find(id); found != guests_.end()) {
      advance(id, found->second);
    }
  }
  due_.clear();
  while (memory_bytes_ > budget_bytes_) {
    evict_largest();
  }
  report_counts();
  return shared_.output;
}

void Host::take(const Frame& frame) {
  if (frame.kind == Kind::kAlive) {
    encode(frame, shared_.output);
  } else if (frame.kind == Kind::kRules) {
    ++shared_.rules_version;
  } else if (frame.kind == Kind::kStop) {
    for (auto& [id, entry] : guests_) {
      wake(id, entry).take(frame);
    }
  } else if (frame.kind == Kind::kPeer) {
    amqp::Origin origin{fmt::format("{:016x}", random_.next_u64()),
                        std::string(as_text(frame.body))};
    const auto made = guests_.try_emplace(frame.peer, shared_, frame.peer, std::move(origin));
    wake(frame.peer, made.first->second);
  } else if (frame.kind == Kind::kForget) {
    remove(frame.peer);
  } else if (const auto found = guests_.find(frame.peer); found != guests_.end()) {
    wake(frame.peer, found->second).take(frame);
  }
}

Guest& Host::wake(PeerId id, Entry& entry) {
  if (!std::exchange(entry.is_due, true)) {
    due_.push_back(id);
  }
  return entry.guest;
}

void Host::advance(PeerId id, Entry& entry) {
  entry.is_due = false;
  entry.guest.advance();
  memory_bytes_ -= std::exchange(entry.memory_bytes, entry.guest.memory_bytes());
  memory_bytes_ += entry.memory_bytes;
  if (entry.guest.is_finished()) {
    encode(Frame{Kind::kForget, id}, shared_.output);
    remove(id);
  } else if (const Instant deadline = entry.guest.next_deadline(); deadline < entry.armed) {
    timers_.erase({std::exchange(entry.armed, deadline), id});
    timers_.emplace(deadline, id);
  }
}

void Host::evict_largest() {
  auto& [id, entry] = *std::ranges::max_element(
      guests_, {}, [](const auto& one) { return one.second.memory_bytes; });
  entry.guest.evict();
  encode(Frame{Kind::kForget, id}, shared_.output);
  remove(id);
}

void Host::remove(PeerId id) {
  if (const auto removed = guests_.extract(id)) {
    timers_.erase({removed.mapped().armed, id});
    memory_bytes_ -= removed.mapped().memory_bytes;
  }
}

void Host::report_counts() {
  std::uint32_t row = 0;
  const auto report = [&](std::int64_t& count) {
    if (count != 0) {
      encode(Frame{Kind::kCount, {}, relay::ChannelId{row}, static_cast<std::uint32_t>(count)},
             shared_.output);
    }
    count = 0;
    ++row;
  };
  std::ranges::for_each(shared_.counters.counts, report);
  std::ranges::for_each(shared_.counters.refusals, report);
}

}  // namespace godwit::child
