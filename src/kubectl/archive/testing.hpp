// A folder for one test case.
#pragma once
#include <filesystem>
#include <fstream>

#include "src/kubectl/input/files.hpp"
#include "src/kubectl/input/temporary_folder.hpp"

namespace endstate::kubectl::backup_testing {

struct Scratch {
  TemporaryFolder folder = TemporaryFolder::make().value();
  std::filesystem::path root = folder.path();

  std::string put(const std::string& path, std::string_view text) const {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path, std::ios::binary) << text;
    return root / path;
  }
  std::string get(const std::string& path) const { return read_whole_file(root / path).value_or("none"); }
};

}  // namespace endstate::kubectl::backup_testing
