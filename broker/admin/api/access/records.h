// These functions store the records of users, rules, bans and tenants, within their bounds.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "broker/admin/api/routes/publishing.h"

namespace godwit::admin {

inline constexpr std::uint64_t kRecordTextBytesMax = 1'024;

// A record keeps nobody out at a node that lacks this.
enum class Ability : std::uint8_t { kNone, kUserNames, kRanges, kCertificates };

// The answer to a change that every node applies.
struct Success {
  std::string message;
  Ability needed = Ability::kNone;
};

// Returns how many more records of this kind its bound allows.
[[nodiscard]] std::size_t room_for(const StoredAccess& stored, std::string_view kind);
[[nodiscard]] Outcome<void> check_room(const Call& call, std::string_view kind, std::size_t count);

// Waits until every node applies the record, and names those that do not.
[[nodiscard]] Done confirm_record(const Call& call, const Publication& record, Success success);
// Without `text`, the record is removed.
[[nodiscard]] Outcome<Done> store_record(const Call& call, std::string_view kind,
                                         const std::string& name,
                                         const std::optional<std::string>& text, Success success);

}  // namespace godwit::admin
