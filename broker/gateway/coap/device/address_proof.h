// An AddressProof says whether a peer has shown lately that it receives what is sent to its address
// (RFC 9175 section 2.4).
#pragma once

#include "broker/gateway/coap/common/settings.h"

namespace godwit::coap {

class AddressProof {
 public:
  // Nothing changes this proof. It is for DTLS, and for listeners that verify no addresses.
  [[nodiscard]] static AddressProof permanent() {
    AddressProof proof;
    proof.until_ = kNever;
    return proof;
  }

  [[nodiscard]] bool holds(Instant now) const { return now < until_; }
  void renew(Instant now) { set(now + Limits::kProof); }
  void revoke() { set(Instant::min()); }

 private:
  void set(Instant until) { until_ = until_ == kNever ? kNever : until; }

  Instant until_ = Instant::min();
};

}  // namespace godwit::coap
