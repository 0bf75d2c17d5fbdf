// These tests check who may connect to a node that has certificates.
#include <gtest/gtest.h>

#include <atomic>

#include "cluster/peer/support/grpc_log.h"
#include "tests/unit/net/test_certificates.h"
#include "tests/unit/peer/raw_stream.h"
#include "tests/unit/peer/test_node.h"

namespace godwit::peer::test {
namespace {

using net::test::TestCa;

Tls certified(TestCa& ca, const std::string& name) {
  const auto issued = ca.issue({.common_name = name, .alternative_names = "DNS:" + name});
  return {
      .cluster_ca = ca.certificate().pem, .certificate = issued.chain.pem, .key = issued.key.pem};
}

Settings settings_with(std::uint64_t number, Tls tls) {
  Settings settings = settings_of(number);
  settings.tls = std::move(tls);
  return settings;
}

class PeerTls : public testing::Test {
 protected:
  // Node 1 knows node 2, and node 2 calls it. Returns how the call ends.
  [[nodiscard]] std::string call_of(const Settings& other) {
    node_.connect({{other.self.address, other.self.node, other.self.disk}});
    RawStream stream(other, node_.address(), "/godwit.peer.v1/raft");
    stream.write(encode({.identity = other.self}));
    return stream.end();
  }

  // This sink counts lines, and its clock stands still.
  class CountingSink final : public LogSink, public Clock {
   public:
    [[nodiscard]] int lines() const { return lines_; }

   private:
    void write(LogLevel /*level*/, std::string_view /*line*/, std::string_view /*event*/,
               bool /*rate_limited*/) override {
      ++lines_;
    }
    [[nodiscard]] LogLevel level() const override { return LogLevel::kWarn; }
    [[nodiscard]] Instant now() const override { return {}; }
    std::atomic<int> lines_ = 0;
  } sink_;
  MetricSheet metrics_;
  GrpcLog grpc_log_{sink_, metrics_, sink_};
  TestCa ca_;
  TestNode node_{settings_with(1, certified(ca_, "localhost"))};
};

TEST_F(PeerTls, nodes_of_one_ca_speak_with_each_other) {
  TestNode other(settings_with(2, certified(ca_, "localhost")));
  introduce({&node_, &other});
  EXPECT_EQ(node_.wait_for_outcome(node_.send(other.id(), StreamKind::kRaft, "x")),
            Outcome::kDelivered);
}

TEST_F(PeerTls, a_name_that_is_accepted_when_dialing_is_accepted_when_dialed) {
  TestNode capitals(settings_with(2, certified(ca_, "LocalHost")));
  const auto issued = ca_.issue({.common_name = "localhost"});
  TestNode common_name_only(settings_with(3, {.cluster_ca = ca_.certificate().pem,
                                              .certificate = issued.chain.pem,
                                              .key = issued.key.pem}));
  introduce({&node_, &capitals, &common_name_only});
}

TEST_F(PeerTls, a_common_name_does_not_count_beside_alternative_names) {
  const auto issued = ca_.issue({.common_name = "localhost", .alternative_names = "DNS:elsewhere"});
  Settings other = settings_with(2, {.cluster_ca = ca_.certificate().pem,
                                     .certificate = issued.chain.pem,
                                     .key = issued.key.pem});
  other.self.address = "localhost:1";
  EXPECT_EQ(call_of(other), name_of(Refusal::kWrongCertificate));
}

TEST_F(PeerTls, an_error_of_grpc_that_repeats_is_logged_once_and_counted_each_time) {
  const int before = sink_.lines();
  for (int port = 40'000; port < 40'010; ++port) {
    grpc_log_.write("ssl_transport_security.cc", "Handshake failed: " + std::to_string(port));
  }
  EXPECT_EQ(sink_.lines(), before + 1);
  EXPECT_EQ(metrics_.rows().front().metric.read(), 10);
}

TEST_F(PeerTls, certificates_are_renewed_while_a_node_runs) {
  TestCa next("the next CA");
  TestNode other(settings_with(2, certified(next, "localhost")));
  node_.connect({other.member()});
  other.connect({node_.member()});
  other.wait_for_failed_dial();
  node_.renew(certified(next, "localhost"));
  introduce({&node_, &other});
}

TEST_F(PeerTls, a_certificate_for_another_name_is_refused) {
  Settings other = settings_with(2, certified(ca_, "elsewhere"));
  other.self.address = "localhost:1";
  EXPECT_EQ(call_of(other), name_of(Refusal::kWrongCertificate));
}

TEST_F(PeerTls, nobody_without_a_certificate_of_the_cluster_gets_a_word_in) {
  TestCa foreign("another CA");
  Settings other = settings_with(2, certified(foreign, "localhost"));
  other.self.address = "localhost:1";
  other.tls->cluster_ca = ca_.certificate().pem;  // The caller itself trusts the cluster's CA.
  EXPECT_NE(call_of(other), "");
  other.tls->certificate.clear();
  other.tls->key.clear();
  EXPECT_NE(call_of(other), "");
  other.tls.reset();
  EXPECT_NE(call_of(other), "");
  EXPECT_EQ(metrics_.rows().front().metric.read(), 3) << "failed handshakes";
  for (std::size_t i = 0; i < kRefusals; ++i) {
    EXPECT_EQ(node_.metric("godwit_peer_refused_total", name_of(static_cast<Refusal>(i))), 0)
        << "it was heard";
  }
}

// In the other direction, this node does not send its Hello to an impostor.
TEST_F(PeerTls, a_node_is_not_believed_with_a_certificate_of_another_ca) {
  TestCa foreign("another CA");
  Tls tls = certified(foreign, "localhost");
  tls.cluster_ca = ca_.certificate().pem;
  TestNode impostor(settings_with(2, tls));
  node_.connect({impostor.member()});
  impostor.connect({node_.member()});
  node_.wait_for_failed_dial();
  EXPECT_EQ(node_.metric("godwit_peers_up"), 0);
}

}  // namespace
}  // namespace godwit::peer::test
