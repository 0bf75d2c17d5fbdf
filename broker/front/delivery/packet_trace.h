// These functions tell an operator's traces about packets, in words. They never show a payload or a
// password. Callers first check that FrontProbe::traces is not null.
//
// Thread: the front's. Pure.
#pragma once

#include "base/bytes.h"
#include "broker/front/state/connection.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/mqtt/frame.h"
#include "broker/session/tracing/traces.h"

namespace godwit::front {

[[gnu::cold]] void trace_received(const session::Traces& traces, const Connection& connection,
                                  const mqtt::Frame& frame);
// `packet` is one whole packet.
[[gnu::cold]] void trace_sent(const session::Traces& traces, const Connection& connection,
                              ByteView packet);
[[gnu::cold]] void trace_sent(const session::Traces& traces, const Connection& connection,
                              const mqtt::Publish& publish);

}  // namespace godwit::front
