#include "src/agent/kubeadm/actor.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <format>
#include <ranges>

#include "reconcile/base/strings.hpp"
#include "src/agent/kubeadm/api.hpp"
#include "src/agent/kubeadm/paths.hpp"
#include "src/agent/kubeadm/static_pod.hpp"
#include "src/common/lines.hpp"
#include "src/common/programs.hpp"

namespace endstate::agent::kubeadm {
namespace {

using namespace std::chrono_literals;
using std::filesystem::path;

constexpr std::size_t longest_cause = 210;  // with what comes before it, it must fit into the end of a hook's output that is reported

// The end of kubeadm's output is advice and a stack.
std::string cause_in(const std::string& log) {
  const auto lines = lines_of(log);
  const auto check = std::ranges::find_if(lines, [](const auto& line) { return line.contains("[ERROR"); });
  const auto last = std::ranges::find_last_if(
      lines, [](const auto& line) { return reconcile::lower(line).contains("error") && !line.contains("stack trace"); });
  const auto cause = check != lines.end() ? check : last.begin();
  return cause == lines.end() ? "" : std::string(reconcile::cut(*cause, longest_cause));
}

Result<void> ended_well(const Result<Exit>& ended, const std::string& name) {
  if (!ended) return fail(ended.error());
  if (ended->code == 0) return {};
  const auto why = ended->errors.substr(0, ended->errors.find('\n'));
  return fail(Code::unavailable, std::format("{} has ended with {}: {}", name, ended->code, why));
}

class NodeActor {
 public:
  explicit NodeActor(KubeadmNode& node) : node_(node) {}

