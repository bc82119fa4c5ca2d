#include "src/kubectl/backup/programs.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "reconcile/base/url_secrets.hpp"
#include "src/kubectl/hosts/bundle.hpp"

namespace endstate::kubectl {
namespace {

[[noreturn]] void throw_errno(const char* what) { throw std::system_error(errno, std::generic_category(), what); }

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> out;
  out.reserve(texts.size() + 1);
  for (auto& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

}  // namespace

OpenFile OpenFile::in_memory(std::string_view content) {
  OpenFile out(::memfd_create("endstate", MFD_CLOEXEC));
  errno = out.descriptor_ < 0 ? errno : EFBIG;  // a short write sets none
  if (out.descriptor_ < 0 || ::pwrite(out.descriptor_, content.data(), content.size(), 0) != std::ssize(content))
    throw_errno("can't hold a file in memory");
  return out;
}

std::string OpenFile::path() const { return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(descriptor_); }

std::string OpenFile::content() const {
  std::string out;
  std::array<char, 65'536> buffer{};
  for (ssize_t got = 0; (got = ::pread(descriptor_, buffer.data(), buffer.size(), std::ssize(out))) > 0;)
    out.append(buffer.data(), static_cast<std::size_t>(got));
  return out;
}

void OpenFile::close() {
  if (descriptor_ >= 0) ::close(std::exchange(descriptor_, -1));
}

PipeEnds make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw_errno("pipe");
  return {OpenFile(ends[0]), OpenFile(ends[1])};
}

RunningProgram::RunningProgram(ProgramCall call, const OpenFile& input, const OpenFile& output) : name_(call.words.front()) {
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string_view one(*entry); !one.starts_with("AWS_") && !one.starts_with("RCLONE_") && !one.starts_with("HELM_"))
      call.environment.emplace_back(one);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, input.descriptor(), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, output.descriptor(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, errors_.descriptor(), STDERR_FILENO);
  pid_t pid = -1;
  start_error_ = ::posix_spawnp(&pid, installed_program(name_).c_str(), &files, nullptr, pointers_to(call.words).data(),
                                pointers_to(call.environment).data());
  posix_spawn_file_actions_destroy(&files);
  if (start_error_ == 0) pid_ = pid;
}

RunningProgram::~RunningProgram() {
  if (pid_ <= 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

Result<void> RunningProgram::wait() {
  using reconcile::Code, reconcile::fail;
  if (start_error_ == ENOENT) return fail(Code::not_found, "there is no program " + name_ + " in the PATH: install it");
  if (start_error_ != 0) return fail(Code::unavailable, "can't start " + name_ + ": " + std::generic_category().message(start_error_));
  int status = 0;
  while (::waitpid(pid_, &status, 0) < 0)
    if (errno != EINTR) throw_errno("waitpid");
  pid_ = -1;
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return {};
  auto said = reconcile::without_url_secrets(errors_.content());
  if (const auto advice = said.find(name_ + ": report unexpected"); advice != std::string::npos) said.erase(advice);
  said.erase(said.find_last_not_of(" \n") + 1);
  return fail(Code::unavailable, said.empty() ? name_ + " has ended without a word" : said);
}

Result<std::string> output_of(ProgramCall call, std::string_view input) {
  const auto output = OpenFile::in_memory();
  if (auto ended = RunningProgram(std::move(call), OpenFile::in_memory(input), output).wait(); !ended)
    return reconcile::fail(ended.error());
  return output.content();
}

}  // namespace endstate::kubectl
