#include "cluster/membership/founding.h"

#include <algorithm>
#include <vector>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

namespace {

std::optional<Wait> hindrance_of_founding(const Peers& peers) {
  for (std::size_t index = 0; index < peers.size(); ++index) {
    const auto obstacle = obstacle_of(peers[index].contact);
    if (obstacle && !planted(Mutant::kFoundsDespiteSilence)) {
      return Wait{*obstacle, place_at(index)};
    }
    if (peers[index].report.has_remains) {
      return Wait{Obstacle::kRemains, place_at(index)};
    }
  }
  return std::nullopt;
}

FoundingStep make_offer(const Peers& peers, std::size_t groups) {
  const Report& own = peers.front().report;
  const Foundation& offer = own.foundation;
  std::uint64_t highest = 0;
  bool is_outbid = offer.ballot == 0;
  bool all_pledged = true;
  std::vector<DiskId> disks;
  for (const Peer& peer : peers) {
    const Foundation& pledge = peer.report.foundation;
    highest = std::max(highest, pledge.ballot);
    is_outbid = is_outbid || (pledge != offer && pledge.ballot >= offer.ballot);
    all_pledged = all_pledged && (pledge == offer || peer.contact != Contact::kReports);
    disks.push_back(peer.report.disk);
  }
  if (is_outbid) {
    return {.pledge = Foundation{highest + 1, own.disk}};
  }
  if (all_pledged || planted(Mutant::kFoundsWithoutPledges)) {
    return {.founded = first_state(offer, disks, groups)};
  }
  return {};
}

FoundingStep answer_offer(const Report& own, const Report& first) {
  return first.foundation.ballot > own.foundation.ballot ? FoundingStep{.pledge = first.foundation}
                                                         : FoundingStep{};
}

}  // namespace

FoundingStep found(Place self, const Peers& peers, std::size_t groups) {
  if (const auto wait = hindrance_of_founding(peers)) {
    return {.wait = wait};
  }
  return self == place_at(0) ? make_offer(peers, groups)
                             : answer_offer(peers.at(index_of(self)).report, peers.front().report);
}

}  // namespace godwit::membership
