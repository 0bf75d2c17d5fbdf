// Sasl is the server's side of PLAIN, EXTERNAL and ANONYMOUS. It only collects what the client
// claims; the broker's CONNACK decides. It replaces Proton's own mechanisms, which may read files.
#pragma once

#include <proton/sasl.h>
#include <proton/types.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "broker/gateway/amqp/common/refusal.h"

namespace godwit::amqp {

struct Credentials {
  std::optional<std::string> user_name;
  std::optional<std::string> password;
};

class Sasl {
 public:
  using Claim = Result<Credentials, Refusal>;

  // The name must outlive this object.
  Sasl(pn_transport_t* transport, std::string_view certificate_name);
  Sasl(const Sasl&) = delete;
  Sasl& operator=(const Sasl&) = delete;

  // Returns the claim once, when the client has made it.
  [[nodiscard]] std::optional<Claim> take_claim() { return std::exchange(claim_, std::nullopt); }
  void answer(pn_sasl_outcome_t outcome);

 private:
  void begin(std::string_view mechanism, std::string_view response);

  pn_transport_t* transport_;
  std::string_view certificate_name_;
  std::optional<Claim> claim_;
};

}  // namespace godwit::amqp
