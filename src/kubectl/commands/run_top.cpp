#include "src/kubectl/commands/run_top.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <iostream>
#include <optional>
#include <set>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/transport/curl_env.hpp"
#include "src/common/signals.hpp"
#include "src/common/version.hpp"
#include "src/kubectl/input/selector.hpp"
#include "src/kubectl/text/repairs.hpp"
#include "src/kubectl/text/top.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::kind_of;

constexpr auto poll = 100ms;  // while waiting for the first list

// Switches the terminal to its alternate screen (xterm's 1049) and hides the cursor. The destructor restores the previous contents.
class Screen {
 public:
  Screen() { std::cout << "\x1b[?1049h\x1b[?25l" << std::flush; }
  ~Screen() { std::cout << "\x1b[?25h\x1b[?1049l" << std::flush; }
  Screen(const Screen&) = delete;
  Screen& operator=(const Screen&) = delete;
  static void draw(const std::string& text) {
    winsize size{};
    std::size_t lines = 24, columns = 80;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0 && size.ws_col > 0) {
      lines = size.ws_row;
      columns = size.ws_col;
    }
    std::string out = "\x1b[H";
    const auto fitted = fit(text, lines > 1 ? lines - 1 : 1, columns);
    for (std::size_t at = 0; at < fitted.size();) {
      const auto end = fitted.find('\n', at);
      out.append(fitted, at, end - at).append("\x1b[K\r\n");  // overwrites the old line, which avoids flicker
      at = end + 1;
    }
    std::cout << out << "\x1b[J" << std::flush;
  }
};

class Top {
 public:
  Top(const reconcile::Credentials& credentials, std::string name_space, api::LabelSelector selector, const Args& args, const TopArgs& top)
      : env_({.user_agent = "kubectl-endstate/" + std::string(version)}, credentials),
        caches_(env_, reconcile::no_log()),
        name_space_(std::move(name_space)),
        selector_(std::move(selector)),
        common_(args.common),
        top_(top) {}

  int run() {
    const bool terminal = isatty(STDOUT_FILENO) == 1;
    live_ = top_.watch || (terminal && !top_.once && top_.output.empty());
    env_.post([this] { begin(); });
    const StopSignal on_signal([this] { env_.stop(); });
    if (live_ && terminal) screen_.emplace();
    env_.run();
    screen_.reset();
    if (!error_.empty()) std::cerr << "kubectl-endstate: " << error_ << "\n";
    return code_;
  }

 private:
  void begin() {
    caches_.watch("", {.kind = &kind_of<api::Cluster>, .name_space = name_space_});
    caches_.watch("", {.kind = &kind_of<api::MachineSet>, .name_space = name_space_});
    caches_.watch("", {.kind = &kind_of<api::Machine>, .name_space = name_space_});
    caches_.watch("", {.kind = &kind_of<api::ChangeBudget>});
    caches_.watch("", {.kind = &kind_of<api::Repair>, .name_space = name_space_});
    began_ = env_.now().mono;
    look();
  }

  // Returns whether every kind was either read or has reported an error.
  bool answered() const {
    for (const auto& s : caches_.states())
      if (!s.synced && s.error.empty()) return false;
    return true;
  }

  void look() {
    const bool late = env_.now().mono - began_ >= common_.request_timeout;
    if (!shown_ && !answered() && !late) {
      timer_ = env_.at(env_.now().mono + poll, [this] { look(); });
      return;
    }
    show();
    if (!live_) return finish();
    timer_ = env_.at(env_.now().mono + top_.interval, [this] { look(); });
  }

  TopInput fleet() const {
    const reconcile::View& view = caches_;
    TopInput f{.clusters = view.list<api::Cluster>(""),
               .sets = view.list<api::MachineSet>(""),
               .machines = view.list<api::Machine>(""),
               .budgets = view.list<api::ChangeBudget>(""),
               .errors = {}};
    auto repairs = view.list<api::Repair>("");
    if (!top_.scope.selector.empty()) {
      keep_selected(f, selector_);
      std::set<reconcile::Text> shown;
      for (const auto& m : f.machines) shown.insert(api::identity_of(m->metadata));
      std::erase_if(repairs, [&](const auto& r) { return !shown.contains(r->spec.subject.uid); });
    }
    f.repairs = repair_summary(repairs);
    for (const auto& s : caches_.states()) {
      if (s.synced && s.error.empty()) continue;
      f.errors.push_back(std::string(s.kind->resource->plural) + (s.synced ? " may be old: " : " can't be read: ") +
                         (s.error.empty() ? "no answer yet" : std::string(s.error)));
    }
    return f;
  }

  void show() {
    shown_ = true;
    const auto f = fleet();
    const auto text = top_.output == "json" ? fleet_json(f) : fleet_text(f, env_.now().wall);
    if (screen_)
      Screen::draw(text);
    else
      std::cout << text << (live_ ? "\n" : "") << std::flush;
    if (!std::cout) env_.stop();  // main() reports it
  }

  // Ends after a single output. It is an error if the machines could not be read.
  void finish() {
    for (const auto& s : caches_.states())
      if (!s.synced && s.kind == &kind_of<api::Machine>) {
        code_ = exit_code::server;
        error_ = "machines can't be read: " + (s.error.empty() ? std::string("no answer") : std::string(s.error));
      }
    env_.stop();
  }

  reconcile::CurlEnv env_;
  reconcile::Caches caches_;
  std::string name_space_;
  api::LabelSelector selector_;
  const Common& common_;
  const TopArgs& top_;
  bool live_ = false, shown_ = false;
  int code_ = exit_code::good;
  std::string error_;
  reconcile::MonoTime began_{};
  reconcile::Handle timer_;
  std::optional<Screen> screen_;
};

}  // namespace

int run_top(const reconcile::Credentials& credentials, const std::string& name_space, const Args& args, const TopArgs& top) {
  auto selector = parse_selector(top.scope.selector);
  if (!selector) {
    std::cerr << "kubectl-endstate: -l: " << selector.error().message << "\n";
    return exit_code::usage;
  }
  return Top(credentials, top.scope.all_namespaces ? "" : name_space, std::move(*selector), args, top).run();
}

}  // namespace endstate::kubectl
