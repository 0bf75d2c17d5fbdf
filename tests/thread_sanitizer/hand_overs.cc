// Tells the thread sanitizer how gRPC and RocksDB hand data from one thread to another. It needs
// to know, because their threads call our code: a log, a listener, the deleter of a buffer.
//
// Each function here takes the place of a library's function of the same name, and calls that one.

#include <absl/synchronization/mutex.h>
#include <dlfcn.h>
#include <grpc/grpc.h>
#include <grpc/slice.h>
#include <pthread.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <utility>

// NOLINTBEGIN: the names and signatures are those of the sanitizer and of the libraries.

extern "C" void __tsan_acquire(void* address);
extern "C" void __tsan_release(void* address);

namespace {

// Returns the library's function that the caller replaces. The caller's symbol gives the name,
// which contains the version of Abseil. A member function takes its object as the first argument.
template <class Signature>
[[gnu::noinline]] Signature* replaced() {
  Dl_info caller{};
  dladdr(__builtin_return_address(0), &caller);
  void* function = caller.dli_sname == nullptr ? nullptr : dlsym(RTLD_NEXT, caller.dli_sname);
  if (function == nullptr) {
    std::abort();  // exports.map lacks the caller.
  }
  return reinterpret_cast<Signature*>(function);
}

// Lives while a thread waits for a condition, and so does not hold the mutex.
class Waiting {
 public:
  explicit Waiting(void* mutex) : mutex_(mutex) { __tsan_release(mutex_); }
  ~Waiting() { __tsan_acquire(mutex_); }

 private:
  void* mutex_;
};

// A function that a library gets on one thread and calls once on another, or cancels.
class Callback {
 public:
  using Function = void(void*);

  Callback(void* argument, Function* on_run, Function* on_cancel = nullptr)
      : argument_(argument), on_run_(on_run), on_cancel_(on_cancel) {
    __tsan_release(this);
  }
  static void run(void* self) { static_cast<Callback*>(self)->end(&Callback::on_run_); }
  static void cancel(void* self) { static_cast<Callback*>(self)->end(&Callback::on_cancel_); }

 private:
  void end(Function* Callback::* function) {
    __tsan_acquire(this);
    if (this->*function != nullptr) {
      (this->*function)(argument_);
    }
    delete this;
  }

  void* argument_;
  Function* on_run_;
  Function* on_cancel_;
};

}  // namespace

// --- the locks of gRPC ---------------------------------------------------------------------------

void absl::Mutex::Lock() ABSL_NO_THREAD_SAFETY_ANALYSIS {
  static auto* const lock = replaced<void(Mutex*)>();
  lock(this);
  __tsan_acquire(this);
}

bool absl::Mutex::TryLock() ABSL_NO_THREAD_SAFETY_ANALYSIS {
  static auto* const try_lock = replaced<bool(Mutex*)>();
  const bool is_locked = try_lock(this);
  if (is_locked) {
    __tsan_acquire(this);
  }
  return is_locked;
}

void absl::Mutex::Unlock() ABSL_NO_THREAD_SAFETY_ANALYSIS {
  static auto* const unlock = replaced<void(Mutex*)>();
  __tsan_release(this);
  unlock(this);
}

void absl::ReleasableMutexLock::Release() ABSL_NO_THREAD_SAFETY_ANALYSIS {
  std::exchange(mu_, nullptr)->Unlock();
}

void absl::CondVar::Wait(Mutex* mutex) {
  static auto* const wait = replaced<void(CondVar*, Mutex*)>();
  const Waiting waiting(mutex);
  wait(this, mutex);
}

bool absl::CondVar::WaitWithTimeout(Mutex* mutex, Duration timeout) {
  static auto* const wait = replaced<bool(CondVar*, Mutex*, Duration)>();
  const Waiting waiting(mutex);
  return wait(this, mutex, timeout);
}

bool absl::CondVar::WaitWithDeadline(Mutex* mutex, Time deadline) {
  static auto* const wait = replaced<bool(CondVar*, Mutex*, Time)>();
  const Waiting waiting(mutex);
  return wait(this, mutex, deadline);
}

// --- the buffers that we give to gRPC ------------------------------------------------------------

// Whichever thread drops the last reference to a buffer deletes it, and that takes no lock.
grpc_slice grpc_slice_new_with_user_data(void* bytes, std::size_t size, void (*destroy)(void*),
                                         void* owner) {
  static auto* const make = replaced<decltype(grpc_slice_new_with_user_data)>();
  return make(bytes, size, Callback::run, new Callback(owner, destroy));
}

// --- the operations of a call --------------------------------------------------------------------

// One peer thread may start an operation, and another take its completion. The queue has no lock.
grpc_call_error grpc_call_start_batch(grpc_call* call, const grpc_op* operations, std::size_t count,
                                      void* tag, void* reserved) {
  static auto* const start = replaced<decltype(grpc_call_start_batch)>();
  __tsan_release(tag);
  return start(call, operations, count, tag, reserved);
}

grpc_event grpc_completion_queue_next(grpc_completion_queue* queue, gpr_timespec deadline,
                                      void* reserved) {
  static auto* const next = replaced<decltype(grpc_completion_queue_next)>();
  const grpc_event event = next(queue, deadline, reserved);
  if (event.type == GRPC_OP_COMPLETE) {
    __tsan_acquire(event.tag);
  }
  return event;
}

// --- the locks of RocksDB ------------------------------------------------------------------------

// RocksDB does not install port/port_posix.h, which has these classes. They lock by pthread, but
// the suppression of the library hides those calls too.
namespace rocksdb::port {

class Mutex {
 public:
  void Lock();
  void Unlock();
};

class CondVar {
 public:
  void Wait();
  bool TimedWait(std::uint64_t until);

 private:
  [[maybe_unused]] pthread_cond_t condition_;
  Mutex* mutex_;
};

void Mutex::Lock() {
  static auto* const lock = replaced<void(Mutex*)>();
  lock(this);
  __tsan_acquire(this);
}

void Mutex::Unlock() {
  static auto* const unlock = replaced<void(Mutex*)>();
  __tsan_release(this);
  unlock(this);
}

void CondVar::Wait() {
  static auto* const wait = replaced<void(CondVar*)>();
  const Waiting waiting(mutex_);
  wait(this);
}

bool CondVar::TimedWait(std::uint64_t until) {
  static auto* const wait = replaced<bool(CondVar*, std::uint64_t)>();
  const Waiting waiting(mutex_);
  return wait(this, until);
}

}  // namespace rocksdb::port

// --- the jobs of RocksDB's threads ---------------------------------------------------------------

// RocksDB does not install util/threadpool_imp.h either. The pool has a lock of another kind.
namespace rocksdb {

class ThreadPoolImpl {
 public:
  void Schedule(Callback::Function* job, void* argument, void* tag, Callback::Function* on_cancel);
};

void ThreadPoolImpl::Schedule(Callback::Function* job, void* argument, void* tag,
                              Callback::Function* on_cancel) {
  static auto* const schedule =
      replaced<void(ThreadPoolImpl*, Callback::Function*, void*, void*, Callback::Function*)>();
  schedule(this, Callback::run, new Callback(argument, job, on_cancel), tag, Callback::cancel);
}

}  // namespace rocksdb

// NOLINTEND
