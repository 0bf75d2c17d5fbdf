#include "broker/admin/agent/trace_logs.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "base/telemetry/per_second.h"
#include "broker/admin/agent/scans.h"
#include "broker/front/connections/steering/steering.h"

namespace godwit::admin {
namespace {

std::string within_bounds(const std::string& name) {
  constexpr std::size_t kBytesMax = 1'024;
  return name.size() <= kBytesMax ? name : name.substr(0, kBytesMax) + "...";
}

}  // namespace

class TraceLogs::Log final : public session::TraceSink {
 public:
  Log(const Host& host, std::uint32_t per_second) : host_(host), rate_(per_second) {}

  bool admit() override {
    const Instant now = host_.now();
    const std::lock_guard lock(mutex_);
    const bool has_room = rate_.admit(now);
    left_out_ += has_room ? 0 : 1;
    return has_room;
  }

  void add(session::TraceEvent event) override {
    TraceRecord record{{.time_ms = host_.milliseconds_since_1970(),
                        .client_id = within_bounds(event.client_id),
                        .address = std::move(event.address),
                        .kind = std::move(event.kind),
                        .text = std::move(event.text)},
                       std::move(event.message)};
    if (record.message) {
      std::string topic = within_bounds(record.message->topic);
      record.message->topic.swap(topic);  // An assignment might keep the long buffer.
    }
    const std::lock_guard lock(mutex_);
    events_.push_back(std::move(record));
    if (events_.size() > kEventsMax) {
      events_.pop_front();
      left_out_ += first_++ >= read_ ? 1 : 0;
    }
  }

  [[nodiscard]] TraceReply read(std::uint64_t from, bool is_running) {
    constexpr std::size_t kEventsOfReplyMax = 1'000;
    const std::lock_guard lock(mutex_);
    const std::uint64_t end = first_ + events_.size();
    TraceReply reply{
        .is_known = true, .next = std::clamp(from, first_, end), .left_out = left_out_};
    for (PageRoom room(kEventsOfReplyMax); reply.next < end && !room.is_full(); ++reply.next) {
      const auto& [event, message] = reply.records.emplace_back(events_[reply.next - first_]);
      room.take(event.client_id.size() + event.text.size() +
                (message ? message->topic.size() + message->payload.size() : 0));
    }
    read_ = std::max(read_, reply.next);
    reply.has_ended = !is_running && reply.next == end;
    return reply;
  }

 private:
  const Host& host_;
  std::mutex mutex_;  // Guards the following fields.
  std::deque<TraceRecord> events_;
  std::uint64_t first_ = 0;  // This is the number of the first kept event.
  std::uint64_t read_ = 0;   // Somebody has read the events below this number.
  PerSecond rate_;
  std::uint64_t left_out_ = 0;
};

Outcome<void> TraceLogs::start(const TraceStart& order, bool with_shards) {
  const std::lock_guard lock(mutex_);
  const bool is_watch = order.payload_bytes.has_value();
  const std::size_t running_max = is_watch ? kWatchesMax : kRunningMax;
  const auto running = std::ranges::count_if(all_, [&](const auto& one) {
    return one.second.is_running && one.second.renewal.has_value() == is_watch;
  });
  if (static_cast<std::size_t>(running) >= running_max) {
    return problem(kRefused, std::to_string(running_max) + (is_watch ? " watches" : " traces") +
                                 " run already. Stop one first.");
  }
  if (all_.size() >= kKeptMax) {
    all_.erase(std::ranges::min_element(all_, {}, [](const auto& one) {
      return std::pair(one.second.is_running, one.second.ends);
    }));
  }
  const auto log = std::make_shared<Log>(host_, order.per_second);
  const Duration time = std::chrono::seconds(order.seconds);
  all_.insert_or_assign(order.id, Kept{.trace = {order.client_id, order.filter, order.host, log,
                                                 order.payload_bytes.value_or(0)},
                                       .log = log,
                                       .with_shards = with_shards,
                                       .renewal = is_watch ? std::optional(time) : std::nullopt,
                                       .ends = host_.now() + time});
  announce();
  return {};
}

TraceReply TraceLogs::read(const std::string& id, std::uint64_t from, bool ends_it) {
  const std::lock_guard lock(mutex_);
  const auto found = all_.find(id);
  if (found == all_.end()) {
    return {};
  }
  Kept& kept = found->second;
  if (ends_it && std::exchange(kept.is_running, false)) {
    kept.ends = host_.now();
    announce();
  } else if (kept.is_running && kept.renewal) {
    kept.ends = host_.now() + *kept.renewal;
  }
  return kept.log->read(from, kept.is_running);
}

void TraceLogs::look() {
  const std::lock_guard lock(mutex_);
  const Instant now = host_.now();
  bool has_changed = !all_.empty() && is_spread_ != host_.is_spread();
  for (auto& [id, kept] : all_) {
    has_changed = (now >= kept.ends && std::exchange(kept.is_running, false)) || has_changed;
  }
  std::erase_if(all_, [&](const auto& one) {
    return now >= one.second.ends + (one.second.renewal ? Duration() : kKeptTime);
  });
  if (has_changed) {
    announce();
  }
}

void TraceLogs::announce() {
  const auto running = [&](const auto& is_wanted) {
    std::vector<session::Trace> some;
    for (const auto& [id, kept] : all_) {
      if (kept.is_running && is_wanted(kept)) {
        some.push_back(kept.trace);
      }
    }
    return some.empty() ? nullptr : std::make_shared<const session::Traces>(std::move(some));
  };
  is_spread_ = host_.is_spread();
  host_.trace_shards(
      running([&](const Kept& kept) { return is_spread_ ? !kept.renewal : kept.with_shards; }));
  const auto traces = running([](const Kept& kept) { return !kept.renewal; });
  const auto watches = running([](const Kept& kept) { return kept.renewal.has_value(); });
  host_.trace_links(traces);
  for (std::uint16_t thread = 0; thread < host_.shape().front_count; ++thread) {
    host_.on_front(ThreadIndex(thread), [traces, watches](front::Front& front, front::Turn& turn) {
      front.steering(turn).set_traces(traces, watches);
    });
  }
}

}  // namespace godwit::admin
