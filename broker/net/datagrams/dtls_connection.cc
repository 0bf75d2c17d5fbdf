#include "broker/net/datagrams/dtls_connection.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/time.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/check.h"
#include "broker/net/layers/tls/tls_identity.h"
#include "broker/net/layers/tls/tls_psk.h"

namespace godwit::net {
namespace {

constexpr unsigned kFirstFlightWaitMicroseconds = 1'000'000;
constexpr unsigned kLongestFlightWaitMicroseconds = 16'000'000;
constexpr std::size_t kFinishedBytes = 24;

int read_dtls_bio(BIO* bio, char* to, std::size_t wanted, std::size_t* count) {
  const ByteView source = std::exchange(static_cast<DtlsIo*>(BIO_get_data(bio))->source, {});
  BIO_clear_retry_flags(bio);
  if (source.empty() || source.size() > wanted) {
    BIO_set_retry_read(bio);
    return 0;
  }
  *count = source.size();
  std::memcpy(to, source.data(), source.size());
  return 1;
}

int write_dtls_bio(BIO* bio, const char* from, std::size_t size, std::size_t* count) {
  const DtlsIo& io = *static_cast<DtlsIo*>(BIO_get_data(bio));
  io.queue.push(io.peer, {reinterpret_cast<const std::byte*>(from), size});
  *count = size;
  return 1;
}

const BIO_METHOD* dtls_io_method() {
  static const BIO_METHOD* const kMethod = [] {
    BIO_METHOD* method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "datagram");
    CHECK(method != nullptr);
    BIO_meth_set_read_ex(method, read_dtls_bio);
    BIO_meth_set_write_ex(method, write_dtls_bio);
    BIO_meth_set_ctrl(
        method, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return method;
  }();
  return kMethod;
}

unsigned next_flight_wait(SSL* /*connection*/, unsigned last) {
  return std::clamp(2 * last, kFirstFlightWaitMicroseconds, kLongestFlightWaitMicroseconds);
}

std::size_t agreed_data_bytes_max(const SSL* connection) {
  const unsigned code = SSL_SESSION_get_max_fragment_length(SSL_get_session(connection));
  const bool is_limited =
      code >= TLSEXT_max_fragment_length_512 && code <= TLSEXT_max_fragment_length_4096;
  return is_limited ? std::size_t{256} << code : SSL3_RT_MAX_PLAIN_LENGTH;
}

// A resumed handshake shows no certificates. So the session keeps their ids for bans and revocation
// lists, and ends with the first of them that expires.
bool bind_session_to_chain(SSL* connection) {
  constexpr long kSecondsPerDay = 86'400;
  SSL_SESSION* session = SSL_get_session(connection);
  const STACK_OF(X509)* chain = SSL_get0_verified_chain(connection);
  long seconds_left = SSL_SESSION_get_timeout(session);
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    int days = 0;
    int seconds = 0;
    ASN1_TIME_diff(&days, &seconds, nullptr, X509_get0_notAfter(sk_X509_value(chain, i)));
    seconds_left = std::clamp(days * kSecondsPerDay + seconds - 1, 0L, seconds_left);
  }
  return SSL_SESSION_set_timeout(session, seconds_left) == 1 &&
         keep_chain_in_ticket(connection, nullptr) == 1;
}

// OpenSSL's two record buffers are half of a peer's memory, so they exist only during a call. DTLS
// ignores SSL_MODE_RELEASE_BUFFERS, and does not allocate a missing write buffer by itself. Freeing
// them is safe even with CVE-2024-4741, because each record is given whole and is read whole.
class RecordBuffers {
 public:
  explicit RecordBuffers(SSL* connection)
      : connection_(connection), exist_(SSL_alloc_buffers(connection) == 1) {}
  ~RecordBuffers() { SSL_free_buffers(connection_); }
  RecordBuffers(const RecordBuffers&) = delete;
  RecordBuffers& operator=(const RecordBuffers&) = delete;

  [[nodiscard]] bool exist() const { return exist_; }

 private:
  SSL* connection_;
  bool exist_;
};

}  // namespace

void DtlsConnection::Free::operator()(ssl_st* connection) const {
  // OpenSSL would forget the session of an association that ends without a goodbye.
  SSL_set_shutdown(connection, SSL_SENT_SHUTDOWN);
  SSL_free(connection);
}

DtlsConnection::DtlsConnection(std::shared_ptr<const TlsContext> context, const DtlsIo& io)
    : context_(std::move(context)), io_(io) {}

bool DtlsConnection::is_resumed() const {
  return connection_ != nullptr && SSL_session_reused(connection_.get()) == 1;
}

bool DtlsConnection::begin() {
  connection_.reset(context_->new_connection());
  SSL* connection = connection_.get();
  const std::unique_ptr<BIO_ADDR, decltype(&BIO_ADDR_free)> unused(BIO_ADDR_new(), &BIO_ADDR_free);
  BIO* bio = connection == nullptr || unused == nullptr ? nullptr : BIO_new(dtls_io_method());
  if (bio == nullptr) {
    fail_with("no memory");
    return false;
  }
  BIO_set_data(bio, &io_);
  BIO_set_init(bio, 1);
  SSL_set_bio(connection, bio, bio);
  // This call makes OpenSSL go on as if it had sent the cookie itself.
  if (DTLSv1_listen(connection, unused.get()) != 1) {
    fail_with(take_failure(connection));
    return false;
  }
  SSL_set_mtu(connection, kFlightBytesMax);
  DTLS_set_timer_cb(connection, &next_flight_wait);
  state_ = State::kShakingHands;
  return true;
}

