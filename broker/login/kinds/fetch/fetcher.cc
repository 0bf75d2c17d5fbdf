#include "broker/login/kinds/fetch/fetcher.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/check.h"

namespace godwit::fetch {

Result<Server> Server::load(const login::Definition& definition, std::string_view option,
                            std::string_view url, const outbound::Tls& tls) {
  auto parsed = outbound::parse_url(url);
  if (!parsed) {
    return fail(Error{fmt::format("{} {}", option, parsed.error().text)});
  }
  if (!parsed->scheme.starts_with("http") || !parsed->user.empty()) {
    return fail(
        Error{fmt::format("{} must begin with https:// or http://, and name no user", option)});
  }
  return Server{std::move(*parsed), tls, definition.timeout_seconds};
}

Fetcher::Fetcher(const Server& server, const login::Desk& desk, std::size_t requests_max)
    : server_(server), desk_(desk), requests_max_(requests_max), multi_(transfer::make_multi()) {
  curl_multi_setopt(multi_.get(), CURLMOPT_MAXCONNECTS, static_cast<long>(requests_max));
}

Fetcher::~Fetcher() {
  for (const auto& one : running_) {
    curl_multi_remove_handle(multi_.get(), one.first);
  }
}

RequestId Fetcher::start(Request request) {
  CHECK(has_room());
  auto made = std::make_unique<transfer::Transfer>(server_.url, server_.timeout_seconds);
  Running& running = running_[made->handle()];
  running = {++last_id_, std::move(request), std::move(made)};
  running.transfer->use(server_.tls);
  running.transfer->trust_no_folder();
  running.transfer->request(running.request.headers, running.request.answer_bytes_max);
  if (running.request.body) {
    running.transfer->post(as_text(running.request.body->view()));
  }
  CHECK(curl_multi_add_handle(multi_.get(), running.transfer->handle()) == CURLM_OK);
  return running.id;
}

std::vector<Finished> Fetcher::wait(Instant until, Questions questions) {
  constexpr Duration kWaitMax = std::chrono::seconds(60);
  std::array<curl_waitfd, 2> others{{{desk_.stop_descriptor(), CURL_WAIT_POLLIN, 0},
                                     {desk_.question_descriptor(), CURL_WAIT_POLLIN, 0}}};
  const Instant now = desk_.now();
  const auto longest =
      std::chrono::ceil<std::chrono::milliseconds>(std::clamp(until, now, now + kWaitMax) - now);
  // libcurl shortens the wait for its own timers, and to nothing after `start`.
  curl_multi_poll(multi_.get(), others.data(), questions == Questions::kWake ? 2 : 1,
                  static_cast<int>(longest.count()), nullptr);
  int count = 0;
  curl_multi_perform(multi_.get(), &count);
  std::vector<Finished> finished;
  while (const CURLMsg* done = curl_multi_info_read(multi_.get(), &count)) {
    const auto entry = running_.extract(done->easy_handle);
    finished.push_back({entry.mapped().id, response_of(entry.mapped(), done->data.result)});
    curl_multi_remove_handle(multi_.get(), entry.key());
  }
  return finished;
}

Result<Response, Fault> Fetcher::response_of(const Running& running, int code) const {
  const transfer::Transfer& ended = *running.transfer;
  if (ended.is_too_long()) {
    return fail(Fault{fmt::format("{} answers with more than {} KiB", server_.url.endpoint.text(),
                                  running.request.answer_bytes_max >> 10U)});
  }
  if (code != CURLE_OK) {
    long sent = 0;
    curl_easy_getinfo(ended.handle(), CURLINFO_REQUEST_SIZE, &sent);
    return fail(Fault{ended.fault_of(code).text, sent == 0});
  }
  return Response{ended.status(), ended.content_type(), ended.body()};
}

}  // namespace godwit::fetch
