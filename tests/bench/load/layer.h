// A layer lies between MQTT and the socket: TLS, WebSocket, or one upon the other. It knows neither
// socket nor clock; it takes bytes and appends bytes to the caller's buffers. One object belongs to
// one connection. Thread: the generator's thread.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "tests/bench/load/scratch.h"
#include "tests/bench/load/wire.h"

namespace godwit::bench {

class Layer {
 public:
  virtual ~Layer() = default;

  // Appends this side's first bytes. Call it once, first, when the lower layer is connected. All
  // these functions return false if the peer or its certificate is wrong; problem() then says how,
  // and the connection is of no more use.
  virtual bool connected(Buffer& below) = 0;

  // Takes all of `input`, however it was cut. Appends its payload to `above`, which is valid even
  // if the result is false, and any reply to `below`.
  virtual bool decode(Bytes input, Scratch& above, Buffer& below) = 0;

  // Appends `above`, which is not empty, as one unit of this layer: a TLS record (more beyond
  // 16 KiB), a WebSocket frame. Only when ready().
  virtual bool encode(Bytes above, Buffer& below) = 0;

  // Returns whether the handshake is done, so that the upper layer may begin.
  [[nodiscard]] bool ready() const { return ready_; }
  // Returns the error; it is empty as long as nothing is wrong, and after an orderly end.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 protected:
  void set_ready() { ready_ = true; }
  // Records the problem and returns false, for use as `return fail("…");`.
  bool fail(std::string problem) {
    problem_ = std::move(problem);
    return false;
  }

 private:
  bool ready_ = false;
  std::string problem_;
};

// Holds the bytes that pass between the layers of a stack. All connections share it, because only
// one is being worked on at a time.
struct StackScratch {
  Scratch inward;
  Buffer outward;
};

// Two layers as one: WebSocket (upper) over TLS (lower).
class StackedLayer final : public Layer {
 public:
  StackedLayer(std::unique_ptr<Layer> lower, std::unique_ptr<Layer> upper, StackScratch& scratch);

  bool connected(Buffer& below) override;
  bool decode(Bytes input, Scratch& above, Buffer& below) override;
  bool encode(Bytes above, Buffer& below) override;

 private:
  bool advance(Scratch& above);
  bool pass_down(Buffer& below);

  std::unique_ptr<Layer> lower_;
  std::unique_ptr<Layer> upper_;
  StackScratch& scratch_;
  bool upper_connected_ = false;
};

}  // namespace godwit::bench
