// Publishers plays the operators' catalog. Each reading of a number gives other names, so a second look-up shows.
#pragma once
#include "e2e/sim/stage.hpp"

namespace endstate::sim {

// No control plane of a story may ever get one of these.
inline constexpr std::string_view unknown_number = "v1.34.999", skipping_number = "v1.40.1", lower_number = "v1.33.1";
inline int minor_of_number(std::string_view text) { return std::stoi(std::string(text.substr(text.find('.') + 1))); }
// Returns v1.34.2 for v1.34.2-HASH and for kubelet-1.34.2-HASH.
std::string kubernetes_in(std::string_view package);

class Publishers {
 public:
  explicit Publishers(Stage& stage) : stage_(stage) {}
  package::CatalogAnswer answer(const std::string& number);
  void add(const std::string& number);  // as `catalog add` does

 private:
  package::CatalogAnswer read(const std::string& number);
  bool is_long_stored(const std::string& number) const;

  struct Reading {
    package::CatalogAnswer answer;
    MonoTime began = never, asked = never;
  };
  Stage& stage_;
  std::map<std::string, Reading> readings_;
  int builds_ = 0;
};

}  // namespace endstate::sim
