#include "tests/checker/clients/plan.h"

#include "tests/bench/load/random.h"

namespace godwit::checker {
namespace {

constexpr std::uint16_t kLiveTopics = 6;
constexpr std::uint16_t kSharedTopics = 2;
constexpr std::uint16_t kCommonTopics = 3;
constexpr std::uint32_t kKeptPublishers = 10;
constexpr std::uint32_t kCleanPublishers = 2;
constexpr std::uint32_t kRestlessMs = 3000;
constexpr std::uint32_t kLazyMs = 60;

class Planner {
 public:
  Planner(std::uint64_t seed, Readers readers) : chance_(seed), readers_(readers) {}

  Plan make() && {
    for (std::uint32_t i = 0; i < kKeptPublishers + kCleanPublishers; ++i) {
      add_publisher(i < kKeptPublishers);
    }
    readers_ == Readers::kMany ? add_many_readers() : add_few_readers();
    add_mortals();
    add_forgetful();
    return std::move(plan_);
  }

 private:
  void add_many_readers() {
    for (std::uint16_t number = 0; number < 6; ++number) {
      add_subscriber(number);
    }
    add_rare_publishers();
    add_readers_of_kept();
    for (std::uint8_t group = 1; group <= 3; ++group) {
      add_group(group);
    }
  }

  void add_few_readers() {
    for (std::uint16_t number = 0; number < kLiveTopics; ++number) {
      add({.restless_ms = some(kRestlessMs),
           .is_disputed = number == 0,
           .wishes = {{{TopicKind::kLive, number}, 2}}});
    }
    add_rare_publishers();
    add_reader_of_all_kept();
    for (int member = 0; member < 3; ++member) {
      add({.restless_ms = member == 0 ? 0 : some(kRestlessMs),
           .wishes = {{{TopicKind::kShared, kEveryNumber}, 2, 1}}});
    }
  }

  void add(Persona persona) {
    // A persona that uses features of 5.0 needs that version.
    const bool is_new = persona.will_delay_seconds > 0 || persona.receive_maximum > 0 ||
                        (persona.kept_seconds > 0 && persona.kept_seconds < Persona::kLong);
    persona.protocol = is_new ? 5 : 4 + chance_.below(2);
    plan_.clients.push_back(std::move(persona));
  }

  // Varies a value, so that the clients do not all have the same pace.
  std::uint32_t some(std::uint32_t of) { return of == 0 ? 0 : of / 2 + chance_.below(of); }
  std::uint8_t any_qos() { return static_cast<std::uint8_t>(chance_.below(3)); }
  Topic any(TopicKind kind, std::uint16_t of) {
    return {kind, static_cast<std::uint16_t>(chance_.below(of))};
  }

  void add_publisher(bool kept) {
    Persona persona{.kept_seconds = kept ? Persona::kLong : std::uint16_t{0},
                    .restless_ms = chance_.below(2) == 0 ? 0 : some(kRestlessMs),
                    .is_disputed = plan_.clients.empty()};
    const Topic first = any(TopicKind::kLive, kLiveTopics);
    const Topic second = any(TopicKind::kLive, kLiveTopics);
    persona.outlets = {{first, 1}, {first, 2}, {any(TopicKind::kShared, kSharedTopics), 2}};
    persona.outlets.push_back({any(TopicKind::kShared, kSharedTopics), 1});
    if (second != first) {
      persona.outlets.push_back({second, any_qos()});
    }
    if (kept) {
      const std::uint16_t own = plan_.kept_topics++;
      const auto qos = static_cast<std::uint8_t>(1 + own % 2);
      persona.outlets.push_back({{TopicKind::kKept, own}, qos});
      persona.outlets.push_back({{TopicKind::kPassing, plan_.passing_topics++}, qos});
      plan_.common_topics = kCommonTopics;
      persona.outlets.push_back(
          {{TopicKind::kCommon, static_cast<std::uint16_t>(own % kCommonTopics)}, qos});
    }
    add(std::move(persona));
  }

