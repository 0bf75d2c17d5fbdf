#include "cluster/peer/security/certificates.h"

#include <grpc/grpc_security.h>
#include <string>
#include <utility>

namespace godwit::peer {
namespace {

grpc_ssl_certificate_config_reload_status fetch(void* certificates,
                                                grpc_ssl_server_certificate_config** config) {
  const auto news = static_cast<Certificates*>(certificates)->take_news();
  if (news == nullptr) {
    return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_UNCHANGED;
  }
  const grpc_ssl_pem_key_cert_pair pair{news->key.c_str(), news->certificate.c_str()};
  *config = grpc_ssl_server_certificate_config_create(news->cluster_ca.c_str(), &pair, 1);
  return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_NEW;
}

// The only renewable server credentials in gRPC's C++ API watch files, and they end the process if
// a file is empty (1.51).
class Renewable final : public grpc::ServerCredentials {
 public:
  explicit Renewable(Certificates& certificates) : certificates_(certificates) {}
  void SetAuthMetadataProcessor(
      const std::shared_ptr<grpc::AuthMetadataProcessor>& /*processor*/) override {}

 private:
  int AddPortToServer(const std::string& address, grpc_server* server) override {
    grpc_server_credentials* credentials = grpc_ssl_server_credentials_create_with_options(
        grpc_ssl_server_credentials_create_options_using_config_fetcher(
            GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY, &fetch, &certificates_));
    const int port = grpc_server_add_http2_port(server, address.c_str(), credentials);
    grpc_server_credentials_release(credentials);
    return port;
  }

  Certificates& certificates_;
};

}  // namespace

void Certificates::renew(Tls tls) {
  auto renewed = std::make_shared<const Tls>(std::move(tls));
  const std::lock_guard lock(mutex_);
  tls_ = std::move(renewed);
}

std::shared_ptr<const Tls> Certificates::take_news() {
  const std::lock_guard lock(mutex_);
  return std::exchange(taken_, tls_) == tls_ ? nullptr : tls_;
}

std::shared_ptr<grpc::ChannelCredentials> Certificates::for_dialing() const {
  const std::lock_guard lock(mutex_);
  return tls_ == nullptr ? grpc::InsecureChannelCredentials()
                         : grpc::SslCredentials({.pem_root_certs = tls_->cluster_ca,
                                                 .pem_private_key = tls_->key,
                                                 .pem_cert_chain = tls_->certificate});
}

std::shared_ptr<grpc::ServerCredentials> Certificates::for_listening() {
  const std::lock_guard lock(mutex_);
  return tls_ == nullptr ? grpc::InsecureServerCredentials() : std::make_shared<Renewable>(*this);
}

}  // namespace godwit::peer
