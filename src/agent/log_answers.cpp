#include "src/agent/log_answers.hpp"

#include <algorithm>

#include "apis/v1alpha1/log_request.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/sealed.hpp"
#include "src/agent/host/last_lines.hpp"

namespace endstate::agent {

std::string answer_to_log_request(const std::string& request, const Run& run) {
  namespace logs = v1alpha1::logs;
  reconcile::Pool pool;
  const auto asked = reconcile::decode<v1alpha1::LogRequest>(request, pool);
  if (!asked) return {};
  const auto lines = std::clamp<std::int64_t>(asked->lines, 1, logs::most_lines);
  const auto journal =
      run({.argv = {"journalctl", "--no-pager", "--quiet", "--output=short-iso", "--no-hostname", "--lines=" + std::to_string(lines),
                    asked->unit.empty() ? "_TRANSPORT=kernel" : "--unit=" + asked->unit.str()},
           .timeout = std::chrono::seconds(10),
           .keep = 4 * logs::most_bytes});
  const auto said = journal ? journal->output : journal.error().message;
  const auto text = last_lines(said, static_cast<std::size_t>(lines), logs::most_bytes, "\n");
  const auto sealed = reconcile::seal(std::string(journal && journal->code == 0 ? logs::read : logs::unread) + text, asked->key);
  return sealed ? logs::answer_prefix(request) + *sealed : "";
}

void LogAnswers::follow(std::string_view request) {
  if (std::exchange(wanted_, request) != request && !reading_.valid()) look();
}

void LogAnswers::look() {
  using namespace std::chrono_literals;
  if (reading_.valid() && reading_.wait_for(0s) == std::future_status::ready) {
    const auto answer = reading_.get();
    if (begun_ == wanted_) return tell_(answer);
  }
  if (!reading_.valid()) {
    begun_ = wanted_;
    if (wanted_.empty()) return tell_("");
    reading_ = std::async(std::launch::async, answer_to_log_request, begun_,
                          [](const HostCommand& command) { return run_command(command, Cancelled()); });
  }
  timer_ = env_.at(env_.now().mono + 50ms, [this] {
    const auto over = std::move(timer_);
    look();
  });
}

}  // namespace endstate::agent
