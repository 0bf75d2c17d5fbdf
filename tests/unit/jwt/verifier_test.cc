#include "broker/login/kinds/jwt/verifier.h"

#include <gtest/gtest.h>

#include <optional>
#include <utility>

#include "tests/testkit/said.h"
#include "tests/unit/jwt/issuer.h"

namespace godwit::jwt {
namespace {

using std::chrono::seconds;

// The fixture is the desk. It notes each answer as a letter: accepted, refused, not mine or
// unavailable.
class Verifying : public testing::Test, public login::Desk {
 public:
  Verifying() { restart(); }

  std::unique_ptr<login::Question> take() override { return std::move(question_); }
  void answer(std::unique_ptr<login::Question> /*question*/, login::Answer given) override {
    answers_ += std::string_view("ARNU").at(static_cast<std::size_t>(given.outcome));
  }
  void fail_waiting(std::string_view /*cause*/) override { FAIL() << "known keys still work"; }
  int question_descriptor() const override { return -1; }
  int stop_descriptor() const override { return -1; }
  bool is_stopping() const override { return false; }
  void report(std::string_view fault) override { reported = fault; }
  const Log& log() const override { return log_; }
  Instant now() const override { return time; }
  std::uint64_t milliseconds_since_1970() const override { return kNowMilliseconds; }
  void keep(std::string_view text) override { kept_ = text; }
  std::string kept() const override { return kept_; }

  void restart(KeySet keys = {}) { verifier.emplace(definition, std::move(keys), *this); }

  // This function and the next two return the answers that they cause.
  std::string ask(std::string_view signers, const std::string& client_id = {}) {
    for (const char signer : signers) {
      question_ = std::make_unique<login::Question>();
      question_->credentials.client_id = client_id;
      question_->credentials.password.emplace(as_bytes(Issuer(signer).token()));
      verifier->step();
    }
    return std::exchange(answers_, {});
  }
  std::string end_fetch(const Result<std::string>& jwks) {
    verifier->fetch_ended(jwks);
    while (verifier->step()) {
    }
    return std::exchange(answers_, {});
  }
  std::string fetch_when_due(const Result<std::string>& jwks) {
    time += until_fetch();
    verifier->fetch_began();
    return end_fetch(jwks);
  }
  Duration until_fetch() const { return std::max(verifier->fetch_at(), time) - time; }

  login::Definition definition = fleet();
  Instant time;
  std::string reported;
  std::optional<Verifier> verifier;

 private:
  testkit::Lines lines_;
  Log log_{lines_};
  std::unique_ptr<login::Question> question_;
  std::string answers_;
  std::string kept_;
};

TEST_F(Verifying, TheFirstTokensWaitForTheFirstFetch) {
  EXPECT_EQ(until_fetch(), seconds(0));
  EXPECT_EQ(ask("ab"), "");
  EXPECT_EQ(fetch_when_due(published("a")), "AR");
  EXPECT_EQ(until_fetch(), seconds(300));
}

TEST_F(Verifying, UnknownKeysCauseOneFetchInTenSeconds) {
  fetch_when_due(published("a"));
  EXPECT_EQ(ask("xy"), "");
  EXPECT_EQ(until_fetch(), seconds(0));
  EXPECT_EQ(fetch_when_due(published("a")), "RR");
  time += seconds(3);
  EXPECT_EQ(ask("bza"), "A");
  EXPECT_EQ(until_fetch(), seconds(7));
  EXPECT_EQ(fetch_when_due(published("ab")), "AR");
}

TEST_F(Verifying, AFetchThatBeganBeforeATokenCameCannotRefuseIt) {
  verifier->fetch_began();
  EXPECT_EQ(ask("ba"), "");
  EXPECT_EQ(verifier->fetch_at(), kNever);
  EXPECT_EQ(end_fetch(published("a")), "A");
  EXPECT_EQ(fetch_when_due(published("b")), "A");
}

TEST_F(Verifying, TheNumberOfWaitingTokensIsBounded) {
  definition.waiting_logins_max = 2;
  fetch_when_due(published("a"));
  EXPECT_EQ(ask("bbba"), "UA");
  EXPECT_EQ(fetch_when_due(published("b")), "AA");
}

TEST_F(Verifying, TheBytesOfWaitingLoginsAreBoundedAndGivenBack) {
  for (const char id : {'a', 'b'}) {
    EXPECT_EQ(ask(std::string(4, id), std::string(kHeldBytesMax / 4, 'c')), "U");
    EXPECT_EQ(fetch_when_due(published({&id, 1})), "AAA");
  }
}

TEST_F(Verifying, AFailedFetchKeepsTheKeysAndRefusesNoTokenAsBad) {
  fetch_when_due(published("a"));
  ask("b");
  EXPECT_EQ(fetch_when_due(fail(Error{"down"})), "U");
  EXPECT_EQ(reported, "down");
  for (const int pause : {1, 2, 4, 8, 10, 10}) {
    EXPECT_EQ(ask("ab"), "AU");
    EXPECT_EQ(until_fetch(), seconds(pause));
    fetch_when_due(pause < 8 ? "" : R"({"error":"busy"})");
  }
  fetch_when_due(published("a"));
  EXPECT_EQ(reported, "");
  EXPECT_EQ(until_fetch(), seconds(300));
}

TEST_F(Verifying, AProviderCanWithdrawItsOnlyKeyForGood) {
  fetch_when_due(published("a"));
  fetch_when_due(published(""));
  EXPECT_EQ(reported, "the JWKS has no usable key");
  EXPECT_EQ(ask("a"), "U");
  restart();
  EXPECT_EQ(ask("a"), "");
}

TEST_F(Verifying, KeptKeysCountOnlyForTheirAddress) {
  fetch_when_due(published("a"));
  fetch_when_due("<html>");
  restart();
  EXPECT_EQ(ask("a"), "A");
  definition.jwks_url.back() = '2';
  restart();
  EXPECT_EQ(ask("a"), "");
}

TEST_F(Verifying, NoTokenWaitsForTheKeysOfAFile) {
  fetch_when_due(published("b"));
  definition.jwks_url.clear();
  restart(*read_key_file(published("a")));
  EXPECT_EQ(ask("ab"), "AR");
  EXPECT_EQ(verifier->fetch_at(), kNever);
}

}  // namespace
}  // namespace godwit::jwt
