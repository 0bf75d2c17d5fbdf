// The settings of the thread sanitizer. They are part of each program, so that they also hold when
// somebody starts it by hand. TSAN_OPTIONS overrides the options.

#include <pthread.h>

#include <condition_variable>
#include <mutex>

// NOLINTBEGIN: the names are those of the sanitizer and of the standard library.

// The first report ends the program, so that it also fails a test that kills the program later.
extern "C" const char* __tsan_default_options() { return "halt_on_error=1"; }

// The sanitizer sees a library only where it calls malloc, memcpy, close and the like, and misses
// the atomic operations that order those calls. `called_from_lib` leaves out the calls that the
// library itself makes. Our code stays checked, also where a library calls it.
extern "C" const char* __tsan_default_suppressions() {
  return R"(
# gRPC passes calls, buffers and sockets between threads through queues without locks.
called_from_lib:libgrpc.so
called_from_lib:libgrpc++.so
called_from_lib:libgpr.so

# These work on gRPC's objects: the messages and texts of its errors, its tables, the records of
# threads that wait for a lock, and its look-ups of names.
called_from_lib:libupb.so
called_from_lib:libabsl_status.so
called_from_lib:libabsl_statusor.so
called_from_lib:libabsl_cord.so
called_from_lib:libabsl_cord_internal.so
called_from_lib:libabsl_strings.so
called_from_lib:libabsl_str_format_internal.so
called_from_lib:libabsl_raw_hash_set.so
called_from_lib:libabsl_synchronization.so
called_from_lib:libcares.so
called_from_lib:libaddress_sorting.so

# These guard their pool of random numbers and their list of sampled texts by spin locks.
called_from_lib:libabsl_random_internal_pool_urbg.so
called_from_lib:libabsl_cordz_info.so
called_from_lib:libabsl_cordz_handle.so

# gRPC describes an error with its time and the text of errno. These make their tables at first use,
# and a later thread only tests an atomic flag.
called_from_lib:libabsl_time.so
called_from_lib:libabsl_time_zone.so
called_from_lib:libabsl_strerror.so

# OpenSSL shares keys and certificates between connections, and counts their users atomically.
called_from_lib:libssl.so
called_from_lib:libcrypto.so

# RocksDB reads its memtables and its lists of tables without locks, and compresses their blocks.
called_from_lib:librocksdb.so
called_from_lib:liblz4.so

# librdkafka counts the users of its objects atomically. Only Debian's is named: another build may
# call the locks of POSIX itself, which the sanitizer has to see.
called_from_lib:linux-gnu/librdkafka.so

# gRPC and RocksDB copy and free their strings here. Our strings do not come here, because in C++23
# the compiler puts std::string into the program.
called_from_lib:libstdc++.so
)";
}

// This is the one function of libstdc++.so that unlocks and locks a mutex of ours. The sanitizer
// has to see that, so the program has its own.
void std::condition_variable::wait(std::unique_lock<std::mutex>& lock) {
  pthread_cond_wait(native_handle(), lock.mutex()->native_handle());
}

// NOLINTEND
