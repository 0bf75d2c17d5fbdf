#include "broker/admin/control.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace godwit::admin {
namespace {

Response plain(unsigned status, std::string body) {
  return {status, "text/plain; charset=utf-8", std::move(body) + '\n'};
}

// No value needs an escape: addresses and numbers have neither '&' nor '%'.
std::optional<std::string_view> value_in(std::string_view target, std::string_view name) {
  for (std::size_t at = target.find('?'); at < target.size();) {
    const std::size_t end = std::min(target.find('&', at + 1), target.size());
    const std::string_view pair = target.substr(at + 1, end - at - 1);
    if (pair.starts_with(name) && pair.substr(name.size()).starts_with('=')) {
      return pair.substr(name.size() + 1);
    }
    at = end;
  }
  return std::nullopt;
}

Response remove_node(std::string_view target, Steering& steering) {
  const auto name = value_in(target, "name");
  if (!name) {
    return plain(400, "the name of a node is missing");
  }
  auto address = steering.remove(*name, value_in(target, "to_one") == "1");
  return address ? plain(200, *std::move(address)) : plain(409, std::move(address.error().text));
}

template <class Number>
std::optional<Number> number_in(std::string_view digits) {
  Number number = 0;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number);
  return error == std::errc() && end == digits.end() ? std::optional(number) : std::nullopt;
}

Response rebalance(std::string_view target, Steering& steering) {
  const auto digits = value_in(target, "rate");
  const auto rate = digits ? number_in<std::uint32_t>(*digits) : std::nullopt;
  if (digits && (!rate || *rate > kRebalanceRateMax)) {
    return plain(400, "the rate is no number up to " + std::to_string(kRebalanceRateMax));
  }
  auto begun = steering.rebalance(rate);
  return begun ? plain(200, "ok") : plain(409, std::move(begun.error().text));
}

Response next_of_backup(std::uint64_t id, Backups& backups) {
  auto bytes = backups.next(id);
  if (!bytes) {
    return plain(409, std::move(bytes.error().text));
  }
  return *bytes ? Response{200, "application/octet-stream", **std::move(bytes)} : plain(410, "end");
}

}  // namespace

Response steer(const Request& request, Steering* steering, Backups& backups) {
  const std::string_view path = request.target.substr(0, request.target.find('?'));
  const std::uint64_t id =
      number_in<std::uint64_t>(value_in(request.target, "id").value_or("")).value_or(0);
  if (path == "/backup/begin") {
    auto begun = backups.begin();
    return begun ? plain(200, std::to_string(*begun)) : plain(409, std::move(begun.error().text));
  }
  if (path == "/backup/next") {
    return next_of_backup(id, backups);
  }
  if (path == "/backup/cancel") {
    backups.cancel(id);
    return plain(200, "ok");
  }
  if (path != "/cluster/remove" && path != "/cluster/rebalance") {
    return plain(404, "there is no such command");
  }
  if (steering == nullptr) {
    return plain(409, "this node runs alone, and is no node of a cluster");
  }
  return path == "/cluster/remove" ? remove_node(request.target, *steering)
                                   : rebalance(request.target, *steering);
}

}  // namespace godwit::admin
