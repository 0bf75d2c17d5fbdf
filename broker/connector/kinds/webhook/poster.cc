#include "broker/connector/kinds/webhook/poster.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <vector>

#include "base/check.h"

namespace godwit::webhook {
namespace {

// Returning another count than the one that was given ends the transfer.
std::size_t count_bytes(char* /*bytes*/, std::size_t /*one*/, std::size_t count, void* total) {
  return (*static_cast<std::size_t*>(total) += count) <= kAnswerBytesMax ? count : 0;
}

template <class Value>
void set(CURL* curl, CURLoption option, Value value) {
  CHECK(curl_easy_setopt(curl, option, value) == CURLE_OK);
}

long number_of(CURL* curl, CURLINFO what) {
  long number = 0;
  curl_easy_getinfo(curl, what, &number);
  return number;
}

}  // namespace

Poster::Poster(const connector::Definition& definition, const connector::Url& url,
               connector::Port& port)
    : definition_(definition),
      port_(port),
      url_(fmt::format("{}://{}{}{}{}", url.scheme, url.endpoint.text(),
                       url.path.empty() ? "/" : url.path, url.query.empty() ? "" : "?", url.query)),
      host_(url.endpoint.text()),
      easy_(curl_easy_init(), curl_easy_cleanup),  // The first call starts the library.
      multi_(curl_multi_init(), [](void* multi) { curl_multi_cleanup(multi); }) {
  CHECK(easy_ != nullptr && multi_ != nullptr);
}

Result<void, connector::Fault> Poster::probe() {
  set_common_options();
  set(easy_.get(), CURLOPT_CONNECT_ONLY, 1L);
  if (const int code = transfer(); code != CURLE_OK) {
    return fail(fault_of(code));
  }
  return {};
}

Result<Answer, connector::Fault> Poster::post(const Request& request) {
  CURL* curl = easy_.get();
  set_common_options();
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(
      curl_slist_append(nullptr, "User-Agent: godwit"), curl_slist_free_all);
  CHECK(headers != nullptr);
  for (const std::string& header : request.headers) {
    CHECK(curl_slist_append(headers.get(), header.c_str()) != nullptr);
  }
  std::size_t received = 0;
  set(curl, CURLOPT_HTTPHEADER, headers.get());
  set(curl, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
  set(curl, CURLOPT_POSTFIELDS, request.body.data());
  set(curl, CURLOPT_WRITEFUNCTION, count_bytes);
  set(curl, CURLOPT_WRITEDATA, &received);
  set(curl, CURLOPT_HEADERFUNCTION, count_bytes);
  set(curl, CURLOPT_HEADERDATA, &received);
  const int code = transfer();
  // The status decides, whatever becomes of the rest of the answer.
  const long status = number_of(curl, CURLINFO_RESPONSE_CODE);
  if (is_stopped_ || (status < 200 && code != CURLE_OK)) {
    return fail(fault_of(code));
  }
  return Answer{status, received > kAnswerBytesMax};
}

void Poster::set_common_options() {
  CURL* curl = easy_.get();
  curl_easy_reset(curl);
  set(curl, CURLOPT_URL, url_.c_str());
  set(curl, CURLOPT_PROTOCOLS_STR, "http,https");
  set(curl, CURLOPT_PROXY, "");
  set(curl, CURLOPT_PATH_AS_IS, 1L);
  set(curl, CURLOPT_NOSIGNAL, 1L);
  set(curl, CURLOPT_TCP_KEEPALIVE, 1L);
  set(curl, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(curl, CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
#if LIBCURL_VERSION_NUM >= 0x075700
  set(curl, CURLOPT_QUICK_EXIT, 1L);  // Otherwise a name lookup that hangs delays a stop.
#endif
  if (!definition_.ca_file.empty()) {
    set(curl, CURLOPT_CAINFO, definition_.ca_file.c_str());
    set(curl, CURLOPT_CAPATH, nullptr);
  }
  if (!definition_.certificate_file.empty()) {
    set(curl, CURLOPT_SSLCERT, definition_.certificate_file.c_str());
    set(curl, CURLOPT_SSLKEY, definition_.key_file.c_str());
    set(curl, CURLOPT_KEYPASSWD, "");  // Otherwise OpenSSL asks at the terminal.
  }
}

int Poster::transfer() {
  if (curl_multi_add_handle(multi_.get(), easy_.get()) != CURLM_OK) {
    return CURLE_FAILED_INIT;
  }
  const Instant deadline = port_.now() + std::chrono::seconds(definition_.timeout_seconds);
  CURLcode code = CURLE_FAILED_INIT;
  int count = 0;
  while (curl_multi_perform(multi_.get(), &count) == CURLM_OK) {
    if (const CURLMsg* done = curl_multi_info_read(multi_.get(), &count)) {
      code = done->data.result;
      break;
    }
    if (port_.now() >= deadline || !wait()) {
      code = CURLE_OPERATION_TIMEDOUT;
      break;
    }
  }
  curl_multi_remove_handle(multi_.get(), easy_.get());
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

// libcurl's detailed texts are not used, because some quote the URL or the answer.
connector::Fault Poster::fault_of(int code) const {
  switch (code) {
    case CURLE_COULDNT_CONNECT:
      return {fmt::format("cannot connect to {}: {}", host_,
                          std::generic_category().message(
                              static_cast<int>(number_of(easy_.get(), CURLINFO_OS_ERRNO))))};
    case CURLE_OPERATION_TIMEDOUT:
      return {fmt::format("{} does not answer within {} s", host_, definition_.timeout_seconds)};
    case CURLE_GOT_NOTHING:
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
      return {fmt::format("{} closed the connection without an answer{}", host_,
                          url_.starts_with("https") ? "; it may demand a client certificate" : "")};
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY:
    case CURLE_WRITE_ERROR:
      return {host_ + " does not answer in HTTP", true};
    case CURLE_PEER_FAILED_VERIFICATION:
      return {host_ +
                  " has a certificate that is expired, for another name, or from an unknown "
                  "authority; check ca_file",
              true};
    case CURLE_SSL_CACERT_BADFILE:
      return {"cannot read the certificates of ca_file", true};
    case CURLE_SSL_CERTPROBLEM:
      return {"certificate_file and key_file must be a readable pair in PEM without a password",
              true};
    default:
      return {fmt::format("{}: {}", host_, curl_easy_strerror(static_cast<CURLcode>(code)))};
  }
}

}  // namespace godwit::webhook
