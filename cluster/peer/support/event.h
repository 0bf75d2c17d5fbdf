// Completion events of gRPC operations, as members of the object that starts the operation. The
// address of an event is the tag that the completion queue returns. Private to the room.
#pragma once

namespace godwit::peer {

class Event {
 public:
  // `ok` comes from gRPC, and its meaning depends on the operation.
  virtual void happened(bool ok) = 0;

 protected:
  ~Event() = default;
};

template <class Owner, void (Owner::*method)(bool)>
// NOLINTNEXTLINE(cppcoreguidelines-virtual-class-destructor): the class is final.
class EventOf final : public Event {
 public:
  explicit EventOf(Owner& owner) : owner_(&owner) {}
  void happened(bool ok) override { (owner_->*method)(ok); }
  // Returns the tag for gRPC: the address of the Event base, which may differ from `this`.
  [[nodiscard]] void* tag() { return static_cast<Event*>(this); }

 private:
  Owner* owner_;
};

}  // namespace godwit::peer
