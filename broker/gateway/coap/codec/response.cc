#include "broker/gateway/coap/codec/response.h"

#include <algorithm>

#include "base/encoding/big_endian.h"
#include "broker/gateway/coap/codec/content_format.h"

namespace godwit::coap {

Response response_of(const Problem& problem) {
  const ProblemRow& row = kProblems.at(problem.kind);
  Response response{.code = row.code(),
                    .payload = as_bytes(problem.detail.empty() ? row.sentence : problem.detail)};
  if (row.number == 503 || row.number == 429) {
    response.max_age_seconds = problem.retry_seconds;  // The device may then try again.
  }
  return response;
}

Response response_of(const mqtt::Message& message, Block block, Instant now) {
  const ByteView rest = message.payload().subspan(block.offset());
  Response response{.payload = rest.first(std::min(rest.size(), block.size()))};
  if (const auto type = message.properties().text(mqtt::PropertyId::kContentType)) {
    response.format = format_of(*type);
  }
  response.max_age_seconds = mqtt::to_publish(message, now).message_expiry_interval;
  block.has_more = rest.size() > block.size();
  if (block.has_more || block.number > 0) {
    response.block2 = block.value();
    response.size2 = static_cast<std::uint32_t>(message.payload().size());
  }
  return response;
}

void encode(Head head, const Response& response, Bytes& out) {
  using enum OptionNumber;
  head.code = response.code;
  Writer writer(head, out);
  if (response.receipt) {
    Bytes etag;
    put_big_endian(etag, *response.receipt, sizeof(*response.receipt));
    writer.option(kEtag, etag);
  } else {
    writer.number(kEtag, response.etag);
  }
  writer.number(kObserve, response.observe);
  writer.number(kContentFormat, response.format);
  writer.number(kMaxAge, response.max_age_seconds);
  writer.number(kBlock2, response.block2);
  writer.number(kBlock1, response.block1);
  writer.number(kSize2, response.size2);
  writer.number(kSize1, response.size1);
  writer.number(kEcho, response.echo);
  writer.payload(response.payload);
}

}  // namespace godwit::coap
