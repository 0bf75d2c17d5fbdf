#include "broker/gateway/amqp/links/stored_session.h"

#include <proton/connection.h>

#include <algorithm>
#include <utility>

#include "base/encoding/big_endian.h"
#include "base/encoding/hex.h"
#include "base/encoding/percent.h"
#include "base/encoding/siphash.h"
#include "broker/gateway/amqp/wire/address.h"

namespace godwit::amqp {
namespace {

// The keys of the hash may not change.
std::string stored_id(const Context& context, std::string_view prefix, std::string_view rest) {
  const std::string user = context.proven_user.empty() ? context.credentials.user_name.value_or("")
                                                       : context.proven_user;
  std::string id = std::string(prefix).append(percent_encoded(user)).append("/").append(rest);
  const std::size_t bytes_max =
      std::min<std::size_t>(context.settings.client_id_bytes_max, UINT16_MAX);
  if (id.size() <= bytes_max) {
    return id;
  }
  Bytes hash;
  put_big_endian(hash, siphash({.k0 = 1}, as_bytes(id)), 8);
  put_big_endian(hash, siphash({.k0 = 2}, as_bytes(id)), 8);
  const std::string tail = "=" + to_hex(hash);
  id.resize(std::max(bytes_max, prefix.size() + tail.size()) - tail.size());
  return id + tail;
}

}  // namespace

std::string_view container_of(const Context& context) {
  const char* container = pn_connection_remote_container(context.engine.connection());
  return container == nullptr ? "" : container;
}

std::string durable_id_of(const Context& context, std::string_view link_name,
                          std::string_view filter) {
  std::string rest = percent_encoded(container_of(context)) + "/" + percent_encoded(link_name);
  if (!filter.empty() && identifier_of(filter) == 0) {
    rest.append("/").append(percent_encoded(filter));
  }
  return stored_id(context, kClientPrefix, rest);
}

std::string keeper_id_of(const Context& context, std::string_view name) {
  return stored_id(context, kKeeperPrefix, name);
}

client::ClientSettings resuming_settings(const Context& context, std::string id) {
  auto settings = client_settings(context, std::move(id));
  settings.limits.receive_maximum = 1;
  settings.clean_start = false;
  settings.adopts_session = true;
  settings.session_expiry_seconds = context.settings.session_expiry_seconds;
  return settings;
}

SessionErrand::SessionErrand(Context& context, std::string id, Kind kind)
    : kind_(kind),
      uplink_(context, kind == Kind::kFind ? resuming_settings(context, std::move(id))
                                           : client_settings(context, std::move(id))) {}

Result<bool, Refusal> SessionErrand::advance() {
  const std::optional<Refusal>& failure = uplink_.failure();
  if (!failure && !uplink_.client().online()) {
    return false;
  }
  close();
  if (failure && (kind_ == Kind::kErase || failure->reason != Reason::kStolen)) {
    return fail(*failure);
  }
  return true;
}

}  // namespace godwit::amqp
