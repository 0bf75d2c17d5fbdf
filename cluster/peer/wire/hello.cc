#include "cluster/peer/wire/hello.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>

#include "base/encoding/address.h"
#include "proto/peer/v1/hello.pb.h"

namespace godwit::peer {
namespace {

std::string to_field(const Id& id) { return std::string(as_text(id)); }

bool read_id(const std::string& field, Id& id) {
  if (field.size() != id.size()) {
    return false;
  }
  std::ranges::copy(as_bytes(field), id.begin());
  return true;
}

// An address must be visible ASCII, because it is logged and compared with names in certificates.
bool is_address(std::string_view text) {
  return !host_of(text).empty() && text.size() <= kAddressBytesMax &&
         std::ranges::all_of(text, [](char letter) { return letter > ' ' && letter < '\x7f'; });
}

}  // namespace

Bytes encode(const Hello& hello) {
  const Identity& identity = hello.identity;
  v1::Hello record;
  record.set_cluster_id(to_field(identity.cluster));
  record.set_node_id(identity.node.value());
  record.set_disk_id(to_field(identity.disk));
  record.set_process_id(to_field(identity.process));
  record.set_feature_min(identity.versions.min);
  record.set_feature_max(identity.versions.max);
  record.set_address(identity.address);
  record.set_credit_bytes(hello.credit_bytes);
  Bytes bytes(record.ByteSizeLong());
  record.SerializeWithCachedSizesToArray(reinterpret_cast<std::uint8_t*>(bytes.data()));
  return bytes;
}

Result<Hello, Refusal> decode_hello(ByteView bytes) {
  v1::Hello record;
  if (bytes.size() > kHelloBytesMax ||
      !record.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return fail(Refusal::kMalformedHello);
  }
  Hello hello{.credit_bytes = record.credit_bytes()};
  Identity& identity = hello.identity;
  identity.node = NodeId(record.node_id());
  identity.versions = {record.feature_min(), record.feature_max()};
  identity.address = record.address();
  const bool whole = read_id(record.cluster_id(), identity.cluster) &&
                     read_id(record.disk_id(), identity.disk) &&
                     read_id(record.process_id(), identity.process) &&
                     identity.versions.min <= identity.versions.max && is_address(identity.address);
  if (!whole) {
    return fail(Refusal::kMalformedHello);
  }
  return hello;
}

std::string_view host_of(std::string_view address) {
  const std::size_t colon = address.rfind(':');
  const bool has_port = colon != std::string_view::npos && colon + 1 < address.size();
  return has_port ? host_in(address) : std::string_view();
}

bool is_loopback(std::string_view address) {
  const std::string host(host_of(address));
  in_addr v4{};
  in6_addr v6{};
  // The host is parsed as an IP address, because a name like 127.example.com may point anywhere.
  if (inet_pton(AF_INET, host.c_str(), &v4) == 1) {
    return ntohl(v4.s_addr) >> 24U == IN_LOOPBACKNET;
  }
  return host == "localhost" ||
         (inet_pton(AF_INET6, host.c_str(), &v6) == 1 && IN6_IS_ADDR_LOOPBACK(&v6));
}

}  // namespace godwit::peer
