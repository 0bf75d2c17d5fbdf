#include "broker/node/store/memory/volatile_store.h"

#include "broker/access/crypto/kernel_random.h"

namespace godwit::node {

VolatileStore::VolatileStore(std::uint16_t io_threads, std::size_t bytes_max, const Log& log)
    : StoreInMemory(io_threads, bytes_max, log) {
  crypto::fill_random(cluster_id_.bytes);
  cycle().skip_entries();
}

void VolatileStore::write(std::span<const replica::CommitWork> works) {
  StoreInMemory::write(works);
  judge_space("the queues of persistent sessions", false);
}

}  // namespace godwit::node
