#include "broker/mqtt/codec/packet.h"

#include "base/check.h"
#include "broker/mqtt/codec/cursor.h"
#include "broker/mqtt/codec/subscription_byte.h"

namespace godwit::mqtt {

bool FilterRequests::next(FilterRequest& request) {
  if (raw_.empty()) {
    return false;
  }
  constexpr std::string_view kCutOff = "request is cut off";
  Cursor cursor(raw_, 0);
  request.filter = TopicFilter::from_checked(cursor.unchecked_text(kCutOff));
  request.options =
      with_options_ ? to_subscription_options(cursor.u8(kCutOff)) : SubscriptionOptions{};
  // The list is already checked or the broker wrote it, so a parse error means our own bug.
  CHECK(cursor.ok());
  raw_ = cursor.unread();
  return true;
}

}  // namespace godwit::mqtt
