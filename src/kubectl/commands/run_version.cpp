#include <nlohmann/json.hpp>

#include "apis/v1alpha1/fence.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/common/version.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

int run_version(Client* client, const VersionArgs& args, std::ostream& out, std::ostream& err) {
  nlohmann::json report{{"clientVersion", {{"gitVersion", version}}}};  // the names of `kubectl version`
  std::string text = "Client Version: " + std::string(version) + "\n";
  if (client != nullptr) {
    if (const auto fence = client->get<v1alpha1::Fence>({}, v1alpha1::fence_name)) {
      report["operatorVersion"]["gitVersion"] = (*fence)->spec.version.str();
      text += "Operator Version: " + plain((*fence)->spec.version) + "\n";
    } else {
      err << "note: the operator's version can't be read: " << plain(explain_error(fence.error())) << "\n";
    }
  }
  out << (args.output.empty() ? text : args.output == "json" ? report.dump(2) + "\n" : reconcile::json_to_yaml(report.dump()).value());
  return exit_code::good;
}

}  // namespace endstate::kubectl
