// These functions decode frames into packets. The decoder is pure, allocates nothing, reads every
// byte at most twice, and trusts no input.
//
// Offsets in errors count from the first byte of the packet. A truncated field is reported at its
// first byte, and any other error at the offending byte. The decoder refuses anything that the
// given sender may not send; a server passes Sender::kClient.
#pragma once

#include "broker/mqtt/codec/packet.h"
#include "broker/mqtt/frame.h"
#include "broker/mqtt/types/limits.h"

namespace godwit::mqtt {

struct DecodeContext {
  ProtocolVersion version = ProtocolVersion::k5_0;  // Ignored for CONNECT, which carries it.
  Sender sender = Sender::kClient;
  CodecLimits limits;
};

// Decodes a CONNECT. Besides the errors for malformed bytes, returns 0x84 for an unsupported
// protocol name or level (MQTT-3.1.2-1, -2, E-094).
[[nodiscard]] DecodeResult<Connect> decode_connect(const Frame& frame, const CodecLimits& limits);
[[nodiscard]] DecodeResult<Publish> decode_publish(const Frame& frame,
                                                   const DecodeContext& context);
// Decodes a PUBACK, PUBREC, PUBREL or PUBCOMP, according to the type of the frame.
[[nodiscard]] DecodeResult<PublishAck> decode_publish_ack(const Frame& frame,
                                                          const DecodeContext& context);
[[nodiscard]] DecodeResult<Subscribe> decode_subscribe(const Frame& frame,
                                                       const DecodeContext& context);
[[nodiscard]] DecodeResult<Unsubscribe> decode_unsubscribe(const Frame& frame,
                                                           const DecodeContext& context);
[[nodiscard]] DecodeResult<Disconnect> decode_disconnect(const Frame& frame,
                                                         const DecodeContext& context);
[[nodiscard]] DecodeResult<Auth> decode_auth(const Frame& frame, const DecodeContext& context);
[[nodiscard]] DecodeResult<Pingreq> decode_pingreq(const Frame& frame);

// These functions are for clients: they decode the packets that only a server sends.
[[nodiscard]] DecodeResult<Connack> decode_connack(const Frame& frame,
                                                   const DecodeContext& context);
[[nodiscard]] DecodeResult<Suback> decode_suback(const Frame& frame, const DecodeContext& context);
[[nodiscard]] DecodeResult<Unsuback> decode_unsuback(const Frame& frame,
                                                     const DecodeContext& context);
[[nodiscard]] DecodeResult<Pingresp> decode_pingresp(const Frame& frame);

// Decodes any packet, for tests, fuzzers and the client side. Returns 0x82 for a type that the
// sender must not send (E-111).
[[nodiscard]] DecodeResult<Packet> decode_packet(const Frame& frame, const DecodeContext& context);

}  // namespace godwit::mqtt
