#include "cluster/peer/wire/refusal.h"

#include <array>

namespace godwit::peer {

std::string_view name_of(Refusal refusal) {
  constexpr std::array<std::string_view, kRefusals> kNames = {
      "malformed_hello", "wrong_cluster",     "wrong_version",
      "wrong_address",   "wrong_certificate", "other_disk",
      "node_twice",      "unknown_stream",    "late",
      "too_many",        "stopping",          "malformed_batch",
      "oversize_batch",  "replayed_batch",    "impossible_term",
      "over_credit",     "malformed_receipt"};
  return kNames[static_cast<std::size_t>(refusal)];
}

}  // namespace godwit::peer
