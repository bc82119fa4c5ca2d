#include "controllers/machine_set/checks/artifacts.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "apis/v1alpha1/downloads.hpp"
#include "controllers/common/cut.hpp"

namespace endstate::machine_set {
namespace {

std::string hop_suffix(int hop) { return hop == 0 ? std::string() : " redirect " + std::to_string(hop); }

// The options of hosts, with the name of the first that has them. Without a name they are assumed.
struct HostOptions {
  Text host;
  api::DownloadRules rules;
  std::string on_host() const { return host.empty() ? std::string() : "on Host " + host.str() + ", "; }
};

std::vector<HostOptions> reported_options(const PreflightInput& in, const Text& revision) {
  std::vector<HostOptions> all;
  std::set<std::string_view> known;
  for (const auto& h : in.hosts) {
    if (h.revision == revision || !h.assignment) continue;
    const auto& conditions = h.assignment->status.conditions;
    const auto* report = reconcile::find_condition(conditions, api::downloads_condition);
    if (report && known.insert(report->message.view()).second)
      all.push_back({h.assignment->spec.node_name, *api::reported_rules(conditions)});
  }
  return all;
}

class ArtifactChecker {
 public:
  ArtifactChecker(const PreflightInput& in, const Text& revision) : in_(in), options_(reported_options(in, revision)) {}

  void check(const api::MachinePackageVersion& package) {
    package_ = package.metadata.name;
    if (!is_allowed_on_hosts(package)) return;
    for (const auto& artifact : artifacts_of(package.spec)) {
      const auto url = artifact.url.str();
      const auto reach = reach_of(url);
      if (reach == Reach::file) doubts_.insert("file:// is on the hosts themselves: not looked at");
      if (reach == Reach::reserved) doubts_.insert("reserved name: not looked up");
      if (reach != Reach::ask || !addresses_.insert(url).second) continue;
      const auto askers = hosts_without_mirror(url);
      if (askers.empty())
        doubts_.insert("the hosts have a mirror: not looked at");
      else if (addresses_.size() > max_artifacts)
        doubts_.insert("only the first " + std::to_string(max_artifacts) + " were looked at");
      else
        follow(url, askers);
    }
  }

  ArtifactsChecked result() && {
    std::string doubts;
    for (const auto& doubt : doubts_) doubts += "; " + doubt;
    if (failures_ > 0) {
      if (failures_ > 1) out_.message += " (and " + std::to_string(failures_ - 1) + " more)";
    } else if (waiting_ > 0) {
      out_.result = api::PreflightResult::pending;
      out_.message = "waits for " + std::to_string(waiting_) + " addresses to answer";
    } else if (!unreached_.empty()) {
      out_.result = api::PreflightResult::skipped;
      out_.message = unreached_ + "; if the hosts can't download it either, the first of them reports ArtifactUnavailable" + doubts;
    } else if (found_ > 0) {
      out_.message = std::to_string(found_) + " addresses answer" + doubts;
    } else {
      out_.result = doubts.empty() ? api::PreflightResult::passed : api::PreflightResult::skipped;
      out_.message = doubts.empty() ? "nothing new to fetch" : doubts.substr(2);
    }
    return std::move(out_);
  }

 private:
  void fail(std::string why) {
    if (failures_++ > 0) return;
    out_.result = api::PreflightResult::failed;
    out_.message = std::move(why);
    out_.package = package_;
  }

  // The architectures of the hosts aren't known here, so one allowed artifact is enough.
  bool is_allowed_on_hosts(const api::MachinePackageVersion& package) {
    const auto artifacts = artifacts_of(package.spec);
    for (const auto& o : options_) {
      std::string refused;
      const auto is_allowed = [&](const api::Artifact& artifact) {
        const auto all = api::with_mirrors(artifact.url.str(), o.rules);
        const auto at = std::find_if(all.begin(), all.end(), [&](const std::string& url) { return !api::is_allowed(url, o.rules); });
        if (at != all.end() && refused.empty()) refused = *at;
        return at == all.end();
      };
      if (artifacts.empty() || std::any_of(artifacts.begin(), artifacts.end(), is_allowed)) continue;
      fail(o.on_host() + api::url_for_message(refused) + " is not below an allow-url: add one to the agent's options, and restart it");
      return false;
    }
    return true;
  }

