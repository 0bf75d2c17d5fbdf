// This program drives pairs of a sender and a durable receiver for tests/bench/amqp.py. One loop
// serves AMQP 1.0 and MQTT, so both get the same load.
//
//   amqp_load amqp|mqtt PORT pairs|senders ADDRESS...
//
// It prints "ready" when all links stand. Each input line "IN_FLIGHT SECONDS" starts a run, which
// prints its messages, its seconds, and the median seconds from a send to its acknowledgement.

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <proton/connection_driver.h>
#include <proton/engine.h>
#include <proton/sasl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <deque>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "tests/bench/load/wire.h"

namespace godwit::bench {
namespace {

constexpr std::uint32_t kPayloadBytes = 256;
constexpr int kReceiverCredit = 256;
constexpr int kSilenceMillisecondsMax = 30'000;
constexpr const char* kLogin = "bench";

void require(bool is_true, const char* fault) {
  if (!is_true) {
    std::cerr << "amqp_load: " << fault << '\n';
    _exit(1);
  }
}

double now_seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

// A peer is one connection with one link. It lives as long as the process.
class Peer {
 public:
  explicit Peer(std::uint16_t port) {
    const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    const int on = 1;
    setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    require(connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0,
            "cannot connect");
  }
  virtual ~Peer() = default;
  virtual void send() = 0;
  virtual void read() = 0;
  virtual void flush() = 0;

  const int descriptor = socket(AF_INET, SOCK_STREAM, 0);
  bool is_ready = false;
  std::size_t done = 0;  // A sender counts acknowledgements, and a receiver messages.

 protected:
  std::size_t read_some(void* data, std::size_t size) const {
    const auto count = ::read(descriptor, data, size);
    require(count > 0, "the broker has closed a connection");
    return static_cast<std::size_t>(count);
  }
  void write_all(const void* data, std::size_t size) const {
    require(size == 0 || write(descriptor, data, size) == static_cast<ssize_t>(size),
            "cannot write");
  }
};

class MqttPeer final : public Peer {
 public:
  MqttPeer(std::uint16_t port, const std::string& topic, bool is_sender)
      : Peer(port), topic_(topic), is_sender_(is_sender) {
    append_connect(out_, {.protocol = kMqtt5,
                          .client_id = is_sender ? "" : topic,
                          .user = kLogin,
                          .password = kLogin,
                          .kept_seconds = is_sender ? 0U : 3600U,
                          .receive_maximum = kReceiverCredit});
    if (!is_sender) {
      append_subscribe(out_,
                       {.protocol = kMqtt5, .packet_id = 1, .qos = 1, .filters = {&topic, 1}});
    }
  }

  void send() override {
    packet_id_ = static_cast<std::uint16_t>(packet_id_ % 65535 + 1);
    std::fill_n(append_publish(out_, {.protocol = kMqtt5,
                                      .qos = 1,
                                      .packet_id = packet_id_,
                                      .topic = topic_,
                                      .payload_bytes = kPayloadBytes}),
                kPayloadBytes, 'x');
  }

  void read() override {
    std::array<std::uint8_t, 65536> bytes;
    in_.insert(in_.end(), bytes.data(), bytes.data() + read_some(bytes.data(), bytes.size()));
    Bytes rest = in_;
    for (Frame frame; next_frame(rest, frame) == FrameStatus::kComplete;
         rest = rest.subspan(frame.size)) {
      handle(frame);
    }
    in_.erase(in_.begin(), in_.end() - std::ssize(rest));
  }

  void flush() override {
    write_all(out_.data(), out_.size());
    out_.clear();
  }

 private:
  void handle(const Frame& frame) {
    if (frame.type() == PacketType::kPuback) {
      Ack ack;
      require(parse_ack(frame, ack) && ack.reason == 0, "a message was not accepted");
      ++done;
    } else if (frame.type() == PacketType::kPublish) {
      Publish publish;
      require(parse_publish(frame, kMqtt5, publish) && publish.qos == 1,
              "a message needs no PUBACK");
      append_ack(out_, PacketType::kPuback, publish.packet_id);
      ++done;
    } else {
      is_ready = is_sender_ || frame.type() == PacketType::kSuback;
    }
  }

  std::string topic_;
  bool is_sender_;
  std::uint16_t packet_id_ = 0;
  Buffer in_;
  Buffer out_;
};

class AmqpPeer final : public Peer {
 public:
  AmqpPeer(std::uint16_t port, const std::string& address, bool is_sender) : Peer(port) {
    pn_connection_driver_init(&driver_, nullptr, nullptr);
    pn_connection_set_container(driver_.connection, kLogin);
    pn_connection_set_user(driver_.connection, kLogin);
    pn_connection_set_password(driver_.connection, kLogin);
    pn_sasl_allowed_mechs(pn_sasl(driver_.transport), "PLAIN");
    pn_sasl_set_allow_insecure_mechs(pn_sasl(driver_.transport), true);
    pn_connection_open(driver_.connection);
    pn_session_t* session = pn_session(driver_.connection);
    pn_session_open(session);
    link_ = (is_sender ? pn_sender : pn_receiver)(session, address.c_str());
    pn_terminus_t* terminus = (is_sender ? pn_link_target : pn_link_source)(link_);
    pn_terminus_set_address(terminus, address.c_str());
    pn_terminus_set_durability(terminus, PN_DELIVERIES);
    pn_link_set_snd_settle_mode(link_, PN_SND_UNSETTLED);
    pn_link_open(link_);
    handle_events();
  }

