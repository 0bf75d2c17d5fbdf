#include "broker/connector/kinds/webhook/request.h"

#include <fmt/format.h>

#include "base/check.h"
#include "base/encoding/hex.h"
#include "broker/client/message_json.h"
#include "broker/connector/field.h"

namespace godwit::webhook {
namespace {

std::string object_of(const connector::Outgoing& message) {
  const std::string rest = client::message_json(message.publish);
  return fmt::format(R"({{"id":{},"time":"{}",{})", client::json_string(message.id),
                     connector::time_text(message.time_milliseconds),
                     std::string_view(rest).substr(1));
}

std::string_view advice_for(long status) {
  if (status / 100 == 3) {
    return "; redirects are not followed, so give the final url";
  }
  switch (status) {
    case 401:
    case 403:
      return "; check the token, login or secret";
    case 404:
    case 405:
    case 410:
      return "; check the path of the url";
    default:
      return "";
  }
}

}  // namespace

Request request_for(std::span<const connector::Outgoing* const> messages, bool as_array) {
  CHECK(!messages.empty());
  Request request{object_of(*messages.front()), {"Content-Type: application/json"}, 1};
  std::string id(messages.front()->id);
  if (as_array) {
    request.body.insert(0, 1, '[');
    for (const connector::Outgoing* message : messages.subspan(1)) {
      const std::string object = object_of(*message);
      if (request.body.size() + object.size() + 2 > kBatchBytesMax) {
        break;
      }
      request.body.append(",").append(object);
      ++request.messages;
    }
    request.body += ']';
    // A repeated batch may have grown, and must then not look like the one that the target knows.
    id.append("..").append(messages[request.messages - 1]->id);
  }
  request.headers.push_back(fmt::format("Godwit-Id: {}", id));
  return request;
}

void sign(Request& request, std::string_view key, std::uint64_t seconds_since_1970,
          const access::Sha256& sha256) {
  const std::string text = fmt::format("{}.{}", seconds_since_1970, request.body);
  const access::Digest256 digest = sha256.hmac(as_bytes(key), as_bytes(text));
  request.headers.push_back(fmt::format("Godwit-Time: {}", seconds_since_1970));
  request.headers.push_back(fmt::format("Godwit-Signature: sha256={}", to_hex(digest)));
}

Verdict verdict_of(long status) {
  if (status / 100 == 2) {
    return Verdict::kDelivered;
  }
  if (status == 400 || status == 409 || status == 413 || status == 422) {
    return Verdict::kRejected;
  }
  if (status == 408 || status == 425 || status == 429 || status / 100 == 5) {
    return Verdict::kRepeat;
  }
  return Verdict::kBlocked;
}

std::string status_text(long status) {
  return fmt::format("answers {}{}", status, advice_for(status));
}

}  // namespace godwit::webhook
