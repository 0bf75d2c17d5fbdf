#include "broker/connector/kinds/webhook/request.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "base/encoding/base64.h"
#include "base/encoding/hex.h"
#include "broker/client/messages/message_json.h"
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

std::string part_of(const connector::Outgoing& message, connector::Body form) {
  if (form == connector::Body::kEnvelope) {
    return object_of(message);
  }
  std::string payload(as_text(message.publish.payload));
  return form == connector::Body::kLines && !payload.ends_with('\n') ? payload + '\n' : payload;
}

std::string_view content_type_of(const connector::Definition& definition) {
  if (!definition.content_type.empty()) {
    return definition.content_type;
  }
  return definition.body == connector::Body::kLines ? "text/plain; charset=utf-8"
                                                    : "application/json";
}

}  // namespace

Request request_for(std::span<const connector::Outgoing* const> messages,
                    const connector::Definition& definition) {
  CHECK(!messages.empty());
  Request request{part_of(*messages.front(), definition.body),
                  {fmt::format("Content-Type: {}", content_type_of(definition))},
                  1,
                  std::string(messages.front()->id)};
  if (definition.batch_messages_max > 1) {
    const bool is_array = definition.body == connector::Body::kEnvelope;
    for (const connector::Outgoing* message : messages.subspan(1)) {
      const std::string part = part_of(*message, definition.body);
      if (request.body.size() + part.size() + 3 > kBatchBytesMax) {
        break;
      }
      request.body.append(is_array ? "," : "").append(part);
      ++request.messages;
    }
    if (is_array) {
      request.body = '[' + request.body + ']';
    }
    // A repeated batch may have grown, and must then not look like the one that the target knows.
    request.id.append("..").append(messages[request.messages - 1]->id);
  }
  request.headers.push_back("Godwit-Id: " + request.id);
  return request;
}

Result<Signer> Signer::from(connector::Signature form, std::string_view secret) {
  constexpr std::string_view kPrefix = "whsec_";
  if (form == connector::Signature::kGodwit) {
    return Signer{form, std::string(secret)};
  }
  const auto key = from_base64(secret.substr(secret.starts_with(kPrefix) ? kPrefix.size() : 0));
  if (!key || key->empty()) {
    return fail(Error{"secret_file must hold whsec_ and the key in base64"});
  }
  return Signer{form, std::string(as_text(*key))};
}

void Signer::sign(Request& request, std::uint64_t seconds_since_1970,
                  const access::Sha256& sha256) const {
  const auto digest_of = [&](std::string_view before) {
    const std::string text = fmt::format("{}{}.{}", before, seconds_since_1970, request.body);
    return sha256.hmac(as_bytes(key), as_bytes(text));
  };
  if (form == connector::Signature::kGodwit) {
    request.headers.push_back(fmt::format("Godwit-Time: {}", seconds_since_1970));
    request.headers.push_back("Godwit-Signature: sha256=" + to_hex(digest_of("")));
    return;
  }
  std::string id = request.id;
  std::ranges::replace(id, '.', '_');  // A dot parts what is signed.
  request.headers.push_back("webhook-id: " + id);
  request.headers.push_back(fmt::format("webhook-timestamp: {}", seconds_since_1970));
  request.headers.push_back("webhook-signature: v1," + to_base64(digest_of(id + '.')));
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
