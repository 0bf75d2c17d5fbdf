// Sends messages to a device, in blocks if they are large (RFC 7959 sections 2.4 and 2.6).
#include <algorithm>
#include <utility>

#include "broker/gateway/coap/device/device.h"

namespace godwit::coap {
namespace {

bool has_block(const mqtt::MessageRef& message, Block block) {
  return block.number == 0 || (message && block.offset() < message->payload().size());
}

Response first_response(const Content& content, Instant now) {
  Response response =
      content.message ? response_of(*content.message, content.block, now) : Response();
  response.observe = content.observe;
  response.receipt = content.receipt;
  if (response.block2 && !content.receipt) {
    // All nodes give a payload the same ETag. The option may not be empty.
    response.etag =
        std::max(1U, static_cast<std::uint32_t>(siphash({}, content.message->payload())));
  }
  return response;
}

}  // namespace

Transfers& Device::transfers() {
  if (transfers_ == nullptr) {
    transfers_ = std::make_unique<Transfers>(context_);
  }
  return *transfers_;
}

void Device::keep_download(const Content& content, const Response& first) {
  if (first.has_more_blocks() && !content.receipt) {
    const Instant until = context_.now() + Limits::kLifetime;
    transfers().keep({content.resource, content.message, *first.etag, first.observe,
                      content.block.offset() + first.payload.size(), content.observation, until,
                      context_.front.guards_version()});
    wake_by(until);
  }
}

bool Device::answer(std::uint64_t request, const Content& content) {
  if (!has_block(content.message, content.block)) {
    refuse(request, {Problem::kBadRequest, "The message ends before this block."});
    return false;
  }
  const Response response = first_response(content, context_.now());
  const auto exchange = take(request);
  if (!exchange || !reply(*exchange, response)) {
    return false;
  }
  keep_download(content, response);
  return true;
}

void Device::notify(const Content& content) {
  const Response response = first_response(content, context_.now());
  keep_download(content, response);
  send(content.observation->token, response, content.observation);
}

bool Device::awaits_fetch(Resource resource) const {
  const Download* download = transfers_ ? transfers_->download_of(resource) : nullptr;
  return download != nullptr && download->observation != nullptr;
}

bool Device::answer_from_download(std::uint64_t request, Resource resource, const Request& asked) {
  const Block block = asked.block2;
  Download* download = transfers_ ? transfers_->download_of(resource) : nullptr;
  // Under new users, rules or bans, a read is judged anew. An observer withdraws its own download.
  if (download == nullptr ||
      (download->observation == nullptr &&
       (block.number == 0 || download->guards_version != context_.front.guards_version()))) {
    return false;
  }
  if (!has_block(download->message, block)) {
    refuse(request, {Problem::kBadRequest, "The message ends before this block."});
    return true;
  }
  const Exchange exchange = take(request).value();
  Response response = response_of(*download->message, block, context_.now());
  response.etag = download->etag;
  // npm's coap repeats the option, and takes a notification's number from its last block.
  response.observe = asked.has_observe ? download->observe : std::nullopt;
  const std::size_t end = block.offset() + response.payload.size();
  // A late repeat of a request for the message before must not count for this one.
  const bool is_new = !context_.recent.has(~request, context_.now());
  if (is_new) {
    remember(~request);
  }
  const bool goes_on = is_new && !std::exchange(download->has_cut_in, false) &&
                       block.offset() <= download->served_bytes && download->served_bytes < end;
  if (goes_on) {
    // The device has asked for this notification from a proven address.
    if (download->observation != nullptr) {
      proof_.renew(context_.now());
    }
    download->served_bytes = end;
    // A repeat of the last request reads the message anew.
    download->until =
        context_.now() + (response.has_more_blocks() ? Limits::kLifetime : Duration());
    wake_by(download->until);
  }
  if (!goes_on || response.has_more_blocks() || download->observation == nullptr) {
    reply(exchange, response);
    return true;
  }
  // Only the ACK of a separate response shows that the last block has arrived.
  remember(request);
  if (exchange.is_confirmable()) {
    send_empty(context_, peer_, Type::kAcknowledgement, exchange.head.id);
  }
  outbox_.withdraw(context_, *download->observation);  // The first block has arrived.
  send(exchange.head.token, response, std::exchange(download->observation, nullptr));
  return true;
}

void Device::advance_transfers() {
  if (transfers_ == nullptr) {
    return;
  }
  for (Observation* late : transfers_->expire()) {
    late->end({Problem::kIncomplete, "The blocks of a notification were not fetched."});
  }
  const Instant next = transfers_->next_deadline();
  wake_by(next);
  if (next == kNever) {
    transfers_ = nullptr;
  }
}

}  // namespace godwit::coap
