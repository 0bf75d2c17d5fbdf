#include "tests/checker/clients/client.h"

#include <algorithm>

namespace godwit::checker {
namespace {

constexpr std::size_t kWindow = 20;  // Mosquitto accepts this many too.
// A shorter pause than this is lost in the turns of the crowd, so publishes go out in bursts.
constexpr std::uint64_t kBurstBelow = 3 * kMillisecond;
constexpr std::size_t kBurstWindow = 60;  // It is below the Receive Maximum of a node.
constexpr std::uint64_t kCatchUpMax = 100 * kMillisecond;
// CONNACK may have to wait until a lease has ended; a broker without a majority refuses even later.
constexpr std::uint64_t kConnackWait = 20 * kSecond;
constexpr std::uint64_t kAskAfter = 2 * kSecond;
constexpr std::uint64_t kSilenceMax = 8 * kSecond;
constexpr std::uint64_t kAgainAfter = 100 * kMillisecond;
// DISCONNECT with the reason code 0x04.
constexpr std::array<std::uint8_t, 3> kGoodbyeWithWill{0xE0, 1, 4};

}  // namespace

Client::Client(std::uint16_t number, const Persona& persona, Scene& scene)
    : number_(number),
      id_(scene.id_of(number)),
      persona_(persona),
      scene_(scene),
      outgoing_(number, scene),
      wishes_(persona.wishes) {
  for (Line& line : lines_) {
    line.connection.index = number;
  }
}

void Client::live(std::uint64_t now) {
  Line& line = current();
  if (line.stage == Stage::kClosed) {
    if (now >= back_at_ns_ && !is_gone_) {
      connect(now);
    }
  } else if (line.stage != Stage::kUp) {
    if (now >= line.heard_ns + kConnackWait) {
      hang_up(line);
    }
  } else {
    watch_silence(now);
    send_answers(now);
    change_mind(now);
    take_part(now);
    const bool goes = (persona_.restless_ms > 0 && now >= moves_at_ns_) || has_read_;
    if (line.stage == Stage::kUp && goes && scene_.is_lively) {
      move(now);
    } else if (line.stage == Stage::kUp) {
      publish_when_due(now);
    }
  }
}

bool Client::is_settled() const {
  return current().stage == Stage::kUp && subscribed_ == wishes_.size() && outgoing_.open() == 0 &&
         has_read_ == persona_.reads_kept;
}

bool Client::has_visited() const {
  const Plan& plan = scene_.plan;
  const std::size_t all = plan.kept_topics + plan.passing_topics + plan.common_topics;
  return is_settled() && (!persona_.reads_all || found_.size() == all);
}

void Client::send_fences() {
  for (const Outlet& outlet : persona_.outlets) {
    outgoing_.publish(outlet, true, way());
  }
}

Way Client::way() {
  return {current().connection, persona_.protocol, current().number, current().node};
}

void Client::note(What what, const Line& line, Event event) {
  event.what = what;
  event.client = number_;
  event.connection = line.number;
  event.node = line.node;
  scene_.note(event);
}

void Client::connect(std::uint64_t now) {
  Line& line = current();
  const std::uint32_t node = choose_node();
  line.number = ++connections_;
  line.node = static_cast<std::uint8_t>(node + 1);
  line.heard_ns = now;
  line.asked_ns = 0;
  line.stage = Stage::kOpening;
  line.leaves_will = false;
  found_.clear();
  if (persona_.reads_kept) {
    has_read_ = false;
    wishes_ = {{{TopicKind::kKept,
                 static_cast<std::uint16_t>(scene_.chance.below(scene_.plan.kept_topics))},
                1}};
  }
  note(What::kConnecting, line,
       {.will = persona_.has_will,
        .will_delay_seconds = persona_.will_delay_seconds,
        .kept_seconds = persona_.kept_seconds});
  if (!scene_.transport.open(line.connection, scene_.nodes[node], scene_.connects++)) {
    lost(line, true);
  }
}

void Client::on_connected(const bench::Connection& line) {
  Line& its = line_of(line);
  its.connection.phase = bench::Phase::kUp;  // For the transport; `stage` waits for CONNACK.
  Stamp stamp{.run = scene_.run,
              .sent_ns = bench::now_ns(),
              .sequence = its.number,
              .publisher = number_,
              .topic = {TopicKind::kWill, number_},
              .qos = 2};
  bench::Buffer payload(payload_bytes(stamp));
  write_payload(payload.data(), stamp);
  const std::string topic = text_of(stamp.topic);
  const std::uint32_t kept_seconds = scene_.is_over ? 0 : persona_.kept_seconds;
  const bench::Will will{persona_.will_delay_seconds, stamp.qos, topic, payload};
  bench::append_connect(its.connection.output, {.protocol = persona_.protocol,
                                                .client_id = id_,
                                                .user = {},
                                                .password = {},
                                                .kept_seconds = kept_seconds,
                                                .receive_maximum = persona_.receive_maximum,
                                                .will = persona_.has_will ? &will : nullptr});
  scene_.transport.mark_dirty(its.connection);
}

bool Client::on_connack(const bench::Frame& frame) {
  bench::Connack connack;
  Line& line = current();
  if (!bench::parse_connack(frame, persona_.protocol, connack)) {
    return false;
  }
  note(What::kConnected, line, {.reason = connack.reason, .present = connack.session_present});
  if (connack.reason != 0) {
    return false;
  }
  const std::uint64_t now = bench::now_ns();
  if (scene_.is_over) {
    is_gone_ = true;
    say_goodbye(now);
    return true;
  }
  line.stage = Stage::kUp;
  line.leaves_will = persona_.has_will;
  moves_at_ns_ = now + scene_.some(persona_.restless_ms * kMillisecond);
  rest(now);
  answers_.clear();
  // The client cannot know whether the broker has received the UNSUBSCRIBE.
  subscribed_ = is_asking_ && persona_.is_fickle ? 0 : subscribed_;
  is_asking_ = false;
  if (connack.session_present) {
    outgoing_.repeat_all(way());
  } else {
    // MQTT-3.2.2-5: if the broker has no session, the client discards its own.
    outgoing_.forget();
    unreleased_.clear();
    subscribed_ = 0;
  }
  subscribe();
  return true;
}

// Closes the connection from the client's side, without a DISCONNECT.
void Client::hang_up(Line& line) {
  lost(line, false);
  scene_.transport.close(line.connection);
}

void Client::on_lost(const bench::Connection& line) { lost(line_of(line), true); }

void Client::lost(Line& line, bool by_peer) {
  const bool was_up = line.stage == Stage::kUp;
  line.stage = Stage::kClosed;
  note(What::kClosed, line, {.by_peer = by_peer});
  // A will with a delay may still be cancelled, so it is not awaited.
  if (line.leaves_will && persona_.will_delay_seconds == 0) {
    for (std::uint32_t client = 0; client < scene_.plan.clients.size(); ++client) {
      for (const Wish& wish : scene_.plan.clients[client].wishes) {
        if (wish.filter.kind == TopicKind::kWill) {
          scene_.debts.owe({client, number_, line.number, TopicKind::kWill});
        }
      }
    }
  }
  if (!is_former(line)) {
    back_at_ns_ =
        bench::now_ns() +
        scene_.some(was_up && scene_.is_lively ? persona_.away_ms * kMillisecond : kAgainAfter);
  }
}

// Sends DISCONNECT, breaks the connection, or takes over its session at another node. A client that
// came to read retained messages always sends DISCONNECT.
void Client::move(std::uint64_t now) {
  const std::uint32_t how = has_read_ ? 0 : scene_.chance.below(3);
  if (how == 0) {
    say_goodbye(now);
  } else if (how == 1) {
    hang_up(current());
  } else {
    go_elsewhere(now);
  }
}

// Connects elsewhere and leaves the current connection open.
void Client::go_elsewhere(std::uint64_t now) {
  current_ = 1 - current_;
  if (current().stage != Stage::kClosed) {
    hang_up(current());
  }
  connect(now);
}

// The connection stays open until the broker closes it: closing it here with unread data could
// discard the DISCONNECT.
void Client::say_goodbye(std::uint64_t now) {
  Line& line = current();
  line.leaves_will = persona_.has_will && persona_.protocol == bench::kMqtt5 && !scene_.is_over &&
                     scene_.chance.below(2) == 0;
  note(What::kGoodbye, line, {.will = line.leaves_will});
  if (line.leaves_will) {
    bench::Buffer& output = line.connection.output;
    output.insert(output.end(), kGoodbyeWithWill.begin(), kGoodbyeWithWill.end());
  } else {
    bench::append_empty(line.connection.output, bench::PacketType::kDisconnect);
  }
  scene_.transport.mark_dirty(line.connection);
  line.stage = Stage::kLeaving;
  line.heard_ns = now;
}

void Client::watch_silence(std::uint64_t now) {
  Line& line = current();
  if (line.asked_ns == 0 && now > line.heard_ns + kAskAfter) {
    line.asked_ns = now;
    bench::append_empty(line.connection.output, bench::PacketType::kPingreq);
    scene_.transport.mark_dirty(line.connection);
  } else if (line.asked_ns > 0 && now > line.asked_ns + kSilenceMax) {
    hang_up(line);
  }
}

void Client::publish_when_due(std::uint64_t now) {
  if (persona_.outlets.empty() || !scene_.is_lively || now < publishes_at_ns_) {
    return;
  }
  if (persona_.pause_ms == 0 && scene_.pause_ns > 0 && scene_.pause_ns < kBurstBelow) {
    publishes_at_ns_ = std::max(publishes_at_ns_, now - kCatchUpMax);
    while (publishes_at_ns_ <= now && outgoing_.open() < kBurstWindow) {
      publishes_at_ns_ += scene_.pause_ns;
      outgoing_.publish(next_outlet(), false, way());
    }
    return;
  }
  if (outgoing_.open() >= kWindow) {
    return;
  }
  publishes_at_ns_ =
      now + scene_.some(persona_.pause_ms > 0 ? persona_.pause_ms * kMillisecond : scene_.pause_ns);
  outgoing_.publish(next_outlet(), false, way());
}

// Uses each outlet once, and then random ones. Retained topics are written less often, so that
// readers get retained messages and not only live ones.
const Outlet& Client::next_outlet() {
  const std::vector<Outlet>& outlets = persona_.outlets;
  if (outlets_used_ < outlets.size()) {
    return outlets[outlets_used_++];
  }
  const Outlet& any = outlets[scene_.chance.below(static_cast<std::uint32_t>(outlets.size()))];
  return is_retained(any.topic.kind) && scene_.chance.below(8) > 0 ? outlets.front() : any;
}

}  // namespace godwit::checker
