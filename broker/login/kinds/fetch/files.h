// Reads the files that an authenticator needs to reach its server. An error names the option and
// quotes nothing of the content. The calls block. Thread: any.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/connector/kinds/transfer/transfer.h"
#include "broker/login/definition.h"

namespace godwit::fetch {

// Returns the texts of ca_file, certificate_file and certificate_key_file, if TLS can use them.
[[nodiscard]] Result<transfer::Tls> read_tls_files(const login::Definition& definition);
// Returns the only line of the file, or an empty text for an empty path.
[[nodiscard]] Result<std::string> read_secret(std::string_view option, const std::string& path);
// Returns a text for Authenticator::files_digest.
[[nodiscard]] std::string digest_of(const transfer::Tls& texts, std::string_view secret = {});

}  // namespace godwit::fetch
