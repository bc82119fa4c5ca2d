// The plugin's calls of the program helm.
#pragma once
#include "src/helm/command.hpp"
#include "src/kubectl/input/temporary_folder.hpp"

namespace endstate::kubectl {

int leading_number(std::string_view text);  // 0: there is none

// Returns its major version. Fails with Code::invalid if it is missing or too old.
Result<int> usable_helm();

class HelmCall : public HelmCommand {
 public:
  using HelmCommand::HelmCommand;

  // Adds a chart that has these files, by their paths.
  template <class Files>
  Result<void> add_chart_folder(const Files& files) {
    auto made = begin_chart();
    for (const auto& [path, content] : files)
      if (made) made = write_chart_file(path, content);
    return made;
  }

 private:
  Result<void> begin_chart();
  Result<void> write_chart_file(std::string_view path, std::string_view content) const;

  TemporaryFolder folder_;
};

// Helm reads such a file more than once, which a pipe wouldn't allow, and would name no file in its errors.
Result<std::string> read_value_file(const std::string& path);

}  // namespace endstate::kubectl