  // Half of the subscribers never move, and two have clean sessions.
  void add_subscriber(std::uint16_t number) {
    const std::uint8_t qos = number < 4 ? std::uint8_t{2} : any_qos();
    const std::uint16_t topic = number % 3 == 2 ? number : kEveryNumber;
    add({.kept_seconds = number % 3 != 1 ? Persona::kLong : std::uint16_t{0},
         .restless_ms = number % 2 == 0 ? some(kRestlessMs) : 0,
         .lazy_ms = number % 3 == 0 ? some(kLazyMs) : 0,
         .is_disputed = number == 0,
         .wishes = {{{TopicKind::kLive, topic}, qos}}});
  }

  // The messages of these publishers stay the newest for long, so they must survive many faults.
  void add_rare_publishers() {
    for (int i = 0; i < 3; ++i) {
      const Topic own{TopicKind::kKept, plan_.kept_topics++};
      add({.pause_ms = 20'000, .outlets = {{own, static_cast<std::uint8_t>(1 + i % 2)}}});
    }
  }

  static std::vector<Wish> all_kept() {
    return {{{TopicKind::kKept, kEveryNumber}, 2},
            {{TopicKind::kPassing, kEveryNumber}, 2},
            {{TopicKind::kCommon, kEveryNumber}, 1}};
  }

  // The judge compares the retained messages of the nodes by what this client reads there.
  void add_reader_of_all_kept() {
    add({.kept_seconds = 0, .restless_ms = 1000, .reads_all = true, .wishes = all_kept()});
  }

  // Adds a reader with a small Receive Maximum, a fickle one, and some that only read and leave.
  void add_readers_of_kept() {
    add({.receive_maximum = static_cast<std::uint16_t>(1 + chance_.below(4)),
         .restless_ms = some(kRestlessMs),
         .wishes = all_kept()});
    add_reader_of_all_kept();
    add({.is_fickle = true, .wishes = {{{TopicKind::kKept, kEveryNumber}, 1}}});
    for (int i = 0; i < 2; ++i) {
      add({.kept_seconds = 0, .reads_kept = true});
    }
  }

  // Two members of the third group have clean sessions.
  void add_group(std::uint8_t group) {
    for (int member = 0; member < 3; ++member) {
      const bool is_clean = group == 3 && member > 0;
      add({.kept_seconds = is_clean ? std::uint16_t{0} : Persona::kLong,
           .restless_ms = member == 0 ? 0 : some(kRestlessMs),
           .lazy_ms = member == 2 ? some(kLazyMs) : 0,
           .is_disputed = group == 1 && member == 1,
           .wishes = {{{TopicKind::kShared, kEveryNumber},
                       group == 2 ? std::uint8_t{2} : std::uint8_t{1},
                       group}}});
    }
  }

  // Adds clients with a will (some with a delay), a subscriber to the wills, and a client whose
  // session expires while it is offline.
  void add_mortals() {
    add({.receive_maximum = 1, .wishes = {{{TopicKind::kWill, kEveryNumber}, 2}}});
    for (int i = 0; i < 4; ++i) {
      add({.kept_seconds = i % 2 == 0 ? Persona::kLong : std::uint16_t{0},
           .has_will = true,
           .restless_ms = some(kRestlessMs / 2),
           .is_disputed = i == 0});
    }
    // These clients do not return before the cluster has given up on their node.
    for (int i = 0; i < 4; ++i) {
      add({.has_will = true, .restless_ms = some(2 * kRestlessMs), .away_ms = 10'000});
    }
    for (int i = 0; i < 2; ++i) {
      add({.has_will = true, .will_delay_seconds = 3, .restless_ms = 1000, .away_ms = 4500});
      add({.kept_seconds = 2, .restless_ms = 1000, .away_ms = 4000});
    }
  }

  // Adds a publisher of messages that expire soon, and a subscriber that is mostly too late for
  // them.
  void add_forgetful() {
    const Topic brief{TopicKind::kBrief, 0};
    add({.receive_maximum = 60, .outlets = {{brief, 1}, {brief, 2}}});
    add({.restless_ms = 1500, .away_ms = 5000, .wishes = {{brief, 2}}});
  }

  bench::Random chance_;
  const Readers readers_;
  Plan plan_;
};

}  // namespace

Plan make_plan(std::uint64_t seed, Readers readers) { return Planner(seed, readers).make(); }

}  // namespace godwit::checker
