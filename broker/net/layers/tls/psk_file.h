// Reads pre-shared keys from lines of the form `identity:hex`, as in Mosquitto's psk_file.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/net/layers/tls/tls_settings.h"

namespace godwit::net {

// OpenSSL takes nothing longer.
inline constexpr std::size_t kPskIdentityBytesMax = 256;
inline constexpr std::size_t kPskBytesMax = 512;

// An error or doubt names the file and the line. It quotes nothing, because any part may be a key.
[[nodiscard]] Result<PreSharedKeys, Problems> parse_psk_file(
    std::string_view text, const std::string& name, std::vector<std::string>* doubts = nullptr);
[[nodiscard]] Result<PreSharedKeys, Problems> read_psk_file(const std::string& file,
                                                            std::vector<std::string>& doubts);

}  // namespace godwit::net
