// The ids of the cluster, node and disk that a store belongs to. They are needed because a pod's
// name or address says nothing about what is on its disk.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace godwit::storage::rocks {

// An id has 128 random bits, drawn when the cluster, node or disk that it names is created.
struct Id {
  std::array<std::byte, 16> bytes{};
  friend bool operator==(const Id&, const Id&) = default;
};

// Returns 32 lowercase hexadecimal digits.
[[nodiscard]] std::string to_text(const Id& id);
// Returns the first digits of an id, enough to tell two ids apart in a message. The whole id of a
// cluster is a secret.
[[nodiscard]] std::string beginning_of(const Id& id);
[[nodiscard]] std::optional<Id> id_from_text(std::string_view text);

// The formats of a store (docs/compatibility.md). Each belongs to the feature level of its number.
inline constexpr unsigned kFirstFormat = 1;
inline constexpr unsigned kNewestFormat = 4;

struct Identity {
  Id cluster;
  Id node;
  Id disk;  // Differs for every directory that is ever created, even for the same node.
  unsigned format = kFirstFormat;
  friend bool operator==(const Identity&, const Identity&) = default;
};

// The ids that the store is expected to have. An id that is not set matches any value.
struct ExpectedIdentity {
  std::optional<Id> cluster;
  std::optional<Id> node;
  std::optional<Id> disk;
};

// Returns the text of the file FORMAT (docs/internals/storage.md).
[[nodiscard]] std::string format_text(const Identity& identity);
// Fails if the text is damaged or has an unknown format version. `path` is used in the errors.
[[nodiscard]] Result<Identity> parse_format(const std::string& path, std::string_view text);
// Returns an error if the store at `path` is not the expected one.
[[nodiscard]] Result<void> compare(const std::string& path, const Identity& found,
                                   const ExpectedIdentity& expected);

}  // namespace godwit::storage::rocks
