// Reduces the memory of this process. A program with caches runs for months, so memory that a burst leaves behind would never be freed.
#pragma once
#include <cstddef>
#include <filesystem>

namespace endstate {

// Must be called first in main(), before any thread is started. glibc only (mallopt(3)).
void keep_memory_small();

// To be called regularly, from any thread. Returns free heap pages to the system, and drops the pages of code that is rarely used (about 10
// MiB of start-up code, TLS handshakes and library tables count as resident). If such a page is needed again, a minor fault maps it from
// the page cache. Takes about a millisecond.
void give_memory_back();

// Returns the bytes that this process may use: the lowest limit of its control group (v1 or v2) and of those above it, at most the
// machine's memory. `root` is for tests.
std::size_t available_memory(const std::filesystem::path& root = "/");
std::size_t resident_memory();  // of this process now, in bytes

}  // namespace endstate
