// c-ares 1.18 (Debian 12) leaks the name "localhost", ten bytes a dial, when gRPC has resolved it.
// It frees other names.
extern "C" const char* __lsan_default_suppressions();  // NOLINT: the sanitizer's name.
extern "C" const char* __lsan_default_suppressions() { return "leak:libcares"; }