  void send() override {
    // The header says `durable`, and a data section of 256 bytes follows.
    static const std::string kMessage =
        std::string("\0\x53\x70\xc0\x02\x01\x41\0\x53\x75\xb0\0\0\x01\0", 15) +
        std::string(kPayloadBytes, 'x');
    ++tag_;
    pn_delivery(link_, pn_dtag(reinterpret_cast<const char*>(&tag_), sizeof tag_));
    pn_link_send(link_, kMessage.data(), kMessage.size());
    pn_link_advance(link_);
  }

  void read() override {
    const pn_rwbytes_t space = pn_connection_driver_read_buffer(&driver_);
    pn_connection_driver_read_done(&driver_, read_some(space.start, space.size));
    handle_events();
    if (is_ready && pn_link_is_receiver(link_) && pn_link_credit(link_) <= kReceiverCredit / 2) {
      pn_link_flow(link_, kReceiverCredit - pn_link_credit(link_));
    }
  }

  void flush() override {
    for (pn_bytes_t bytes; (bytes = pn_connection_driver_write_buffer(&driver_)).size > 0;) {
      write_all(bytes.start, bytes.size);
      pn_connection_driver_write_done(&driver_, bytes.size);
    }
  }

 private:
  void handle_events() {
    while (pn_event_t* event = pn_connection_driver_next_event(&driver_)) {
      const pn_event_type_t type = pn_event_type(event);
      require(type != PN_LINK_REMOTE_CLOSE && type != PN_SESSION_REMOTE_CLOSE,
              "the broker has closed a link");
      is_ready = is_ready || type == PN_LINK_REMOTE_OPEN;
      if (type == PN_DELIVERY && !pn_delivery_partial(pn_event_delivery(event))) {
        settle(pn_event_delivery(event));
      }
    }
  }

  void settle(pn_delivery_t* delivery) {
    if (pn_link_is_sender(link_)) {
      require(pn_delivery_remote_state(delivery) == PN_ACCEPTED, "a message was not accepted");
    } else {
      require(!pn_delivery_settled(delivery) && pn_delivery_pending(delivery) > kPayloadBytes,
              "a message came settled or short");
      pn_delivery_update(delivery, PN_ACCEPTED);
    }
    pn_delivery_settle(delivery);
    ++done;
  }

  pn_connection_driver_t driver_{};
  pn_link_t* link_;
  std::uint32_t tag_ = 0;
};

// A message is in flight until it is both acknowledged and received, so no queue grows.
struct Pair {
  Peer* sender;
  Peer* receiver;
  std::size_t sent = 0;
  std::deque<double> sent_seconds = {};

  [[nodiscard]] std::size_t in_flight() const {
    return sent - std::min(sender->done, receiver->done);
  }
};

class Load {
 public:
  template <typename Kind>
  void add(std::uint16_t port, const std::string& address, bool has_receiver) {
    Peer* sender = open(std::make_unique<Kind>(port, address, true));
    if (has_receiver) {
      pairs_.push_back({sender, open(std::make_unique<Kind>(port, address, false))});
    }
  }

  void run(std::size_t in_flight, double seconds) {
    std::vector<double> waits;
    const double began = now_seconds();
    for (;; read_all()) {
      const double now = now_seconds();
      for (Pair& pair : pairs_) {
        require(std::max(pair.sender->done, pair.receiver->done) <= pair.sent,
                "a message came twice");
        for (; pair.sent_seconds.size() > pair.sent - pair.sender->done;
             pair.sent_seconds.pop_front()) {
          waits.push_back(now - pair.sent_seconds.front());
        }
        for (; now < began + seconds && pair.in_flight() < in_flight; ++pair.sent) {
          pair.sender->send();
          pair.sent_seconds.push_back(now);
        }
      }
      for (const auto& peer : peers_) {
        peer->flush();
      }
      if (std::ranges::all_of(pairs_, [](const Pair& pair) { return pair.in_flight() == 0; })) {
        std::ranges::sort(waits);
        std::cout << waits.size() << ' ' << now - began << ' ' << waits.at(waits.size() / 2)
                  << std::endl;
        return;
      }
    }
  }

 private:
  Peer* open(std::unique_ptr<Peer> made) {
    Peer* peer = peers_.emplace_back(std::move(made)).get();
    polled_.push_back({peer->descriptor, POLLIN, 0});
    for (peer->flush(); !peer->is_ready; peer->flush()) {
      read_all();
    }
    return peer;
  }

  void read_all() {
    require(poll(polled_.data(), polled_.size(), kSilenceMillisecondsMax) > 0,
            "an answer or a message is missing");
    for (std::size_t index = 0; index < peers_.size(); ++index) {
      if (polled_[index].revents != 0) {
        peers_[index]->read();
      }
    }
  }

  std::vector<std::unique_ptr<Peer>> peers_;
  std::vector<pollfd> polled_;
  std::vector<Pair> pairs_;
};

void serve(const std::vector<std::string>& arguments) {
  require(arguments.size() > 3, "give amqp|mqtt PORT pairs|senders ADDRESS...");
  const auto add = arguments[0] == "amqp" ? &Load::add<AmqpPeer> : &Load::add<MqttPeer>;
  Load load;
  for (const std::string& address : std::span(arguments).subspan(3)) {
    (load.*add)(static_cast<std::uint16_t>(std::stoi(arguments[1])), address,
                arguments[2] == "pairs");
  }
  std::cout << "ready" << std::endl;
  std::size_t in_flight = 0;
  for (double seconds = 0; std::cin >> in_flight >> seconds;) {
    load.run(in_flight, seconds);
  }
}

}  // namespace
}  // namespace godwit::bench

int main(int count, char** arguments) { godwit::bench::serve({arguments + 1, arguments + count}); }
