// A Route describes one request of the administration. The server, the OpenAPI document and the
// commands of `godwit ctl` are all made from this one description.
//
// The values are immutable, and any thread may read them. The header includes no JSON library.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "broker/admin/tokens.h"

namespace godwit::admin {

inline constexpr std::string_view kApiPrefix = "/api/v1/";

struct Parameter {
  enum class Type : std::uint8_t {
    kText,
    kTopic,
    kFilter,
    kHost,
    kChoice,
    kNumber,
    kFlag,
    kObject
  };
  std::string_view name;
  Type type = Type::kText;
  std::string_view help;
  bool is_required = false;       // It is an argument of the command, and no flag.
  bool is_private = false;        // The audit line leaves it out.
  std::string_view choices = {};  // They are separated by blanks.
  std::uint64_t min = 0;
  std::uint64_t max = UINT32_MAX;  // This bounds a number, or the bytes of a text or object.
  std::optional<std::uint64_t> fallback = {};
  bool takes_json = false;  // An object or an array stands for its own text, byte for byte.
};

struct Handler;

struct Route {
  std::string_view method;
  std::string_view path;  // It follows kApiPrefix, and names parameters as {id}.
  Role role = Role::kLook;
  std::string_view command;  // These words follow `godwit ctl`; a route may have none.
  std::string_view summary;
  std::vector<Parameter> parameters = {};
  // A table shows these fields of the response's `items`. "queue.bytes" names a field of a field.
  std::string_view columns = {};
  const Handler* handler = nullptr;
  bool is_audited = method != "GET";
  // The handler judges by what this node has stored, so the node catches up first (Call::catch_up).
  bool reads_replicas = true;
  // Another node may pass the request here (continuation.h). The handler then must not ask the
  // nodes, unless a mutex lets only one such request run.
  bool is_continued = false;
  // The handler needs replicas or a disk, so an edge node passes the request to a storage node.
  bool needs_storage = false;
  // The handler reads only the shard of this argument: a client id, or a topic without wildcards.
  std::string_view shard_by = {};
  bool serves_backups = false;  // The role kBackup may call it too.

  enum class Place : std::uint8_t { kPath, kQuery, kBody };
  [[nodiscard]] Place place_of(const Parameter& parameter) const;
};

[[nodiscard]] std::span<const Route> routes();

// Each of these is in the file of its name, in one of the folders beside this header.
[[nodiscard]] std::vector<Route> client_routes();
[[nodiscard]] std::vector<Route> list_routes();
[[nodiscard]] std::vector<Route> listener_routes();
[[nodiscard]] std::vector<Route> retained_routes();
[[nodiscard]] std::vector<Route> message_routes();
[[nodiscard]] std::vector<Route> trace_routes();
[[nodiscard]] std::vector<Route> history_routes();
[[nodiscard]] std::vector<Route> access_routes();
[[nodiscard]] std::vector<Route> user_routes();
[[nodiscard]] std::vector<Route> user_import_routes();
[[nodiscard]] std::vector<Route> node_routes();
[[nodiscard]] std::vector<Route> outage_routes();
[[nodiscard]] std::vector<Route> connector_routes();
[[nodiscard]] std::vector<Route> letter_routes();
[[nodiscard]] std::vector<Route> past_routes();
[[nodiscard]] std::vector<Route> delayed_routes();
[[nodiscard]] std::vector<Route> flapping_routes();
[[nodiscard]] std::vector<Route> tenant_routes();

[[nodiscard]] std::vector<Route> joined(std::initializer_list<std::vector<Route>> lists);

}  // namespace godwit::admin
