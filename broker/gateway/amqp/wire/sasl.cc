#include "broker/gateway/amqp/wire/sasl.h"

#include <proton/sasl_plugin.h>

namespace godwit::amqp {
namespace {

Sasl& sasl_of(pn_transport_t* transport) {
  return *static_cast<Sasl*>(pnx_sasl_get_context(transport));
}

// RFC 4616: zero bytes separate the authorization id, the user name and the password.
Sasl::Claim read_plain(std::string_view response) {
  const std::size_t first = response.find('\0');
  const std::size_t second = response.find('\0', first + 1);
  if (second == std::string_view::npos) {
    return refuse(Reason::kLoginFailed, "the response of PLAIN is malformed");
  }
  const std::string_view user = response.substr(first + 1, second - first - 1);
  if (first > 0 && response.substr(0, first) != user) {
    return refuse(Reason::kLoginFailed, "a user cannot act as another");
  }
  return Credentials{std::string(user), std::string(response.substr(second + 1))};
}

}  // namespace

Sasl::Sasl(pn_transport_t* transport, std::string_view certificate_name)
    : transport_(transport), certificate_name_(certificate_name) {
  // Proton calls the missing functions only for a client, or for a mechanism that encrypts.
  static constexpr pnx_sasl_implementation kPlugin = {
      .free = [](pn_transport_t*) {},
      .list_mechanisms = [](pn_transport_t* of) -> const char* {
        return sasl_of(of).certificate_name_.empty() ? "PLAIN ANONYMOUS"
                                                     : "EXTERNAL PLAIN ANONYMOUS";
      },
      .init_server =
          [](pn_transport_t* of) {
            pnx_sasl_set_desired_state(of, SASL_POSTED_MECHANISMS);
            return true;
          },
      .init_client = nullptr,
      .prepare_write = [](pn_transport_t*) {},
      .process_init =
          [](pn_transport_t* of, const char* mechanism, const pn_bytes_t* response) {
            sasl_of(of).begin(mechanism == nullptr ? "" : mechanism,
                              {response->start, response->size});
          },
      .process_response =
          [](pn_transport_t* of, const pn_bytes_t* response) {
            sasl_of(of).claim_.emplace(read_plain({response->start, response->size}));
          },
      .process_mechanisms = nullptr,
      .process_challenge = nullptr,
      .process_outcome = nullptr,
      .can_encrypt = [](pn_transport_t*) { return false; },
      .max_encrypt_size = nullptr,
      .encode = nullptr,
      .decode = nullptr};
  pn_sasl(transport);
  pnx_sasl_set_implementation(transport, &kPlugin, this);
}

void Sasl::begin(std::string_view mechanism, std::string_view response) {
  const bool is_certified =
      !certificate_name_.empty() && (response.empty() || response == certificate_name_);
  if (mechanism == "PLAIN" && response.empty()) {
    pnx_sasl_set_bytes_out(transport_, pn_bytes(0, ""));
    pnx_sasl_set_desired_state(transport_, SASL_POSTED_CHALLENGE);
  } else if (mechanism == "PLAIN") {
    claim_.emplace(read_plain(response));
  } else if (mechanism == "ANONYMOUS" || (mechanism == "EXTERNAL" && is_certified)) {
    claim_.emplace(Credentials{});
  } else {
    claim_.emplace(refuse(Reason::kLoginFailed, "the mechanism is not offered for this name"));
  }
}

void Sasl::answer(pn_sasl_outcome_t outcome) {
  if (outcome == PN_SASL_OK) {
    pnx_sasl_set_succeeded(transport_, "", nullptr);
  }
  pn_sasl_done(pn_sasl(transport_), outcome);
  pnx_sasl_set_bytes_out(transport_, pn_bytes(0, nullptr));
  pnx_sasl_set_desired_state(transport_, SASL_POSTED_OUTCOME);
}

}  // namespace godwit::amqp
