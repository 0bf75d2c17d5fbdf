// Reads from sockets: one read per turn and connection, into a buffer that the thread owns, where
// the input is parsed in place. The connection keeps only the bytes that the front cannot use yet.
//
// A packet that still lacks many bytes is received directly into its own memory (sockets/rest.h),
// which grows as bytes arrive. The bytes after the packet go to the thread's buffer in the same
// call.
//
// Owner and thread: the I/O thread.
#pragma once

#include <cstddef>
#include <memory>
#include <span>

#include "base/bytes.h"
#include "base/telemetry/log.h"
#include "broker/front/front.h"
#include "broker/gateway/gateways.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/closer.h"
#include "broker/net/sockets/socket_table.h"

namespace godwit::net {

class Reader {
 public:
  struct Needs {
    front::Front& front;
    gateway::Gateways& gateways;
    SocketTable& sockets;
    Closer& closer;
    StreamBuffers& buffers;
    const Clock& clock;
    IoProbe& probe;
    const Log& log;
  };
  Reader(const Needs& needs, std::size_t buffer_bytes)
      : needs_(needs),
        memory_(std::make_unique_for_overwrite<std::byte[]>(buffer_bytes)),
        buffer_(memory_.get(), buffer_bytes) {}

  // Reads once. Call it only while the front wants input from this connection. Lost connections are
  // reported to the closer. The clock is read again for the input, because the process may have
  // been paused since the turn began (P-1).
  void read(front::ConnectionIndex index, front::Turn& turn);
  // Passes to the front the bytes that were kept while the connection's input was held back.
  void resume(front::ConnectionIndex index, front::Turn& turn);

 private:
  // If a packet lacks at least this many bytes, they are received without a copy.
  static constexpr std::size_t kStraightFrom = std::size_t{16} << 10U;
  // A client that has had no reply yet is not authenticated, so one read takes at most the maximum
  // length of a CONNECT from it.
  static constexpr std::size_t kUnansweredReadBytes = std::size_t{64} << 10U;

  class StreamSink;

  void read_straight(front::ConnectionIndex index, std::size_t missing, front::Turn& turn);
  void read_stream(front::ConnectionIndex index, std::size_t count, front::Turn& turn);
  // Counts and logs that a layer has rejected its input.
  void stream_failed(front::ConnectionIndex index);
  void end_stream(front::ConnectionIndex index);
  // Handles a read that returned no bytes: the end of input, an error, or no data after all.
  void nothing_read(front::ConnectionIndex index, ssize_t result);
  // Passes the kept bytes and then `input` to the front, and keeps the unused bytes.
  void deliver(front::ConnectionIndex index, ByteView input, front::Turn& turn);
  void show_rest(front::ConnectionIndex index, front::Turn& turn);

  const Needs needs_;
  std::unique_ptr<std::byte[]> memory_;  // It is not zeroed, so unused pages cost nothing.
  std::span<std::byte> buffer_;
};

}  // namespace godwit::net
