// Finds what cannot be meant in the definition of a connector. The bounds of single options are in
// the option table. The code is pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/connector/definition.h"
#include "broker/outbound/checks.h"
#include "broker/outbound/credentials.h"
#include "broker/outbound/url.h"

namespace godwit::connector {

using outbound::Endpoint;
using outbound::Flaw;

// `earlier` holds the connectors from which this one must differ. No text quotes the URL.
[[nodiscard]] std::vector<Flaw> flaws_of(const Definition& definition,
                                         std::span<const Definition> earlier = {});
// Returns what blocks every attempt of a definition that has no flaws. It does not stop a node's
// start.
[[nodiscard]] std::optional<Flaw> obstacle_of(const Definition& definition);
[[nodiscard]] outbound::CredentialFiles files_of(const Definition& definition);
// Says whether two bridges use one client id at one host and port.
[[nodiscard]] bool share_a_session(const Definition& one, const Definition& other);
// Returns what deserves a warning.
[[nodiscard]] std::vector<Flaw> doubts_about(const Definition& definition);
// Returns an option that a node of 0.3.0 cannot read, or an empty text.
[[nodiscard]] std::string_view option_of_level_4(const Definition& definition);

// Returns the hosts of `url` or `servers`, or none if that option is invalid.
[[nodiscard]] std::vector<Endpoint> endpoints_of(const Definition& definition);
// A host pattern is HOST or *.SUFFIX, with or without :PORT.
[[nodiscard]] bool is_host_pattern(std::string_view pattern);
[[nodiscard]] bool host_matches(std::string_view pattern, const Endpoint& endpoint);

}  // namespace godwit::connector
