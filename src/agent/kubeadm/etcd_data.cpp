#include "src/agent/kubeadm/etcd_data.hpp"

#include <algorithm>
#include <format>

namespace endstate::agent::kubeadm {
namespace {

bool is_former(const std::string& name) { return name.starts_with("before-"); }

Changes copy_data_and_keys(const NodeFacts& facts, const std::string& folder) {
  Changes out{MakeFolder{at::kept}, MakeFolder{folder}};
  if (!facts.in_pki.empty()) out.emplace_back(Copy{at::pki, in(folder, "pki")});
  if (facts.has_data) out.emplace_back(Copy{facts.member_folder(), in(folder, "member"), true});
  return out;
}

}  // namespace

FateOfData fate_of_data(const NodeFacts& facts) {
  using enum FateOfData;
  if (facts.journal.left) return may_go;
  const bool is_readable = !facts.pod(etcd_file).image().empty();
  if (facts.manifest(etcd_file) && !is_readable && !facts.journal.is_joining) return unknown;  // kubeadm may have been cut off
  if (!facts.stopped.empty() && !facts.has_data && std::ranges::any_of(facts.in_data, is_former)) return unknown;
  if (is_readable && facts.has_data && !facts.founds_cluster()) return leaves_first;
  return facts.has_data || (std::ranges::contains(facts.in_pki, "ca.key") && !facts.shared_files) ? is_kept : may_go;
}

Result<Changes> plan_removal_of_data(const NodeFacts& facts, const std::string& copy) {
  const StopKubelet stop;  // or it would start etcd again, which makes new data
  Changes out;
  switch (fate_of_data(facts)) {
    case FateOfData::unknown:
      return fail(Code::invalid,
                  in(at::manifests, etcd_file) + " can't be read, or a restore hasn't ended, so this member keeps its data and keys");
    case FateOfData::leaves_first:
      out = {RunProgram{{"systemctl", "start", "kubelet"}, true},  // the others may need its vote to let it go
             LeaveEtcd{at::admin_conf, facts.pod(etcd_file).first_of("initial-advertise-peer-urls"), true},
             WriteFile{in(at::journal, entry::left), facts.data_folder}};
      [[fallthrough]];
    case FateOfData::may_go: out.append_range(Changes{WriteFile{at::may_drop_copy}, stop}); break;
    case FateOfData::is_kept: out = copy_data_and_keys(facts, in(at::kept, copy)); out.append_range(Changes{Flush{}, stop});
  }
  Remove data{{facts.member_folder()}};
  for (const auto& name : facts.in_data)
    if (is_former(name) || name.starts_with("restore-")) data.paths.push_back(in(facts.data_folder, name));
  out.emplace_back(std::move(data));
  return out;
}

Changes plan_safety_copy(const NodeFacts& facts, const std::string& copy) {
  const auto folder = in(at::kept, copy);
  std::string originals = facts.has_data ? in(facts.member_folder(), "snap/db\n") : "";
  for (const auto& [place, names] : {std::pair("", facts.in_pki), std::pair("/etcd", facts.in_etcd_pki)})
    for (const auto& name : names)
      if (name.ends_with(".key")) originals += std::format("{}{}/{}\n", at::pki, place, name);
  Changes out{Remove{{at::may_drop_copy}}};
  out.append_range(copy_data_and_keys(facts, folder));
  out.append_range(Changes{WriteFile{in(folder, originals_file), originals}, Flush{}});
  return out;
}

Changes plan_end_of_safety_copy(const std::string& copy, bool has_originals, bool may_go) {
  return has_originals || may_go ? Changes{Remove{{in(at::kept, copy)}}} : Changes();
}

}  // namespace endstate::agent::kubeadm
