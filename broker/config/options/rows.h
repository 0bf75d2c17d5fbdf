// The rows of the option table are split over several files, which config/options/table.cc joins.
#pragma once

#include <array>
#include <span>

#include "broker/config/options/table.h"

namespace godwit::config {

template <std::size_t Count>
consteval std::array<Option, Count> all_reloadable(std::array<Option, Count> rows) {
  for (Option& row : rows) {
    row.reloadable = true;
  }
  return rows;
}

// Returns the rows without a section, and the rows of `http`, `mqtt`, `access`, `log` and
// `tracing`.
[[nodiscard]] std::span<const Option> general_option_rows();
// Returns the rows of the sections `listener.*`, `tls` and `tls.certificate`.
[[nodiscard]] std::span<const Option> listener_option_rows();
// Returns the row `name` of each section `listener.*`.
[[nodiscard]] std::span<const Option> listener_name_rows();
// Returns the rows of the section `authenticator`.
[[nodiscard]] std::span<const Option> authenticator_option_rows();
// Returns the rows of the sections `http.sign_on` and `http.sign_on.roles`.
[[nodiscard]] std::span<const Option> sign_on_option_rows();
// Returns the rows of the sections `coap` and `amqp`.
[[nodiscard]] std::span<const Option> gateway_option_rows();
// Returns the rows of the section `storage`.
[[nodiscard]] std::span<const Option> storage_option_rows();
// Returns the rows of the section `cluster`.
[[nodiscard]] std::span<const Option> cluster_option_rows();
// Returns the rows of the sections `limits` and `queue`.
[[nodiscard]] std::span<const Option> limit_option_rows();
// Returns the rows of the section `group`.
[[nodiscard]] std::span<const Option> group_option_rows();
// Returns the rows of the sections `rate` and `flapping`.
[[nodiscard]] std::span<const Option> rate_option_rows();
// Returns the rows of the sections `tenants` and `tenant`.
[[nodiscard]] std::span<const Option> tenant_option_rows();
// Returns the rows of the sections `connector` and `connectors`.
[[nodiscard]] std::span<const Option> connector_option_rows();

}  // namespace godwit::config
