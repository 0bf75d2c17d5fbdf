#include "broker/admin/api/access/records.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace godwit::admin {
namespace {

constexpr std::size_t kStoredUsersMax = 2'000'000;
constexpr std::size_t kStoredBansMax = 100'000;
constexpr std::size_t kStoredRulesMax = 10'000;
constexpr std::size_t kStoredTenantsMax = 100'000;
constexpr std::size_t kFormerMountsMax = 1'000'000;
// A node of version 0.2.0 copies all records at each change.
constexpr std::size_t kReleasedRecordsMax = 10'000;

std::size_t bound_of_records(std::string_view kind) {
  if (kind == kUserRecord) {
    return kStoredUsersMax;
  }
  if (kind == kTenantRecord || kind == kSuspensionRecord) {
    return kStoredTenantsMax;
  }
  if (kind == kFormerRecord) {
    return kFormerMountsMax;
  }
  return kind == kBanRecord ? kStoredBansMax : kStoredRulesMax;
}

// The check is no part of the write, so two requests at the same moment may both pass it.
Outcome<void> require_unused_name(const Call& call, std::string_view kind,
                                  const std::string& name) {
  if (const auto current = call.visits().catch_up(call.host().now() + kAnswerTime); !current) {
    return problem(kUnavailable,
                   "Nothing is changed. This node cannot confirm that the name is new. " +
                       current.error().detail + " Try again, or at another node.");
  }
  const std::shared_ptr<const AccessState> access = call.host().access();
  const std::string key = StoredAccess::key_of(kind, name);
  if (kind == kUserRecord ? access->has_user(name) : access->stored.find(key).has_value()) {
    return problem(kRefused, fmt::format("Nothing is changed. A {} of this name exists.", kind));
  }
  return {};
}

}  // namespace

std::size_t room_for(const StoredAccess& stored, std::string_view kind) {
  return bound_of_records(kind) - std::min(bound_of_records(kind), stored.count(kind));
}

Outcome<void> check_room(const Call& call, std::string_view kind, std::size_t count) {
  const std::shared_ptr<const AccessState> access = call.host().access();
  if (count > room_for(access->stored, kind)) {
    return problem(kRefused, fmt::format("Nothing is changed. At most {} {}s can be stored.",
                                         bound_of_records(kind), kind));
  }
  if (count > 0 && access->stored.size() + count > kReleasedRecordsMax) {
    return call.require(membership::Feature::kManyUsers);
  }
  return {};
}

Done confirm_record(const Call& call, const Publication& record, Success success) {
  std::string message = std::move(success.message);
  const Ability needed = success.needed;
  auto gathered = call.ask(RecordQuestion{record.topic, record.payload});
  for (const auto& [node, reply] : gathered.replies) {
    if (needed == Ability::kUserNames && reply.ignores_user_names) {
      gathered.missing.push_back(
          {node,
           "It ignores user names, except those of certificates, until it has a user or a password "
           "file. Ban the client id or the address."});
    } else if (needed == Ability::kRanges && !reply.knows_ranges) {
      gathered.missing.push_back(
          {node, "It runs version 0.2.0, and lets the range in until it is upgraded."});
    } else if (needed == Ability::kCertificates && !reply.knows_certificates) {
      gathered.missing.push_back({node, "It lets the certificate in until it is upgraded."});
    }
  }
  if (!gathered.missing.empty()) {
    message =
        "The change is stored, but may have no effect at the nodes that are named as missing.";
  }
  return {std::move(message), std::move(gathered.missing)};
}

Outcome<Done> store_record(const Call& call, std::string_view kind, const std::string& name,
                           const std::optional<std::string>& text, Success success) {
  // The name of a removed tenant counts as unused, and its route knows that.
  if (call.flag("only_new") && kind != kTenantRecord) {
    if (auto unused = require_unused_name(call, kind, name); !unused) {
      return fail(std::move(unused.error()));
    }
  }
  Publication record{.topic = StoredAccess::key_of(kind, name), .retain = true};
  AccessRecord value{name, text.value_or("")};
  if (call.has("seconds")) {
    record.expiry_seconds = call.number("seconds");
    value.ends =
        call.host().milliseconds_since_1970() + std::uint64_t{1'000} * *record.expiry_seconds;
  }
  record.payload = text ? StoredAccess::value_of(value) : "";
  const std::shared_ptr<const AccessState> access = call.host().access();
  const bool is_stored = access->stored.find(record.topic).has_value();
  if (auto fits = check_room(call, kind, text && !is_stored ? 1 : 0); !fits) {
    return fail(std::move(fits.error()));
  }
  // The first release would store the record, and ignore it.
  Outcome<void> stored = text ? call.raise_level() : Outcome<void>();
  // A removal is published in any case, because an unconfirmed change may still be on its way.
  stored = stored ? publish_all(call, kOwnTenant, {record}) : stored;
  if (!stored) {
    return fail(stored.error());
  }
  if (!text && !is_stored) {
    return problem(kNotFound, fmt::format("No {} of this name is stored.", kind));
  }
  return confirm_record(call, record, std::move(success));
}

}  // namespace godwit::admin
