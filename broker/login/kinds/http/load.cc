#include "broker/login/kinds/http/load.h"

#include <map>
#include <utility>

#include "broker/login/kinds/http/answer.h"
#include "broker/login/kinds/http/body.h"

namespace godwit::http_login {
namespace {

using login::Outcome;

constexpr std::size_t kDefaultRequests = 32;

struct Service {
  const login::Definition& definition;
  fetch::Server server;
  Body body;
  const std::string& token;
};

class Caller {
 public:
  Caller(const Service& service, login::Desk& desk)
      : service_(service),
        desk_(desk),
        fetcher_(service.server, desk,
                 service.definition.requests_max == 0 ? kDefaultRequests
                                                      : service.definition.requests_max) {
    if (!service.token.empty()) {
      headers_.push_back("Authorization: Bearer " + service.token);
    }
  }

  void run() {
    using Questions = fetch::Fetcher::Questions;
    while (!desk_.is_stopping()) {
      while (fetcher_.has_room() && ask_next()) {
      }
      for (const fetch::Finished& one :
           fetcher_.wait(kNever, fetcher_.has_room() ? Questions::kWake : Questions::kIgnore)) {
        finish(one);
      }
    }
  }

 private:
  struct Asked {
    std::unique_ptr<login::Question> question;
    std::uint64_t responses_before = 0;
  };

  // Returns whether a request has begun.
  bool ask_next() {
    auto question = desk_.take();
    if (question == nullptr) {
      return false;
    }
    auto body = service_.body.fill(*question);
    if (!body) {
      desk_.answer(std::move(question), {Outcome::kRefused, body.error().text});
      return false;
    }
    asked_[fetcher_.start({headers_, std::move(*body)})] = {std::move(question), responses_};
    return true;
  }

  void finish(const fetch::Finished& finished) {
    Asked asked = std::move(asked_.extract(finished.id).mapped());
    if (!finished.response) {
      const fetch::Fault& fault = finished.response.error();
      desk_.report(fault.text);
      // The others fail too only if this client cannot be the cause, and nobody was served since.
      if (fault.is_unreachable && asked.responses_before == responses_) {
        desk_.fail_waiting(fault.text);
      }
      desk_.answer(std::move(asked.question), {Outcome::kUnavailable, fault.text});
      return;
    }
    ++responses_;
    login::Answer answer =
        answer_of(*finished.response, service_.definition, *asked.question->credentials.user_name);
    desk_.report(answer.outcome == Outcome::kUnavailable ? answer.cause : "");
    desk_.answer(std::move(asked.question), std::move(answer));
  }

  const Service& service_;
  login::Desk& desk_;
  std::vector<std::string> headers_ = {"Content-Type: application/json", "Accept: application/json",
                                       "Expect:"};
  fetch::Fetcher fetcher_;
  std::map<fetch::RequestId, Asked> asked_;
  std::uint64_t responses_ = 0;
};

class HttpAuthenticator final : public login::Authenticator {
 public:
  HttpAuthenticator(const login::Definition& its, const outbound::Credentials& files,
                    fetch::Server server, Body body)
      : Authenticator(its, files),
        service_{definition(), std::move(server), std::move(body), credentials().token} {}

  [[nodiscard]] std::size_t threads() const override { return 1; }
  void serve(login::Desk& desk) const override { Caller(service_, desk).run(); }

 private:
  Service service_;
};

}  // namespace

Result<std::shared_ptr<const login::Authenticator>> load(const login::Definition& definition,
                                                         const outbound::Credentials& credentials) {
  if (definition.url.contains("${")) {
    return fail(Error{"url takes no placeholders; send the values in body"});
  }
  auto server = fetch::Server::load(definition, "url", definition.url, credentials.tls);
  if (!server) {
    return fail(server.error());
  }
  auto body = Body::parse(definition);
  if (!body) {
    return fail(body.error());
  }
  return std::make_shared<const HttpAuthenticator>(definition, credentials, std::move(*server),
                                                   std::move(*body));
}

}  // namespace godwit::http_login
