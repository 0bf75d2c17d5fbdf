// Plays the client, the broker and the clock of one AMQP connection. An input is a list of steps:
// a byte for the kind, a byte for its argument, a byte for the length, and data. Most kinds make
// well-formed frames, so that mutations reach Proton and the links.
//
// Nothing may crash or leak, the broker must get only valid packets, the client only whole frames,
// and a connection that is lost must finish.
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/check.h"
#include "broker/gateway/amqp/connection.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/codec/encoder.h"
#include "tests/unit/amqp/frames.h"

namespace godwit::amqp {
namespace {

constexpr auto kVersion = mqtt::ProtocolVersion::k5_0;
constexpr std::size_t kStepsMax = 24;

enum class Step : std::uint8_t {
  kRaw,
  kOpening,
  kFrame,
  kSender,
  kReceiver,
  kTransfer,
  kSection,
  kFlow,
  kOutcome,
  kDetach,
  kNewSession,
  kDeliver,
  kTime,
  kBrokerMood,
  kBrokerLost,
  kStop,
};

class Stage final : private Port {
 public:
  void play(std::string_view script) {
    for (std::size_t steps = 0;
         script.size() >= 3 && steps < kStepsMax && !connection_.is_finished(); ++steps) {
      const auto kind = static_cast<std::uint8_t>(script[0]);
      const std::string_view data = script.substr(3, static_cast<std::uint8_t>(script[2]));
      step(static_cast<Step>(kind % 16U), static_cast<std::uint8_t>(script[1]), data);
      script.remove_prefix(3 + data.size());
      if (kind < 0x80) {  // Otherwise the bytes arrive together with those of the next step.
        exchange();
      }
    }
    connection_.lost(now_);
    connection_.tick(now_ + Limits::kFarewell);
    CHECK(connection_.is_finished() && answers_.empty() && counters_[Count::kLinks] == 0);
    check_output();
  }

 private:
  void step(Step kind, unsigned argument, std::string_view data) {
    switch (kind) {
      case Step::kDeliver:
        return deliver(argument, data);
      case Step::kTime:
        now_ += std::chrono::milliseconds(argument * argument);
        return connection_.tick(now_);
      case Step::kBrokerMood:
        code_ = std::array<std::uint8_t, 4>{0, 0x80, 0x87, 0x97}[argument % 4];
        is_silent_ = (argument & 4U) != 0;
        rules_version_ += argument / 8 % 2;
        verdicts_ = argument / 16;
        return;
      case Step::kBrokerLost:
        answers_.erase(MqttId{argument % 8});
        return connection_.mqtt_lost(MqttId{argument % 8}, now_);
      case Step::kStop:
        return connection_.stop(now_);
      default:
        input_ += bytes_of(kind, argument, data);
    }
  }

  std::string bytes_of(Step kind, unsigned argument, std::string_view data) {
    static const std::string kOpening = opening();
    const unsigned handle = argument % 4;
    const auto flag = [argument](unsigned bit) { return (argument & bit) != 0 ? kYes : kNo; };
    switch (kind) {
      case Step::kOpening:
        return kOpening;
      case Step::kFrame:
        return frame_of(static_cast<Descriptor>(argument % 128), data, {}, argument < 128 ? 0 : 1);
      case Step::kSender:
      case Step::kReceiver:
        return attach_frame(handle, kind == Step::kReceiver, data,
                            static_cast<char>(argument / 4 % 3));
      case Step::kTransfer:  // The flags are settled, more and aborted.
        return transfer_frame(handle, (argument & 24U) == 8 ? next_id_ : next_id_++, data,
                              flag(4) + flag(8) + "\x40\x40\x40" + flag(16));
      case Step::kSection:
        return transfer_frame(handle, next_id_++,
                              described(static_cast<Descriptor>(0x70 + argument / 16),
                                        compound(data, (argument & 4U) != 0 ? '\xD1' : '\xD0')));
      case Step::kFlow:
        return flow_frame(handle, argument / 16, (argument & 4U) != 0 ? 0 : 100,
                          (argument & 8U) != 0);
      case Step::kOutcome:
        return frame_of(
            Descriptor::kDisposition,
            kYes + uint_of(handle) + uint_of(handle + argument / 64) + flag(4) +
                described(static_cast<Descriptor>(0x23 + argument / 8 % 8), compound(data)));
      case Step::kDetach:
        return frame_of(Descriptor::kDetach, (uint_of(handle) + flag(4)).append(data));
      case Step::kNewSession:
        return frame_of(Descriptor::kEnd, data) + begin_frame();
      default:
        return std::string(data);
    }
  }

  // The first byte of the data says how many of the others are properties.
  void deliver(unsigned argument, std::string_view data) {
    if (answers_.empty() || data.empty()) {
      return;
    }
    const std::string_view properties = data.substr(1, static_cast<std::uint8_t>(data[0]));
    const auto checked = mqtt::PropertiesView::check(
        as_bytes(properties), mqtt::PropertyPlace::kPublish, mqtt::Sender::kServer, {}, 0);
    mqtt::Publish publish;
    publish.topic = mqtt::TopicName::from_checked((argument & 1U) != 0 ? "dead" : "a/b");
    publish.properties = checked.value_or(mqtt::PropertiesView());
    publish.payload = as_bytes(data.substr(1 + properties.size()));
    publish.retain = (argument & 2U) != 0;
    if ((argument & 4U) == 0) {
      publish.qos = mqtt::Qos::kAtLeastOnce;
      publish.packet_id = mqtt::PacketId(++last_packet_);
    }
    if ((argument & 8U) != 0) {
      publish.message_expiry_interval = 1;
    }
    mqtt::encode(
        publish, kVersion,
        std::next(answers_.rbegin(), static_cast<int>(argument / 16 % answers_.size()))->second);
  }

