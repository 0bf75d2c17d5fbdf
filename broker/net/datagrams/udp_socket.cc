#include "broker/net/datagrams/udp_socket.h"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

#include "broker/net/sockets/address.h"

namespace godwit::net {
namespace {

using gateway::DatagramPeer;
using IpBytes = std::array<std::uint8_t, 16>;

// The kernel grants no more than net.core.rmem_max and net.core.wmem_max.
constexpr int kUdpBufferBytes = 4 << 20;
constexpr IpBytes kMappedAny{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF, 0, 0, 0, 0};
constexpr std::size_t kMappedAt = 12;

union UdpAddress {
  sockaddr_in6 v6;
  sockaddr_in v4;
  sockaddr any;
};

// A message header points to these parts.
struct UdpEnvelope {
  UdpAddress address;
  iovec data;
  alignas(
      cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo)) + CMSG_SPACE(sizeof(int))> control;
};

bool is_mapped(const IpBytes& ip) {
  return std::memcmp(ip.data(), kMappedAny.data(), kMappedAt) == 0;
}
bool is_unspecified(const IpBytes& ip) { return ip == kMappedAny || ip == IpBytes{}; }
bool is_group(const IpBytes& ip) {
  return is_mapped(ip) ? (ip[kMappedAt] & 0xF0U) == 0xE0 || ip[kMappedAt] == 0xFF : ip[0] == 0xFF;
}

IpBytes mapped_ip(in_addr address) {
  IpBytes ip = kMappedAny;
  std::memcpy(&ip[kMappedAt], &address, sizeof(address));
  return ip;
}

DatagramPeer peer_at(const UdpAddress& address) {
  if (address.any.sa_family == AF_INET) {
    return {.ip = mapped_ip(address.v4.sin_addr), .port = ntohs(address.v4.sin_port)};
  }
  DatagramPeer peer{.scope = address.v6.sin6_scope_id, .port = ntohs(address.v6.sin6_port)};
  std::memcpy(peer.ip.data(), &address.v6.sin6_addr, peer.ip.size());
  return peer;
}

UdpAddress udp_address_of(const DatagramPeer& peer) {
  UdpAddress address{};
  if (is_mapped(peer.ip)) {
    address.v4.sin_family = AF_INET;
    address.v4.sin_port = htons(peer.port);
    std::memcpy(&address.v4.sin_addr, &peer.ip[kMappedAt], sizeof(in_addr));
  } else {
    address.v6.sin6_family = AF_INET6;
    address.v6.sin6_port = htons(peer.port);
    address.v6.sin6_scope_id = peer.scope;
    std::memcpy(&address.v6.sin6_addr, peer.ip.data(), peer.ip.size());
  }
  return address;
}

void point_to(msghdr& header, UdpEnvelope& envelope) {
  header = {};
  header.msg_name = &envelope.address;
  header.msg_namelen = sizeof(envelope.address);
  header.msg_iov = &envelope.data;
  header.msg_iovlen = 1;
  header.msg_control = envelope.control.data();
  header.msg_controllen = envelope.control.size();
}

// Notes the address that was asked and the kernel's drops. Returns false if a group was asked.
bool read_ancillary(msghdr& header, DatagramPeer& peer, std::uint32_t& drops) {
  bool is_for_one = true;
  for (cmsghdr* item = CMSG_FIRSTHDR(&header); item != nullptr; item = CMSG_NXTHDR(&header, item)) {
    if (item->cmsg_level == IPPROTO_IP && item->cmsg_type == IP_PKTINFO) {
      in_pktinfo info{};
      std::memcpy(&info, CMSG_DATA(item), sizeof(info));
      peer.local_ip = mapped_ip(info.ipi_addr);
      // The two differ for the broadcast address of a subnet.
      is_for_one = info.ipi_addr.s_addr == info.ipi_spec_dst.s_addr;
    } else if (item->cmsg_level == IPPROTO_IPV6 && item->cmsg_type == IPV6_PKTINFO) {
      in6_pktinfo info{};
      std::memcpy(&info, CMSG_DATA(item), sizeof(info));
      std::memcpy(peer.local_ip.data(), &info.ipi6_addr, peer.local_ip.size());
      if (IN6_IS_ADDR_LINKLOCAL(&info.ipi6_addr)) {
        peer.scope = info.ipi6_ifindex;
      }
    } else if (item->cmsg_level == SOL_SOCKET && item->cmsg_type == SO_RXQ_OVFL) {
      std::memcpy(&drops, CMSG_DATA(item), sizeof(drops));
    }
  }
  return is_for_one && !is_group(peer.local_ip);
}

template <class Info>
void write_ancillary(msghdr& header, int level, int type, const Info& info) {
  auto* item = static_cast<cmsghdr*>(header.msg_control);
  item->cmsg_level = level;
  item->cmsg_type = type;
  item->cmsg_len = CMSG_LEN(sizeof(info));
  std::memcpy(CMSG_DATA(item), &info, sizeof(info));
  header.msg_controllen = CMSG_SPACE(sizeof(info));
}

void write_source(msghdr& header, const DatagramPeer& peer) {
  if (is_mapped(peer.ip)) {
    in_pktinfo info{};
    std::memcpy(&info.ipi_spec_dst, &peer.local_ip[kMappedAt], sizeof(in_addr));
    write_ancillary(header, IPPROTO_IP, IP_PKTINFO, info);
  } else {
    in6_pktinfo info{};
    std::memcpy(&info.ipi6_addr, peer.local_ip.data(), peer.local_ip.size());
    info.ipi6_ifindex = peer.scope;
    write_ancillary(header, IPPROTO_IPV6, IPV6_PKTINFO, info);
  }
}

// SO_REUSEADDR is not among the options: with UDP it would let two nodes share the port.
bool set_udp_options(int descriptor, bool is_v6, bool is_wildcard) {
  const auto set = [&](int level, int name, int value) {
    return setsockopt(descriptor, level, name, &value, sizeof(value)) == 0;
  };
  // The socket also works without these three.
  set(SOL_SOCKET, SO_RCVBUF, kUdpBufferBytes);
  set(SOL_SOCKET, SO_SNDBUF, kUdpBufferBytes);
  set(SOL_SOCKET, SO_RXQ_OVFL, 1);
  if (is_v6) {
    return set(IPPROTO_IPV6, IPV6_V6ONLY, 1) &&
           (!is_wildcard || set(IPPROTO_IPV6, IPV6_RECVPKTINFO, 1));
  }
  return !is_wildcard || set(IPPROTO_IP, IP_PKTINFO, 1);
}

}  // namespace

