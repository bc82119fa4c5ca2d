// Shows how far a long command is: on a terminal as a few lines that are drawn again in place, in a pipe as one line for each change.
#pragma once
#include <functional>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "reconcile/base/time.hpp"

namespace endstate::kubectl {

struct TerminalSize {
  std::size_t columns = 0, rows = 0;
};
using SizeOfTerminal = std::function<std::optional<TerminalSize>()>;  // nothing: the output is no terminal
SizeOfTerminal terminal_of(const std::ostream& out);

class ProgressLines {
 public:
  using Lines = std::vector<std::pair<std::string, std::string>>;  // what, and its state

  // In a pipe, at least `pause` lies between two lines about the same thing.
  ProgressLines(std::ostream& out, SizeOfTerminal size, reconcile::MonoTime start, std::chrono::seconds pause = {})
      : out_(out), size_(std::move(size)), start_(start), pause_(pause) {}

  void show(const Lines& lines, reconcile::MonoTime now);
  // The lines stay, and aren't cut to the terminal's width.
  void show_last(const Lines& lines, reconcile::MonoTime now);
  // For a command that prints a line for each result by itself: a pipe gets nothing. Call erase() before any other output.
  void show_meanwhile(const Lines& lines, reconcile::MonoTime now);
  void erase();

 private:
  void draw(const Lines& lines, reconcile::MonoTime now, TerminalSize size);
  void print_changes(const Lines& lines, reconcile::MonoTime now, std::chrono::seconds pause);

  std::ostream& out_;
  const SizeOfTerminal size_;
  const reconcile::MonoTime start_;
  const std::chrono::seconds pause_;
  std::size_t drawn_ = 0;
  std::map<std::string, std::pair<std::string, reconcile::MonoTime>> printed_;
};

}  // namespace endstate::kubectl
