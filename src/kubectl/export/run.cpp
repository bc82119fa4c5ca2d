#include "src/kubectl/export/run.hpp"

#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/topology.hpp"
#include "src/kubectl/export/short_form.hpp"
#include "src/kubectl/objects/calls.hpp"

namespace endstate::kubectl {

int run_export_cluster(const Session& s, const ExportArgs& args) {
  const auto stored = get_json(s.client, reconcile::resource_of<v1alpha1::Cluster>, s.name_space, args.cluster);
  if (!stored) return s.fail(stored.error());
  if (stored->is_null()) return s.fail("there is no Cluster " + args.cluster + " in the namespace " + s.name_space, exit_code::no);
  const auto cluster = s.client.read<v1alpha1::Cluster>(stored->dump());
  const auto snapshot = cluster ? read_topology(s.client, *cluster) : reconcile::fail(cluster.error());
  if (!snapshot) return s.fail(snapshot.error());
  const auto form = short_form(*stored, *snapshot);
  if (!form) return s.fail("Cluster " + args.cluster + " can't be exported now: " + plain(form.error().message), exit_code::no);
  s.out << yaml_stream(std::vector<Json>(1, form->manifest));
  for (const auto& note : form->notes) s.err << "note: " << plain(note) << "\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
