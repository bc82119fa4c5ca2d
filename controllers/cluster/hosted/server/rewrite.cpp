#include "controllers/cluster/hosted/server/rewrite.hpp"

#include <algorithm>

#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"

namespace endstate::cluster {
namespace {

template <int Which>
struct RewrittenObject {
  reconcile::ObjectMeta metadata;
  friend bool operator==(const RewrittenObject&, const RewrittenObject&) = default;
};
template <int Which>
consteval auto describe(const RewrittenObject<Which>*) {
  return reconcile::object("An object without its content.",
                           reconcile::field<&RewrittenObject<Which>::metadata>("metadata", "Its metadata."));
}
constexpr reconcile::Resource resource(const RewrittenObject<0>*) { return {"", "v1", "namespaces", "Namespace", false, "rewrite"}; }
constexpr reconcile::Resource resource(const RewrittenObject<1>*) { return {"", "v1", "configmaps", "ConfigMap", true, "rewrite"}; }
constexpr reconcile::Resource resource(const RewrittenObject<2>*) { return {"", "v1", "secrets", "Secret", true, "rewrite"}; }

const reconcile::Kind& rewritten_kind(std::string_view plural) {
  if (plural == "namespaces") return reconcile::kind_of<RewrittenObject<0>>;
  return plural == "configmaps" ? reconcile::kind_of<RewrittenObject<1>> : reconcile::kind_of<RewrittenObject<2>>;
}

constexpr std::size_t rewrites_at_once = 80;      // a pass has room for 100 actions
constexpr std::string_view past_all_names = "~";  // no name of these kinds sorts after it

// Removes the text up to the first slash, and returns it.
std::string take_segment(std::string_view& text) {
  const auto slash = text.find('/');
  const auto out = text.substr(0, slash);
  text.remove_prefix(slash == std::string_view::npos ? text.size() : slash + 1);
  return std::string(out);
}

class RewritePlanner {
 public:
  RewritePlanner(const HostedInput& in, const EncryptionState& state, std::string_view progress)
      : in_(in), state_(state), resource_(take_segment(progress)), name_space_(take_segment(progress)), name_(progress) {}

  RewritePlan run() {
    if (resource_.empty()) next_resource();
    if (resource_ != all_rewritten) go_on();
    out_.progress = resource_ == all_rewritten ? resource_ : resource_ + "/" + name_space_ + "/" + name_;
    return std::move(out_);
  }

 private:
  void next_resource() {
    const auto next = std::ranges::find_if(state_.stale, [&](const auto& one) { return one.view() > resource_; });
    resource_ = next == state_.stale.end() ? all_rewritten : next->view();
    name_space_.clear();
    name_ = past_all_names;
  }
  void go_on() {
    const auto* name_spaces = list("namespaces", "", std::chrono::minutes(10));
    if (!name_spaces) return;
    if (name_ != past_all_names) rewrite();
    if (name_ != past_all_names) return;
    const auto next = std::ranges::upper_bound(*name_spaces, name_space_);
    if (next == name_spaces->end()) return next_resource();
    name_space_ = *next;
    name_.clear();
    rewrite();
  }
  void rewrite() {
    const auto* names = list(resource_, name_space_, std::chrono::seconds(10));
    if (!names) return;
    for (auto name = std::ranges::upper_bound(*names, name_); name != names->end() && out_.actions.size() < rewrites_at_once; ++name) {
      auto mark = id_of(resource_, name_space_) + "/" + *name;
      if (!in_.facts.rewrite.done.contains(mark))
        out_.actions.push_back({.operation = reconcile::write::Patch{},
                                .kind = &rewritten_kind(resource_),
                                .cluster = connection_of(in_.cluster),
                                .name_space = name_space_,
                                .name = *name,
                                .why = "it is stored with the present key",
                                .mark = std::move(mark)});
      else if (out_.actions.empty())
        name_ = *name;
    }
    if (out_.actions.empty())
      name_ = past_all_names;
    else
      out_.failure = in_.facts.rewrite.failure;
  }

  // It has the stage's time, so that nothing of an earlier one counts.
  std::string id_of(const std::string& plural, const std::string& name_space) const {
    return std::string(rewrite_mark) + plural + "/" + name_space + "/" + std::to_string(state_.since.time_since_epoch().count());
  }
  const std::vector<std::string>* list(const std::string& plural, const std::string& name_space, std::chrono::seconds max_age) {
    const auto& kind = rewritten_kind(plural);
    const auto id = id_of(plural, name_space);
    const auto found = in_.facts.rewrite.lists.find(id);
    const bool has_failed = found != in_.facts.rewrite.lists.end() && !found->second;
    out_.queries.push_back({.id = id,
                            .cluster = connection_of(in_.cluster),
                            .resource = kind.resource,
                            .name_space = name_space,
                            .max_age = has_failed ? std::chrono::seconds(10) : max_age,
                            .items = &kind});
    if (has_failed)
      out_.failure = "list " + plural + (name_space.empty() ? "" : " in " + name_space) + ": " + found->second.error().message;
    return found == in_.facts.rewrite.lists.end() || has_failed ? nullptr : &*found->second;
  }

  const HostedInput& in_;
  const EncryptionState& state_;
  std::string resource_, name_space_, name_;
  RewritePlan out_;
};

}  // namespace

RewritePlan plan_rewrite(const HostedInput& input, const EncryptionState& state, std::string_view progress) {
  return RewritePlanner(input, state, progress).run();
}

bool is_rewrite(const reconcile::Outcome& failure) {
  return failure.resource != nullptr && failure.resource == rewritten_kind(failure.resource->plural).resource;
}

RewriteFacts read_rewrite(const reconcile::Memory& memory) {
  RewriteFacts out;
  for (const auto& [id, fact] : memory.facts) {
    if (!id.starts_with(rewrite_mark)) continue;
    if (!fact.body) {
      out.lists.emplace(id, reconcile::fail(fact.body.error()));
      continue;
    }
    auto rest = std::string_view(id).substr(rewrite_mark.size());
    const auto& kind = rewritten_kind(take_segment(rest));
    std::vector<std::string> names;
    names.reserve(fact.items.size());
    for (const auto& item : fact.items) names.push_back(kind.meta(item.get()).name.str());
    std::ranges::sort(names);
    out.lists.emplace(id, std::move(names));
  }
  if (out.lists.empty()) return out;
  for (auto mark = memory.done.lower_bound(rewrite_mark); mark != memory.done.end() && mark->first.starts_with(rewrite_mark); ++mark)
    out.done.insert(mark->first);
  for (const auto& f : memory.failures)
    if (is_rewrite(f) && f.error.code != reconcile::Code::not_found) out.failure = f.what + ": " + f.error.message;
  return out;
}

}  // namespace endstate::cluster
