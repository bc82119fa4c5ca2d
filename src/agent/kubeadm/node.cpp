#include "src/agent/kubeadm/node.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <format>
#include <ranges>
#include <thread>

#include "src/common/programs.hpp"

namespace endstate::agent::kubeadm {

namespace fs = std::filesystem;

reconcile::Error path_error(const std::error_code& error, std::string_view doing, std::string_view path) {
  return {Code::unavailable, std::format("can't {} {}: {}", doing, path, error.message())};
}

Result<bool> KubeadmNode::has(const std::string& path) const {
  std::error_code error;
  const auto status = fs::status(outside(path), error);
  if (!fs::status_known(status)) return fail(path_error(error, "look at", path));
  return fs::exists(status);
}

Result<std::optional<std::string>> KubeadmNode::read(const std::string& path) const {
  const OpenFile file(::open(outside(path).c_str(), O_RDONLY | O_CLOEXEC));
  if (file.descriptor() >= 0) {
    auto text = file.content();  // it also ends at an error
    if (char next = 0; ::pread(file.descriptor(), &next, 1, std::ssize(text)) >= 0) return text;
  }
  if (errno == ENOENT || errno == ENOTDIR) return std::nullopt;
  return fail(path_error({errno, std::generic_category()}, "read", path));
}

Result<Words> KubeadmNode::list(const std::string& folder) const {
  Words out;
  std::error_code error;
  for (fs::directory_iterator next(outside(folder), error); !error && next != fs::directory_iterator(); next.increment(error))
    out.push_back(next->path().filename());
  if (error && error != std::errc::no_such_file_or_directory) return fail(path_error(error, "list", folder));
  std::ranges::sort(out);
  return out;
}

Result<Exit> KubeadmNode::run(const Words& words, const std::string& log) {
  constexpr std::chrono::minutes longest_program{30};
  const auto input = OpenFile::in_memory(), errors = OpenFile::in_memory();
  const auto output =
      log.empty() ? OpenFile::in_memory() : OpenFile(::open(outside(log).c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (output.descriptor() < 0) return fail(path_error({errno, std::generic_category()}, "write", log));
  ChildProcess child(
      {.words = words, .input = input.descriptor(), .output = output.descriptor(), .errors = (log.empty() ? errors : output).descriptor()});
  if (child.start_error() != 0) {
    auto error = path_error({child.start_error(), std::generic_category()}, "run", words.front());
    if (child.start_error() == ENOENT) error.code = Code::not_found;
    return fail(error);
  }
  const auto status = child.wait_until(std::chrono::steady_clock::now() + longest_program);
  if (!status) return fail(Code::unavailable, std::format("{} hasn't ended within {} minutes", words.front(), longest_program.count()));
  return Exit{WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status), output.content(), errors.content()};
}

Result<NodeReply> KubeadmNode::call(const NodeRequest& request) {
  const auto client = OpenFile::in_memory(request.client_pem), body = OpenFile::in_memory(request.body), reply = OpenFile::in_memory();
  Words words{"curl", "--silent", "--show-error", "--noproxy", "*", "--max-time", "15", "--write-out", "%{http_code}"};
  words.append_range(Words{"--retry", std::to_string(request.retries), "--retry-connrefused", "--output", reply.path()});
  words.append_range(request.ca_file.empty() ? Words{"--insecure"} : Words{"--cacert", outside(request.ca_file)});
  if (!request.client_pem.empty()) words.append_range(Words{"--cert", client.path()});
  if (!request.body.empty()) words.append_range(Words{"--header", "Content-Type: application/json", "--data-binary", "@" + body.path()});
  words.append_range(Words{"--request", request.method, "--url", request.url});
  const auto ended = KubeadmNode::run(words);
  if (!ended) return fail(ended.error());
  if (ended->code != 0) return fail(Code::unavailable, request.url + ": " + ended->errors.substr(0, ended->errors.find('\n')));
  NodeReply out{.body = reply.content()};
  std::from_chars(ended->output.data(), ended->output.data() + ended->output.size(), out.status);
  return out;
}

std::vector<int> KubeadmNode::processes_whose(const std::function<bool(std::string_view)>& fits) const {
  std::vector<int> out;
  std::error_code ignored;  // processes end meanwhile
  const auto own_network = fs::read_symlink("/proc/1/ns/net", ignored);
  for (const auto& name : list("/proc").value_or(Words())) {
    int process = 0;
    std::from_chars(name.data(), name.data() + name.size(), process);
    if (process == 0 || fs::read_symlink(std::format("/proc/{}/ns/net", process), ignored) != own_network) continue;
    if (const auto line = read(std::format("/proc/{}/cmdline", process)); line && fits(line->value_or(""))) out.push_back(process);
  }
  return out;
}

std::vector<int> KubeadmNode::processes_with(const std::string& word) {
  return processes_whose([whole = std::format("{0}{1}{0}", '\0', word)](std::string_view line) { return line.contains(whole); });
}

bool KubeadmNode::runs(const Words& command) {
  std::string arguments(1, '\0');
  for (const auto& word : command | std::views::drop(1)) arguments.append(word) += '\0';
  return !processes_whose([&](std::string_view line) { return line.substr(std::min(line.find('\0'), line.size())) == arguments; }).empty();
}

void KubeadmNode::terminate(int process) { ::kill(process, SIGTERM); }

void KubeadmNode::sleep(std::chrono::seconds time) { std::this_thread::sleep_for(time); }

}  // namespace endstate::agent::kubeadm
