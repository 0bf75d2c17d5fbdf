#include "broker/admin/agent/stored_access.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/encoding/hex.h"
#include "broker/access/authentication/users.h"
#include "broker/admin/agent/json_values.h"

namespace godwit::admin {

GODWIT_FIELDS(AccessRecord, name, text, ends);

namespace {

bool is_user_key(std::string_view key) { return key.substr(0, key.find('/')) == kUserRecord; }

// A start reads every record. Most have no escape and no end, and so need no JSON parser.
std::optional<AccessRecord> read_access_record(std::string_view value) {
  std::string_view rest = value;
  const auto take = [&](std::string_view before, std::string& text) {
    if (!rest.starts_with(before)) {
      return false;
    }
    rest.remove_prefix(before.size());
    text = rest.substr(0, rest.find('"'));
    rest.remove_prefix(text.size());
    return !text.contains('\\');
  };
  AccessRecord record;
  if (take(R"({"name":")", record.name) && take(R"(","text":")", record.text) &&
      rest == R"(","ends":null})") {
    return record;
  }
  return parse_as<AccessRecord>(value);
}

StoredAccess::Entry unpacked_entry(std::string_view packed) {
  return {read_access_record(packed.substr(kPackedInstantBytes)).value(), unpacked_instant(packed)};
}

// Returns nothing for another record, and for a kind of ban that only a later version knows.
std::optional<std::pair<access::BanKind, std::string>> ban_in(std::string_view key) {
  const std::string name = StoredAccess::name_in(key);
  const std::size_t colon = name.find(':');
  const auto* kind = std::ranges::find(access::kBanKindNames, name.substr(0, colon));
  if (!key.starts_with(kBanRecord) || kind == access::kBanKindNames.end()) {
    return std::nullopt;
  }
  return std::pair(static_cast<access::BanKind>(kind - access::kBanKindNames.begin()),
                   name.substr(colon + 1));
}

}  // namespace

std::string StoredAccess::key_of(std::string_view kind, std::string_view name) {
  return std::string(kind) + '/' + to_hex(as_bytes(name));
}

std::string StoredAccess::value_of(const AccessRecord& record) { return text_of(json_of(record)); }

std::string StoredAccess::name_in(std::string_view key) {
  std::string name;
  for (key.remove_prefix(key.find('/') + 1); key.size() >= 2; key.remove_prefix(2)) {
    unsigned char byte = 0;
    std::from_chars(key.data(), key.data() + 2, byte, 16);
    name += static_cast<char>(byte);
  }
  return name;
}

PackedMap StoredAccess::* StoredAccess::map_of(std::string_view key) {
  const std::string_view kind = key.substr(0, key.find('/'));
  for (const auto& [its, map] : {std::pair(kBanRecord, &StoredAccess::ban_records_),
                                 {kRuleRecord, &StoredAccess::rule_records_},
                                 {kTenantRecord, &StoredAccess::tenant_records_},
                                 {kSuspensionRecord, &StoredAccess::suspension_records_},
                                 {kFormerRecord, &StoredAccess::former_records_}}) {
    if (kind == its) {
      return map;
    }
  }
  return &StoredAccess::other_records_;
}

StoredAccess::Change StoredAccess::set(std::string_view key, std::string_view value, Instant now,
                                       std::uint64_t now_since_1970) {
  constexpr std::uint64_t kMillisecondsMax = std::uint64_t{UINT32_MAX} * 1'000;
  const std::optional<AccessRecord> record = read_access_record(value);
  if (is_user_key(key)) {
    if (!(record ? users_.set(name_in(key), record->text)
                 : users_.set(name_in(key), std::nullopt))) {
      return Change::kNone;
    }
    return record && !record->text.empty() ? Change::kSet : Change::kRemoved;
  }
  erase(key);
  if (!record) {
    return Change::kRemoved;
  }
  Instant deadline = kNever;
  if (record->ends) {
    const std::uint64_t left = std::max(*record->ends, now_since_1970) - now_since_1970;
    deadline = now + std::chrono::milliseconds(std::min(left, kMillisecondsMax));
    deadlines_.set(packed_instant(deadline).append(key));
  }
  (this->*map_of(key)).set(key, packed_instant(deadline).append(value));
  if (const auto ban = ban_in(key)) {
    bans_.add(ban->first, ban->second, deadline);
  }
  return Change::kSet;
}

void StoredAccess::erase(std::string_view key) {
  PackedMap& map = this->*map_of(key);
  if (const auto former = map.find(key)) {
    deadlines_.erase(former->substr(0, kPackedInstantBytes).append(key));
    map.erase(key);
    if (const auto ban = ban_in(key)) {
      bans_.remove(ban->first, ban->second);
    }
  }
}

