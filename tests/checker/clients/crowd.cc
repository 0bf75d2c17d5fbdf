#include "tests/checker/clients/crowd.h"

#include <arpa/inet.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <iterator>
#include <sstream>

namespace godwit::checker {
namespace {

constexpr std::uint64_t kTurn = 2 * kMillisecond;
constexpr std::size_t kInFlight = 150;
constexpr std::uint64_t kFaultWait = 3 * kSecond;
constexpr std::uint64_t kCalmWait = 40 * kSecond;

std::vector<sockaddr_in> addresses_of(const std::vector<std::uint16_t>& ports) {
  std::vector<sockaddr_in> addresses;
  for (const std::uint16_t port : ports) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(port);
    addresses.push_back(address);
  }
  return addresses;
}

// The place of a name in its list is its value; 0 also stands for a name that is not there.
template <class Value, std::size_t kCount>
Value value_of(const std::string& name, const std::array<std::string_view, kCount>& names) {
  const auto* const found = std::ranges::find(names, name);
  return static_cast<Value>(found == names.end() ? 0 : found - names.begin());
}

void say(const char* word) {
  std::puts(word);
  std::fflush(stdout);
}

}  // namespace

Crowd::Crowd(const CrowdOptions& options)
    : options_(options),
      plan_(make_plan(options.seed, options.readers)),
      history_(options.history),
      transport_(*this),
      chance_(options.seed),
      scene_{.transport = transport_,
             .history = history_,
             .chance = chance_,
             .plan = plan_,
             .nodes = addresses_of(options.ports),
             .run = static_cast<std::uint32_t>(bench::now_ns() / kMillisecond)},
      thief_(static_cast<std::uint32_t>(plan_.clients.size()), options.thief, scene_) {
  for (const Persona& persona : plan_.clients) {
    const auto number = static_cast<std::uint16_t>(clients_.size());
    clients_.push_back(std::make_unique<Client>(number, persona, scene_));
  }
  set_pace(false);
}

void Crowd::set_pace(bool hurried) {
  const auto publishers = std::ranges::count_if(plan_.clients, [](const Persona& persona) {
    return !persona.outlets.empty() && persona.pause_ms == 0;
  });
  scene_.pause_ns = hurried ? 0 : static_cast<std::uint64_t>(publishers) * kSecond / options_.rate;
}

bool Crowd::run() {
  if (!history_.is_open()) {
    return false;
  }
  while (stage_ != Stage::kDone) {
    const std::uint64_t now = bench::now_ns();
    obey(now);
    for (const std::unique_ptr<Client>& client : clients_) {
      client->live(now);
    }
    thief_.live(now);
    advance(now);
    // The history is written before the packets are sent, so that it never lacks a packet.
    history_.write();
    transport_.flush();
    transport_.poll(kTurn);
  }
  return true;
}

// The nemesis waits for this reply, because a fault has to meet publishes in flight.
void Crowd::begin_fault(std::uint64_t now) {
  std::size_t open = 0;
  for (const std::unique_ptr<Client>& client : clients_) {
    open += client->open_publishes();
  }
  if (open >= kInFlight || now > fault_by_ns_) {
    scene_.note(fault_);
    fault_ = {};
    set_pace(false);
    say("fault");
  }
}

void Crowd::advance(std::uint64_t now) {
  if (fault_.what != What::kNothing) {
    begin_fault(now);
  }
  if (calm_by_ns_ > 0 && (scene_.recovery.is_complete() || now > calm_by_ns_)) {
    calm_by_ns_ = 0;
    say("calm");
  }
  if (stage_ == Stage::kArriving && is_settled()) {
    stage_ = Stage::kLiving;
    scene_.is_lively = true;
    say("up");
  } else if (stage_ == Stage::kReturning && is_settled()) {
    stage_ = Stage::kFencing;
    for (const std::unique_ptr<Client>& client : clients_) {
      client->send_fences();
    }
  } else if (stage_ == Stage::kParting) {
    stage_ = std::ranges::all_of(clients_, &Client::is_gone) || now > gives_up_at_ns_ ? Stage::kDone
                                                                                      : stage_;
  } else if (stage_ >= Stage::kFencing && is_settled() && scene_.debts.all_paid()) {
    go_on_tour(now);
  } else if (gives_up_at_ns_ > 0 && now > gives_up_at_ns_) {
    stage_ = Stage::kDone;
    scene_.note({.what = What::kEnd, .reason = 1});
  }
}

