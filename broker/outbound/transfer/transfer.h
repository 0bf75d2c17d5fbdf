// A Transfer is one request of libcurl, which its owner runs in a multi handle. It takes no proxy
// from the environment and follows no redirect. No fault quotes the URL's path or query, or the
// answer. One thread uses it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "broker/outbound/credentials.h"
#include "broker/outbound/fault.h"
#include "broker/outbound/url.h"

struct curl_slist;  // NOLINT(readability-identifier-naming): its library spells it so.

namespace godwit::transfer {

using Multi = std::unique_ptr<void, void (*)(void*)>;

// The first call starts the library.
[[nodiscard]] Multi make_multi();

class Transfer {
 public:
  Transfer(const outbound::Url& url, std::uint32_t timeout_seconds);
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  // Forgets the last request and its options, but keeps the TLS session.
  void reset();
  void use(const outbound::Tls& texts);
  // With the system's folder of authorities, libcurl reads their bundle anew for each connection.
  void trust_no_folder();
  void connect_only();
  // Makes the transfer a GET. It ends if the answer's head and body exceed `bytes_max` together.
  void request(std::span<const std::string> headers, std::size_t bytes_max);
  // Makes the request a POST. The body outlives the transfer.
  void post(std::string_view body);

  [[nodiscard]] void* handle() const { return easy_.get(); }
  // Returns 0 if no status has arrived.
  [[nodiscard]] long status() const;
  [[nodiscard]] std::string content_type() const;
  // Returns 0 if the answer has no Retry-After.
  [[nodiscard]] std::uint32_t retry_after_seconds() const;
  [[nodiscard]] bool has_sent_request() const;
  [[nodiscard]] const std::string& body() const { return body_; }
  [[nodiscard]] bool is_too_long() const { return received_ > bytes_max_; }
  // Takes a CURLcode.
  [[nodiscard]] outbound::Fault fault_of(int code) const;

 private:
  static std::size_t on_head(char* bytes, std::size_t one, std::size_t count, void* self);
  static std::size_t on_body(char* bytes, std::size_t one, std::size_t count, void* self);

  std::string url_;
  std::string host_;
  std::uint32_t timeout_seconds_;
  std::size_t bytes_max_ = 0;
  std::size_t received_ = 0;
  std::string body_;
  std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers_;
  std::unique_ptr<void, void (*)(void*)> easy_;
};

}  // namespace godwit::transfer
