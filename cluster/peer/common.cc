#include "cluster/peer/common.h"

#include <string>

namespace godwit::peer {

void Common::refused(Refusal why, std::string_view address, StreamKind stream) {
  probe.refused(why);
  if (const auto count = refusals.admit(std::string(name_of(why)).append(address), clock.now())) {
    log.client_event(LogLevel::kWarn, "peer_refused",
                     {{"reason", name_of(why)},
                      {"address", address},
                      {"stream", name_of(stream)},
                      {"count", std::to_string(*count)},
                      {"detail", advice_on(why)}});
  }
}

void Common::ended(NodeId to, StreamKind stream, std::span<const SendToken> tokens,
                   Outcome outcome) {
  if (tokens.empty()) {
    return;
  }
  std::vector<Sent> outcomes;
  outcomes.reserve(tokens.size());
  for (const SendToken token : tokens) {
    probe.ended(outcome);
    outcomes.push_back({to, stream, token, outcome});
  }
  receiver.sent(outcomes);
}

}  // namespace godwit::peer
