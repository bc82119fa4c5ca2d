#include "src/common/programs.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "reconcile/base/url_secrets.hpp"

namespace endstate {
namespace {

[[noreturn]] void throw_errno(const char* what) { throw std::system_error(errno, std::generic_category(), what); }

// For the child between fork and exec. Returns false, with errno, if it can't.
bool confine(const Confinement& to, pid_t parent) {
  const rlimit memory{to.memory, to.memory}, output{to.output, to.output}, no_core{0, 0};
  return ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::getppid() == parent && ::setrlimit(RLIMIT_DATA, &memory) == 0 &&
         ::setrlimit(RLIMIT_FSIZE, &output) == 0 && ::setrlimit(RLIMIT_CORE, &no_core) == 0;
}

ProcessStart start_of(ProgramCall call, int input, int output, int errors) {
  for (char** entry = environ; !call.confinement && *entry != nullptr; ++entry)
    if (const std::string_view one(*entry); !one.starts_with("AWS_") && !one.starts_with("RCLONE_") && !one.starts_with("HELM_"))
      call.environment.emplace_back(one);
  ProcessStart out{.words = call.words,
                   .program = installed_program(call.words.front()),
                   .environment = std::move(call.environment),
                   .input = input,
                   .output = output,
                   .errors = errors};
  if (call.confinement) out.in_child = [to = *call.confinement, parent = ::getpid()] { return confine(to, parent); };
  return out;
}

}  // namespace

std::filesystem::path own_folder() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
}

std::string installed_program(const std::string& name) {
  std::error_code ignored;
  const auto path = own_folder().parent_path() / "libexec/endstate" / name;
  return std::filesystem::is_regular_file(path, ignored) ? path.string() : name;
}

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

RunningProgram::RunningProgram(ProgramCall call, const OpenFile& input, const OpenFile& output)
    : name_(call.words.front()),
      confinement_(call.confinement),
      process_(start_of(std::move(call), input.descriptor(), output.descriptor(), errors_.descriptor())) {}

Result<void> RunningProgram::wait() {
  using reconcile::Code, reconcile::fail, std::chrono::steady_clock;
  const int error = process_.start_error();
  if (error == ENOENT) return fail(Code::not_found, "there is no program " + name_ + " in the PATH: install it");
  if (error != 0) return fail(Code::unavailable, "can't start " + name_ + ": " + std::generic_category().message(error));
  for (const auto began = steady_clock::now(); confinement_ && !process_.wait_until(steady_clock::now() + std::chrono::milliseconds(10));) {
    if (confinement_->stop.stop_requested()) return fail(Code::unavailable, name_ + " was stopped");
    if (steady_clock::now() - began > confinement_->lasts)
      return fail(Code::unavailable, name_ + " hasn't ended within " + std::to_string(confinement_->lasts.count()) + " s");
  }
  const int status = process_.wait();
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

}  // namespace endstate
