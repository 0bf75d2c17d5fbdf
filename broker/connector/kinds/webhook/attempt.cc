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
       const outbound::Credentials& credentials, connector::Port& port)
      : definition_(definition),
        url_(url),
        port_(port),
        poster_(url, credentials.tls, definition.timeout_seconds, port),
        key_(credentials.signing_keys.front()),
        login_(login_header(definition.user.empty() ? url.user : definition.user, credentials)) {}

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
    Request request = request_for(std::span(waiting_).first(std::min(limit_, waiting_.size())),
                                  definition_.batch_messages_max > 1);
    if (!key_.empty()) {
      sign(request, key_, os::SystemWallClock().milliseconds_since_1970() / 1000,
           crypto::OpensslSha256());
    }
    if (!login_.empty()) {
      request.headers.push_back(login_);
    }
    return request;
  }

  Result<void, Fault> post_batch() {
    const Request request = next_request();
    const auto answer = poster_.post(request);
    if (!answer) {
      return fail(answer.error());
    }
    const Verdict verdict = verdict_of(answer->status);
    const std::string text = url_.endpoint.text() + " " + status_text(answer->status);
    if (verdict == Verdict::kRepeat || verdict == Verdict::kBlocked) {
      return fail(Fault{text, verdict == Verdict::kBlocked});
    }
    report_ready();
    if (answer->is_too_long && !std::exchange(has_warned_, true)) {
      port_.warn(
          fmt::format("{} with more than {} bytes; the rest is not read", text, kAnswerBytesMax));
    }
    if (verdict == Verdict::kRejected && request.messages > 1) {
      limit_ = request.messages / 2;
      return {};
    }
    for (const connector::Outgoing* message : std::span(waiting_).first(request.messages)) {
      if (verdict == Verdict::kRejected) {
        port_.reject(*message, text);
      } else {
        port_.delivered(*message);
      }
    }
    waiting_.erase(waiting_.begin(),
                   waiting_.begin() + static_cast<std::ptrdiff_t>(request.messages));
    if (verdict == Verdict::kDelivered) {
      limit_ = std::min<std::size_t>(limit_ + limit_ / 4 + 1, UINT16_MAX);
    }
    bad_requests_ = answer->status == 400 ? bad_requests_ + 1 : 0;
    if (bad_requests_ == kBadRequestsMax) {
      return fail(Fault{fmt::format("{} to {} messages in a row; check url, secret and certificate",
                                    text, kBadRequestsMax),
                        true});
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
  std::string key_;
  std::string login_;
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
  Hook hook(definition, *url, credentials, port);
  auto outcome = hook.run();
  if (hook.is_stopped()) {
    return {};
  }
  return outcome;
}

}  // namespace godwit::webhook
