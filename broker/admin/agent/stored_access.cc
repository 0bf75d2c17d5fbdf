#include "broker/admin/agent/stored_access.h"

#include <algorithm>
#include <utility>

#include "base/encoding/hex.h"
#include "broker/admin/agent/json_values.h"

namespace godwit::admin {

GODWIT_FIELDS(AccessRecord, name, text, ends);

std::string StoredAccess::key_of(std::string_view kind, std::string_view name) {
  return std::string(kind) + '/' + to_hex(as_bytes(name));
}

std::string StoredAccess::value_of(const AccessRecord& record) { return text_of(json_of(record)); }

void StoredAccess::set(std::string_view key, std::string_view value, Instant now,
                       std::uint64_t now_since_1970) {
  constexpr std::uint64_t kMillisecondsMax = std::uint64_t{UINT32_MAX} * 1'000;
  if (auto record = parse_as<AccessRecord>(value)) {
    const std::uint64_t left = std::max(record->ends.value_or(0), now_since_1970) - now_since_1970;
    const Instant deadline =
        record->ends ? now + std::chrono::milliseconds(std::min(left, kMillisecondsMax)) : kNever;
    entries_.insert_or_assign(std::string(key), Entry{*std::move(record), deadline});
  } else {
    entries_.erase(std::string(key));
  }
}

void StoredAccess::remove_expired(Instant now) {
  std::erase_if(entries_, [&](const auto& one) { return one.second.deadline <= now; });
}

const StoredAccess::Entry* StoredAccess::find(std::string_view key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : &found->second;
}

StoredAccess::Range StoredAccess::all(std::string_view kind, std::string_view after) const {
  // 'g' follows all hexadecimal digits.
  return {entries_.upper_bound(key_of(kind, after)), entries_.lower_bound(key_of(kind, {}) + 'g')};
}

access::PasswordFile StoredAccess::users_over(access::PasswordFile file) const {
  for (const auto& [key, entry] : all(kUserRecord)) {
    if (entry.record.text.empty()) {
      file.erase(entry.record.name);
    } else {
      file.set(entry.record.name, entry.record.text);
    }
  }
  return file;
}

std::shared_ptr<const access::Policy> StoredAccess::rules_before(
    std::shared_ptr<const access::Policy> file) const {
  std::string text;
  for (const auto& [key, entry] : all(kRuleRecord)) {
    // Only a later version could have stored a rule that this one cannot read.
    if (access::Policy::parse(entry.record.text, key)) {
      text += entry.record.text + '\n';
    }
  }
  return text.empty() ? std::move(file) : file->behind(*access::Policy::parse(text, "").value());
}

std::shared_ptr<const access::Bans> StoredAccess::bans() const {
  if (all(kBanRecord).empty()) {
    return nullptr;
  }
  auto bans = std::make_shared<access::Bans>();
  for (const auto& [key, entry] : all(kBanRecord)) {
    const std::string& name = entry.record.name;
    const std::size_t colon = name.find(':');
    const auto* kind = std::ranges::find(access::kBanKindNames, name.substr(0, colon));
    if (kind != access::kBanKindNames.end()) {
      bans->add(static_cast<access::BanKind>(kind - access::kBanKindNames.begin()),
                name.substr(colon + 1), entry.deadline);
    }
  }
  return bans;
}

std::vector<connector::Record> StoredAccess::connectors() const {
  std::vector<connector::Record> records;
  for (const auto& [key, entry] : all(kConnectorRecord)) {
    records.push_back({entry.record.name, entry.record.text});
  }
  for (const auto& [key, entry] : all(kPauseRecord)) {
    const std::string& name = entry.record.name;
    auto place = std::ranges::lower_bound(records, name, {}, &connector::Record::name);
    if (place == records.end() || place->name != name) {
      place = records.insert(place, connector::Record{name, {}});
    }
    place->is_paused = true;
  }
  return records;
}

bool AccessState::has_user(const std::string& name) const {
  const StoredAccess::Entry* entry = stored.find(StoredAccess::key_of(kUserRecord, name));
  return entry != nullptr ? !entry->record.text.empty() : file_users->find(name) != nullptr;
}

}  // namespace godwit::admin
