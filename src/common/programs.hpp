// Runs tar, gzip, age, rclone and Helm, and joins them by pipes.
#pragma once
#include <chrono>
#include <filesystem>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reconcile/base/result.hpp"
#include "src/common/process.hpp"

namespace endstate {

using reconcile::Result;

class OpenFile {
 public:
  explicit OpenFile(int descriptor = -1) : descriptor_(descriptor) {}
  OpenFile(OpenFile&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
  OpenFile& operator=(OpenFile&&) = delete;
  ~OpenFile() { close(); }

  // It is on no disk, so it may hold a key. Throws std::system_error if this process may open no more.
  static OpenFile in_memory(std::string_view content = {});
  int descriptor() const { return descriptor_; }
  std::string path() const;  // by which a child process opens it
  std::string content() const;
  void close();

 private:
  int descriptor_;
};
struct PipeEnds {
  OpenFile from, into;
};
PipeEnds make_pipe();

std::filesystem::path own_folder();  // of this program
// Returns the path of a program that is installed with this one, or else its name.
std::string installed_program(const std::string& name);

// Such a program gets no variable of this process, and is killed when the thread that has started it ends.
struct Confinement {
  std::size_t memory = 0, output = 0;  // in bytes
  std::chrono::seconds lasts{0};
  std::stop_token stop{};
};

struct ProgramCall {
  std::vector<std::string> words;
  // Added to this process's, which loses the variables AWS_*, HELM_* and RCLONE_*. Unlike words, other users can't read them.
  std::vector<std::string> environment{};
  std::optional<Confinement> confinement{};
};

// The destructor kills it.
class RunningProgram {
 public:
  // If it can't be started, wait() says why.
  RunningProgram(ProgramCall call, const OpenFile& input, const OpenFile& output);

  // Fails with what it has printed as errors, or with Code::not_found if there is no such program. To be called once.
  Result<void> wait();

 private:
  std::string name_;
  OpenFile errors_ = OpenFile::in_memory();
  std::optional<Confinement> confinement_;
  ChildProcess process_;
};

Result<std::string> output_of(ProgramCall call, std::string_view input = {});

}  // namespace endstate
