// Completion events of gRPC operations, as members of the object that starts the operation. The
// address of an event is the tag that the completion queue returns. Private to the room.
#pragma once

#include <cstddef>
#include <optional>

namespace godwit::peer {

class Event {
 public:
  // `ok` comes from gRPC, and its meaning depends on the operation.
  virtual void happened(bool ok) = 0;

  // An event is passed on if its object has moved to another thread. Only the thread of the
  // completion queue calls these two functions.
  void pass_to(std::size_t thread) { passed_to_ = thread; }
  [[nodiscard]] std::optional<std::size_t> passed_to() const { return passed_to_; }

 protected:
  ~Event() = default;

 private:
  std::optional<std::size_t> passed_to_;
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
