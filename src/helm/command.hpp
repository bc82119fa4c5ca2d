// One call of the program helm. Charts, values and credentials are files in memory.
#pragma once
#include "controllers/cluster/addons/addon.hpp"
#include "src/common/programs.hpp"

namespace endstate {

class HelmCommand {
 public:
  HelmCommand(std::string_view name_space, std::vector<std::string> words);

  void add_word(std::string word) { call_.words.push_back(std::move(word)); }
  void add_variable(std::string assignment) { call_.environment.push_back(std::move(assignment)); }
  void add_file(const char* flag, std::string_view content);
  void add_archive(std::string_view bytes);
  Result<void> add_chart(const addons::ChartWithValues& chart);  // fails if it isn't the one of its digest
  void hide(std::string_view secret_values);                     // YAML
  void confine(Confinement to) { call_.confinement = std::move(to); }
  Result<std::string> run() const;  // its errors have none of the chart's secret values

 private:
  ProgramCall call_;
  std::vector<OpenFile> files_;
  std::vector<std::string> secrets_;
};

// Returns what the chart makes without a cluster: `lookup` finds nothing, and Helm's own list stands for the cluster's APIs.
Result<std::string> preview_chart(const addons::ChartWithValues& chart, const std::string& kubernetes,
                                  const std::vector<std::string>& apis = {});

// Returns the archive of a chart that has this template, and nothing else.
std::string archive_with_template(std::string_view text);

}  // namespace endstate
