// Debian's librdkafka uses the threads of C11, which the sanitizer of clang does not know. Such
// a thread crashes at its first call into the sanitizer. In glibc the types are those of POSIX.

#include <pthread.h>
#include <threads.h>

#include <cerrno>
#include <cstdint>

// NOLINTBEGIN: the names and signatures are those of the standard.

namespace {

int result_of(int error) {
  return error == 0 ? thrd_success : error == ETIMEDOUT ? thrd_timedout : thrd_error;
}

pthread_mutex_t* posix(mtx_t* mutex) { return reinterpret_cast<pthread_mutex_t*>(mutex); }
pthread_cond_t* posix(cnd_t* condition) { return reinterpret_cast<pthread_cond_t*>(condition); }

}  // namespace

extern "C" {

// The result of the thread travels in the low half of a pointer.
int thrd_create(thrd_t* thread, thrd_start_t start, void* argument) {
  const auto routine = reinterpret_cast<void* (*)(void*)>(reinterpret_cast<void*>(start));
  return result_of(pthread_create(thread, nullptr, routine, argument));
}

int thrd_join(thrd_t thread, int* result) {
  void* value = nullptr;
  const int error = pthread_join(thread, &value);
  if (result != nullptr) {
    *result = static_cast<int>(reinterpret_cast<std::intptr_t>(value));
  }
  return result_of(error);
}

int mtx_init(mtx_t* mutex, int type) {
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_settype(
      &attributes, (type & mtx_recursive) != 0 ? PTHREAD_MUTEX_RECURSIVE : PTHREAD_MUTEX_NORMAL);
  return result_of(pthread_mutex_init(posix(mutex), &attributes));
}

int mtx_lock(mtx_t* mutex) { return result_of(pthread_mutex_lock(posix(mutex))); }
int mtx_unlock(mtx_t* mutex) { return result_of(pthread_mutex_unlock(posix(mutex))); }

int cnd_wait(cnd_t* condition, mtx_t* mutex) {
  return result_of(pthread_cond_wait(posix(condition), posix(mutex)));
}

int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* end) {
  return result_of(pthread_cond_timedwait(posix(condition), posix(mutex), end));
}
}

// NOLINTEND