  std::vector<HostOptions> hosts_without_mirror(const std::string& url) const {
    if (options_.empty()) return {{{}, {.allowed = {std::string(api::url_origin(url))}, .follow_redirects = true}}};
    auto some = options_;
    std::erase_if(some, [&](const HostOptions& o) { return api::with_mirrors(url, o.rules).size() > 1; });
    return some;
  }

  void follow(const std::string& url, const std::vector<HostOptions>& askers) {
    const auto shown = api::url_for_message(url);
    std::string at = url;
    for (int hop = 0;; ++hop) {  // redirect_refusal() ends it
      const auto* answer = ask(head_id(url, hop), "HEAD", at);
      // An address that is signed for GET refuses HEAD with 403 (S3).
      if (answer && (answer->status == 403 || answer->status == 405 || answer->status == 501)) answer = ask(get_id(url, hop), "GET", at);
      if (!answer) return;
      if (!api::is_redirect(answer->status))
        return judge(hop == 0 ? shown : shown + " redirects to " + api::url_for_message(at) + ", which", *answer, askers);
      at = api::redirect_target(at, answer->location);
      for (const auto& o : askers) {
        auto why = api::redirect_refusal(at, hop + 1, o.rules);
        if (why.empty() && api::url_host(at) == "localhost" && !api::stays_allowed(at, o.rules))
          why = "redirects to localhost: name the file's own address in the package";
        if (!why.empty()) return fail(o.on_host().append(shown).append(" ").append(why));
      }
    }
  }

  void judge(const std::string& what, const ArtifactAnswer& answer, const std::vector<HostOptions>& askers) {
    const auto has_passwords = [](const HostOptions& o) { return o.rules.has_passwords; };
    const bool may_log_in = (answer.status == 401 || answer.status == 403) && std::all_of(askers.begin(), askers.end(), has_passwords);
    if (answer.status >= 200 && answer.status < 300)
      ++found_;
    else if (answer.status != 0 && !may_log_in)
      fail(what + " answers " + std::to_string(answer.status) + "; put it there, or name another version in the template");
    else if (unreached_.empty())
      unreached_ = what + (may_log_in ? " wants a password, which only the hosts have"
                                      : " doesn't answer the operator: " + std::string(cut(answer.error, 150)));
  }

  // Returns null if there is no answer yet.
  const ArtifactAnswer* ask(const std::string& id, std::string_view method, const std::string& url) {
    if (out_.queries.size() == max_artifact_queries) {
      doubts_.insert("too many redirects to follow all");
      return nullptr;
    }
    reconcile::Query q{.id = id, .max_age = preflight_again};
    q.http = reconcile::HttpQuery{.method = std::string(method), .url = url};
    out_.queries.push_back(std::move(q));
    const auto it = in_.answers.find(id);
    waiting_ += it == in_.answers.end();
    return it == in_.answers.end() ? nullptr : &it->second;
  }

  const PreflightInput& in_;
  const std::vector<HostOptions> options_;
  ArtifactsChecked out_;
  Text package_;  // that is being checked
  std::set<std::string> addresses_, doubts_;
  std::string unreached_;  // the first address that only the hosts can judge
  std::size_t found_ = 0, waiting_ = 0, failures_ = 0;
};

}  // namespace

ArtifactsChecked check_artifacts(const std::vector<const api::MachinePackageVersion*>& packages, const PreflightInput& in,
                                 const Text& revision) {
  ArtifactChecker checker(in, revision);
  for (const auto* package : packages) checker.check(*package);
  return std::move(checker).result();
}

Reach reach_of(std::string_view url) {
  if (url.starts_with("file:")) return Reach::file;
  const auto host = api::url_host(url);
  static constexpr std::array reserved{std::string_view("example"),     std::string_view("invalid"),     std::string_view("test"),
                                       std::string_view("example.com"), std::string_view("example.net"), std::string_view("example.org")};
  for (const auto name : reserved)
    if (host == name || host.ends_with("." + std::string(name))) return Reach::reserved;
  return Reach::ask;
}

std::string head_id(std::string_view url, int hop) { return "artifact HEAD " + std::string(url) + hop_suffix(hop); }
std::string get_id(std::string_view url, int hop) { return "artifact GET " + std::string(url) + hop_suffix(hop); }

bool is_artifact_question(std::string_view id) { return id.starts_with("artifact "); }

}  // namespace endstate::machine_set
