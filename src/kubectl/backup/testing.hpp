// A folder for one test case.
#pragma once
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "src/kubectl/hosts/input.hpp"

namespace endstate::kubectl::backup_testing {

struct Scratch {
  std::filesystem::path root;

  Scratch() {
    auto name = (std::filesystem::temp_directory_path() / "endstate-backup-XXXXXX").string();
    root = ::mkdtemp(name.data());
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch() { std::filesystem::remove_all(root); }

  std::string put(const std::string& path, std::string_view text) const {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path, std::ios::binary) << text;
    return root / path;
  }
  std::string get(const std::string& path) const { return read_whole_file(root / path).value_or("none"); }
};

}  // namespace endstate::kubectl::backup_testing
