#include "broker/gateway/coap/device/transfers.h"

#include <algorithm>
#include <utility>

namespace godwit::coap {

bool Transfers::add_block(Resource resource, Request& request, Bytes& whole) {
  const std::uint64_t key =
      context_.hash_of_tag(request, static_cast<std::uint64_t>(resource) + request.kind);
  if (request.block1->number == 0) {
    std::erase_if(uploads_, [key](const Upload& one) { return one.key == key; });
    if (uploads_.size() == Limits::kTransfers) {
      uploads_.erase(std::ranges::min_element(uploads_, {}, &Upload::until));
    }
    uploads_.push_back({key, request.format});
  }
  const auto upload = std::ranges::find(uploads_, key, &Upload::key);
  if (upload == uploads_.end() || upload->payload.size() != request.block1->offset() ||
      (request.format && request.format != upload->format)) {
    return false;
  }
  append(upload->payload, request.payload);
  upload->until = context_.now() + Limits::kLifetime;
  if (!request.has_more_blocks()) {
    whole = std::move(upload->payload);
    request.payload = whole;
    request.format = upload->format;
    uploads_.erase(upload);
  }
  count_bytes();
  return true;
}

void Transfers::drop_uploads() {
  uploads_.clear();
  count_bytes();
}

Download* Transfers::download_of(Resource resource) {
  const auto found = std::ranges::find(downloads_, resource, &Download::resource);
  return found == downloads_.end() ? nullptr : &*found;
}

void Transfers::keep(Download download) {
  if (Download* old = download_of(download.resource)) {
    if (old->observation == nullptr) {
      download.has_cut_in = download.observation != nullptr && old->etag != download.etag &&
                            old->served_bytes < old->message->payload().size();
      *old = std::move(download);
    }
  } else {
    const Observation* const none = nullptr;
    if (std::cmp_greater_equal(std::ranges::count(downloads_, none, &Download::observation),
                               Limits::kTransfers)) {
      downloads_.erase(std::ranges::find(downloads_, none, &Download::observation));
    }
    downloads_.push_back(std::move(download));
  }
  count_bytes();
}

std::vector<Observation*> Transfers::expire() {
  const auto is_over = [now = context_.now()](const auto& one) { return one.until <= now; };
  std::vector<Observation*> late;
  for (const Download& download : downloads_) {
    if (is_over(download) && download.observation != nullptr) {
      late.push_back(download.observation);
    }
  }
  std::erase_if(uploads_, is_over);
  std::erase_if(downloads_, is_over);
  count_bytes();
  return late;
}

Instant Transfers::next_deadline() const {
  Instant next = kNever;
  const auto lower = [&](Instant until) { next = std::min(next, until); };
  std::ranges::for_each(uploads_, lower, &Upload::until);
  std::ranges::for_each(downloads_, lower, &Download::until);
  return next;
}

void Transfers::count_bytes() {
  std::size_t bytes = 0;
  for (const Upload& upload : uploads_) {
    bytes += upload.payload.capacity();
  }
  for (const Download& download : downloads_) {
    bytes += download.message->size_bytes();
  }
  context_.budget.hold(held_bytes_, bytes);
}

}  // namespace godwit::coap
