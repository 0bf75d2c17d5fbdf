#include "broker/config/checks/check_rates.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/config/listener_kind.h"

namespace godwit::config {
namespace {

struct LimitTableChecker {
  const std::vector<std::string>& listeners;
  const Origins& origins;
  Problems& problems;
  std::size_t instance;

  void report(std::string_view option, std::string_view text) const {
    problems.push_back(Error{fmt::format("{}: {}", origins.place(option, instance), text)});
  }

  void check_listener(std::string_view option, const std::string& name) const {
    if (!name.empty() && std::ranges::find(listeners, name) == listeners.end()) {
      report(option, fmt::format("names no listener; there are {}", fmt::join(listeners, ", ")));
    }
  }

  void check(const front::QueueRule& rule) const {
    constexpr std::size_t kBytesMin = 1'024;
    if (!rule.selector.needs_login() && rule.selector.listener.empty()) {
      report("queue.user", "is missing; name a user, a client_id, a role, a tenant or a listener");
    }
    check_listener("queue.listener", rule.selector.listener);
    if (rule.limits.bytes_max != 0 && rule.limits.bytes_max < kBytesMin) {
      report("queue.bytes_max", "must be at least 1 KiB; write a unit, as in \"64 MiB\"");
    }
  }

  void check(const front::GroupRule& rule) const {
    const std::string_view text = rule.subscription;
    if (!text.starts_with("$share/") ||
        (!text.ends_with('*') && mqtt::TopicFilter::check(text, {}))) {
      report("group.subscription",
             "must be a shared subscription, such as $share/workers/jobs/#; "
             "$queue/TOPIC is $share/$queue/TOPIC");
    }
  }

  void check(const front::RateRule& rule) const {
    check_listener("rate.listener", rule.selector.listener);
    const auto range = access::AddressRange::parse(rule.address);
    if (!rule.address.empty() && (!range || range->prefix(range->bits) != *range)) {
      report("rate.address",
             "must be an IP address, or a range such as 10.0.0.0/8 with no bits behind its prefix");
    }
    for (const auto& [name, rate] : {std::pair("messages", rule.messages),
                                     {"bytes", rule.bytes},
                                     {"connects", rule.connects}}) {
      if (rate.burst != 0 && !rate.is_set()) {
        report(fmt::format("rate.{}_burst", name), fmt::format("needs {}_per_second", name));
      }
    }
    if (rule.connects.is_set() && rule.selector.needs_login()) {
      report("rate.connects_per_second",
             "applies before the login, so its table may select only by listener and address");
    }
    if (rule.connections_max != 0 && rule.per == front::RateScope::kClient) {
      report("rate.connections_max",
             R"(a client has one connection anyway; set per = "user", "address" or "all")");
    }
  }
};

}  // namespace

void check_rates_and_queues(const Config& config, const Origins& origins, Problems& problems) {
  const std::vector<std::string> listeners = listener_names(config.listeners);
  for (std::size_t at = 0; at < config.queues.size(); ++at) {
    LimitTableChecker{listeners, origins, problems, at}.check(config.queues[at]);
  }
  for (std::size_t at = 0; at < config.groups.size(); ++at) {
    LimitTableChecker{listeners, origins, problems, at}.check(config.groups[at]);
  }
  bool is_hidden = false;
  for (std::size_t at = 0; at < config.rates.size(); ++at) {
    const front::RateRule& rule = config.rates[at];
    const LimitTableChecker checker{listeners, origins, problems, at};
    checker.check(rule);
    if (rule.connects.is_set() && !rule.limits_clients()) {
      continue;
    }
    if (is_hidden) {
      checker.report("rate.user", "an earlier table matches every client; put this one before it");
    }
    is_hidden = is_hidden || (!rule.selector.needs_login() && rule.selector.listener.empty() &&
                              rule.address.empty());
  }
}

}  // namespace godwit::config
