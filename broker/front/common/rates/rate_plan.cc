#include "broker/front/common/rates/rate_plan.h"

#include <algorithm>
#include <initializer_list>
#include <span>

#include "base/check.h"

namespace godwit::front {
namespace {

std::uint64_t hash_of_texts(const HashKey& key, std::uint64_t hash,
                            std::initializer_list<std::string_view> texts) {
  for (const std::string_view text : texts) {
    hash = siphash({key.k0 ^ hash, key.k1}, as_bytes(text));
  }
  return hash;
}

// One site has all IPv6 addresses of a /64, so they count as one.
std::string site_of(std::string_view host) {
  const auto address = access::AddressRange::parse(host);
  if (!address) {
    return std::string(host);
  }
  return {address->bytes.begin(), address->bytes.begin() + (address->is_v6 ? 8 : 4)};
}

std::uint64_t fingerprint_of(const RateRule& rule) {
  const std::array numbers{static_cast<std::uint32_t>(rule.per), rule.messages.per_second,
                           rule.bytes.per_second, rule.connects.per_second};
  const Selector& its = rule.selector;
  return hash_of_texts({}, siphash({}, std::as_bytes(std::span(numbers))),
                       {its.user, its.client_id, its.role, its.listener, rule.address, its.tenant});
}

bool table_selects(const RatePlan::Table& table, const Candidate& who) {
  if (!table.rule.selector.matches(who)) {
    return false;
  }
  if (!table.range) {
    return true;
  }
  const auto address = access::AddressRange::parse(who.host);
  return address && address->is_v6 == table.range->is_v6 &&
         address->prefix(table.range->bits) == *table.range;
}

}  // namespace

std::uint64_t RatePlan::Table::account_of(const Candidate& who, bool is_of_gateway,
                                          const HashKey& key) const {
  const std::string_view user = who.principal.user_name.view();
  const std::string_view tenant = mqtt::tenant_of(who.client_id);
  switch (rule.per) {
    case RateScope::kClient:
      return is_of_gateway ? hash_of_texts(key, fingerprint, {user, tenant, site_of(who.host)})
                           : hash_of_texts(key, fingerprint, {user, who.client_id});
    case RateScope::kUser:
      return hash_of_texts(key, fingerprint, {user, tenant});
    case RateScope::kAddress:
      return hash_of_texts(key, fingerprint, {site_of(who.host)});
    case RateScope::kTenant:
      return hash_of_texts(key, fingerprint, {tenant});
    case RateScope::kAll:
      break;
  }
  return fingerprint;
}

std::uint64_t RatePlan::Table::source_of(std::string_view host, std::uint16_t listener,
                                         const HashKey& key) const {
  return hash_of_texts(key, fingerprint + listener, {site_of(host)});
}

std::shared_ptr<const RatePlan> RatePlan::make(const std::vector<RateRule>& rules,
                                               const FlappingRule& flapping) {
  if (rules.empty() && flapping.connects_max == 0) {
    return nullptr;
  }
  auto plan = std::make_shared<RatePlan>();
  plan->flapping_ = flapping;
  for (const RateRule& rule : rules) {
    const auto range = access::AddressRange::parse(rule.address);
    CHECK(range || rule.address.empty());
    plan->tables_.push_back({rule, plan->tables_.size() + 1, range, fingerprint_of(rule)});
  }
  return plan;
}

const RatePlan::Table* RatePlan::for_client(const Candidate& who) const {
  const auto first = std::ranges::find_if(tables_, [&](const Table& table) {
    return (table.rule.limits_clients() || !table.rule.connects.is_set()) &&
           table_selects(table, who);
  });
  return first == tables_.end() ? nullptr : &*first;
}

const RatePlan::Table* RatePlan::for_connect(std::string_view listener,
                                             std::string_view host) const {
  const access::Principal nobody;
  const auto first = std::ranges::find_if(tables_, [&](const Table& table) {
    return table.rule.connects.is_set() && table_selects(table, {nobody, {}, listener, host});
  });
  return first == tables_.end() ? nullptr : &*first;
}

}  // namespace godwit::front
