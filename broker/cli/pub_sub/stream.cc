#include "broker/cli/pub_sub/stream.h"

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "broker/net/client/client_layers.h"
#include "broker/net/client/client_socket.h"
#include "broker/net/layers/tls/pem_file.h"

namespace godwit::cli {
namespace {

constexpr std::size_t kCaFolderBytesMax = std::size_t{16} << 20U;

// `openssl rehash` names a certificate by eight hexadecimal digits, a dot and a number.
bool is_hashed_name(std::string_view name) {
  return name.size() > 9 && name.find_first_not_of("0123456789abcdef") == 8 && name[8] == '.' &&
         name.find_first_not_of("0123456789", 9) == std::string_view::npos;
}

// Adds the certificates that OpenSSL would find in the folder.
Result<void> add_ca_folder(const std::string& folder, net::TlsText& ca) {
  const std::size_t before = ca.pem.size();
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    std::error_code dangling;
    if (!is_hashed_name(entry->path().filename().string()) || !entry->is_regular_file(dangling)) {
      continue;
    }
    const auto one = net::read_pem(entry->path().string());
    if (!one) {
      return fail(one.error());
    }
    ca.pem += '\n' + one->pem;
    if (ca.pem.size() > kCaFolderBytesMax) {
      return fail(Error{folder + ": holds more than 16 MiB of certificates"});
    }
  }
  if (error) {
    return fail(Error{folder + ": " + error.message()});
  }
  if (ca.pem.size() == before) {
    return fail(Error{folder + ": holds no certificate under a name that `openssl rehash` gives"});
  }
  return {};
}

Result<net::TlsCertificate> read_certificate(const ClientTransport& transport) {
  auto chain = net::read_pem(transport.cert_file);
  // One file may hold both the certificate and the key.
  auto key = net::read_pem(transport.key_file.empty() ? transport.cert_file : transport.key_file);
  if (!chain || !key) {
    return fail(std::move(chain ? key.error() : chain.error()));
  }
  return net::TlsCertificate{
      .chain = std::move(*chain), .key = std::move(*key), .key_password = {}};
}

Result<std::shared_ptr<const net::TlsContext>> make_context(const ClientTransport& transport) {
  net::TlsClientSettings settings{.ca = {},
                                  .certificate = {},
                                  .host = transport.host,
                                  .verify = !transport.insecure,
                                  .application_protocol = transport.application_protocol.value_or(
                                      transport.websocket ? "" : "mqtt")};
  if (!transport.ca_file.empty()) {
    auto ca = net::read_pem(transport.ca_file);
    if (!ca) {
      return fail(std::move(ca.error()));
    }
    settings.ca = std::move(*ca);
  }
  if (!transport.ca_folder.empty()) {
    net::TlsText ca = settings.ca.value_or(net::TlsText{.pem = {}, .name = transport.ca_folder});
    if (auto added = add_ca_folder(transport.ca_folder, ca); !added) {
      return fail(std::move(added.error()));
    }
    settings.ca = std::move(ca);
  }
  if (!transport.cert_file.empty()) {
    auto certificate = read_certificate(transport);
    if (!certificate) {
      return fail(std::move(certificate.error()));
    }
    settings.certificate = std::move(*certificate);
  }
  auto context = net::TlsContext::client(settings);
  if (!context) {
    return fail(std::move(context.error().front()));
  }
  return std::move(*context);
}

}  // namespace

Result<std::unique_ptr<net::Stream>> make_client_stream(const ClientTransport& transport,
                                                        Random& random) {
  net::ClientLayers layers;
  if (transport.tls) {
    auto context = make_context(transport);
    if (!context) {
      return fail(std::move(context.error()));
    }
    layers.tls = std::move(*context);
  }
  if (transport.websocket) {
    layers.websocket = {.host = net::address_text({transport.host, transport.port}),
                        .path = transport.path};
  }
  return net::make_client_stream(layers, random);
}

}  // namespace godwit::cli
