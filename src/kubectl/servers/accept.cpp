#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/servers/run.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {

int run_accept_host(const Session& s, const AcceptHostArgs& args) {
  using v1alpha1::Host, v1alpha1::annotation::accept_hardware;
  const auto text = reconcile::format_rfc3339_micro(s.client.now()) + (args.reason.empty() ? "" : ": " + args.reason);
  const auto asked = patch_json(s.client, reconcile::resource_of<Host>, s.name_space, args.host, annotating(accept_hardware, text));
  if (!asked) return s.fail(asked.error());
  reconcile::Ref<Host> host;
  const auto look = [&]() -> Result<Awaited> {
    auto found = s.client.get<Host>(s.name_space, args.host);
    if (!found) return reconcile::fail(found.error());
    host = std::move(*found);
    return Awaited{.lines = {}, .is_done = !host->metadata.annotations.has(accept_hardware)};
  };
  if (s.client.is_dry_run()) {
    s.out << "host/" << args.host << " accepted (dry run)\n";
    return exit_code::good;
  }
  if (const int code = GroundWatch(s, std::chrono::seconds(30)).until(look); code != exit_code::good) return code;
  s.out << "host/" << args.host << " accepted\n";
  for (const auto type : v1alpha1::hardware_conditions)
    if (const auto* left = reconcile::find_condition(host->status.conditions, type))
      s.err << "note: its agent still finds " << type << ": " << plain(left->message.str()) << "\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
