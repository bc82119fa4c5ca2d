#include "src/agent/packages/system_packages.hpp"

#include "src/agent/types/reasons.hpp"

namespace endstate::agent {

Error package_error(std::string message) { return {Code::invalid, std::move(message), {}, std::string(reason::install_failed)}; }

Result<Ended> ask_package_tool(const Run& run, std::vector<std::string> argv, std::size_t keep) {
  const auto tool = argv.front();
  auto ended = run({.argv = std::move(argv),
                    .timeout = package_tool_limit,
                    .keep = keep,
                    .environment = {"DEBIAN_FRONTEND=noninteractive"},
                    .finishes = true});
  if (!ended && ended.error().code == Code::not_found) return fail(package_error("the host has no " + tool));
  if (!ended) return fail(ended.error());
  if (ended->timed_out)
    return fail(package_error(tool + " did not end within " + std::to_string(package_tool_limit.count()) + " s and was killed"));
  return ended;
}

Result<std::string> run_package_tool(const Run& run, std::vector<std::string> argv, std::size_t keep) {
  const auto tool = argv.front();
  auto ended = ask_package_tool(run, std::move(argv), keep);
  if (!ended) return fail(ended.error());
  if (ended->code == 0) return std::move(ended->output);
  auto error = package_error(tool + " ended with " + std::to_string(ended->code) + ": " + last_words(ended->output));
  if (error.message.find("No space left on device") != std::string::npos)
    error = {Code::unavailable, error.message, {}, std::string(reason::disk_full)};
  return fail(std::move(error));
}

std::vector<std::string> answers_of(const std::string& text) {
  std::vector<std::string> answers;
  for (const auto& line : lines_of(text))
    if (line.starts_with('>')) answers.push_back(line.substr(1));
  return answers;
}

bool is_finding(const std::string& line) {
  const auto checks = line.find_first_not_of("?.SM5DLUGTP");
  return line.starts_with("missing ") || (checks >= 8 && checks != std::string::npos);
}

}  // namespace endstate::agent