void Crowd::go_on_tour(std::uint64_t now) {
  if (scene_.only_node == scene_.nodes.size()) {
    scene_.note({.what = What::kEnd});
    scene_.is_over = true;
    stage_ = Stage::kParting;
  } else {
    scene_.note({.what = What::kTour, .node = ++scene_.only_node});
    stage_ = Stage::kTouring;
  }
  for (const std::unique_ptr<Client>& client : clients_) {
    client->say_goodbye(now);
  }
}

// While clients arrive nothing is published yet, so no retained messages are awaited.
bool Crowd::is_settled() const {
  return std::ranges::all_of(clients_, [this](const std::unique_ptr<Client>& client) {
    return stage_ == Stage::kArriving  ? client->has_arrived()
           : stage_ == Stage::kTouring ? client->has_visited()
                                       : client->is_settled();
  });
}

void Crowd::obey(std::uint64_t now) {
  pollfd standard_input{STDIN_FILENO, POLLIN, 0};
  if (stage_ > Stage::kLiving || ::poll(&standard_input, 1, 0) <= 0) {
    return;
  }
  std::array<char, 256> bytes;
  const ssize_t count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
  // If standard input has ended, the controlling process is gone and the run finishes.
  input_ += count > 0 ? std::string(bytes.data(), static_cast<std::size_t>(count)) : "finish\n";
  for (std::size_t end = input_.find('\n'); end != std::string::npos; end = input_.find('\n')) {
    obey(input_.substr(0, end), now);
    input_.erase(0, end + 1);
  }
}

void Crowd::obey(const std::string& line, std::uint64_t now) {
  std::istringstream words(line);
  std::string verb;
  std::string name;
  unsigned node = 0;
  words >> verb;
  if (verb == "ports") {
    using Ports = std::istream_iterator<std::uint16_t>;
    scene_.nodes = addresses_of({Ports(words), Ports()});
  }
  words >> name >> node;
  if (verb == "fault") {
    fault_ = {.what = What::kFault,
              .reason = value_of<std::uint8_t>(name, kFaultNames),
              .node = static_cast<std::uint8_t>(node)};
    fault_by_ns_ = now + kFaultWait;
    return;
  }
  if (verb == "calm") {
    calm_by_ns_ = now + kCalmWait;
    return;
  }
  if (verb == "hurry") {
    set_pace(true);
    scene_.note({.what = What::kHurry});
  } else if (verb == "unrest") {
    scene_.unrest = value_of<Unrest>(name, kUnrestNames);
    scene_.only_node = static_cast<std::uint8_t>(node);
    for (const std::unique_ptr<Client>& client : clients_) {
      client->stir(now);
    }
  } else if (verb == "healed") {
    set_pace(false);
    scene_.unrest = Unrest::kNone;
    scene_.only_node = 0;
    scene_.note({.what = What::kHealed});
  } else if (verb == "finish") {
    scene_.note({.what = What::kFinish});
    scene_.is_lively = false;
    for (const std::unique_ptr<Client>& client : clients_) {
      client->come_back();
    }
    stage_ = Stage::kReturning;
    gives_up_at_ns_ = now + options_.patience_seconds * kSecond;
    renewals_end_ns_ = now + kPatienceRenewals * options_.patience_seconds * kSecond;
  }
  say(verb.c_str());
}

void Crowd::on_connected(bench::Connection& connection) {
  if (connection.index == clients_.size()) {
    thief_.on_connected();
  } else {
    clients_[connection.index]->on_connected(connection);
  }
}

bool Crowd::on_packet(bench::Connection& connection, const bench::Frame& frame) {
  // A reader with a small Receive Maximum may need minutes for what a long run has queued.
  if (renewals_end_ns_ > 0 && frame.type() == bench::PacketType::kPublish) {
    gives_up_at_ns_ =
        std::min(bench::now_ns(), renewals_end_ns_) + options_.patience_seconds * kSecond;
  }
  return connection.index == clients_.size()
             ? thief_.on_packet(frame)
             : clients_[connection.index]->on_packet(connection, frame);
}

void Crowd::on_lost(bench::Connection& connection) {
  if (connection.index < clients_.size()) {
    clients_[connection.index]->on_lost(connection);
  }
}

}  // namespace godwit::checker
