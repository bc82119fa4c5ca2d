#include <format>

#include "apis/v1alpha1/reasons/installation.hpp"
#include "controllers/host/installation.hpp"
#include "src/kubectl/client/confirm.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/servers/run.hpp"

namespace endstate::kubectl {

int run_install_hosts(const Session& s, const InstallHostsArgs& args, std::istream& answers) {
  std::vector<reconcile::Ref<v1alpha1::Host>> hosts;
  for (const auto& name : args.hosts) {
    auto found = s.client.get<v1alpha1::Host>(s.name_space, name);
    if (!found) return s.fail(found.error());
    if (const auto why = host::why_not_installable(**found, {}); !why.empty())
      return s.fail(std::format("nothing was changed, because host/{} can't be installed: {}", name, why), exit_code::no);
    hosts.push_back(std::move(*found));
  }
  s.out << "All data on " << (hosts.size() == 1 ? "this server" : "these " + std::to_string(hosts.size()) + " servers") << " is lost.\n"
        << std::flush;
  if (!args.confirmed && !s.client.is_dry_run() &&
      !confirms_by_name(s, hosts.size() == 1 ? "host" : "first host", args.hosts.front(), answers))
    return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  for (const auto& host : hosts) {
    const auto& meta = host->metadata;
    const auto asked = patch_json(s.client, reconcile::resource_of<v1alpha1::Host>, s.name_space, meta.name.str(),
                                  annotating(v1alpha1::annotation::install, meta.uid.view()));
    if (!asked) return s.fail(asked.error());
    s.out << "host/" << meta.name.view() << " installation requested" << (s.client.is_dry_run() ? " (dry run)" : "") << "\n";
  }
  s.err << "note: kubectl endstate describe host/" << args.hosts.front() << " shows how far it is\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
