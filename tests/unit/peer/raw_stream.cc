#include "tests/unit/peer/raw_stream.h"

#include <chrono>

#include "base/check.h"
#include "cluster/peer/security/credentials.h"
#include "cluster/peer/wire/buffers.h"

namespace godwit::peer::test {
namespace {

std::shared_ptr<grpc::Channel> dial(const Settings& settings, const std::string& address) {
  Certificates certificates;
  if (settings.tls) {
    certificates.renew(*settings.tls);
  }
  return peer::dial(settings, certificates, address);
}

}  // namespace

RawStream::RawStream(const Settings& settings, const std::string& address,
                     const std::string& method)
    : stub_(dial(settings, address)) {
  context_.set_deadline(std::chrono::system_clock::now() + std::chrono::seconds(30));
  stream_ = stub_.PrepareCall(&context_, method, &queue_);
  stream_->StartCall(this);
  static_cast<void>(wait());
}

RawStream::~RawStream() {
  context_.TryCancel();
  queue_.Shutdown();
  void* tag = nullptr;
  bool ok = false;
  while (queue_.Next(&tag, &ok)) {
  }
}

bool RawStream::wait() {
  void* tag = nullptr;
  bool ok = false;
  CHECK(queue_.Next(&tag, &ok));
  return ok;
}

bool RawStream::write(Bytes message) {
  stream_->Write(to_buffer(std::move(message)), this);
  return wait();
}

std::optional<Bytes> RawStream::read() {
  grpc::ByteBuffer buffer;
  stream_->Read(&buffer, this);
  return wait() ? std::optional(take_bytes(buffer)) : std::nullopt;
}

std::string RawStream::end() {
  while (read()) {
  }
  grpc::Status status;
  stream_->Finish(&status, this);
  static_cast<void>(wait());
  return status.error_message();
}

}  // namespace godwit::peer::test
