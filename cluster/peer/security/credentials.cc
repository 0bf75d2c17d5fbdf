#include "cluster/peer/security/credentials.h"

#include <grpcpp/create_channel.h>
#include <grpcpp/support/channel_arguments.h>
#include <chrono>

namespace godwit::peer {
namespace {

// gRPC refuses an oversized message as soon as it reads the length. This margin lets a slightly
// oversized batch reach our code, which counts it and tells the sender.
constexpr std::size_t kOversizeSeen = std::size_t{64} * 1024;
constexpr int kStreamsOfAConnection = 4;  // Only one stream is used.

// By default gRPC estimates the capacity of the link, with a ping beside nearly every message. Our
// own credit already limits the bytes in flight.
template <class Set>
void set_window(const Settings& settings, Set set) {
  set(GRPC_ARG_HTTP2_BDP_PROBE, 0);
  set(GRPC_ARG_HTTP2_STREAM_LOOKAHEAD_BYTES, static_cast<int>(settings.credit_bytes));
}

int milliseconds(Duration duration) {
  return static_cast<int>(std::chrono::duration_cast<std::chrono::milliseconds>(duration).count());
}

}  // namespace

std::shared_ptr<grpc::Channel> dial(const Settings& settings, const Certificates& certificates,
                                    const std::string& address) {
  grpc::ChannelArguments arguments;
  // Channels with equal arguments would share one connection.
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  // Connections between nodes ignore proxies from the environment and settings from DNS.
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  arguments.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
  // A retried stream would repeat its batch numbers.
  arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
  // A compressed message may be larger than its stated length.
  arguments.SetInt(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
  set_window(settings, [&](const char* name, int value) { arguments.SetInt(name, value); });
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, milliseconds(settings.ping_interval));
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, milliseconds(settings.ping_deadline));
  arguments.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  arguments.SetMaxReceiveMessageSize(static_cast<int>(kHelloBytesMax));
  arguments.SetMaxSendMessageSize(-1);
  return grpc::CreateCustomChannel("dns:///" + address, certificates.for_dialing(), arguments);
}

void listen(grpc::ServerBuilder& builder, const Settings& settings, Certificates& certificates,
            int* port) {
  // By default two processes may listen on one port, and each gets half of the connections.
  builder.AddChannelArgument(GRPC_ARG_ALLOW_REUSEPORT, 0);
  builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, kStreamsOfAConnection);
  builder.AddChannelArgument(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
  builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS,
                             milliseconds(settings.hello_deadline));
  set_window(settings,
             [&](const char* name, int value) { builder.AddChannelArgument(name, value); });
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, milliseconds(settings.ping_interval));
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, milliseconds(settings.ping_deadline));
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  // Other nodes ping as often as this one; by default gRPC treats that rate as an attack.
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS,
                             milliseconds(settings.ping_interval / 2));
  builder.SetMaxReceiveMessageSize(static_cast<int>(settings.batch_bytes_max + kOversizeSeen));
  builder.AddListeningPort(settings.listen, certificates.for_listening(), port);
}

}  // namespace godwit::peer
