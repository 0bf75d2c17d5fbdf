// Reads the TLS files for connections with clients and with other nodes.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "broker/config/config.h"
#include "broker/config/sources/setting.h"
#include "broker/net/layers/tls/tls_context.h"
#include "cluster/peer/ports/settings.h"

namespace godwit::config {

// This holds one context for each listener, in the order of kListenerKinds and of the
// configuration. The context of a listener without TLS is null.
using TlsContexts = std::vector<std::shared_ptr<const net::TlsContext>>;

// This certificate is for connections with other nodes.
struct ClusterCertificate {
  std::shared_ptr<const net::TlsContext> judged;  // The validated context; null if there is none.
  peer::Tls texts;
};

struct Certificates {
  TlsContexts listeners;
  ClusterCertificate cluster;
  std::shared_ptr<const net::TlsContext> http;  // It is null if http.bind has no TLS.
  std::vector<std::string> warnings;            // Warnings about expired or not yet valid contents.
  std::vector<std::string> doubts = {};         // Warnings about lines of pre-shared keys.
};

// Reads and validates all TLS files. The error lists all problems of all files.
[[nodiscard]] Result<Certificates, Problems> load_certificates(const Config& config,
                                                               const net::TlsTicketKey& ticket_key);

// Returns a stamp of the metadata of all TLS files. It changes when a file is replaced, by a rename
// or by a changed symbolic link (as with mounted secrets). A missing file has a stamp too.
[[nodiscard]] std::string tls_files_stamp(const Config& config);

[[nodiscard]] bool uses_tls(const Certificates& certificates);

// Returns the earliest expiry of the certificates, in seconds since 1970, or 0 if there is none.
[[nodiscard]] std::int64_t first_expiry_seconds(const Certificates& certificates);

}  // namespace godwit::config
