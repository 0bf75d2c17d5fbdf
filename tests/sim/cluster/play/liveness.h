// While some faults stay, whatever needs only shards with a majority must end within ten seconds
// after the leases have, the rest must be refused, and queues must empty. A backlog that moves may
// take a minute.
#pragma once

#include "tests/sim/cluster/play/stage.h"

namespace godwit::cluster_sim {

void check_liveness(Stage& stage);

}  // namespace godwit::cluster_sim
