// Makes the connection string of libpq. It leaves nothing to PG… variables or to files in the home
// folder, which could lend a login to a definition of the API. Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "broker/outbound/credentials.h"
#include "broker/outbound/fault.h"
#include "broker/outbound/url.h"

namespace godwit::pq {

// A Target says where a connection goes, and within which bounds.
struct Target {
  outbound::Url url;
  std::string password;
  outbound::Tls tls;
  std::string application_name;
  bool must_write = true;  // A standby server is then refused.
  std::uint32_t timeout_seconds = 0;
  std::size_t answer_bytes_max = 0;
};

// The text holds the password. The caller appends `hostaddr`.
[[nodiscard]] Result<std::string, outbound::Fault> settings_of(const Target& target,
                                                               const outbound::TlsFiles& files);

}  // namespace godwit::pq
