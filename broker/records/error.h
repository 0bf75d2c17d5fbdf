// The errors that decoding a record can report.
#pragma once

#include <cstdint>
#include <string_view>

namespace godwit::records {

// A replica stops applying its log at any of these errors. If it skipped what it cannot read, it
// would differ from the replicas that can read it.
enum class RecordError : std::uint8_t {
  kTruncated,       // The record has fewer bytes than it declares.
  kTrailing,        // The record has more bytes than it declares.
  kMalformed,       // Protobuf cannot parse it, or a field has an impossible value.
  kUnknownFormat,   // A hand-packed row has an unknown format number.
  kUnknownCommand,  // The command is missing or comes from a later version.
};
[[nodiscard]] std::string_view name_of(RecordError error);

}  // namespace godwit::records
