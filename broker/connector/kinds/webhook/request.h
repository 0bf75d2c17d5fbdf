// Decides what a webhook sends, and what an answer means. The code is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/access/sha256.h"
#include "broker/connector/definition.h"
#include "broker/connector/message.h"

namespace godwit::webhook {

// Only a single message makes a larger body.
inline constexpr std::size_t kBatchBytesMax = 1'000'000;

struct Request {
  std::string body;
  std::vector<std::string> headers;  // No text of a publisher gets into these.
  std::size_t messages = 0;
  std::string id;
};

// Takes as many of the first messages as fit, and at least one.
[[nodiscard]] Request request_for(std::span<const connector::Outgoing* const> messages,
                                  const connector::Definition& definition);

struct Signer {
  connector::Signature form = connector::Signature::kGodwit;
  std::string key;

  // Standard Webhooks writes its key in base64, after `whsec_`.
  [[nodiscard]] static Result<Signer> from(connector::Signature form, std::string_view secret);
  // Adds the headers with the time and the signature.
  void sign(Request& request, std::uint64_t seconds_since_1970, const access::Sha256& sha256) const;
};

enum class Verdict : std::uint8_t {
  kDelivered,
  kRejected,  // The status is about the messages.
  kRepeat,
  kBlocked,  // A person has to act.
};

[[nodiscard]] Verdict verdict_of(long status);
// Says whether a message may be the cause of an error. A server that is busy says so of any.
[[nodiscard]] constexpr bool may_be_about_message(long status) {
  return status >= 400 && status != 401 && status != 425 && status != 429 && status != 503;
}
// Returns a text such as "answers 404; check the path of the url".
[[nodiscard]] std::string status_text(long status);

}  // namespace godwit::webhook
