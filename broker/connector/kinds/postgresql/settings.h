// Makes the connection string of libpq. It leaves nothing to PG… variables or to files in the home
// folder, which could lend a login to a definition of the API. Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "broker/connector/port.h"
#include "broker/connector/url.h"

namespace godwit::postgresql {

// A Target says where a connection goes, and within which bounds.
struct Target {
  connector::Url url;
  std::string password;
  std::string ca_file;
  std::string certificate_file;
  std::string key_file;
  std::string application_name;
  bool must_write = true;  // A standby server is then refused.
  std::uint32_t timeout_seconds = 0;
  std::size_t answer_bytes_max = 0;
};

// The text holds the password. The caller appends `hostaddr`.
[[nodiscard]] Result<std::string, connector::Fault> settings_of(const Target& target);

}  // namespace godwit::postgresql
