#include "broker/gateway/amqp/wire/engine.h"

#include <proton/codec.h>
#include <proton/condition.h>
#include <proton/connection.h>
#include <proton/logger.h>
#include <proton/transport.h>

#include <algorithm>
#include <cstring>

#include "base/check.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/gateway/amqp/wire/gate.h"
#include "broker/gateway/amqp/wire/value.h"

namespace godwit::amqp {
namespace {

constexpr const char* kContainerId = "godwit";

}  // namespace

void set_condition(pn_condition_t* condition, const Refusal& refusal) {
  pn_condition_set_name(condition, refusal.condition());
  pn_condition_set_description(condition, refusal.text.c_str());
}

Engine::Engine() {
  const int error = pn_connection_driver_init(&driver_, nullptr, nullptr);
  CHECK(error == 0);
  // A client could otherwise make Proton write warnings to the standard error.
  pn_logger_set_log_sink(
      pn_transport_logger(transport()),
      [](std::intptr_t, pn_log_subsystem_t, pn_log_level_t, const char*) {}, 0);
  pn_transport_set_server(transport());
  pn_transport_set_max_frame(transport(), Limits::kFrameBytes);
  pn_transport_set_channel_max(transport(), Limits::kSessions - 1);
  pn_connection_driver_bind(&driver_);
}

void Engine::feed(ByteView frame) {
  while (!frame.empty()) {
    const pn_rwbytes_t room = pn_connection_driver_read_buffer(&driver_);
    const std::size_t count = std::min(room.size, frame.size());
    if (count == 0) {
      return;  // Proton has reported an error.
    }
    std::memcpy(room.start, frame.data(), count);
    pn_connection_driver_read_done(&driver_, count);
    frame = frame.subspan(count);
  }
}

void Engine::open(std::uint32_t idle_timeout_seconds) {
  pn_connection_set_container(connection(), kContainerId);
  pn_data_t* offered = pn_connection_offered_capabilities(connection());
  pn_data_put_array(offered, false, PN_SYMBOL);
  pn_data_enter(offered);
  for (const std::string_view name : {"ANONYMOUS-RELAY", "SHARED-SUBS"}) {
    pn_data_put_symbol(offered, pn_bytes(name.size(), name.data()));
  }
  pn_data_exit(offered);
  pn_transport_set_idle_timeout(transport(),
                                std::min(idle_timeout_seconds, UINT32_MAX / 1'000) * 1'000);
  pn_connection_open(connection());
  flush();
  // Proton would blame the client for the time in which its input is paused.
  pn_transport_set_idle_timeout(transport(), 0);
}

void Engine::close_unopened(const Refusal& refusal, bool needs_header) {
  if (needs_header) {
    append(output_, as_bytes(kAmqpHeader));
  }
  Bytes body;
  Writer(body)
      .describe(Descriptor::kOpen)
      .begin(Type::kList)
      .text(Type::kString, kContainerId)
      .end();
  append_frame(output_, 0, body);
  body.clear();
  Writer close = Writer(body).describe(Descriptor::kClose).begin(Type::kList);
  Writer error = close.describe(Descriptor::kError).begin(Type::kList);
  error.text(Type::kSymbol, refusal.condition()).text(Type::kString, refusal.text).end();
  close.end();
  append_frame(output_, 0, body);
}

Instant Engine::keep_alive(Instant now) {
  using std::chrono::milliseconds;
  if (pn_transport_get_remote_idle_timeout(transport()) == 0) {
    return kNever;
  }
  const std::int64_t next = pn_transport_tick(
      transport(), std::chrono::floor<milliseconds>(now.time_since_epoch()).count());
  flush();
  return next == 0 ? kNever : Instant(milliseconds(next));
}

void Engine::flush() {
  for (pn_bytes_t made = pn_connection_driver_write_buffer(&driver_); made.size > 0;
       made = pn_connection_driver_write_done(&driver_, made.size)) {
    append(output_, as_bytes({made.start, made.size}));
  }
}

void Engine::sent(std::size_t count) {
  CHECK(count <= output().size());
  output_begin_ += count;
  if (output_begin_ == output_.size()) {
    recycle(output_);
    output_begin_ = 0;
  } else if (output_begin_ > output_.size() / 2) {
    output_.erase(output_.begin(), output_.begin() + static_cast<std::ptrdiff_t>(output_begin_));
    output_begin_ = 0;
  }
}

}  // namespace godwit::amqp
