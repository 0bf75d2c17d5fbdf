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

Response rebalance(std::string_view target, Steering& steering) {
  std::optional<std::uint32_t> rate;
  if (const auto digits = value_in(target, "rate")) {
    const auto [end, error] = std::from_chars(digits->begin(), digits->end(), rate.emplace());
    if (error != std::errc() || end != digits->end() || *rate > kRebalanceRateMax) {
      return plain(400, "the rate is no number up to " + std::to_string(kRebalanceRateMax));
    }
  }
  auto begun = steering.rebalance(rate);
  return begun ? plain(200, "ok") : plain(409, std::move(begun.error().text));
}

}  // namespace

Response steer(const Request& request, Steering& steering) {
  const std::string_view path = request.target.substr(0, request.target.find('?'));
  if (path == "/cluster/remove") {
    return remove_node(request.target, steering);
  }
  if (path == "/cluster/rebalance") {
    return rebalance(request.target, steering);
  }
  return plain(404, "there is no such command");
}

}  // namespace godwit::admin
