#include "broker/outbound/transfer/transfer.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <algorithm>

#include <system_error>

#include "base/check.h"

namespace godwit::transfer {
namespace {

template <class Value>
void set(CURL* curl, CURLoption option, Value value) {
  CHECK(curl_easy_setopt(curl, option, value) == CURLE_OK);
}

long number_of(CURL* curl, CURLINFO what) {
  long number = 0;
  curl_easy_getinfo(curl, what, &number);
  return number;
}

void set_text(CURL* curl, CURLoption option, std::string text) {
  curl_blob blob{text.data(), text.size(), CURL_BLOB_COPY};
  set(curl, option, &blob);
}

}  // namespace

Multi make_multi() {
  CHECK(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
  Multi multi(curl_multi_init(), [](void* handle) { curl_multi_cleanup(handle); });
  CHECK(multi != nullptr);
  return multi;
}

Transfer::Transfer(const outbound::Url& url, std::uint32_t timeout_seconds)
    : url_(fmt::format("{}://{}{}{}{}", url.scheme, url.endpoint.text(),
                       url.path.empty() ? "/" : url.path, url.query.empty() ? "" : "?", url.query)),
      host_(url.endpoint.text()),
      timeout_seconds_(timeout_seconds),
      headers_(nullptr, curl_slist_free_all),
      easy_(curl_easy_init(), curl_easy_cleanup) {
  CHECK(easy_ != nullptr);
  reset();
}

void Transfer::reset() {
  CURL* curl = handle();
  curl_easy_reset(curl);
  received_ = 0;
  body_.clear();
  set(curl, CURLOPT_URL, url_.c_str());
  set(curl, CURLOPT_TIMEOUT, long{timeout_seconds_});
  set(curl, CURLOPT_KEYPASSWD, "");  // Otherwise OpenSSL asks at the terminal.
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
}

void Transfer::trust_no_folder() { set(easy_.get(), CURLOPT_CAPATH, nullptr); }

void Transfer::use(const outbound::Tls& texts) {
  CURL* curl = easy_.get();
  if (!texts.authorities.empty()) {
    trust_no_folder();
    set(curl, CURLOPT_CAINFO, nullptr);
    set_text(curl, CURLOPT_CAINFO_BLOB, texts.authorities);
  }
  if (!texts.certificate.empty()) {
    set_text(curl, CURLOPT_SSLCERT_BLOB, texts.certificate);
    set_text(curl, CURLOPT_SSLKEY_BLOB, texts.key);
  }
}

void Transfer::connect_only() { set(easy_.get(), CURLOPT_CONNECT_ONLY, 1L); }

void Transfer::request(std::span<const std::string> headers, std::size_t bytes_max) {
  bytes_max_ = bytes_max;
  headers_.reset(curl_slist_append(nullptr, "User-Agent: godwit"));
  CHECK(headers_ != nullptr);
  for (const std::string& header : headers) {
    CHECK(curl_slist_append(headers_.get(), header.c_str()) != nullptr);
  }
  CURL* curl = easy_.get();
  set(curl, CURLOPT_HTTPHEADER, headers_.get());
  set(curl, CURLOPT_HEADERFUNCTION, on_head);
  set(curl, CURLOPT_HEADERDATA, this);
  set(curl, CURLOPT_WRITEFUNCTION, on_body);
  set(curl, CURLOPT_WRITEDATA, this);
}

void Transfer::post(std::string_view body) {
  set(easy_.get(), CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
  set(easy_.get(), CURLOPT_POSTFIELDS, body.empty() ? "" : body.data());
}

long Transfer::status() const { return number_of(handle(), CURLINFO_RESPONSE_CODE); }

std::string Transfer::content_type() const {
  char* type = nullptr;
  curl_easy_getinfo(handle(), CURLINFO_CONTENT_TYPE, &type);
  return type == nullptr ? "" : type;
}

std::uint32_t Transfer::retry_after_seconds() const {
  curl_off_t seconds = 0;
  curl_easy_getinfo(handle(), CURLINFO_RETRY_AFTER, &seconds);
  return static_cast<std::uint32_t>(std::clamp<curl_off_t>(seconds, 0, UINT32_MAX));
}

bool Transfer::has_sent_request() const { return number_of(handle(), CURLINFO_REQUEST_SIZE) > 0; }

// Returning another count than the one that was given ends the transfer.
std::size_t Transfer::on_head(char* /*bytes*/, std::size_t /*one*/, std::size_t count, void* self) {
  auto& transfer = *static_cast<Transfer*>(self);
  transfer.received_ += count;
  return transfer.is_too_long() ? 0 : count;
}

std::size_t Transfer::on_body(char* bytes, std::size_t one, std::size_t count, void* self) {
  const std::size_t taken = on_head(bytes, one, count, self);
  static_cast<Transfer*>(self)->body_.append(bytes, taken);
  return taken;
}

// libcurl's detailed texts are not used, because some quote the URL or the answer.
outbound::Fault Transfer::fault_of(int code) const {
  switch (code) {
    case CURLE_COULDNT_CONNECT:
      return {fmt::format("cannot connect to {}: {}", host_,
                          std::generic_category().message(
                              static_cast<int>(number_of(easy_.get(), CURLINFO_OS_ERRNO))))};
    case CURLE_OPERATION_TIMEDOUT:
      return {fmt::format("{} does not answer within {} s", host_, timeout_seconds_)};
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
      return {"cannot read the system's authorities; install them, or name a ca_file", true};
    default:
      return {fmt::format("{}: {}", host_, curl_easy_strerror(static_cast<CURLcode>(code)))};
  }
}

}  // namespace godwit::transfer
