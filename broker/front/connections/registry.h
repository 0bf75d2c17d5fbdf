// Records which thread owns each client id of the process (P-12). Every front is the home of some
// ids, by hash, and answers where an id's session lives. An id has one owner at a time, so two
// connections with the same id meet on one thread, where takeover is an ordinary function call.
//
// In a cluster the owning front then also asks the leader of the id's shard, which decides between
// nodes.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>

#include "broker/front/common/settings.h"
#include "broker/front/delivery/mail.h"
#include "broker/routing/linear_hash.h"
#include "broker/routing/slab.h"
#include "broker/session/session_key.h"

namespace godwit::front {

// Returns the front that answers requests about this client id.
[[nodiscard]] ThreadIndex home_of(const session::SessionKey& key, const FrontSettings& settings);

class ClientRegistry {
 public:
  ClientRegistry() : by_key_(owners_, hash_) {}
  ClientRegistry(const ClientRegistry&) = delete;
  ClientRegistry& operator=(const ClientRegistry&) = delete;

  // Makes the requesting thread the owner, unless another thread owns the id; then the connection
  // has to move to that thread. Each grant has its own epoch.
  [[nodiscard]] OpenAnswer open(const OpenRequest& request);
  // Releases an id whose session has ended. Does nothing if the id was granted again since.
  void gone(const ClientGone& gone);

  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  struct Owner;
  using OwnerIndex = StrongId<Owner, std::uint32_t>;  // 0: none.

  struct Owner {
    session::SessionKey key;
    std::uint64_t epoch = 0;
    OwnerIndex next;
    ThreadIndex thread;
  };
  // A client id may cost 100 bytes at its home. The entry takes 32 and its bucket 4 to 8. The id's
  // text takes a separate block that is 4 bytes longer than the id.
  static_assert(sizeof(Owner) <= 32);

  struct HashOfOwner {
    std::uint32_t operator()(const Owner& owner) const { return owner.key.hash; }
  };

  [[nodiscard]] OwnerIndex find(const session::SessionKey& key) const;

  HashOfOwner hash_;
  routing::Slab<Owner, OwnerIndex> owners_;
  routing::LinearHash<Owner, OwnerIndex, HashOfOwner> by_key_;
  std::size_t size_ = 0;
  std::uint64_t next_epoch_ = 1;
};

}  // namespace godwit::front
