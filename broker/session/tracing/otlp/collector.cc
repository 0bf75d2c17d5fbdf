#include "broker/session/tracing/otlp/collector.h"

#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>

#include <chrono>

namespace godwit::otlp {
namespace {

constexpr const char* kExportMethod = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
constexpr auto kCallTime = std::chrono::seconds(5);
constexpr auto kLookInterval = std::chrono::milliseconds(100);
constexpr int kResponseBytesMax = 64 << 10;
constexpr int kReconnectMillisecondsMax = 5'000;

}  // namespace

Collector::Collector(const std::string& endpoint, const std::string& ca_pem) {
  grpc::ChannelArguments arguments;
  // The connection ignores proxies from the environment and settings from DNS.
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  arguments.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, kReconnectMillisecondsMax);
  // A compressed message may be larger than its stated length.
  arguments.SetInt(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
  arguments.SetMaxReceiveMessageSize(kResponseBytesMax);
  channel_ =
      grpc::CreateCustomChannel("dns:///" + endpoint,
                                ca_pem.empty() ? grpc::InsecureChannelCredentials()
                                               : grpc::SslCredentials({.pem_root_certs = ca_pem}),
                                arguments);
}

Result<std::string> Collector::send(const std::string& request,
                                    const std::function<bool()>& gives_up) {
  using std::chrono::system_clock;
  grpc::CompletionQueue queue;
  grpc::ClientContext context;
  context.set_deadline(system_clock::now() + kCallTime);
  // An idle channel notices that its collector is back only while a call waits for it.
  context.set_wait_for_ready(true);
  const grpc::Slice slice(request);
  grpc::ByteBuffer response;
  grpc::Status status;
  const auto call = grpc::GenericStub(channel_).PrepareUnaryCall(
      &context, kExportMethod, grpc::ByteBuffer(&slice, 1), &queue);
  call->StartCall();
  call->Finish(&response, &status, &status);
  void* tag = nullptr;
  bool is_ok = false;
  while (queue.AsyncNext(&tag, &is_ok, system_clock::now() + kLookInterval) ==
         grpc::CompletionQueue::TIMEOUT) {
    if (gives_up()) {
      context.TryCancel();
    }
  }
  if (!status.ok()) {
    return fail(Error{channel_->GetState(false) == GRPC_CHANNEL_READY
                          ? "gRPC status " + std::to_string(status.error_code()) + ": " +
                                status.error_message()
                          : "there is no connection; check tracing.endpoint and tracing.ca_file"});
  }
  grpc::Slice whole;
  return response.DumpToSingleSlice(&whole).ok() ? std::string(whole.begin(), whole.end())
                                                 : std::string();
}

}  // namespace godwit::otlp
