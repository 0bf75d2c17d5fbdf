// A Bell wakes a thread that waits inside gRPC, with an alarm that is due at once. It must not ring
// again before its event has happened. It is private to the room.
//
// Thread: any.
#pragma once

#include <grpcpp/alarm.h>
#include <grpcpp/completion_queue.h>

#include "base/threads/mailbox.h"
#include "cluster/peer/support/event.h"

namespace godwit::peer {

class Bell final : public Waker {
 public:
  Bell(grpc::CompletionQueue& queue, Event& event) : queue_(queue), event_(event) {}

  // The alarm is set in the past: gRPC rounds up to whole milliseconds and would otherwise wait.
  void wake() override {
    alarm_.Set(&queue_, gpr_inf_past(GPR_CLOCK_MONOTONIC), static_cast<void*>(&event_));
  }

 private:
  grpc::CompletionQueue& queue_;
  Event& event_;
  grpc::Alarm alarm_;
};

}  // namespace godwit::peer
