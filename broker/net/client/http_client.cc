#include "broker/net/client/http_client.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <array>
#include <optional>
#include <system_error>
#include <utility>

#include "base/check.h"
#include "base/encoding/plain_text.h"
#include "broker/net/layers/tls/pem_file.h"
#include "broker/net/layers/tls/tls_pem.h"
#include "broker/net/sockets/local_path.h"

namespace godwit::net {
namespace {

// Returning another count than the one that was given ends the transfer.
std::size_t append_to_body(char* bytes, std::size_t /*one*/, std::size_t count, std::string* body) {
  return body->size() + count <= kPageBytesMax ? (body->append(bytes, count), count) : 0;
}

std::string cause_of(CURL* curl, CURLcode code, std::size_t received, std::string_view detail) {
  long error = 0;
  curl_off_t announced = 0;
  curl_easy_getinfo(curl, CURLINFO_OS_ERRNO, &error);
  curl_easy_getinfo(curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
  switch (code) {
    case CURLE_COULDNT_CONNECT:
      return "cannot connect: " + std::generic_category().message(static_cast<int>(error));
    case CURLE_OPERATION_TIMEDOUT:
      return "it does not answer in time";
    case CURLE_WRITE_ERROR:
      return "its answer is too long";
    case CURLE_PARTIAL_FILE:
      return fmt::format("its answer is cut off after {}{} bytes", received,
                         announced > 0 ? fmt::format(" of {}", announced) : "");
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY:
    case CURLE_GOT_NOTHING:
      return "it does not answer in HTTP";
    default:
      return printable(detail.empty() ? curl_easy_strerror(code) : detail);
  }
}

}  // namespace

HttpClient::HttpClient(HttpEndpoint endpoint)
    : endpoint_(std::move(endpoint)), handle_(curl_easy_init(), curl_easy_cleanup) {
  CHECK(handle_ != nullptr);
}

Result<http::Response> HttpClient::send(const http::Request& request, Duration timeout) const {
  CURL* curl = handle_.get();
  curl_easy_reset(curl);
  const auto set = [&](CURLoption option, auto value) {
    CHECK(curl_easy_setopt(curl, option, value) == CURLE_OK);
  };
  const bool is_local = !endpoint_.unix_socket.empty();
  std::optional<LocalPath> local;
  if (is_local) {
    auto opened = LocalPath::open(endpoint_.unix_socket);
    if (!opened) {
      return fail(opened.error());
    }
    set(CURLOPT_UNIX_SOCKET_PATH, local.emplace(*std::move(opened)).text().c_str());
  }
  set(CURLOPT_URL, (endpoint_.url + request.target).c_str());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_PROXY, "");
  set(CURLOPT_PATH_AS_IS, 1L);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_FORBID_REUSE, 1L);  // libcurl repeats a request if a reused connection dies.
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_TIMEOUT_MS, long{timeout / std::chrono::milliseconds(1)});
  if (!endpoint_.ca_file.empty()) {
    auto text = read_pem(endpoint_.ca_file);
    if (const auto valid = text ? parse_bundle(*text) : fail(text.error()); !valid) {
      return fail(valid.error());
    }
    curl_blob blob{text->pem.data(), text->pem.size(), CURL_BLOB_COPY};
    set(CURLOPT_CAINFO, nullptr);
    set(CURLOPT_CAINFO_BLOB, &blob);
    set(CURLOPT_CAPATH, nullptr);
  }
  set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  if (request.method == "POST" || request.method == "PUT" || !request.body.empty()) {
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
    set(CURLOPT_POSTFIELDS, request.body.data());
  }
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> fields(
      curl_slist_append(nullptr, "Expect:"), curl_slist_free_all);
  for (const auto& [name, value] : request.fields) {
    curl_slist_append(fields.get(), fmt::format("{}: {}", name, value).c_str());
  }
  set(CURLOPT_HTTPHEADER, fields.get());
  http::Response response;
  std::array<char, CURL_ERROR_SIZE> detail{};
  set(CURLOPT_WRITEFUNCTION, append_to_body);
  set(CURLOPT_WRITEDATA, &response.body);
  set(CURLOPT_ERRORBUFFER, detail.data());
  const CURLcode code = curl_easy_perform(curl);
  set(CURLOPT_ERRORBUFFER, nullptr);
  if (code != CURLE_OK) {
    return fail(Error{(is_local ? endpoint_.unix_socket : endpoint_.url) + ": " +
                      cause_of(curl, code, response.body.size(), detail.data())});
  }
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  response.status = static_cast<unsigned>(status);
  return response;
}

}  // namespace godwit::net
