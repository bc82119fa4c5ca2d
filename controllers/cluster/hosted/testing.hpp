// Only for tests.
#pragma once

namespace endstate::cluster {

// Generates the same pseudorandom numbers in every run and on every machine, from the upper half of a linear congruential generator.
class Random {
 public:
  explicit Random(unsigned seed) : state_(seed) {}
  unsigned operator()(unsigned n) {  // returns 0 to n - 1
    state_ = state_ * 1664525u + 1013904223u;
    return (state_ >> 16) % n;
  }

 private:
  unsigned state_;
};

}  // namespace endstate::cluster