  // The kubelet ignores a manifest whose name begins with a dot.
  Result<void> operator()(const WriteFile& c) const {
    const path to = node_.outside(c.path), part = to.parent_path() / ("." + to.filename().string() + ".new");
    if (auto made = make_folders(to.parent_path()); !made) return made;
    const OpenFile file(::open(part.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
    const OpenFile folder(::open(to.parent_path().c_str(), O_RDONLY | O_CLOEXEC));
    const int fd = file.descriptor();
    errno = fd < 0 ? errno : ENOSPC;  // a short write sets none
    if (fd >= 0 && ::write(fd, c.content.data(), c.content.size()) == std::ssize(c.content) && ::fchmod(fd, c.mode) == 0 &&
        ::fsync(fd) == 0 && ::rename(part.c_str(), to.c_str()) == 0 && ::fsync(folder.descriptor()) == 0)
      return {};
    auto error = path_error({errno, std::generic_category()}, "write", c.path);
    ::unlink(part.c_str());
    return fail(std::move(error));
  }
  Result<void> operator()(const MakeFolder& c) const {
    const path to = node_.outside(c.path);
    if (auto made = make_folders(to.parent_path()); !made) return made;
    if (::mkdir(to.c_str(), 0700) == 0 || errno == EEXIST) return {};
    return fail(path_error({errno, std::generic_category()}, "make", c.path));
  }
  Result<void> operator()(const Remove& c) const {
    Result<void> first;
    for (const auto& one : c.paths)
      if (auto gone = remove_tree(node_.outside(one), c.how); first) first = std::move(gone);
    return first;
  }
  Result<void> operator()(const Move& c) const {
    const auto is_there = node_.has(c.from);
    if (!is_there) return fail(is_there.error());
    return *is_there ? on_files({"mv"}, c.from, c.to) : Result<void>();
  }
  Result<void> operator()(const Copy& c) const {
    if (!c.by_links) return on_files({"cp", "-aL"}, c.from, c.to);
    if (on_files({"cp", "-alH"}, c.from, c.to)) return {};
    return on_files({"cp", "-aH", "--remove-destination"}, c.from, c.to);  // it is another disk
  }
  Result<void> operator()(const Flush& c) const {
    Words words{"sync", "--file-system", "/"};
    for (const auto& folder : Words{at::kubernetes, at::kubelet, at::journal, at::kept, c.also})
      if (!folder.empty() && node_.has(folder).value_or(true)) words.push_back(node_.outside(folder));
    return ended_well(node_.run(words), "sync");
  }

  Result<void> operator()(const RunProgram& c) const {
    const auto done = ended_well(node_.run(c.words), c.words.front());
    return c.may_fail ? Result<void>() : done;
  }
  Result<void> operator()(const StopKubelet& /*change*/) const {
    constexpr int no_such_unit = 5;
    const auto ended = node_.run({"systemctl", "stop", "kubelet.service"});
    return ended && ended->code == no_such_unit ? Result<void>() : ended_well(ended, "systemctl stop kubelet");
  }
  Result<void> operator()(const RunKubeadm& c) const {
    Words words{"kubeadm"};
    words.append_range(c.words);
    for (int tries = 1;; ++tries) {
      const auto ended = node_.run(words, at::log);
      if (c.may_fail || (ended && ended->code == 0)) return {};
      if (!ended) return fail(ended.error());
      // Before an upgrade changes anything, a Job must end within 15 s. That is too short while the pods of a drained node start elsewhere.
      if (tries == 5 || !ended->output.contains("[ERROR CreateJob]"))
        return fail(Code::unavailable,
                    std::format("kubeadm {} has failed (all of it: {}): {}", c.words.front(), at::log, cause_in(ended->output)));
    }
  }

  Result<void> operator()(const CallApi& c) const {
    const auto access = access_by(node_, c.kubeconfig);
    const auto reply = access ? call_api(node_, *access, c.method, c.path, c.body) : fail(access.error());
    if (reply || c.may_fail) return {};
    const bool was_done = access && reply.error().code == (c.method == "DELETE" ? Code::not_found : Code::exists);
    return was_done ? Result<void>() : fail(reply.error());
  }
  Result<void> operator()(const LeaveEtcd& c) const {
    const auto leave = [&] {
      const auto access = access_by(node_, c.kubeconfig);
      return access ? leave_etcd(node_, *access, c.peer_url) : fail(access.error());
    };
    auto left = leave();
    if (!c.is_patient) return left;
    for (const auto pause : {5s, 10s, 20s, 30s})
      if (!left) node_.sleep(pause), left = leave();
    if (!left) left.error().message.insert(0, "this member can't leave etcd, so it keeps its data and keys: ");
    return left;
  }

  Result<void> operator()(const Terminate& c) const {
    for (const int process : node_.processes_with(c.word)) node_.terminate(process);
    return {};
  }
  Result<void> operator()(const AwaitExit& c) const {
    return within(
        3min, [&] { return node_.processes_with(c.word).empty(); }, c.name + " doesn't stop");
  }
  Result<void> operator()(const AwaitRestorePod& c) const {
    std::string why;
    const auto has_ended = [&] { return node_.has(c.done).value_or(false) || !(why = failure_of(c.name)).empty(); };
    const auto ended = within(15min, has_ended, "etcdutl hasn't ended within 15 minutes: can the host pull " + c.image + "?");
    return why.empty() ? ended : fail(Code::unavailable, "etcdutl has failed: " + why);
  }
  Result<void> operator()(const AwaitPod& c) const {
    constexpr int seconds_well = 10;
    const StaticPod pod(c.manifest);
    const auto earlier = node_.list(at::pod_logs).value_or(Words());
    const auto passes = [&](const std::string& url) {
      const auto reply = node_.call({.url = url});
      return reply && reply->status >= 200 && reply->status < 400;
    };
    int well = 0;
    std::optional<std::string> crash;
    const auto is_decided = [&] {
      well = node_.runs(pod.words()) && std::ranges::all_of(pod.probe_urls(), passes) ? well + 1 : 0;
      crash = well > 0 ? std::nullopt : repeated_crash(c.component, pod.words(), earlier);
      return well >= seconds_well || crash;
    };
    const auto decided = within(4min, is_decided, c.component + " isn't ready within 4 minutes");
    return crash ? fail(Code::unavailable, c.component + " ends again and again: " + *crash) : decided;
  }
  Result<void> operator()(const AwaitApiServer& c) const {
    const auto is_ready = [&] {
      const auto reply = node_.call({.url = c.url + "/readyz"});
      return reply && (reply->status == 200 || reply->status == 401 || reply->status == 403);  // it may refuse anonymous requests
    };
    return within(10min, is_ready, c.otherwise);
  }

 private:
  static Result<void> make_folders(const path& folder) {
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    return error ? fail(path_error(error, "make", folder.string())) : Result<void>();
  }
  Result<void> on_files(Words words, const std::string& from, const std::string& to) const {
    words.append_range(Words{"-T", node_.outside(from), node_.outside(to)});
    return ended_well(node_.KubeadmNode::run(words), words.front());
  }
  Result<void> within(std::chrono::seconds limit, const std::function<bool()>& holds, const std::string& otherwise) const {
    const auto end = std::chrono::steady_clock::now() + limit;
    for (auto waited = 0s; !holds(); node_.sleep(1s), ++waited)
      if (waited >= limit || std::chrono::steady_clock::now() >= end) return fail(Code::unavailable, otherwise);
    return {};
  }
  // The kubelet has a folder for each manifest, and numbers a container's logs. Returns the cause once it has ended three times.
  std::optional<std::string> repeated_crash(const std::string& component, const Words& words, const Words& earlier) const {
    const auto prefix = std::format("kube-system_{}-", component);
    for (const auto& pod : node_.list(at::pod_logs).value_or(Words())) {
      if (!pod.starts_with(prefix) || std::ranges::contains(earlier, pod)) continue;
      const auto folder = in(in(at::pod_logs, pod), component);
      const auto log = node_.read(in(folder, "2.log")).value_or(std::nullopt).value_or("");
      if (log.empty() || node_.runs(words)) continue;
      auto line = cause_in(log);
      if (line.empty()) line = reconcile::cut(log.substr(0, log.find('\n')), longest_cause);  // etcd's usage follows its error
      constexpr std::string_view before_text = " F ";
      return line.contains(before_text) ? line.substr(line.find(before_text) + before_text.size()) : line;
    }
    return std::nullopt;
  }
  std::string failure_of(const std::string& pod) const {
    std::string out;
    for (const auto& name : node_.list(at::pod_logs).value_or(Words())) {
      if (!name.starts_with("kube-system_" + pod)) continue;
      const auto text = node_.read(in(in(at::pod_logs, name), "restore/0.log")).value_or(std::nullopt).value_or("");
      for (const auto& line : lines_of(text))
        if (line.contains("Error:") || line.contains("fatal") || line.contains("panic")) out = line;
    }
    return out;
  }

  KubeadmNode& node_;
};

}  // namespace

Result<void> carry_out(KubeadmNode& node, const Change& change) { return std::visit(NodeActor(node), change); }

}  // namespace endstate::agent::kubeadm
