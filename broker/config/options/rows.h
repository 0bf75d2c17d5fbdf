// The rows of the option table are split over seven files. Only config/options/table.cc uses this
// header.
#pragma once

#include <span>

#include "broker/config/options/table.h"

namespace godwit::config {

// Returns the rows without a section, and the rows of `http`, `mqtt`, `access`, `log` and
// `tracing`.
[[nodiscard]] std::span<const Option> general_option_rows();
// Returns the rows of the sections `listener.*`, `tls` and `tls.certificate`.
[[nodiscard]] std::span<const Option> listener_option_rows();
// Returns the rows of the sections `coap` and `amqp`.
[[nodiscard]] std::span<const Option> gateway_option_rows();
// Returns the rows of the section `storage`.
[[nodiscard]] std::span<const Option> storage_option_rows();
// Returns the rows of the section `cluster`.
[[nodiscard]] std::span<const Option> cluster_option_rows();
// Returns the rows of the sections `limits` and `queue`.
[[nodiscard]] std::span<const Option> limit_option_rows();
// Returns the rows of the sections `connector` and `connectors`.
[[nodiscard]] std::span<const Option> connector_option_rows();

}  // namespace godwit::config
