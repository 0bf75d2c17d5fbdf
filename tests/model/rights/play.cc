#include "tests/model/rights/play.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "tests/model/rights/venue.h"
#include "tests/testkit/shorthand.h"

namespace godwit::rights {
namespace {

using testkit::TestClient;
using Positions = std::vector<std::size_t>;

void agree(bool by_broker, bool by_model, std::string_view what) {
  if (by_broker != by_model) {
    throw std::runtime_error(
        fmt::format("only the {} allows {}", by_broker ? "broker" : "model", what));
  }
}

// The payload of a message is the position of its topic. A disagreement is thrown.
class PathPlay {
 public:
  PathPlay(const Scene& scene, Path path, Venue& venue)
      : scene_(scene),
        path_(path),
        venue_(venue),
        is_persistent_(scene.is_persistent || path == Path::kQueued),
        qos_(static_cast<mqtt::Qos>(scene.qos_on(path))) {}

  void run() {
    call_witness();
    Positions arrived = path_ == Path::kWill ? wills() : messages();
    std::ranges::sort(arrived);
    if (const Positions expected = scene_.arriving(path_); arrived != expected) {
      throw std::runtime_error(fmt::format("the topics at [{}] arrive, and the model says [{}]",
                                           fmt::join(arrived, " "), fmt::join(expected, " ")));
    }
    if (scene_.has_tenant()) {
      hear_neighbour();
      std::ranges::sort(next_door_);
      if (const Positions expected = scene_.arriving_next_door(path_); next_door_ != expected) {
        throw std::runtime_error(fmt::format("the neighbour gets [{}], and the model says [{}]",
                                             fmt::join(next_door_, " "), fmt::join(expected, " ")));
      }
      leave(*neighbour_);
    }
    leave(*witness_);
    end_session();
  }

 private:
  Positions messages() {
    agree(log_in(0), true, "the login");
    if (path_ == Path::kPublish) {
      change();
      publish(*client_);
      return take(*witness_);
    }
    if (path_ == Path::kRetained) {
      publish(*witness_);
      change();
      subscribe_client();
      return take(*client_);
    }
    subscribe_client();
    change();
    if (path_ != Path::kQueued || scene_.leaves_late) {
      publish(*witness_);
    }
    if (path_ == Path::kQueued) {
      leave(*client_);
      restart_if_drawn();
      if (!scene_.leaves_late) {
        publish(*witness_);
      }
      agree(log_in(2), true, "the return");
    }
    return take(*client_);
  }

  Positions wills() {
    constexpr std::uint32_t kDelaySeconds = 2;
    Positions arrived;
    for (std::size_t at = 0; at < scene_.written.size(); ++at) {
      const testkit::WillSpec will{.topic = scene_.standings[0].name_of(scene_.written[at]),
                                   .payload = std::to_string(at),
                                   .qos = qos_,
                                   .delay_seconds = scene_.delays_will ? kDelaySeconds : 0};
      const bool is_in = log_in(scene_.standing_of_will(), will);
      agree(is_in, scene_.may_set_will(scene_.written[at]), "a will on " + will.topic);
      if (is_in && scene_.change == Change::kAuth) {
        change();
      }
      if (scene_.change == Change::kTakeover && !scene_.delays_will) {
        agree(log_in(2), true, "the takeover");
      }
      client_->cut();
      venue_.settle();
      if (is_in && scene_.delays_will) {
        restart_if_drawn();
        venue_.use_rules(2);
        venue_.pass(std::chrono::seconds(kDelaySeconds + 1));
      }
      std::ranges::copy(take(*witness_), std::back_inserter(arrived));
    }
    return arrived;
  }

  bool connect(TestClient*& client, std::string_view client_id, const testkit::ConnectSpec& spec) {
    client = &venue_.open();
    client->push_connect(client_id, spec);
    venue_.settle();
    return client->expect<mqtt::Connack>().reason_code == mqtt::ReasonCode::kSuccess;
  }

