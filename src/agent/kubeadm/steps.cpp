#include "src/agent/kubeadm/steps.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <format>

#include "src/agent/kubeadm/api.hpp"
#include "src/agent/kubeadm/etcd_data.hpp"
#include "src/agent/kubeadm/membership.hpp"
#include "src/agent/kubeadm/own_settings.hpp"
#include "src/agent/kubeadm/versions.hpp"
#include "src/common/lines.hpp"

namespace endstate::agent::kubeadm {
namespace {

std::string random_word(std::size_t size) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyz234567";  // 32, so that each is as likely as the others
  std::string out(size, ' ');
  if (::getentropy(out.data(), size) != 0) throw std::system_error(errno, std::generic_category(), "getentropy");
  for (char& c : out) c = letters[static_cast<unsigned char>(c) % letters.size()];
  return out;
}

auto this_second() { return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()); }
std::string name_of_copy() { return std::format("{:%Y%m%d-%H%M%S}.{}", this_second(), random_word(4)); }
JoinToken new_token() { return {random_word(6), random_word(16), std::format("{:%FT%TZ}", this_second() + std::chrono::minutes(20))}; }

}  // namespace

Result<void> Steps::perform(const Result<Changes>& plan) {
  if (!plan) return fail(plan.error());
  for (const auto& change : *plan)
    if (auto done = actor_(change); !done) return done;
  return {};
}

Result<void> Steps::follow(const std::function<Result<Changes>(const NodeFacts&)>& plan) {
  const auto facts = observe(node_);
  return facts ? perform(plan(*facts)) : fail(facts.error());
}

Result<void> Steps::make_folders() { return perform(Changes{MakeFolder{at::journal}, MakeFolder{std::string(given::patches_folder)}}); }

bool Steps::is_active(const std::string& unit) {
  const auto ended = node_.run({"systemctl", "--quiet", "is-active", unit});
  return ended && ended->code == 0;
}

Result<void> Steps::note(const std::string& version) {
  if (auto made = make_folders(); !made) return made;
  return follow([&](const NodeFacts& facts) { return plan_note(facts, version); });
}

Result<void> Steps::accept() {
  if (auto made = make_folders(); !made) return made;
  return follow(plan_acceptance);
}

Result<void> Steps::check(const std::string& version) {
  const auto facts = observe(node_);
  const auto fits = facts ? check_upgrade(*facts, version) : fail(facts.error());
  return fits && needs_upgrade(*facts, version) ? check_keys(*facts) : fits;
}

// An upgrade by the distribution would replace the programs that the agent installs.
Result<void> Steps::hold() {
  Changes plan;
  if (const auto apt = node_.run({"apt-mark", "--version"}); !apt)
    return apt.error().code == Code::not_found ? Result<void>() : fail(apt.error());
  for (const char* program : {"kubeadm", "kubelet"}) {
    const auto known = node_.run({"dpkg-query", "--show", program});
    if (!known) return fail(known.error());
    if (known->code == 0) plan.emplace_back(RunProgram{{"apt-mark", "hold", program}});
  }
  return perform(plan);
}

Result<void> Steps::upgrade(const std::string& version) {
  if (auto made = make_folders(); !made) return made;
  auto done = follow([&](const NodeFacts& facts) -> Result<Changes> {
    if (!needs_upgrade(facts, version)) return Changes();
    if (!facts.is_member()) return plan_upgrade(facts, version, false);
    if (auto has_keys = check_keys(facts); !has_keys) return fail(has_keys.error());
    const auto access = access_by(node_, at::admin_conf);
    const auto of_cluster = access ? cluster_version(node_, *access) : fail(access.error());
    if (!of_cluster) return fail(of_cluster.error());
    return plan_upgrade(facts, version, *of_cluster != "v" + version);
  });
  if (done) done = follow([&](const NodeFacts& facts) { return plan_end_of_upgrade(facts, version); });
  if (!done) std::ignore = follow(plan_after_failed_upgrade);  // the first error is the cause
  return done;
}

Result<void> Steps::try_joining() {
  const auto reset = [](const NodeFacts& facts) { return has_remains_of_attempt(facts) ? plan_reset(facts, name_of_copy()) : Changes(); };
  if (auto clean = follow(reset); !clean) return clean;
  if (auto made = perform(Changes{Remove{{at::work}}, MakeFolder{at::work}}); !made) return made;
  if (auto written = follow(plan_server_files); !written) return written;  // the keys may have come after the settings
  auto done = follow([](const NodeFacts& facts) { return plan_join(facts, new_token()); });
  const auto gone = actor_(Remove{{at::work}});
  return done ? gone : done;
}

Result<void> Steps::join() {
  const auto facts = observe(node_);
  const auto is_due = facts ? must_join(*facts) : fail(facts.error());
  if (!is_due) return fail(is_due.error());
  if (*is_due) {
    if (auto made = make_folders(); !made) return made;
    if (!try_joining()) {
      node_.sleep(std::chrono::seconds(15));
      if (auto again = try_joining(); !again) return again;
    }
  }
  return follow(plan_end_of_join);
}

Result<void> Steps::leave() {
  if (auto made = perform(Changes{MakeFolder{at::journal}, Remove{{at::work}}}); !made) return made;
  return follow([](const NodeFacts& facts) { return plan_leave(facts, name_of_copy()); });
}

Result<void> Steps::renew(std::chrono::days before) {
  return follow([&](const NodeFacts& facts) {
    if (!facts.is_member()) return Changes();
    const auto expiry = node_.run({"kubeadm", "certs", "check-expiration", "-o", "json"});
    return plan_renewal(facts, expiry && expiry->code == 0 ? expiry->output : "", before);
  });
}

Result<void> Steps::apply_settings() {
  auto done = follow(plan_server_files);
  if (done) done = follow(plan_rendering);
  if (done) done = follow(plan_new_manifests);
  if (const auto back = done ? done : follow(plan_former_manifests); !back)
    done.error().message += "; with its former settings: " + back.error().message;
  const auto ended = end_settings();
  return done ? ended : done;
}

Result<void> Steps::end_settings() { return follow(plan_end_of_settings); }

Result<std::string> Steps::make_safety_copy() {
  auto name = name_of_copy();
  const auto made = follow([&](const NodeFacts& facts) { return plan_safety_copy(facts, name); });
  if (made) return name;
  std::ignore = actor_(Remove{{in(at::kept, name)}});
  return fail(made.error());
}

Result<void> Steps::end_safety_copy(const std::string& name) {
  const auto listed = node_.read(in(in(at::kept, name), originals_file));
  if (!listed) return fail(listed.error());
  if (!*listed || name.contains('/')) return fail(Code::not_found, "there is no copy " + name);
  const bool has_originals = std::ranges::all_of(lines_of(**listed), [&](const std::string& path) {
    std::error_code error;
    return std::filesystem::file_size(node_.outside(path), error) > 0 && !error;
  });
  return perform(plan_end_of_safety_copy(name, has_originals, node_.has(at::may_drop_copy).value_or(false)));
}

}  // namespace endstate::agent::kubeadm
