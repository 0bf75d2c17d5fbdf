// Reads the secrets and TLS files of connectors and authenticators. Attempts, starts, reloads and
// `godwit config check` all come here, so they agree about a file. The text of a flaw begins with
// the file's name, and quotes nothing of its content. The calls block. Thread: any.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "broker/net/layers/tls/tls_context.h"
#include "broker/outbound/credentials.h"
#include "broker/outbound/fault.h"

namespace godwit::reader {

using Flaws = std::vector<outbound::Flaw>;

[[nodiscard]] Result<outbound::Credentials, Flaws> read_credentials(
    const outbound::CredentialFiles& files);
[[nodiscard]] Result<outbound::Tls, Flaws> read_tls(const outbound::TlsFiles& files);
// Reads files again that have been replaced. While they are unusable, the former texts stay.
void refresh(outbound::Tls& tls);
// Names the secrets that other users can read.
[[nodiscard]] std::vector<std::string> exposures_of(const outbound::CredentialFiles& files);

[[nodiscard]] Result<std::shared_ptr<const net::TlsContext>, outbound::Fault> context_of(
    const outbound::Tls& tls, const std::string& host, const std::string& application_protocol = {},
    bool checks_host = true);

}  // namespace godwit::reader
