// Transfers holds the payloads that one device sends or fetches in blocks (RFC 7959). Each is kept
// for Limits::kLifetime after its latest new block, and the oldest gives way to a new one.
#pragma once

#include <optional>
#include <vector>

#include "broker/gateway/coap/common/context.h"
#include "broker/gateway/coap/device/observation.h"

namespace godwit::coap {

struct Download {
  Resource resource;
  mqtt::MessageRef message;
  std::uint32_t etag;
  std::optional<std::uint32_t> observe;
  std::size_t served_bytes;  // The device has asked for all blocks up to here.
  Observation* observation;  // It waits until the device asks for the last block. It may be null.
  Instant until;
  std::uint32_t guards_version;
  bool has_cut_in = false;  // The next request may mean the message that this one has replaced.
};

class Transfers {
 public:
  explicit Transfers(Context& context) : context_(context) {}
  ~Transfers() { context_.budget.hold(held_bytes_, 0); }
  Transfers(const Transfers&) = delete;
  Transfers& operator=(const Transfers&) = delete;

  // Returns false if the block does not follow the last one. After the final block, `whole` has the
  // payload, and the request stands for all blocks.
  [[nodiscard]] bool add_block(Resource resource, Request& request, Bytes& whole);
  void drop_uploads();

  // The pointer is valid until the next change.
  [[nodiscard]] Download* download_of(Resource resource);
  void keep(Download download);

  // Returns the observations whose blocks were not fetched in time.
  [[nodiscard]] std::vector<Observation*> expire();
  // Returns kNever if nothing is held.
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Upload {
    std::uint64_t key;
    std::optional<std::uint16_t> format;
    Bytes payload = {};
    Instant until = {};
  };

  void count_bytes();

  Context& context_;
  std::vector<Upload> uploads_;
  std::vector<Download> downloads_;
  std::size_t held_bytes_ = 0;
};

}  // namespace godwit::coap
