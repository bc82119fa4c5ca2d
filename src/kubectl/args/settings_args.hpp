// The arguments of the command `settings`.
#pragma once
#include <string>
#include <vector>

#include "src/kubectl/args/cluster_args.hpp"

namespace endstate::kubectl {

enum class Setting : std::uint8_t { proxy, registry, sysctl, file, patches, remove };

struct SettingsArgs {
  Setting what{};
  std::string set;
  std::vector<std::string> words{};  // after the set: a URL, a registry, KEY=VALUE ..., a path, or a slot
  Delivery delivery{};
  std::string no_proxy{};
  std::vector<std::string> mirrors{};
  std::string ca_file{};
  bool plain_http = false;
  std::string username{};  // its password comes from the standard input
  std::string probe_image{};
  std::string from{}, restart{};  // of a file
  bool is_secret = false;
  std::string upgrade{};
  std::vector<std::string> install{};
};

}  // namespace endstate::kubectl
