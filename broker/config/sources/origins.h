// Origins records where the value of each option comes from: "default", "godwit.toml:12", "--set".
//
// Any thread may read it after the last write.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace godwit::config {

inline constexpr std::string_view kDefaultOrigin = "default";

class Origins {
 public:
  // `name` names an option, or a repeatable section that a file has. The last call for a name wins.
  void note(std::string_view name, std::size_t instance, std::string_view origin);

  // Returns kDefaultOrigin if no source has set the option.
  [[nodiscard]] std::string_view of(std::string_view name, std::size_t instance = 0) const;

  // Returns the start of a message about this option: "godwit.toml:12: listener.tls.bind". An
  // option that is not set gets the origin of its section, or no origin.
  [[nodiscard]] std::string place(std::string_view name, std::size_t instance = 0) const;

 private:
  std::map<std::pair<std::string, std::size_t>, std::string, std::less<>> origins_;
};

// Returns the name of one instance's option as `--set` takes it: "listener.tls.1.bind". The name
// for the first instance has no number.
[[nodiscard]] std::string instance_name(std::string_view option, std::size_t instance);

}  // namespace godwit::config
