#include "broker/gateway/coap/common/kept_logins.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/gateway/coap/common/settings.h"

namespace godwit::coap {
namespace {

std::size_t memory_of(const KeptLogin& login) {
  constexpr std::size_t kOverheadBytes = 320;
  return kOverheadBytes + login.user_name.size() + login.password.size() + login.proven_user.size();
}

}  // namespace

std::optional<std::string> KeptLogins::collect(std::uint64_t sender, std::uint64_t datagram,
                                               const Request& request) {
  const std::size_t offset = request.block1.value_or(Block()).offset();
  const std::string_view part = as_text(request.payload);
  if (offset == 0 && !request.has_more_blocks()) {
    return std::string(part);
  }
  auto begun = std::ranges::find(unfinished_, sender, &Unfinished::sender);
  if (begun != unfinished_.end() && begun->last_datagram.value_or(datagram) != datagram) {
    unfinished_.erase(std::exchange(begun, unfinished_.end()));
  }
  if (offset > (begun == unfinished_.end() ? 0 : begun->password.size())) {
    return std::nullopt;
  }
  if (begun == unfinished_.end()) {
    if (unfinished_.size() == Limits::kUnfinishedLogins) {
      dropped_.add(unfinished_.back().last_datagram ? 0 : 1);
      unfinished_.pop_back();
    }
    begun = unfinished_.insert(unfinished_.begin(), {sender, {}});
  }
  begun->password.replace(offset, part.size(), part);  // A repeated block changes nothing.
  if (request.has_more_blocks()) {
    return std::string();
  }
  begun->last_datagram = datagram;
  unfinished_.splice(unfinished_.end(), unfinished_, begun);
  return begun->password.substr(0, offset + part.size());
}

std::string KeptLogins::keep(KeptLogin login) {
  for (const int half : {0, 1}) {
    const std::string text =
        fmt::format("login {} {} {} {}{}", half, login.listener, login.proven_user.size(),
                    login.proven_user, login.password);
    login.handle += fmt::format("{:016x}", siphash(key_, as_bytes(text)));
  }
  const std::uint64_t place = place_of(login.handle);
  forget(place);
  bytes_ += memory_of(login);
  while (bytes_ > bytes_max_ && !order_.empty()) {
    forget(place_of(order_.front()->handle));
    dropped_.increment();
  }
  places_[place] = order_.insert(order_.end(), std::make_shared<const KeptLogin>(std::move(login)));
  return order_.back()->handle;
}

std::shared_ptr<const KeptLogin> KeptLogins::find(std::string_view handle, std::uint16_t listener) {
  const auto found = places_.find(place_of(handle));
  if (found == places_.end() || (*found->second)->handle != handle ||
      (*found->second)->listener != listener) {
    return nullptr;
  }
  order_.splice(order_.end(), order_, found->second);
  return order_.back();
}

void KeptLogins::forget(std::uint64_t place) {
  if (const auto found = places_.find(place); found != places_.end()) {
    bytes_ -= memory_of(**found->second);
    order_.erase(found->second);
    places_.erase(found);
  }
}

}  // namespace godwit::coap
