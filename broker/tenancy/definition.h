// The options of a tenant, from a `[[tenant]]` table or from the API. They are pure values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace godwit::tenancy {

inline constexpr std::size_t kNameBytesMax = 64;
inline constexpr std::size_t kMountBytesMax = 256;  // It also holds with the names filled in.
inline constexpr std::uint32_t kCountMax = 100'000'000;
inline constexpr std::uint32_t kBytesPerSecondMax = std::uint32_t{1} << 30U;
inline constexpr std::uint64_t kRetainedBytesMax = std::uint64_t{1} << 40U;

// These limits hold for the whole cluster. 0 sets none.
struct Quotas {
  std::uint32_t connections_max = 0;
  std::uint32_t sessions_max = 0;
  std::uint64_t retained_bytes_max = 0;
  std::uint32_t messages_per_second = 0;
  std::uint32_t bytes_per_second = 0;

  [[nodiscard]] bool has_rate() const { return messages_per_second != 0 || bytes_per_second != 0; }
  // Every node has all retained messages, so only the other quotas need the counts of other nodes.
  [[nodiscard]] bool need_other_nodes() const {
    return connections_max != 0 || sessions_max != 0 || has_rate();
  }
  friend bool operator==(const Quotas&, const Quotas&) = default;
};

struct Definition {
  std::string name;
  // All selectors that are not empty must match. `user` and `listener` may end in `*`.
  std::string user = {};
  std::string role = {};
  std::string listener = {};
  std::string mount = {};  // If it is empty, the default applies.
  Quotas quotas = {};

  [[nodiscard]] std::string full_mount() const {
    return mount.empty() ? "tenants/" + name + '/' : mount;
  }
  // Returns the part of the mount before its first placeholder.
  [[nodiscard]] std::string root() const;
  [[nodiscard]] bool has_selector() const {
    return !user.empty() || !role.empty() || !listener.empty();
  }
  friend bool operator==(const Definition&, const Definition&) = default;
};

// These are the options of `[tenants]`.
struct Options {
  std::string attribute = {};
  bool required = false;
  std::vector<std::string> exempt_users = {};
  std::uint32_t series_max = 100;
  friend bool operator==(const Options&, const Options&) = default;
};

[[nodiscard]] bool is_tenant_name(std::string_view name);

struct Flaw {
  std::string_view option;
  std::string_view text;  // It completes a sentence that begins with the option.
};
// Returns the text of a Flaw, or an empty one.
[[nodiscard]] std::string_view flaw_of_mount(std::string_view mount);
[[nodiscard]] std::optional<Flaw> flaw_of(const Definition& definition);

}  // namespace godwit::tenancy
