// While a SeededKeys exists, OpenSSL takes its random numbers from a seed. So a simulated world gets the same keys, tokens and signatures
// each time: a failure can be replayed, and `make sim-trace` can compare its calls. Such keys are not secret.
//
// Only for tests, on one thread. If several exist, the newest one counts, and must be destroyed first.
#pragma once
#include <openssl/rand.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <utility>

// OpenSSL 3 wants a provider instead, which takes a hundred lines.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace endstate::testing {

class SeededKeys {
 public:
  explicit SeededKeys(std::uint64_t seed) : random_(seed), outer_(std::exchange(newest, this)) {
    static const RAND_METHOD method{.bytes = fill, .pseudorand = fill, .status = [] { return 1; }};
    RAND_set_rand_method(&method);
  }
  ~SeededKeys() {
    newest = outer_;
    if (newest == nullptr) RAND_set_rand_method(RAND_OpenSSL());
  }
  SeededKeys(const SeededKeys&) = delete;
  SeededKeys& operator=(const SeededKeys&) = delete;

 private:
  static int fill(unsigned char* bytes, int count) {
    std::generate_n(bytes, count, [] { return static_cast<unsigned char>(newest->random_()); });
    return 1;
  }

  inline static SeededKeys* newest = nullptr;  // OpenSSL passes no context to fill()
  std::mt19937_64 random_;
  SeededKeys* outer_;
};

}  // namespace endstate::testing

#pragma GCC diagnostic pop
