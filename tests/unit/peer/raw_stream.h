// A RawStream is one gRPC call on which a test sends any bytes, valid or not.
#pragma once

#include <grpcpp/client_context.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/generic/generic_stub.h>
#include <memory>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "cluster/peer/ports/settings.h"

namespace godwit::peer::test {

class RawStream {
 public:
  RawStream(const Settings& settings, const std::string& address, const std::string& method);
  ~RawStream();

  // Returns false if the stream has ended.
  bool write(Bytes message);
  [[nodiscard]] std::optional<Bytes> read();
  // Returns how the other side ended the call: the name of a refusal, or gRPC's text.
  [[nodiscard]] std::string end();

 private:
  [[nodiscard]] bool wait();

  grpc::CompletionQueue queue_;
  grpc::ClientContext context_;
  grpc::GenericStub stub_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream_;
};

}  // namespace godwit::peer::test