struct UdpSocket::Buffers {
  std::array<mmsghdr, kBatchMax> in_headers;
  std::array<UdpEnvelope, kBatchMax> in;
  std::array<mmsghdr, kBatchMax> out_headers;
  std::array<UdpEnvelope, kBatchMax> out;
  std::array<Datagram, kBatchMax> accepted;
  std::array<std::array<std::byte, kDatagramBytesMax>, kBatchMax> bytes;
};

UdpSocket::UdpSocket(os::Descriptor descriptor, std::string address, bool is_wildcard)
    : descriptor_(std::move(descriptor)),
      address_(std::move(address)),
      is_wildcard_(is_wildcard),
      buffers_(std::make_unique<Buffers>()) {
  for (std::size_t i = 0; i < kBatchMax; ++i) {
    buffers_->in[i].data = {buffers_->bytes[i].data(), kDatagramBytesMax};
    point_to(buffers_->in_headers[i].msg_hdr, buffers_->in[i]);
  }
}

UdpSocket::~UdpSocket() = default;

Result<std::unique_ptr<UdpSocket>, ListenError> UdpSocket::open(const std::string& ip,
                                                                std::uint16_t port) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(ip.c_str(), std::to_string(port).c_str(), &hints, &found) != 0) {
    return fail(ListenError{.text = "cannot listen on '" + ip + "': not an IP address"});
  }
  UdpAddress address{};
  socklen_t size = std::min<socklen_t>(found->ai_addrlen, sizeof(address));
  std::memcpy(&address, found->ai_addr, size);
  freeaddrinfo(found);
  const std::string cannot = "cannot listen on " + address_text(address.any) + " (UDP): ";
  if (is_group(peer_at(address).ip)) {
    return fail(ListenError{.text = cannot + "multicast and broadcast are not served"});
  }
  const bool is_wildcard = is_unspecified(peer_at(address).ip);
  os::Descriptor opened(
      ::socket(address.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (opened.get() < 0 ||
      !set_udp_options(opened.get(), address.any.sa_family == AF_INET6, is_wildcard) ||
      ::bind(opened.get(), &address.any, size) != 0 ||
      getsockname(opened.get(), &address.any, &size) != 0) {
    const int number = errno;
    return fail(ListenError{.text = cannot + std::generic_category().message(number),
                            .no_such_address = number == EADDRNOTAVAIL || number == EAFNOSUPPORT,
                            .taken = number == EADDRINUSE,
                            .is_udp = true});
  }
  return std::unique_ptr<UdpSocket>(
      new UdpSocket(std::move(opened), address_text(address.any), is_wildcard));
}

UdpSocket::Received UdpSocket::receive(DatagramProbe& probe) {
  Buffers& buffers = *buffers_;
  const auto count = static_cast<std::size_t>(
      std::max(0, recvmmsg(descriptor(), buffers.in_headers.data(), kBatchMax, 0, nullptr)));
  const std::uint32_t drops_before = kernel_drops_;
  std::size_t filled = 0;
  for (std::size_t i = 0; i < count; ++i) {
    msghdr& header = buffers.in_headers[i].msg_hdr;
    DatagramPeer peer = peer_at(buffers.in[i].address);
    const bool poses_as_v4 = buffers.in[i].address.any.sa_family == AF_INET6 && is_mapped(peer.ip);
    if (!read_ancillary(header, peer, kernel_drops_) || peer.port == 0 || is_group(peer.ip) ||
        is_unspecified(peer.ip) || poses_as_v4) {
      probe.dropped(DatagramDrop::kAddress);
    } else if ((header.msg_flags & (MSG_TRUNC | MSG_CTRUNC)) != 0) {
      probe.dropped(DatagramDrop::kTooLarge);
    } else {
      buffers.accepted[filled++] = {
          peer, ByteView(buffers.bytes[i]).first(buffers.in_headers[i].msg_len)};
    }
    point_to(header, buffers.in[i]);  // The kernel has changed the lengths.
  }
  probe.received(count);
  probe.dropped(DatagramDrop::kReceiveBuffer, kernel_drops_ - drops_before);
  return {{buffers.accepted.data(), filled}, count == kBatchMax};
}

std::size_t UdpSocket::send(std::span<const Datagram> datagrams, DatagramProbe& probe) {
  for (std::size_t i = 0; i < datagrams.size(); ++i) {
    const auto& [peer, bytes] = datagrams[i];
    UdpEnvelope& envelope = buffers_->out[i];
    msghdr& header = buffers_->out_headers[i].msg_hdr;
    envelope.address = udp_address_of(peer);
    envelope.data = {const_cast<std::byte*>(bytes.data()), bytes.size()};
    point_to(header, envelope);
    header.msg_controllen = 0;
    if (is_wildcard_) {
      write_source(header, peer);
    }
  }
  const int count = sendmmsg(descriptor(), buffers_->out_headers.data(),
                             static_cast<unsigned>(datagrams.size()), 0);
  if (count > 0) {
    probe.sent(static_cast<std::size_t>(count));
    return static_cast<std::size_t>(count);
  }
  if (errno == EAGAIN || errno == EINTR) {
    return 0;
  }
  probe.dropped(DatagramDrop::kSendFailed);  // The error is that of the first datagram.
  return 1;
}

std::string address_text(const gateway::DatagramPeer& peer) {
  const UdpAddress address = udp_address_of(peer);
  return address_text(address.any);
}

}  // namespace godwit::net
