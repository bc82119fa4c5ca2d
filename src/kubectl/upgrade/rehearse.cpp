#include "src/kubectl/upgrade/rehearse.hpp"

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/progress_lines.hpp"

namespace endstate::kubectl {

int rehearse_upgrade(const Session& s, const UpgradeArgs& args, const std::string& version) {
  using v1alpha1::RehearsalResult;
  const auto request = version + " " + reconcile::format_rfc3339_micro(s.client.now());
  const auto what = "cluster/" + args.cluster;
  if (args.delivery == Delivery::create || s.client.is_dry_run())
    if (const auto asked = patch_json(s.client, reconcile::resource_of<v1alpha1::Cluster>, s.name_space, args.cluster,
                                      annotating(v1alpha1::annotation::rehearse, request));
        !asked)
      return s.fail(asked.error());
  s.out << what << ": rehearses " << version << (args.delivery == Delivery::create ? "" : " (dry run)") << std::endl;
  if (args.delivery != Delivery::create || !args.wait) return exit_code::good;
  const auto began = s.client.mono();
  ProgressLines shown(s.out, terminal_of(s.out), began);
  for (;; s.client.sleep(std::chrono::seconds(1))) {
    const auto cluster = s.client.get<v1alpha1::Cluster>(s.name_space, args.cluster);
    if (!cluster) return s.fail(cluster.error());
    const auto rehearsal = (*cluster)->status.control_plane.rehearsal.value_or(v1alpha1::Rehearsal{});
    const bool has_begun = rehearsal.request == request;
    if ((*cluster)->metadata.annotations.get(v1alpha1::annotation::rehearse) != request || (has_begun && !(rehearsal.version == version)))
      return s.fail("another rehearsal has taken its place: run this again", exit_code::no);
    if (has_begun && rehearsal.result != RehearsalResult::running) {
      if (rehearsal.result == RehearsalResult::skipped) return s.fail(plain(rehearsal.message.view()), exit_code::no);
      const auto on = rehearsal.backup.empty() ? "" : " on the backup " + rehearsal.backup.str();
      const bool has_passed = rehearsal.result == RehearsalResult::passed;
      shown.show_last({{what, (has_passed ? "passed" : "failed") + on + ": " + plain(rehearsal.message.view())}}, s.client.mono());
      return has_passed ? exit_code::good : s.fail("the rehearsal has failed; the cluster wasn't changed", exit_code::no);
    }
    shown.show({{what, has_begun ? "a copy is being examined" : "waits for the operator"}}, s.client.mono());
    if (args.timeout.count() > 0 && s.client.mono() - began >= args.timeout)
      return s.fail("not over after " + reconcile::format_duration(args.timeout) + " (--timeout); the rehearsal goes on",
                    exit_code::pending);
  }
}

}  // namespace endstate::kubectl
