#include "broker/connector/kinds/postgresql/lookup.h"

#include <netdb.h>

#include <array>
#include <memory>
#include <system_error>
#include <thread>

namespace godwit::postgresql {
namespace {

Result<std::vector<std::string>> addresses_of(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* list = nullptr;
  if (const int failed = getaddrinfo(host.c_str(), nullptr, &hints, &list); failed != 0) {
    return fail(Error{gai_strerror(failed)});
  }
  std::vector<std::string> addresses;
  for (const addrinfo* one = list; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0,
                    NI_NUMERICHOST) == 0) {
      addresses.emplace_back(text.data());
    }
  }
  freeaddrinfo(list);
  return addresses;
}

}  // namespace

std::future<Result<std::vector<std::string>>> look_up(const std::string& host) {
  const auto promise = std::make_shared<std::promise<Result<std::vector<std::string>>>>();
  auto future = promise->get_future();
  try {
    std::thread([promise, host] { promise->set_value(addresses_of(host)); }).detach();
  } catch (const std::system_error& error) {
    promise->set_value(fail(Error{error.what()}));
  }
  return future;
}

}  // namespace godwit::postgresql
