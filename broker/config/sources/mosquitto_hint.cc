#include "broker/config/sources/mosquitto_hint.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/encoding/plain_text.h"

namespace godwit::config {
namespace {

// Nearly every mosquitto.conf has one of these options.
constexpr std::string_view kMosquittoOptions =
    " acl_file address allow_anonymous auth_plugin autosave_interval bind_address cafile certfile "
    "connection connection_messages include_dir keyfile listener log_dest log_timestamp log_type "
    "max_connections max_inflight_messages max_keepalive max_packet_size max_queued_messages "
    "message_size_limit password_file per_listener_settings persistence persistence_file "
    "persistence_location persistent_client_expiration pid_file plugin port protocol "
    "require_certificate retain_available sys_interval ";

struct LineKinds {
  std::size_t all = 0;
  std::size_t ours = 0;  // Lines in Godwit's syntax: tables, assignments and rules.
  std::size_t options = 0;
  std::size_t acl = 0;

  void add(std::string_view line) {
    const std::size_t blank = std::min(line.find_first_of(" \t"), line.size());
    const std::string word = in_lower_case(line.substr(0, blank));
    const std::string_view rest = without_blanks(line.substr(blank));
    ++all;
    if (word.starts_with('[') || word.find_first_of("=:") != std::string::npos ||
        rest.starts_with('=') || word == "allow" || word == "deny") {
      ++ours;
    } else if (word == "topic" || word == "pattern" || word == "user") {
      ++acl;
    } else if (!rest.empty() && kMosquittoOptions.contains(' ' + word + ' ')) {
      ++options;
    }
  }
};

}  // namespace

Problems or_mosquitto_hint(Problems problems, std::string_view text, const std::string& file) {
  LineKinds kinds;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = without_blanks(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (!line.empty() && !line.starts_with('#')) {
      kinds.add(line);
    }
  }
  if (kinds.options > 0 && kinds.ours == 0) {
    return {
        Error{fmt::format("{0}: this is a configuration of Mosquitto; `godwit import mosquitto "
                          "{0}` translates it, with its passwords and its ACL",
                          file)}};
  }
  if (kinds.acl * 2 > kinds.all && kinds.ours == 0) {
    return {
        Error{fmt::format("{}: this is an ACL file of Mosquitto; `godwit import mosquitto FILE` "
                          "translates it, where FILE is the mosquitto.conf that names it",
                          file)}};
  }
  return problems;
}

}  // namespace godwit::config
