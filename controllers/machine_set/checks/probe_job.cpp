// Makes the body of a probe's Job from the user's template, which is raw JSON.
#include <nlohmann/json.hpp>

#include "controllers/common/cut.hpp"
#include "controllers/common/job_template.hpp"
#include "controllers/machine_set/checks/probe.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::machine_set {

using nlohmann::json;

std::string job_name(const ProbeSite& site, const Text& probe) {
  const auto seed = site.set.metadata.uid.str() + "/" + site.revision.str() + "/" + site.step.str() + "/" + probe.str();
  return site.set.metadata.name.str() + "-" + reconcile::hash_of(seed);
}

std::vector<std::string> read_failed_creates(const std::string& body) {
  std::vector<std::string> out;
  const auto list = json::parse(body, nullptr, false);
  if (!list.is_object() || !list.contains("items") || !list["items"].is_array()) return out;
  for (const auto& e : list["items"])
    if (reconcile::text_at(e, "reason") == "FailedCreate") out.emplace_back(cut(reconcile::text_at(e, "note"), 1024));
  return out;
}

std::string probe_query(const Text& step, const Text& probe) { return "probe/" + step.str() + "/" + probe.str(); }

reconcile::Result<std::string> job_of(const ProbeSite& site, const api::JobProbe& probe, const std::string& attempt) {
  return job_from_template(probe.job_template.raw,
                           {.name = job_name(site, probe.name),
                            .name_space = site.set.metadata.name_space.str(),
                            .labels = {{api::label::set_name, site.set.metadata.name}, {api::label::revision, site.revision}},
                            .annotations = {{api::annotation::probe_attempt, attempt}},
                            .timeout = api::timeout(probe),
                            .kept = std::chrono::hours(1)});
}

}  // namespace endstate::machine_set
