#include "src/kubectl/text/progress_lines.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>
#include <iomanip>
#include <iostream>

#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

SizeOfTerminal terminal_of(const std::ostream& out) {
  const char* kind = std::getenv("TERM");  // NOLINT(concurrency-mt-unsafe): nothing sets variables
  const bool moves_cursor = &out == &std::cout && kind != nullptr && std::string_view(kind) != "dumb";
  return [moves_cursor]() -> std::optional<TerminalSize> {
    winsize size{};
    if (!moves_cursor || ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col < 2 || size.ws_row < 3) return std::nullopt;
    return TerminalSize{size.ws_col, size.ws_row};
  };
}

void ProgressLines::show(const Lines& lines, reconcile::MonoTime now) {
  if (const auto size = size_()) return draw(lines, now, *size);
  print_changes(lines, now, pause_);
}

void ProgressLines::show_last(const Lines& lines, reconcile::MonoTime now) {
  erase();
  print_changes(lines, now, {});
}

void ProgressLines::show_meanwhile(const Lines& lines, reconcile::MonoTime now) {
  if (const auto size = size_()) draw(lines, now, *size);
}

void ProgressLines::erase() {
  if (drawn_ > 0) out_ << "\r\x1b[" << std::exchange(drawn_, 0) << "A\x1b[J" << std::flush;
}

// A line that wraps, or one that scrolls out, couldn't be erased.
void ProgressLines::draw(const Lines& lines, reconcile::MonoTime now, TerminalSize size) {
  const auto shown = std::min(lines.size(), size.rows - 2);
  std::string text;
  for (std::size_t i = 0; i < shown; ++i) text += clip(plain(lines[i].first + ": " + lines[i].second), size.columns - 1) + "\n";
  const auto more = shown < lines.size() ? ", and " + std::to_string(lines.size() - shown) + " more" : "";
  text += clip(std::to_string((now - start_) / std::chrono::seconds(1)) + "s" + more, size.columns - 1) + "\n";
  erase();
  out_ << text << std::flush;
  drawn_ = shown + 1;
}

void ProgressLines::print_changes(const Lines& lines, reconcile::MonoTime now, std::chrono::seconds pause) {
  for (const auto& [what, state] : lines) {
    auto& [last, when] = printed_[what];
    if (last == state || (!last.empty() && now - when < pause)) continue;
    last = state;
    when = now;
    out_ << std::setw(4) << (now - start_) / std::chrono::seconds(1) << "s  " << plain(what) << ": " << plain(state) << std::endl;
  }
}

}  // namespace endstate::kubectl
