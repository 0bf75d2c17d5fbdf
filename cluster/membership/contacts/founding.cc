#include "cluster/membership/contacts/founding.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

namespace {

std::optional<Wait> hindrance_of_founding(const Peers& peers, const Shape& shape) {
  bool has_data = false;
  for (const Address& seed : shape.seeds) {
    const Peer& peer = peer_at(peers, seed);
    const auto obstacle = obstacle_of(peer.contact);
    if (obstacle && !planted(Mutant::kFoundsDespiteSilence)) {
      return Wait{*obstacle, seed};
    }
    if (peer.report.is_edge) {
      return Wait{Obstacle::kStorageAddress, seed};
    }
    if (peer.report.has_remains) {
      return Wait{Obstacle::kRemains, seed};
    }
    if (peer.report.has_data && std::exchange(has_data, true)) {
      return Wait{Obstacle::kHasData, seed};
    }
  }
  for (const Address& seed : shape.seeds) {
    if (!has_data && peer_at(peers, seed).report.forbids_founding &&
        !planted(Mutant::kFoundsAlthoughForbidden)) {
      return Wait{Obstacle::kFoundingForbidden, seed};
    }
  }
  return std::nullopt;
}

FoundingStep make_offer(const Peers& peers, const Shape& shape) {
  const Report& own = peer_at(peers, shape.seeds.front()).report;
  const Foundation& offer = own.foundation;
  std::uint64_t highest = 0;
  bool is_outbid = offer.ballot == 0;
  bool all_pledged = true;
  std::uint32_t known_level = kNewestLevel;
  std::vector<DiskId> disks;
  for (const Address& seed : shape.seeds) {
    const Peer& peer = peer_at(peers, seed);
    const Foundation& pledge = peer.report.foundation;
    highest = std::max(highest, pledge.ballot);
    is_outbid = is_outbid || (pledge != offer && pledge.ballot >= offer.ballot);
    all_pledged = all_pledged && (pledge == offer || peer.contact != Contact::kReports);
    known_level = std::min(known_level, peer.report.known_level);
    disks.push_back(peer.report.disk);
  }
  if (is_outbid) {
    return {.pledge = Foundation{highest + 1, own.disk}};
  }
  if (all_pledged || planted(Mutant::kFoundsWithoutPledges)) {
    State state = first_state(offer, disks, shape);
    state.store_level(known_level);
    state.founded_at = state.has(Feature::kFoundingTimes) ? own.founded_at : 0;
    return {.founded = std::move(state)};
  }
  return {};
}

FoundingStep answer_offer(const Report& own, const Report& first) {
  return first.foundation.ballot > own.foundation.ballot ? FoundingStep{.pledge = first.foundation}
                                                         : FoundingStep{};
}

// The ballot is random, because one disk may found again after it has run alone in between.
FoundingStep found_with_data(const Report& own, Place place, const Shape& shape) {
  State state = first_state({own.spare.value() >> 8U, own.disk}, place, shape);
  state.store_level(own.promised_level);
  return {.founded = std::move(state)};
}

}  // namespace

FoundingStep found(const Address& self, const Peers& peers, const Shape& shape) {
  if (auto wait = hindrance_of_founding(peers, shape)) {
    return {.wait = std::move(wait)};
  }
  const auto index =
      static_cast<std::size_t>(std::ranges::find(shape.seeds, self) - shape.seeds.begin());
  if (index == shape.seeds.size()) {
    return {};
  }
  const Report& own = peer_at(peers, self).report;
  if (own.has_data) {
    return found_with_data(own, place_at(index), shape);
  }
  const auto has_data = [&](const Address& seed) { return peer_at(peers, seed).report.has_data; };
  if (std::ranges::any_of(shape.seeds, has_data)) {
    return {};
  }
  return index == 0 ? make_offer(peers, shape)
                    : answer_offer(own, peer_at(peers, shape.seeds.front()).report);
}

bool is_of_older_cluster(const State& state, const Address& from, const Report& report) {
  return !report.is_applicant() && !report.is_edge && report.foundation != state.foundation &&
         report.founded_at < state.founded_at && state.find_member(from) == nullptr &&
         !planted(Mutant::kNeverYields);
}

std::optional<Wait> yielding_of(const State& state, const Peers& peers) {
  for (const Node& node : state.nodes) {
    if (const Report* report = report_of(state, peers, node);
        report != nullptr && !report->older_cluster.empty()) {
      return Wait{Obstacle::kOlderCluster, report->older_cluster};
    }
  }
  return std::nullopt;
}

}  // namespace godwit::membership
