#include "broker/shard_server/transport/calls.h"

#include <utility>

#include "base/encoding/big_endian.h"
#include "base/encoding/edge_ids.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::transport {

void Calls::set_handler(Handler handler) {
  const std::lock_guard lock(handler_mutex_);
  handler_ = std::move(handler);
}

// A frame has the kind in one byte, the number of the call in eight, and then the text.
bool Calls::post(NodeId to, Kind kind, std::uint64_t number, std::string_view text) const {
  Bytes body;
  put_big_endian(body, static_cast<std::uint64_t>(kind), 1);
  put_big_endian(body, number, 8);
  append(body, as_bytes(text));
  return text.size() <= kTextBytesMax && send_(to, body);
}

void Calls::call(NodeId to, const std::string& question, Reply reply) {
  std::unique_lock lock(mutex_);
  const auto link = links_.find(to);
  if (link == links_.end() || !link->second.is_up ||
      link->second.version < peer::kAdministrationVersion) {
    reply(std::nullopt);
    return;
  }
  if (open_.size() == kOpenMax) {
    open_.extract(open_.begin()).mapped().reply(std::nullopt);
  }
  const std::uint64_t number = ++last_number_;
  open_.emplace(number, Open{to, std::move(reply)});
  lock.unlock();
  if (!post(to, Kind::kQuestion, number, question)) {
    end(to, number, std::nullopt);
  }
}

void Calls::end(NodeId to, std::uint64_t number, std::optional<std::string> answer) {
  const std::lock_guard lock(mutex_);
  if (const auto call = open_.find(number); call != open_.end() && call->second.to == to) {
    open_.extract(call).mapped().reply(std::move(answer));
  }
}

std::uint32_t Calls::last_version_of(NodeId node) const {
  const std::lock_guard lock(mutex_);
  const auto link = links_.find(node);
  return link == links_.end() ? 0 : link->second.version;
}

void Calls::up(NodeId node, std::uint32_t version) {
  const std::lock_guard lock(mutex_);
  links_[node] = {version, true};
}

void Calls::down(NodeId node) {
  const std::lock_guard lock(mutex_);
  if (is_edge(node)) {
    links_.erase(node);  // Each process has a new id.
  } else if (const auto link = links_.find(node); link != links_.end()) {
    link->second.is_up = false;
  }
  std::erase_if(open_, [&](const auto& call) {
    if (call.second.to == node) {
      call.second.reply(std::nullopt);
    }
    return call.second.to == node;
  });
}

bool Calls::receive(NodeId from, ByteView body) {
  BigEndianReader reader(body);
  const auto kind = static_cast<Kind>(reader.number(1));
  const std::uint64_t number = reader.number(8);
  if (!reader.ok() || kind < Kind::kQuestion || kind > Kind::kNoAnswer ||
      reader.left() > kTextBytesMax) {
    return false;
  }
  std::string text(as_text(body.subspan(reader.offset())));
  if (kind != Kind::kQuestion) {
    end(from, number, kind == Kind::kAnswer ? std::optional(std::move(text)) : std::nullopt);
    return true;
  }
  const Reply reply = [this, from, number](const std::optional<std::string>& answer) {
    if (!answer || !post(from, Kind::kAnswer, number, *answer)) {
      static_cast<void>(post(from, Kind::kNoAnswer, number, {}));
    }
  };
  const std::lock_guard lock(handler_mutex_);
  if (handler_) {
    handler_(std::move(text), reply);
  } else {
    reply(std::nullopt);
  }
  return true;
}

}  // namespace godwit::transport