void DtlsConnection::shake_hands(const DtlsRecord& record) {
  // OpenSSL would keep 17 KB for each record that overtakes ChangeCipherSpec. The peer repeats it.
  if (state_ > State::kShakingHands || !is_safe(record)) {
    return;
  }
  ERR_clear_error();
  io_.source = record.whole;
  if (state_ == State::kNew && !begin()) {
    return;
  }
  const int outcome = SSL_do_handshake(connection_.get());
  io_.source = {};
  if (outcome == 1) {
    finish_handshake();
    return;
  }
  note_outcome(outcome);
  if (state_ != State::kShakingHands || SSL_get_state(connection_.get()) != TLS_ST_SR_CHANGE) {
    return;
  }
  measure();
  // OpenSSL drops a Finished that it cannot decrypt, and both sides would wait for their deadlines.
  const std::string_view identity = psk_identity(connection_.get());
  if (record.is_encrypted && record.body().size() == cipher_bytes_ + kFinishedBytes &&
      !identity.empty()) {
    io_.queue.push(io_.peer, decrypt_error_alert());
    fail_with(context_->key_of(identity).empty() ? "the identity is not in psk_file"
                                                 : "the pre-shared key is wrong");
  }
}

void DtlsConnection::finish_handshake() {
  SSL* connection = connection_.get();
  SSL_CTX* shared = SSL_get_SSL_CTX(connection);
  if (SSL_CTX_get_session_cache_mode(shared) != SSL_SESS_CACHE_OFF && !is_resumed() &&
      !bind_session_to_chain(connection)) {
    SSL_CTX_remove_session(shared, SSL_get_session(connection));
  }
  if (lacks_name(connection, context_->identity())) {
    close();
    fail_with(kLacksName);
    return;
  }
  measure();
  name_ = proven_name(connection, context_->identity());
  chain_ = proven_chain(connection);
  append(key_, context_->key_of(psk_identity(connection)));
  context_.reset();
  SSL_free_buffers(connection);
  state_ = State::kOpen;
}

void DtlsConnection::measure() {
  cipher_bytes_ = kFlightBytesMax - kDtlsHeaderBytes - DTLS_get_data_mtu(connection_.get());
  data_bytes_max_ = agreed_data_bytes_max(connection_.get());
}

// Anybody can send records. OpenSSL ends the connection at one that is shorter than its tag. If one
// is too long or has another version, it takes the body for further records, past all our checks.
bool DtlsConnection::is_safe(const DtlsRecord& record) const {
  const std::size_t size = record.body().size();
  if (record.is_encrypted) {
    return size > cipher_bytes_ && size <= cipher_bytes_ + data_bytes_max_;
  }
  if (state_ == State::kNew || SSL_get_session(connection_.get()) == nullptr ||
      size < kDtlsHeaderBytes) {
    return true;
  }
  return !record.has_old_version &&
         size <= agreed_data_bytes_max(connection_.get()) + SSL3_RT_MAX_ENCRYPTED_OVERHEAD;
}

Duration DtlsConnection::repeat_flight() {
  timeval left{};
  if (DTLSv1_handle_timeout(connection_.get()) < 0) {
    fail_with(take_failure(connection_.get()));
  } else if (DTLSv1_get_timeout(connection_.get(), &left) == 1) {
    return std::chrono::seconds(left.tv_sec) + std::chrono::microseconds(left.tv_usec + 1);
  }
  return std::chrono::microseconds(kLongestFlightWaitMicroseconds);
}

ByteView DtlsConnection::read(const DtlsRecord& record, std::span<std::byte> to) {
  if (!is_safe(record)) {
    return {};
  }
  const RecordBuffers buffers(connection_.get());
  if (!buffers.exist()) {
    return {};
  }
  std::size_t count = 0;
  io_.source = record.whole;
  const int outcome = SSL_read_ex(connection_.get(), to.data(), to.size(), &count);
  io_.source = {};
  if (outcome == 1) {
    return to.first(count);
  }
  note_outcome(outcome);
  if (state_ == State::kOpen && SSL_in_init(connection_.get()) == 1) {
    fail_with("no renegotiation");
  }
  return {};
}

bool DtlsConnection::write(ByteView datagram) {
  if (state_ != State::kOpen || datagram.size() > data_bytes_max_) {
    return false;
  }
  const RecordBuffers buffers(connection_.get());
  std::size_t count = 0;
  return buffers.exist() &&
         SSL_write_ex(connection_.get(), datagram.data(), datagram.size(), &count) == 1;
}

void DtlsConnection::close() {
  const RecordBuffers buffers(connection_.get());
  if (state_ != State::kFailed && buffers.exist()) {
    SSL_shutdown(connection_.get());
    ERR_clear_error();
  }
  state_ = State::kClosed;
}

bool DtlsConnection::has_lost_key(const TlsContext& context) const {
  return !key_.empty() && !std::ranges::equal(key_, context.key_of(name_));
}

void DtlsConnection::note_outcome(int outcome) {
  // A dropped record may leave an error in the thread's queue, which would mislead SSL_get_error.
  const char* reason = take_failure(connection_.get());
  const int error = SSL_get_error(connection_.get(), outcome);
  if (error == SSL_ERROR_ZERO_RETURN) {
    state_ = State::kClosed;
  } else if (error != SSL_ERROR_WANT_READ) {
    fail_with(reason);
  }
}

void DtlsConnection::fail_with(const char* problem) {
  problem_ = problem;
  state_ = State::kFailed;
}

}  // namespace godwit::net
