#include "broker/connector/kinds/webhook/poster.h"

#include <curl/curl.h>
#include <algorithm>
#include <vector>

#include "broker/outbound/reader/files.h"

namespace godwit::webhook {

Poster::Poster(const outbound::Url& url, outbound::Tls tls, std::uint32_t timeout_seconds,
               connector::Port& port)
    : tls_(std::move(tls)),
      port_(port),
      transfer_(url, timeout_seconds),
      multi_(transfer::make_multi()) {}

Result<void, outbound::Fault> Poster::probe() {
  transfer_.reset();
  transfer_.connect_only();
  if (const int code = run(); code != CURLE_OK) {
    return fail(transfer_.fault_of(code));
  }
  return {};
}

Result<Answer, outbound::Fault> Poster::post(const Request& request) {
  transfer_.reset();
  transfer_.request(request.headers, kAnswerBytesMax);
  transfer_.post(request.body);
  const int code = run();
  // The status decides, whatever becomes of the rest of the answer.
  if (is_stopped_ || (transfer_.status() < 200 && code != CURLE_OK)) {
    return fail(transfer_.fault_of(code));
  }
  return Answer{transfer_.status(), transfer_.is_too_long(), transfer_.retry_after_seconds()};
}

int Poster::run() {
  reader::refresh(tls_);  // An attempt may outlast its certificate.
  transfer_.use(tls_);
  if (curl_multi_add_handle(multi_.get(), transfer_.handle()) != CURLM_OK) {
    return CURLE_FAILED_INIT;
  }
  CURLcode code = CURLE_FAILED_INIT;
  int count = 0;
  while (curl_multi_perform(multi_.get(), &count) == CURLM_OK) {
    if (const CURLMsg* done = curl_multi_info_read(multi_.get(), &count)) {
      code = done->data.result;
      break;
    }
    if (!wait()) {
      code = CURLE_OPERATION_TIMEDOUT;
      break;
    }
  }
  curl_multi_remove_handle(multi_.get(), transfer_.handle());
  return code;
}

bool Poster::wait() {
  constexpr Duration kWaitMax = std::chrono::milliseconds(250);
  const connector::Port::Awaited awaited = port_.awaited();
  std::vector<curl_waitfd> others;
  for (const pollfd& one : awaited.descriptors) {
    const int events = ((one.events & POLLIN) != 0 ? CURL_WAIT_POLLIN : 0) |
                       ((one.events & POLLOUT) != 0 ? CURL_WAIT_POLLOUT : 0);
    others.push_back({one.fd, static_cast<short>(events), 0});
  }
  const Instant now = port_.now();
  const auto longest = std::chrono::ceil<std::chrono::milliseconds>(
      std::clamp(awaited.until, now, now + kWaitMax) - now);
  curl_multi_poll(multi_.get(), others.data(), static_cast<unsigned>(others.size()),
                  static_cast<int>(longest.count()), nullptr);
  is_stopped_ = !port_.wait(now);
  return !is_stopped_;
}

}  // namespace godwit::webhook
