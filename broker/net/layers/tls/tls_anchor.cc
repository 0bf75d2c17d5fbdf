#include "broker/net/layers/tls/tls_anchor.h"

#include <algorithm>

#include "base/check.h"

namespace godwit::net {
namespace {

// The signature of the root's revocation list cannot be checked without the root. That is safe,
// because the list comes from the operator's file and can only cause a refusal.
bool is_listed_as_revoked(X509_STORE_CTX* verification, X509* anchor) {
  STACK_OF(X509_CRL)* lists = X509_STORE_CTX_get1_crls(verification, X509_get_issuer_name(anchor));
  bool is_revoked = false;
  for (int i = 0; i < sk_X509_CRL_num(lists); ++i) {
    X509_REVOKED* entry = nullptr;
    is_revoked |= X509_CRL_get0_by_cert(sk_X509_CRL_value(lists, i), &entry, anchor) == 1;
  }
  sk_X509_CRL_pop_free(lists, X509_CRL_free);
  return is_revoked;
}

int fault_of_anchor(X509_STORE_CTX* verification, X509* anchor) {
  if (X509_cmp_current_time(X509_get0_notAfter(anchor)) <= 0) {
    return X509_V_ERR_CERT_HAS_EXPIRED;
  }
  if (X509_cmp_current_time(X509_get0_notBefore(anchor)) >= 0) {
    return X509_V_ERR_CERT_NOT_YET_VALID;
  }
  const auto* connection = static_cast<const SSL*>(
      X509_STORE_CTX_get_ex_data(verification, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const int purpose =
      SSL_is_server(connection) == 1 ? X509_PURPOSE_SSL_CLIENT : X509_PURPOSE_SSL_SERVER;
  if (X509_check_purpose(anchor, purpose, 1) != 1) {
    return X509_V_ERR_INVALID_PURPOSE;
  }
  return is_listed_as_revoked(verification, anchor) ? X509_V_ERR_CERT_REVOKED : X509_V_OK;
}

bool needs_the_root(int error) {
  return error == X509_V_ERR_UNABLE_TO_GET_CRL || error == X509_V_ERR_UNABLE_TO_GET_CRL_ISSUER ||
         error == X509_V_ERR_CRL_SIGNATURE_FAILURE;
}

}  // namespace

void mark_issuing_cas(const std::vector<OpensslPointer<X509>>& certificates, bool for_clients) {
  for (const OpensslPointer<X509>& one : certificates) {
    const auto has_issued_it = [&](const OpensslPointer<X509>& other) {
      return X509_check_issued(other.get(), one.get()) == X509_V_OK;
    };
    // A root is its own issuer.
    if (X509_check_ca(one.get()) == 1 && X509_self_signed(one.get(), 0) != 1 &&
        std::ranges::none_of(certificates, has_issued_it)) {
      CHECK(X509_add1_trust_object(
                one.get(), OBJ_nid2obj(for_clients ? NID_client_auth : NID_server_auth)) == 1);
    }
  }
}

int verify_with_issuing_cas(int is_good, X509_STORE_CTX* verification) {
  STACK_OF(X509)* chain = X509_STORE_CTX_get0_chain(verification);
  const int top = sk_X509_num(chain) - 1;
  X509* anchor = top > 0 ? sk_X509_value(chain, top) : nullptr;
  // Only mark_issuing_cas gives a certificate trust objects; a peer cannot send them.
  if (anchor == nullptr || X509_get0_trust_objects(anchor) == nullptr) {
    return is_good;
  }
  const int depth = X509_STORE_CTX_get_error_depth(verification);
  if (is_good != 1 && (depth != top || !needs_the_root(X509_STORE_CTX_get_error(verification)))) {
    return 0;
  }
  const int fault = fault_of_anchor(verification, anchor);
  X509_STORE_CTX_set_error(verification, fault);
  return fault == X509_V_OK ? 1 : 0;
}

}  // namespace godwit::net
