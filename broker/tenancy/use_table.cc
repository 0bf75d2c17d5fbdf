#include "broker/tenancy/use_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/encoding/whole_number.h"
#include "broker/tenancy/definition.h"

namespace godwit::tenancy {
namespace {

std::string_view take_until(std::string_view& text, char end) {
  const std::string_view first = text.substr(0, text.find(end));
  text.remove_prefix(std::min(text.size(), first.size() + 1));
  return first;
}

}  // namespace

std::uint32_t share_of(std::uint32_t rate, std::vector<std::uint32_t> other_demands) {
  std::ranges::sort(other_demands);
  auto takers = static_cast<std::uint32_t>(other_demands.size() + 1);
  for (const std::uint32_t demand : other_demands) {
    if (demand > rate / takers) {
      break;
    }
    rate -= demand;
    --takers;
  }
  return std::max(1U, rate / takers);
}

void UseTable::set(NodeId node, std::string_view tenant, const Use& use) {
  Key key(tenant, node);
  auto entry = entries_.find(key);
  if (use == (entry == entries_.end() ? Use() : entry->second.use)) {
    return;
  }
  entry = entries_.try_emplace(entry, std::move(key));
  by_version_.erase(entry->second.version);
  ended_.erase(entry->second.version);
  entry->second = {use, ++version_};
  by_version_.emplace(version_, entry);
  if (use == Use()) {
    ended_.insert(version_);
  }
  changed_.insert(entry->first.first);
}

void UseTable::end_if(const std::function<bool(NodeId, const std::string&)>& is_over) {
  for (const auto& [key, entry] : entries_) {
    if (is_over(key.second, key.first)) {
      set(key.second, key.first, {});
    }
  }
}

void UseTable::tick() {
  at_ticks_.push_back(version_);
  if (at_ticks_.size() <= kEndedTicks) {
    return;
  }
  for (; !ended_.empty() && *ended_.begin() <= at_ticks_.front(); ended_.erase(ended_.begin())) {
    entries_.erase(by_version_.extract(*ended_.begin()).mapped());
  }
  at_ticks_.pop_front();
}

std::string UseTable::report(std::uint64_t since,
                             const std::function<bool(NodeId)>& is_wanted) const {
  std::string lines;
  for (auto one = by_version_.upper_bound(since); one != by_version_.end(); ++one) {
    const auto& [key, entry] = *one->second;
    if (const Use& use = entry.use; is_wanted(key.second)) {
      fmt::format_to(std::back_inserter(lines), "{} {} {} {} {} {};", key.first, key.second.value(),
                     use.connections, use.sessions, use.messages, use.bytes);
    }
  }
  return lines;
}

void UseTable::take(std::string_view report, NodeId self) {
  while (!report.empty()) {
    std::string_view line = take_until(report, ';');
    const std::string_view tenant = take_until(line, ' ');
    const auto node = whole_number(take_until(line, ' '));
    bool is_whole = is_tenant_name(tenant) && node;
    Use use;
    for (std::uint32_t* field : {&use.connections, &use.sessions, &use.messages, &use.bytes}) {
      const auto number = whole_number<std::uint32_t>(take_until(line, ' '));
      is_whole = is_whole && number;
      *field = number.value_or(0);
    }
    if (!is_whole) {
      return;
    }
    if (NodeId(*node) != self) {
      set(NodeId(*node), tenant, use);
    }
  }
}

std::vector<Use> UseTable::of_others(const std::string& tenant, NodeId self) const {
  std::vector<Use> uses;
  for (auto one = entries_.lower_bound({tenant, NodeId()});
       one != entries_.end() && one->first.first == tenant; ++one) {
    if (one->first.second != self) {
      uses.push_back(one->second.use);
    }
  }
  return uses;
}

}  // namespace godwit::tenancy
