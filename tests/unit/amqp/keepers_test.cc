// Tests senders of several connections that need the keeper of one queue at the same time.
#include <ranges>

#include "broker/mqtt/text/gateway_names.h"
#include "tests/unit/amqp/fixture.h"

namespace godwit::amqp {
namespace {

using std::chrono_literals::operator""ms;

class AmqpKeepersTest : public AmqpTest {
 public:
  AmqpKeepersTest() {
    world.authenticate = [this](const access::Credentials& credentials) {
      visits += mqtt::is_of_keeper(credentials.client_id) ? 1 : 0;
      const std::string role(as_text(credentials.password->view()));
      const access::Principal principal{
          .tenant = {},
          .user_name = std::string_view("ann"),
          .grant = access::Grant::make({.authenticator = "jwt", .roles = {role}}).value()};
      return access::AuthenticationResult{access::AuthenticationVerdict::kAccepted, principal};
    };
    set_rules("deny role guest any #");
  }

  // The password names the role.
  Peer& log_in(const char* role = "staff") {
    return connect({.mechanism = "PLAIN", .password = role});
  }

  // Sends a message on each connection, while the broker answers no login.
  void begin(const std::vector<Peer*>& senders) {
    world.hold_authentications = true;
    for (Peer* peer : senders) {
      deliveries.push_back(send(sender(*peer, "$queue/orders"), data("x")));
    }
  }

  void answer() {
    world.hold_authentications = false;
    world.answer_authentications();
    wait(100ms);
  }

  static std::string outcome_of(pn_delivery_t* delivery) {
    switch (pn_delivery_remote_state(delivery)) {
      case 0:
        return "waiting";
      case PN_ACCEPTED:
        return "accepted";
      case PN_RELEASED:
        return "released";
      default:
        return name_of(pn_disposition_condition(pn_delivery_remote(delivery)));
    }
  }

  [[nodiscard]] std::vector<std::string> outcomes() const {
    return deliveries | std::views::transform(outcome_of) | std::ranges::to<std::vector>();
  }

  std::string queued() { return accept_all(receiver(log_in(), "$queue/orders", 100)); }

  using Outcomes = std::vector<std::string>;
  std::vector<pn_delivery_t*> deliveries;
  int visits = 0;
};

TEST_F(AmqpKeepersTest, OneMoreVisitServesAllWhoCameDuringTheFirst) {
  std::vector<Peer*> crowd(30);
  std::ranges::generate(crowd, [this] { return &log_in(); });
  begin(crowd);
  answer();
  EXPECT_EQ(outcomes(), Outcomes(crowd.size(), "accepted"));
  EXPECT_EQ(visits, 2);
  EXPECT_EQ(queued(), std::string(crowd.size(), 'x'));
}

TEST_F(AmqpKeepersTest, AConnectionThatEndsGivesUpItsTurn) {
  Peer& first = log_in();
  begin({&first, &log_in()});
  first.server.evict(world.now());
  answer();
  EXPECT_EQ(outcomes().back(), "accepted");
  EXPECT_EQ(queued(), "x");
}

TEST_F(AmqpKeepersTest, EachWaitInTheLineEndsAfterItsOwnFifteenSeconds) {
  Peer& late = log_in();
  begin({&log_in(), &log_in()});
  wait(5'000ms);
  begin({&late});
  wait(9'999ms);
  EXPECT_EQ(outcomes(), Outcomes(3, "waiting"));
  wait(1ms);
  EXPECT_EQ(outcomes(), (Outcomes{"released", "released", "waiting"}));
  EXPECT_EQ(counters[Reason::kUnavailable], 2);
  answer();
  wait(2'000ms);
  EXPECT_EQ(outcomes().back(), "accepted");
  EXPECT_EQ(queued(), "x");
}

TEST_F(AmqpKeepersTest, ARefusalOfTheRulesServesTheLineToo) {
  begin({&log_in("guest"), &log_in("guest"), &log_in("guest")});
  answer();
  EXPECT_EQ(outcomes(), Outcomes(3, "amqp:unauthorized-access"));
  EXPECT_EQ(visits, 2);
}

TEST_F(AmqpKeepersTest, ALoginWithOtherRightsStandsInAnotherLine) {
  begin({&log_in("guest"), &log_in("guest"), &log_in()});
  answer();
  EXPECT_EQ(outcomes(),
            (Outcomes{"amqp:unauthorized-access", "amqp:unauthorized-access", "accepted"}));
  EXPECT_EQ(queued(), "x");
}

TEST_F(AmqpKeepersTest, TheLimitOfOneConnectionRefusesNoOther) {
  settings.queues_max = 1;
  Peer& first = log_in();
  Peer& second = log_in();
  send(sender(first, "$queue/a"), data("x"));
  send(sender(second, "$queue/b"), data("x"));
  begin({&first, &second, &log_in()});
  answer();
  EXPECT_EQ(outcomes().back(), "accepted");
  EXPECT_EQ(counters[Reason::kTooManyQueues], 2);
}

}  // namespace
}  // namespace godwit::amqp