void StoredAccess::remove_expired(Instant now) {
  PackedMap(deadlines_).scan({}, [&](std::string_view one, std::string_view /*value*/) {
    const bool is_due = unpacked_instant(one) <= now;
    if (is_due) {
      erase(one.substr(kPackedInstantBytes));
    }
    return is_due;
  });
}

std::optional<StoredAccess::Entry> StoredAccess::find(std::string_view key) const {
  if (is_user_key(key)) {
    const std::string name = name_in(key);
    const auto hash = users_.find(name);
    return hash ? std::optional(Entry{{name, *hash}, kNever}) : std::nullopt;
  }
  const auto packed = (this->*map_of(key)).find(key);
  return packed ? std::optional(unpacked_entry(*packed)) : std::nullopt;
}

std::vector<StoredAccess::Entry> StoredAccess::all(std::string_view kind, std::string_view after,
                                                   std::size_t count_max) const {
  std::vector<Entry> entries;
  const std::string prefix = key_of(kind, {});
  const PackedMap& map = this->*map_of(kind);
  map.scan(key_of(kind, after) + '\0', [&](std::string_view key, std::string_view packed) {
    const bool is_wanted = key.starts_with(prefix) && entries.size() < count_max;
    if (is_wanted) {
      entries.push_back(unpacked_entry(packed));
    }
    return is_wanted;
  });
  return entries;
}

std::size_t StoredAccess::count(std::string_view kind) const {
  if (kind == kUserRecord) {
    return users_.size();
  }
  const PackedMap& map = this->*map_of(kind);
  return &map == &other_records_ ? all(kind).size() : map.size();
}

std::vector<access::StoredRule> StoredAccess::rules(const PackedMap& keys) const {
  std::vector<access::StoredRule> found;
  keys.for_each([&](std::string_view key, std::string_view /*value*/) {
    const std::optional<Entry> entry = find(key);
    found.push_back({name_in(key), entry ? entry->record.text : ""});
  });
  return found;
}

std::shared_ptr<const access::Bans> StoredAccess::bans() const {
  return ban_records_.empty() ? nullptr : std::make_shared<const access::Bans>(bans_);
}

std::vector<connector::Record> StoredAccess::connectors() const {
  std::vector<connector::Record> records;
  for (const Entry& entry : all(kConnectorRecord)) {
    records.push_back({entry.record.name, entry.record.text});
  }
  for (const Entry& entry : all(kPauseRecord)) {
    const std::string& name = entry.record.name;
    auto place = std::ranges::lower_bound(records, name, {}, &connector::Record::name);
    if (place == records.end() || place->name != name) {
      place = records.insert(place, connector::Record{name, {}});
    }
    place->is_paused = true;
  }
  return records;
}

std::optional<tenancy::Tenant> StoredAccess::tenant(std::string_view name) const {
  using enum tenancy::State;
  const std::optional<Entry> entry = find(key_of(kTenantRecord, name));
  if (!entry || !tenancy::is_tenant_name(name)) {
    return std::nullopt;
  }
  const TenantRecord its = parse_as<TenantRecord>(entry->record.text).value_or(TenantRecord());
  tenancy::Tenant tenant{
      {std::string(name), its.user, its.role, its.listener, its.mount, its.quotas},
      kSuspended,
      true};
  if (tenancy::flaw_of(tenant.definition)) {
    tenant.definition.mount.clear();
    return tenant;
  }
  for (const tenancy::State state : {kActive, kRemoving, kRemoved}) {
    tenant.state = its.state == name_of(state) ? state : tenant.state;
  }
  return tenant;
}

const tenancy::Definition* AccessState::file_tenant(std::string_view name) const {
  const auto found = std::ranges::find(file_tenants, name, &tenancy::Definition::name);
  return found == file_tenants.end() ? nullptr : &*found;
}

std::optional<tenancy::Tenant> AccessState::tenant_to_apply(std::string_view name) const {
  std::optional<tenancy::Tenant> tenant = stored.tenant(name);
  if (const tenancy::Definition* in_file = file_tenant(name);
      in_file != nullptr && (!tenant || tenant->state == tenancy::State::kRemoved)) {
    tenant = {*in_file};
  }
  if (tenant && tenant->state == tenancy::State::kActive && stored.is_suspended(name)) {
    tenant->state = tenancy::State::kSuspended;
  }
  return tenant;
}

std::string AccessState::hash_of(std::string_view user) const {
  return access::hash_in_force(user, stored.users(), *file_users);
}

}  // namespace godwit::admin