  void exchange() {
    if (!input_.empty()) {
      connection_.receive(as_bytes(input_), now_);
      input_.clear();
    }
    if (!is_silent_) {
      for (const auto& [id, topics] : std::exchange(questions_, {})) {
        const unsigned bit = topics == "a/b" ? 1U : topics == "dead" ? 2U : 4U;
        connection_.receive_verdict(id, topics, (verdicts_ & bit) != 0, now_);
        connection_.tick(now_);
      }
    }
    for (auto next = answers_.begin(); next != answers_.end() && !is_silent_;) {
      if (next->second.empty()) {
        ++next;
      } else {
        connection_.receive_mqtt(next->first, std::exchange(next->second, {}), now_);
        connection_.tick(now_);
        next = answers_.begin();
      }
    }
    check_output();
  }

  void check_output() {
    for (ByteView rest = connection_.output(); !rest.empty();) {
      const std::size_t size =
          as_text(rest).starts_with("AMQP") ? 8 : BigEndianReader(rest).number(4);
      CHECK(size >= kFrameHeadBytes && size <= rest.size());
      rest = rest.subspan(size);
    }
    connection_.sent(connection_.output().size(), now_);
  }

  void open_mqtt(MqttId id) override {
    const bool is_new = answers_.try_emplace(id).second;
    CHECK(is_new && answers_.size() <= 2 * settings_.links_max + 2);
  }
  void pause_mqtt(MqttId id, bool /*is_paused*/) override { CHECK(answers_.contains(id)); }
  [[nodiscard]] std::uint32_t rules_version() const override { return rules_version_; }
  void ask_rules(MqttId id, std::string_view topics) override {
    CHECK(answers_.contains(id) && !topics.empty());
    questions_.emplace_back(id, topics);
  }
  void close_mqtt(MqttId id) override {
    const std::size_t erased = answers_.erase(id);
    CHECK(erased == 1);
  }
  void write_mqtt(MqttId id, ByteView bytes) override {
    while (!bytes.empty()) {
      const auto frame = mqtt::next_frame(bytes, mqtt::kPacketSizeCeiling);
      CHECK(frame && frame->has_value());
      bytes = bytes.subspan((*frame)->bytes.size());
      const auto packet = mqtt::decode_packet(
          **frame,
          {.version = kVersion, .sender = mqtt::Sender::kClient, .limits = settings_.codec});
      CHECK(packet.has_value());
      answer(*packet, answers_.at(id));
    }
  }

  void answer(const mqtt::Packet& packet, Bytes& out) const {
    const auto code = static_cast<mqtt::ReasonCode>(code_);
    const ByteView codes = std::as_bytes(std::span(&code_, 1));
    if (const auto* connect = std::get_if<mqtt::Connect>(&packet)) {
      CHECK(connect->client_id.starts_with("$amqp/"));
      const auto window_of_two = mqtt::PropertiesView::from_checked(as_bytes({"\x21\0\2", 3}));
      mqtt::encode(mqtt::Connack{!connect->clean_start && code_ == 0, code, window_of_two},
                   kVersion, out);
    } else if (const auto* subscribe = std::get_if<mqtt::Subscribe>(&packet)) {
      mqtt::encode(mqtt::Suback{subscribe->packet_id, {}, codes}, kVersion, out);
    } else if (const auto* unsubscribe = std::get_if<mqtt::Unsubscribe>(&packet)) {
      const std::byte success{};
      mqtt::encode(mqtt::Unsuback{unsubscribe->packet_id, {}, {&success, 1}}, kVersion, out);
    } else if (const auto* publish = std::get_if<mqtt::Publish>(&packet);
               publish != nullptr && publish->qos != mqtt::Qos::kAtMostOnce) {
      mqtt::encode(mqtt::PublishAck{mqtt::PacketType::kPuback, publish->packet_id, code, {}},
                   kVersion, out);
    }
  }

  const Settings settings_{
      .links_max = 2,
      .rejected_topic = "dead",
      .codec = {.maximum_packet_size = 200, .topic_levels_max = 32, .user_properties_max = 6},
      .client_id_bytes_max = 48};
  Counters counters_;
  VisitLines lines_;
  Instant now_;
  std::map<MqttId, Bytes> answers_;
  std::vector<std::pair<MqttId, std::string>> questions_;
  std::uint32_t rules_version_ = 0;
  unsigned verdicts_ = 0;  // It has a bit for each of the two topics, and one for all filters.
  std::string input_;
  std::size_t next_id_ = 0;
  std::uint16_t last_packet_ = 0;
  std::uint8_t code_ = 0;
  bool is_silent_ = false;
  Connection connection_{{settings_, counters_, lines_}, *this, {"1", "ann"}, now_};
};

}  // namespace
}  // namespace godwit::amqp

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  godwit::amqp::Stage().play({reinterpret_cast<const char*>(data), size});
  return 0;
}