  bool log_in(std::size_t standing, std::optional<testkit::WillSpec> will = {}) {
    venue_.use_rules(standing);
    testkit::ConnectSpec spec = scene_.is_v5 ? testkit::persistent_v5(is_persistent_ ? 3'600 : 0)
                                             : testkit::persistent_v311();
    spec.clean_start = !is_persistent_;
    spec.will = std::move(will);
    if (scene_.change == Change::kAuth) {
      spec.authentication_method = kMethod;
      spec.authentication_data = std::to_string(standing);
    } else {
      spec.user_name = std::to_string(standing);
    }
    return connect(client_, scene_.standings[0].client_id, spec);
  }

  void change() {
    venue_.use_rules(1);
    if (scene_.change == Change::kAuth) {
      Bytes properties;
      mqtt::PropertiesWriter writer(properties);
      writer.text(mqtt::PropertyId::kAuthenticationMethod, kMethod);
      writer.text(mqtt::PropertyId::kAuthenticationData, "1");
      client_->push(mqtt::Auth{mqtt::ReasonCode::kReAuthenticate,
                               mqtt::PropertiesView::from_checked(properties)});
      venue_.settle();
      agree(client_->expect<mqtt::Auth>().reason_code == mqtt::ReasonCode::kSuccess, true, "AUTH");
    } else if (scene_.change != Change::kNone) {
      if (scene_.change == Change::kLogin) {
        leave(*client_);
      }
      agree(log_in(1), true, "the second login");
    }
  }

  void leave(TestClient& client) {
    client.push(mqtt::Disconnect{});
    venue_.settle();
  }

  void end_session() {
    agree(connect(client_, scene_.standings[0].client_id, {.user_name = "0"}), true,
          "a clean start");
    leave(*client_);
  }

  void call_witness() {
    agree(connect(witness_, kWitness, {.user_name = kWitness}), true, "the witness");
    if (path_ == Path::kPublish || path_ == Path::kWill) {
      for (const char* filter : {"#", "$x/#", "$SYS/a/b", "$dead/a/b"}) {
        agree(subscribe(*witness_, filter), true, "a filter of the witness");
      }
    }
    if (scene_.has_tenant()) {
      agree(connect(neighbour_, scene_.standings[0].client_id, {.user_name = kNeighbour}), true,
            "the neighbour");
      agree(subscribe(*neighbour_, path_ == Path::kGroup ? "$share/g/#" : "#"), true,
            "the filter of the neighbour");
    }
  }

  void hear_neighbour() {
    if (scene_.has_tenant()) {
      std::ranges::copy(take(*neighbour_), std::back_inserter(next_door_));
    }
  }

  // Returns the text of a topic for one of the three parties.
  [[nodiscard]] std::string name_for(const TestClient& party, const Topic& topic) const {
    if (&party == witness_) {
      return text_of(topic);
    }
    return (&party == neighbour_ ? Standing{.tenant = kNeighbour} : scene_.standings[0])
        .name_of(topic);
  }

  void restart_if_drawn() {
    if (scene_.restarts) {
      hear_neighbour();
      venue_.restart();
      client_ = nullptr;
      call_witness();
    }
  }

  bool subscribe(TestClient& client, const std::string& filter) {
    Bytes raw;
    client.push(testkit::make_subscribe(raw, filter, {.qos = qos_}));
    venue_.settle();
    return client.find<mqtt::Suback>().reason_codes[0] == std::byte(qos_);
  }

  void subscribe_client() {
    const std::string filter =
        (path_ == Path::kGroup ? "$share/g/" : "") + scene_.standings[0].name_of(scene_.filter);
    agree(subscribe(*client_, filter), scene_.may_subscribe(path_), "the subscription");
  }

  void publish(TestClient& client) {
    const Topics& topics = scene_.topics(path_);
    for (std::size_t at = 0; at < topics.size(); ++at) {
      client.push(testkit::make_publish(name_for(client, topics[at]), std::to_string(at), qos_,
                                        testkit::id_for(qos_, static_cast<std::uint16_t>(at + 1)),
                                        path_ == Path::kRetained));
    }
    venue_.settle();
    if (path_ == Path::kPublish && scene_.is_v5 && scene_.qos != 0) {
      for (const Topic& topic : topics) {
        agree(!mqtt::is_error(client.expect<mqtt::PublishAck>().reason_code),
              scene_.standings[1].may_publish(topic, scene_.qos),
              "the publish on " + text_of(topic));
      }
    }
  }

  // A group may hand out its next message only after an acknowledgement.
  Positions take(TestClient& client) {
    Positions positions;
    for (auto some = client.take_publishes(); !some.empty(); some = client.take_publishes()) {
      for (const mqtt::Publish& message : some) {
        positions.push_back(std::stoul(testkit::text_of(message)));
        const Topic& topic = scene_.topics(path_).at(positions.back());
        agree(true, message.topic.text() == name_for(client, topic),
              fmt::format("that {} arrives as {}", text_of(topic), message.topic.text()));
        if (message.qos != mqtt::Qos::kAtMostOnce) {
          client.push(testkit::make_ack(message.qos == mqtt::Qos::kAtLeastOnce
                                            ? mqtt::PacketType::kPuback
                                            : mqtt::PacketType::kPubrec,
                                        message.packet_id));
        }
      }
      venue_.settle();
    }
    agree(client.open(), true, "that the receiver stays connected");
    return positions;
  }

  const Scene& scene_;
  Path path_;
  Venue& venue_;
  bool is_persistent_;
  mqtt::Qos qos_;
  TestClient* client_ = nullptr;
  TestClient* witness_ = nullptr;
  TestClient* neighbour_ = nullptr;
  Positions next_door_;  // The neighbour has got these.
};

}  // namespace

// The path `retained` comes last, so that no other path meets its messages.
std::string play(const Scene& scene) {
  Venue venue(scene);
  for (std::size_t path = 0; path < kPathNames.size(); ++path) {
    try {
      PathPlay(scene, static_cast<Path>(path), venue).run();
    } catch (const std::exception& disagreement) {
      return fmt::format("{}: {}", kPathNames.at(path), disagreement.what());
    }
  }
  return "";
}

}  // namespace godwit::rights
