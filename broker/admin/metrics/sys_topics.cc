#include "broker/admin/metrics/sys_topics.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <string_view>

namespace godwit::admin {
namespace {

// A SysSum is a topic whose value is the sum of one or two metrics.
struct SysSum {
  std::string_view topic;
  std::string_view metric;
  std::string_view second_metric = {};

  [[nodiscard]] std::int64_t read(const MetricSums& sums) const {
    return sums.read(metric) + sums.read(second_metric);
  }
};

// Mosquitto calls every packet a message, and a PUBLISH packet a publish.
constexpr SysSum kPacketsReceived{"messages/received", "godwit_publish_received_total",
                                  "godwit_other_packets_received_total"};
constexpr SysSum kPacketsSent{"messages/sent", "godwit_publish_sent_total",
                              "godwit_other_packets_sent_total"};
constexpr SysSum kBytesReceived{"bytes/received", "godwit_network_received_bytes_total"};
constexpr SysSum kBytesSent{"bytes/sent", "godwit_network_sent_bytes_total"};

constexpr std::array kSysCounts = {
    SysSum{"clients/total", "godwit_sessions"},
    SysSum{"clients/expired", "godwit_sessions_expired_total"},
    kPacketsReceived,
    kPacketsSent,
    SysSum{"messages/dropped", "godwit_messages_dropped_total"},
    SysSum{"messages/stored", "godwit_retained_messages", "godwit_queue_messages"},
    SysSum{"store/messages/count", "godwit_retained_messages", "godwit_queue_messages"},
    SysSum{"store/messages/bytes", "godwit_retained_bytes", "godwit_queue_bytes"},
    SysSum{"publish/messages/received", "godwit_publish_received_total"},
    SysSum{"publish/messages/sent", "godwit_publish_sent_total"},
    SysSum{"publish/messages/dropped", "godwit_messages_dropped_total"},
    kBytesReceived,
    kBytesSent,
    SysSum{"subscriptions/count", "godwit_subscriptions"},
    SysSum{"retained messages/count", "godwit_retained_messages"},
};

// These topics are below load/.
constexpr std::array kSysLoads = {
    kPacketsReceived,
    kPacketsSent,
    SysSum{"publish/received", "godwit_publish_received_total"},
    SysSum{"publish/sent", "godwit_publish_sent_total"},
    SysSum{"publish/dropped", "godwit_messages_dropped_total"},
    kBytesReceived,
    kBytesSent,
    SysSum{"sockets", "godwit_network_accepted_total"},
    SysSum{"connections", "godwit_connects_accepted_total", "godwit_connects_refused_total"},
};
constexpr std::array kLoadMinutes = {1, 5, 15};

SysMessage sys_count(std::string_view topic, std::int64_t count) {
  return {fmt::format("$SYS/broker/{}", topic), fmt::format("{}", count)};
}

}  // namespace

SysTopics::SysTopics(std::span<const MetricSheet* const> sheets, Instant started,
                     std::string_view version, std::string_view durability)
    : sums_(sheets),
      started_(started),
      version_(version),
      durability_(durability),
      loads_(kSysLoads.size()),
      loads_at_(started) {}

void SysTopics::sample() {
  clients_max_ = std::max(clients_max_, sums_.read("godwit_connections"));
}

void SysTopics::add_clients(std::vector<SysMessage>& all) {
  const std::int64_t connected = sums_.read("godwit_connections");
  clients_max_ = std::max(clients_max_, connected);
  const std::int64_t absent = sums_.read("godwit_shard_sessions_absent");
  all.push_back(sys_count("clients/connected", connected));
  all.push_back(sys_count("clients/active", connected));
  all.push_back(sys_count("clients/disconnected", absent));
  all.push_back(sys_count("clients/inactive", absent));
  all.push_back(sys_count("clients/maximum", clients_max_));
}

// The averages decay exponentially, like the load average of Unix.
void SysTopics::add_loads(Instant now, std::vector<SysMessage>& all) {
  const double minutes = std::chrono::duration<double, std::ratio<60>>(now - loads_at_).count();
  loads_at_ = std::max(loads_at_, now);
  for (std::size_t i = 0; i < kSysLoads.size(); ++i) {
    Load& load = loads_[i];
    if (minutes > 0) {
      const std::int64_t count = kSysLoads[i].read(sums_);
      const double rate = static_cast<double>(count - load.count) / minutes;
      load.count = count;
      for (std::size_t k = 0; k < kLoadMinutes.size(); ++k) {
        load.averages[k] = rate + std::exp(-minutes / kLoadMinutes[k]) * (load.averages[k] - rate);
      }
    }
    for (std::size_t k = 0; k < kLoadMinutes.size(); ++k) {
      all.push_back({fmt::format("$SYS/broker/load/{}/{}min", kSysLoads[i].topic, kLoadMinutes[k]),
                     fmt::format("{:.2f}", load.averages[k])});
    }
  }
}

std::vector<SysMessage> SysTopics::collect(Instant now) {
  const auto uptime = std::chrono::duration_cast<std::chrono::seconds>(now - started_);
  std::vector<SysMessage> all = {
      {"$SYS/broker/version", fmt::format("godwit {}", version_)},
      {"$SYS/broker/durability", std::string(durability_)},
      {"$SYS/broker/uptime", fmt::format("{} seconds", uptime.count())},
  };
  add_clients(all);
  for (const SysSum& sum : kSysCounts) {
    all.push_back(sys_count(sum.topic, sum.read(sums_)));
  }
  add_loads(now, all);

  std::vector<SysMessage> changed;
  const bool first = last_.empty();
  last_.resize(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!first && last_[i] == all[i].payload) {
      continue;
    }
    last_[i] = all[i].payload;
    changed.push_back(std::move(all[i]));
  }
  return changed;
}

}  // namespace godwit::admin
