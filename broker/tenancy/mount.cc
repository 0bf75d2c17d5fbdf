#include "broker/tenancy/mount.h"

#include <algorithm>
#include <utility>

#include "broker/access/permission.h"
#include "broker/mqtt/text/gateway_names.h"
#include "broker/mqtt/text/history.h"
#include "broker/mqtt/text/queue_prefix.h"
#include "broker/mqtt/text/tenant_names.h"

namespace godwit::tenancy {
namespace {

constexpr std::size_t kDelayLevels = 2;    // $delayed/SECONDS
constexpr std::size_t kHistoryLevels = 3;  // $history/NAME/START

// Returns the size of so many levels with their slashes, or npos if the text has fewer slashes.
std::size_t size_of_levels(std::string_view text, std::size_t levels) {
  std::size_t size = 0;
  for (; levels > 0; --levels) {
    const std::size_t slash = text.find('/', size);
    if (slash == std::string_view::npos) {
      return slash;
    }
    size = slash + 1;
  }
  return size;
}

}  // namespace

Mount::Mount(std::string prefix)
    : prefix_(std::move(prefix)),
      levels_(static_cast<std::uint16_t>(std::ranges::count(prefix_, '/'))) {}

Result<Mount, std::string_view> Mount::make(const Definition& definition,
                                            std::string_view client_id,
                                            std::string_view user_name) {
  std::string prefix = definition.full_mount();
  for (std::size_t at = prefix.find('%'); at != std::string::npos;) {
    // The client of a gateway has not chosen its id.
    const bool is_user = prefix[at + 1] == 'u' || mqtt::is_of_gateway(client_id);
    const std::string_view name = is_user ? user_name : client_id;
    if (name.empty() || access::has_topic_characters(name)) {
      return fail(std::string_view(
          is_user ? "the mount of the tenant needs a user name without /, + and #"
                  : "the mount of the tenant needs a client id without /, + and #"));
    }
    prefix.replace(at, 2, name);
    at = prefix.find('%', at + name.size());
  }
  if (prefix.size() > kMountBytesMax) {
    return fail(
        std::string_view("with this name, the mount of the tenant has more than 256 bytes"));
  }
  return Mount(std::move(prefix));
}

std::string Mount::behind(std::string_view text, std::size_t levels) const {
  std::string mounted(text);
  if (const std::size_t at = size_of_levels(text, levels); at < text.size() && text[at] != '$') {
    mounted.insert(at, prefix_);
  }
  return mounted;
}

std::string Mount::topic(std::string_view own, bool has_delays) const {
  return behind(own, has_delays && own.starts_with(mqtt::kDelayedPrefix) ? kDelayLevels : 0);
}

std::string Mount::filter(std::string_view tenant, mqtt::TopicFilter own, bool has_queues) const {
  const std::string_view text = own.text();
  if (own.is_shared() || (has_queues && text.starts_with(mqtt::kQueuePrefix))) {
    // The group gets another name too, so that no client of a tenant joins the group of a backend.
    const std::string_view group = own.is_shared() ? text.substr(text.find('/') + 1) : text;
    const std::string mounted = behind(group, 1);
    return mounted == group ? std::string(text) : mqtt::shares_of_tenant(tenant) + mounted;
  }
  return behind(text, text.starts_with(mqtt::kHistoryPrefix) ? kHistoryLevels : 0);
}

std::optional<std::string> Mount::own_of_history(std::string_view topic) const {
  if (!topic.starts_with(mqtt::kHistoryPrefix)) {
    return std::nullopt;
  }
  const std::size_t at = size_of_levels(topic, kHistoryLevels);
  if (at == std::string_view::npos) {
    return std::string(topic);  // A mark has no inner topic.
  }
  if (!contains(topic.substr(at))) {
    return std::nullopt;
  }
  return std::string(topic).erase(at, prefix_.size());
}

}  // namespace godwit::tenancy
