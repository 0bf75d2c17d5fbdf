// These tests cover DTLS on an I/O thread, with OpenSSL as the client. OpenSSL repeats flights by
// the real clock, so tests/clients/coap/test_coap_dtls.py has the tests that lose datagrams.
#include <gtest/gtest.h>

#include <malloc.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cstring>
#include <deque>

#include "broker/net/datagrams/dtls_server.h"
#include "broker/net/layers/tls/psk_file.h"
#include "tests/unit/net/datagram_loop.h"
#include "tests/unit/net/test_certificates.h"

namespace godwit::net::test {
namespace {

constexpr std::string_view kDtlsHandshakes = "godwit_dtls_handshakes_total";
constexpr std::string_view kDtlsUnfinished = "godwit_dtls_handshakes_unfinished";
constexpr std::string_view kDtlsClosed = "godwit_dtls_closed_total";

// Every client has the key 0x2a2a.
std::shared_ptr<const TlsContext> dtls_context(
    std::string_view keys = "a:2a2a\nb:2a2a\nc:2a2a\nwrong:0101") {
  std::string names = "DNS:localhost";
  while (names.size() < 3'000) {
    names += ",DNS:a-name-that-makes-the-certificate-long.example";
  }
  TlsServerSettings settings;
  settings.certificate = TestCa().issue({.alternative_names = names});
  settings.keys = std::make_shared<PreSharedKeys>(parse_psk_file(keys, "keys").value());
  settings.is_for_datagrams = true;
  return TlsContext::server(settings).value();
}

struct DtlsLoop : DatagramLoop {
  explicit DtlsLoop(const DtlsLimits& limits = {})
      : DatagramLoop("127.0.0.1", {.dtls = limits}, dtls_context()) {}
  void reload(std::string_view keys) {
    thread(0).mailbox().post_always(DatagramSetup{{}, {dtls_context(keys)}});
    turn();
  }
  std::string last_name() { return port->facts_of(senders.back()).proven_name; }
};

class DtlsClient {
 public:
  explicit DtlsClient(UdpDevice& device, const char* identity = "a",
                      const char* cipher = "PSK-AES128-CCM8")
      : device_(device), identity_(identity) {
    SSL_CTX* context = SSL_CTX_new(DTLS_client_method());
    ssl = SSL_new(context);
    SSL_CTX_free(context);
    SSL_set_security_level(ssl, 0);
    SSL_set_cipher_list(ssl, cipher);
    SSL_set_options(ssl, SSL_OP_NO_QUERY_MTU);
    SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_set_mtu(ssl, 1'400);
    SSL_set_ex_data(ssl, 0, &identity_);
    DTLS_set_timer_cb(ssl, [](SSL*, unsigned) { return 600'000'000U; });
    SSL_set_psk_client_callback(
        ssl, [](SSL* self, const char*, char* name, unsigned, unsigned char* key, unsigned) {
          const auto& text = *static_cast<std::string*>(SSL_get_ex_data(self, 0));
          std::memcpy(name, text.c_str(), text.size() + 1);
          std::memset(key, 0x2A, 2);
          return 2U;
        });
    SSL_set_connect_state(ssl);
  }
  ~DtlsClient() { SSL_free(ssl); }
  DtlsClient(const DtlsClient&) = delete;
  DtlsClient& operator=(const DtlsClient&) = delete;

  // Returns what OpenSSL wants to send.
  std::string output() {
    std::string bytes(BIO_ctrl_pending(SSL_get_wbio(ssl)), '\0');
    BIO_read(SSL_get_wbio(ssl), bytes.data(), static_cast<int>(bytes.size()));
    return bytes;
  }
  // Reads the server's flight, and returns the client's next one without sending it.
  std::string flight() {
    while (waits(SSL_do_handshake(ssl)) && BIO_ctrl_pending(SSL_get_wbio(ssl)) == 0 && listen()) {
    }
    return output();
  }
  std::string hello_with_cookie() {
    device_.send(flight());
    return flight();
  }
  bool connect() {
    for (std::string next = flight(); !next.empty(); next = flight()) {
      device_.send(next);
    }
    return SSL_is_init_finished(ssl) == 1;
  }
  std::string seal(std::string_view text) {
    SSL_write(ssl, text.data(), static_cast<int>(text.size()));
    return output();
  }
  std::string receive() {
    std::string text(kDatagramBytesMax, '\0');
    std::size_t size = 0;
    while (waits(SSL_read_ex(ssl, text.data(), text.size(), &size)) && listen()) {
    }
    return text.substr(0, size);
  }
  bool is_served() {
    device_.send(seal("echo"));
    return receive() == "echo";
  }
  bool is_closed() {
    return receive().empty() && (SSL_get_shutdown(ssl) & SSL_RECEIVED_SHUTDOWN) != 0;
  }

  SSL* ssl = nullptr;
  std::string last_heard;

 private:
  bool waits(int outcome) {
    ERR_clear_error();
    return SSL_get_error(ssl, outcome) == SSL_ERROR_WANT_READ;
  }
  bool listen() {
    last_heard = device_.receive();
    EXPECT_LE(last_heard.size(), DtlsConnection::kFlightBytesMax);
    return BIO_write(SSL_get_rbio(ssl), last_heard.data(), static_cast<int>(last_heard.size())) > 0;
  }

  UdpDevice& device_;
  std::string identity_;
};

struct DtlsDevice {
  explicit DtlsDevice(DtlsLoop& loop, const char* identity = "a",
                      const char* cipher = "PSK-AES128-CCM8")
      : udp(loop), dtls(udp, identity, cipher) {}
  UdpDevice udp;
  DtlsClient dtls;
};

std::string forged_record(int content, int epoch, const std::string& body, char minor = '\xFD') {
  return std::string{static_cast<char>(content),
                     '\xFE',
                     minor,
                     0,
                     static_cast<char>(epoch),
                     0,
                     0,
                     1,
                     0,
                     0,
                     0,
                     static_cast<char>(body.size() >> 8U),
                     static_cast<char>(body.size())} +
         body;
}

TEST(Dtls, serves_keys_and_certificates_on_one_socket) {
  DtlsLoop loop;
  for (const std::string cipher : {"PSK-AES128-CCM8", "ECDHE-PSK-CHACHA20-POLY1305",
                                   "ECDHE-ECDSA-AES128-CCM8", "ECDHE-ECDSA-AES128-GCM-SHA256"}) {
    DtlsDevice device(loop, "b", cipher.c_str());
    ASSERT_TRUE(device.dtls.connect() && device.dtls.is_served()) << cipher;
    EXPECT_EQ(loop.last_name(), !cipher.contains("PSK") ? "" : "b");
    SSL_shutdown(device.dtls.ssl);
    device.udp.send(device.dtls.output());
    ASSERT_TRUE(device.dtls.is_closed());
    EXPECT_EQ(loop.lost.back(), loop.senders.back());
  }
  EXPECT_FALSE(DtlsDevice(loop, "b", "PSK-AES128-CBC-SHA256").dtls.connect());
  EXPECT_EQ(loop.metric("godwit_dtls_peers"), 0);
}

TEST(Dtls, a_cookie_costs_no_state_and_holds_for_one_address_and_a_short_time) {
  DtlsLoop loop;
  DtlsDevice device(loop);
  const std::string hello = device.dtls.hello_with_cookie();
  EXPECT_LT(device.dtls.last_heard.size(), 61U);  // No ClientHello is shorter.
  UdpDevice other(loop);
  other.send(hello);
  EXPECT_TRUE(loop.counts("godwit_dtls_cookies_total", {}, 2));
  EXPECT_EQ(loop.metric(kDtlsUnfinished), 0);
  loop.clock.advance(DtlsCookies::kSecretAge);
  device.udp.send(hello);
  ASSERT_TRUE(device.dtls.connect());
  device.udp.send(hello);
  EXPECT_TRUE(loop.drops("bad_record", 1));
  loop.clock.advance(DtlsCookies::kSecretAge);
  device.udp.send(hello);
  EXPECT_TRUE(loop.counts("godwit_dtls_cookies_total", {}, 3));
  EXPECT_EQ(loop.metric(kDtlsUnfinished), 0);
}

TEST(Dtls, an_unknown_identity_gets_the_answer_of_a_wrong_key) {
  DtlsLoop loop;
  for (const char* identity : {"wrong", "unknown"}) {
    DtlsDevice device(loop, identity);
    EXPECT_FALSE(device.dtls.connect());
    EXPECT_EQ(device.dtls.last_heard, as_text(decrypt_error_alert()));
  }
  EXPECT_EQ(loop.metric(kDtlsHandshakes, "failed"), 2);
}

TEST(Dtls, forged_and_repeated_records_end_nothing) {
  DtlsLoop loop;
  for (const char* cipher : {"PSK-AES128-CCM8", "PSK-AES128-GCM-SHA256", "PSK-CHACHA20-POLY1305"}) {
    DtlsDevice device(loop, "a", cipher);
    SSL_set_tlsext_max_fragment_length(device.dtls.ssl, TLSEXT_max_fragment_length_512);
    ASSERT_TRUE(device.dtls.connect());
    const std::string once = device.dtls.seal("once");
    device.udp.send(once);
    ASSERT_EQ(device.dtls.receive(), "once");
    loop.port->send(loop.senders.back(), Bytes(513));
    const std::string inner = forged_record(23, 1, "x");
    for (const std::string& bytes : {once, once.substr(0, 20), std::string(),
                                     forged_record(23, 1, inner + std::string(40, 'x'), '\xFF'),
                                     forged_record(23, 1, inner + std::string(1'500, 'x'))}) {
      device.udp.send(bytes);
    }
    for (const std::size_t size : {0U, 1U, 2U, 8U, 15U, 16U, 17U, 23U, 24U, 25U, 40U, 500U}) {
      for (int kind = 0; kind < 15; ++kind) {
        device.udp.send(forged_record(20 + kind % 5, kind / 5, std::string(size, '\2')));
      }
      ASSERT_TRUE(device.dtls.is_served()) << cipher << ' ' << size;
    }
  }
  EXPECT_EQ(loop.metric(kDtlsClosed, "failed"), 0);
}

TEST(Dtls, a_handshake_reads_no_record_that_is_hidden_in_another) {
  DtlsLoop loop;
  const std::string alert = forged_record(21, 0, "\2\50");
  for (const std::string& outer : {forged_record(22, 0, alert, '\xFF'),
                                   forged_record(22, 0, alert + std::string(1'500, 'x'))}) {
    DtlsDevice device(loop);
    SSL_set_tlsext_max_fragment_length(device.dtls.ssl, TLSEXT_max_fragment_length_512);
    device.udp.send(device.dtls.hello_with_cookie());
    device.udp.send(outer);
    EXPECT_TRUE(device.dtls.connect());
  }
}

TEST(Dtls, damaged_flights_leave_nothing_behind) {
  DtlsLoop loop;
  for (std::size_t at = 0; at < 240; at += 3) {
    DtlsDevice device(loop);
    std::string flight = device.dtls.hello_with_cookie();
    if (at % 2 == 0) {
      device.udp.send(flight);
      flight = device.dtls.flight();
    }
    flight[at / 2 % flight.size()] ^= '\x41';
    device.udp.send(flight);
    loop.turn();
    loop.clock.advance(DtlsServer::kHandshakeDeadline);
    ASSERT_TRUE(loop.counts(kDtlsUnfinished, {}, 0));
  }
}

TEST(Dtls, only_a_finished_handshake_replaces_the_association_of_its_address) {
  DtlsLoop loop;
  DtlsDevice device(loop);
  ASSERT_TRUE(device.dtls.connect());
  EXPECT_FALSE(DtlsClient(device.udp, "wrong").connect());
  DtlsClient rebooted(device.udp, "b");
  device.udp.send(rebooted.hello_with_cookie());
  const std::string last_flight = rebooted.flight();
  ASSERT_TRUE(device.dtls.is_served());
  EXPECT_TRUE(loop.lost.empty());
  device.udp.send(last_flight);
  ASSERT_TRUE(rebooted.connect());
  EXPECT_EQ(loop.lost, loop.senders);
  loop.port->send(loop.senders[0], as_bytes("for a"));
  EXPECT_TRUE(rebooted.is_served());
  EXPECT_EQ(loop.last_name(), "b");
}

TEST(Dtls, unfinished_handshakes_crowd_out_only_each_other) {
  DtlsLoop loop({.peers_max = 1, .unfinished_max = 2});
  DtlsDevice device(loop);
  ASSERT_TRUE(device.dtls.connect());
  std::deque<DtlsDevice> others;
  for (int i = 0; i < 5; ++i) {
    DtlsDevice& other = others.emplace_back(loop);
    other.udp.send(other.dtls.hello_with_cookie());
  }
  EXPECT_TRUE(loop.counts(kDtlsHandshakes, "crowded_out", 3));
  loop.clock.advance(DtlsServer::kHandshakeDeadline);
  EXPECT_TRUE(loop.counts(kDtlsHandshakes, "late", 2));
  EXPECT_TRUE(device.dtls.is_served());
}

TEST(Dtls, handshakes_keep_to_the_time_of_a_turn) {
  DtlsLoop loop;
  DtlsDevice first(loop);
  DtlsDevice second(loop);
  const std::string hello = first.dtls.hello_with_cookie();
  second.udp.send(second.dtls.hello_with_cookie());
  first.udp.send(hello);
  loop.clock.advance_by_each_look(std::chrono::milliseconds(1));
  loop.turn();
  EXPECT_FALSE(first.udp.poll());
  EXPECT_TRUE(first.dtls.connect() && second.dtls.connect());
}

TEST(Dtls, the_peer_that_is_silent_longest_gives_way) {
  DtlsLoop loop({.peers_max = 2});
  DtlsDevice talks(loop);
  DtlsDevice silent(loop);
  ASSERT_TRUE(talks.dtls.connect() && silent.dtls.connect() && talks.dtls.is_served());
  silent.udp.send(forged_record(23, 1, std::string(40, 'x')));
  ASSERT_TRUE(DtlsDevice(loop).dtls.connect());
  EXPECT_TRUE(silent.dtls.is_closed());
  EXPECT_TRUE(talks.dtls.is_served());
  EXPECT_EQ(loop.lost.size(), 1U);
}

TEST(Dtls, a_reload_closes_the_peers_whose_key_is_gone) {
  DtlsLoop loop;
  DtlsDevice kept(loop, "a");
  DtlsDevice changed(loop, "b");
  DtlsDevice removed(loop, "c");
  DtlsDevice under_way(loop, "c");
  ASSERT_TRUE(kept.dtls.connect() && changed.dtls.connect() && removed.dtls.connect());
  under_way.udp.send(under_way.dtls.hello_with_cookie());
  const std::string last_flight = under_way.dtls.flight();
  loop.reload("a:2a2a\nb:0101");
  EXPECT_TRUE(changed.dtls.is_closed() && removed.dtls.is_closed());
  under_way.udp.send(last_flight);
  EXPECT_TRUE(under_way.dtls.is_closed());
  EXPECT_TRUE(kept.dtls.is_served());
  EXPECT_EQ(loop.metric("godwit_dtls_peers"), 1);
}

TEST(Dtls, refuses_to_renegotiate) {
  DtlsLoop loop;
  DtlsDevice device(loop);
  ASSERT_TRUE(device.dtls.connect());
  loop.reload("a:2a2a");
  ASSERT_EQ(SSL_renegotiate(device.dtls.ssl), 1);
  EXPECT_FALSE(device.dtls.connect());
}

TEST(Dtls, a_stop_sends_the_last_words_of_the_gateway_and_then_closes) {
  DtlsLoop loop;
  DtlsDevice device(loop);
  ASSERT_TRUE(device.dtls.connect() && device.dtls.is_served());
  loop.thread(0).begin_stop();
  EXPECT_EQ(device.dtls.receive(), "bye");
  EXPECT_TRUE(device.dtls.is_closed());
  EXPECT_TRUE(loop.ended());
}

// A sanitizer has its own allocator, which mallinfo2 does not see.
TEST(Dtls, an_idle_peer_holds_no_record_buffers) {
  constexpr std::size_t kPeers = 40;
  DtlsLoop loop;
  std::deque<UdpDevice> devices;
  std::size_t before = 0;
  for (std::size_t i = 0; i <= kPeers; ++i) {
    before = i == 1 ? mallinfo2().uordblks : before;
    DtlsClient client(devices.emplace_back(loop));
    ASSERT_TRUE(client.connect() && client.is_served());
  }
  const std::size_t each = (mallinfo2().uordblks - before) / kPeers;
  RecordProperty("bytes", std::to_string(each));
  EXPECT_LT(each, std::size_t{40} << 10U);
}

}  // namespace
}  // namespace godwit::net::test
