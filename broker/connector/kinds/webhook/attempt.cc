#include "broker/connector/kinds/webhook/attempt.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/encoding/base64.h"
#include "base/os/clocks.h"
#include "broker/access/crypto/sha256.h"
#include "broker/connector/kinds/webhook/poster.h"

namespace godwit::webhook {
namespace {

using outbound::Fault;

// Servers also answer 400 to a missing client certificate or a wrong signature. So many in a row
// end the attempt, lest a whole backlog become dead letters unnoticed.
constexpr std::size_t kBadRequestsMax = 100;

std::string login_header(const std::string& user, const outbound::Credentials& credentials) {
  if (!credentials.token.empty()) {
    return "Authorization: Bearer " + credentials.token;
  }
  const std::string both = user + ':' + credentials.password;
  return both.size() == 1 ? "" : "Authorization: Basic " + to_base64(as_bytes(both));
}

class Hook {
 public:
  Hook(const connector::Definition& definition, const outbound::Url& url,
       const outbound::Credentials& credentials, Signer signer, connector::Port& port)
      : definition_(definition),
        url_(url),
        port_(port),
        poster_(url, credentials.tls, definition.timeout_seconds, port),
        signer_(std::move(signer)),
        headers_(definition.headers) {
    headers_.append_range(credentials.headers);
    const std::string& user = definition.user.empty() ? url.user : definition.user;
    if (std::string login = login_header(user, credentials); !login.empty()) {
      headers_.push_back(std::move(login));
    }
  }

  [[nodiscard]] bool is_stopped() const { return poster_.is_stopped(); }

  Result<void, Fault> run() {
    // Only a request tests the login. So if a message waits, its answer decides about `ready`.
    if (!take_messages()) {
      if (auto reached = poster_.probe(); !reached) {
        return reached;
      }
      report_ready();
    }
    while (port_.wait(take_messages() ? port_.now() : kNever)) {
      if (!take_messages()) {
        continue;
      }
      if (auto posted = post_batch(); !posted) {
        return posted;
      }
    }
    return {};
  }

 private:
  // Says whether a message waits.
  bool take_messages() {
    while (waiting_.empty() || waiting_.size() < definition_.batch_messages_max) {
      const connector::Outgoing* message = port_.next();
      if (message == nullptr) {
        break;
      }
      waiting_.push_back(message);
    }
    return !waiting_.empty();
  }

  [[nodiscard]] Request next_request() const {
    Request request =
        request_for(std::span(waiting_).first(std::min(limit_, waiting_.size())), definition_);
    if (!signer_.key.empty()) {
      signer_.sign(request, os::SystemWallClock().milliseconds_since_1970() / 1000,
                   crypto::OpensslSha256());
    }
    request.headers.append_range(headers_);
    return request;
  }

  Result<void, Fault> post_batch() {
    const Request request = next_request();
    const auto answer = poster_.post(request);
    if (!answer) {
      return !is_stopped() && poster_.has_sent_request()
                 ? after_refusal(request.messages, answer.error(), false)
                 : fail(answer.error());
    }
    const Verdict verdict = verdict_of(answer->status);
    const Fault fault{url_.endpoint.text() + " " + status_text(answer->status),
                      verdict == Verdict::kBlocked,
                      std::min(answer->retry_after_seconds, definition_.retry_after_seconds_max)};
    if (verdict == Verdict::kRepeat || verdict == Verdict::kBlocked) {
      return may_be_about_message(answer->status) && fault.pause_seconds_least == 0
                 ? after_refusal(request.messages, fault, false)
                 : fail(fault);
    }
    if (answer->is_too_long && !std::exchange(has_warned_, true)) {
      port_.warn(fmt::format("{} with more than {} bytes; the rest is not read", fault.text,
                             kAnswerBytesMax));
    }
    if (verdict == Verdict::kRejected) {
      return after_rejection(request.messages, fault, answer->status);
    }
    report_ready();
    for (const connector::Outgoing* message : std::span(waiting_).first(request.messages)) {
      port_.delivered(*message);
    }
    waiting_.erase(waiting_.begin(),
                   waiting_.begin() + static_cast<std::ptrdiff_t>(request.messages));
    limit_ = std::min<std::size_t>(limit_ + limit_ / 4 + 1, UINT16_MAX);
    bad_requests_ = 0;
    return {};
  }

  Result<void, Fault> after_rejection(std::size_t messages, const Fault& fault, long status) {
    if (definition_.tries_max != 0) {
      return after_refusal(messages, fault, true);
    }
    report_ready();
    if (messages == 1) {
      bad_requests_ = status == 400 ? bad_requests_ + 1 : 0;
    }
    auto outcome = after_refusal(messages, fault, true);
    if (bad_requests_ == kBadRequestsMax) {
      return fail(Fault{fmt::format("{} to {} messages in a row; check url, secret and certificate",
                                    fault.text, kBadRequestsMax),
                        true});
    }
    return outcome;
  }

  Result<void, Fault> after_refusal(std::size_t messages, const Fault& fault, bool is_clear) {
    if (messages > 1) {
      limit_ = messages / 2;
      return is_clear || definition_.tries_max != 0 ? Result<void, Fault>() : fail(fault);
    }
    switch (port_.refused(*waiting_.front(), {fault.text, is_clear})) {
      case connector::Sequel::kStop:
        return fail(fault);
      case connector::Sequel::kAgain:
        waiting_.clear();
        break;
      case connector::Sequel::kSettled:
        report_ready();
        waiting_.erase(waiting_.begin());
        break;
    }
    return {};
  }

  void report_ready() {
    if (!std::exchange(is_ready_, true)) {
      port_.ready();
    }
  }

  const connector::Definition& definition_;
  const outbound::Url& url_;
  connector::Port& port_;
  Poster poster_;
  Signer signer_;
  std::vector<std::string> headers_;
  std::vector<const connector::Outgoing*> waiting_;
  // A rejected batch halves this. It grows slowly, because the size may have been the cause.
  // It begins small, because the last attempt may have ended at a batch that took too long.
  std::size_t limit_ = 1;
  std::size_t bad_requests_ = 0;
  bool is_ready_ = false;
  bool has_warned_ = false;
};

}  // namespace

Result<void, Fault> attempt(const connector::Definition& definition,
                            const outbound::Credentials& credentials, connector::Port& port) {
  const auto url = outbound::parse_url(definition.url);
  if (!url) {
    return fail(Fault{"url " + url.error().text, true});
  }
  auto signer = Signer::from(definition.signature, credentials.signing_keys.front());
  if (!signer) {
    return fail(Fault{signer.error().text, true});
  }
  Hook hook(definition, *url, credentials, *std::move(signer), port);
  auto outcome = hook.run();
  if (hook.is_stopped()) {
    return {};
  }
  return outcome;
}

}  // namespace godwit::webhook
