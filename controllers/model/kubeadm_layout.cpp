#include "controllers/model/kubeadm_layout.hpp"

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/kubeadm_node.hpp"

namespace endstate {
namespace {

std::string program_folders(const v1alpha1::MachinePackageVersion& settings) {
  for (const auto& file : settings.spec.files) {
    if (file.path != v1alpha1::kubeadm::settings_file) continue;
    const auto path = v1alpha1::kubeadm::settings_in(file.content.view()).path;
    if (path.ends_with(usual_program_folders)) return path.substr(0, path.size() - usual_program_folders.size());
  }
  return {};
}

}  // namespace

std::string_view own_kubelet_unit() {
  return "[Unit]\n"
         "Description=kubelet, the node agent of Kubernetes\n"
         "Wants=network-online.target\n"
         "After=network-online.target containerd.service\n"
         "StartLimitIntervalSec=0\n"
         "[Service]\n"
         "EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env\n"
         "ExecStart=/usr/local/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf "
         "--kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS\n"
         "Restart=always\n"
         "RestartSec=5\n"
         "[Install]\n"
         "WantedBy=multi-user.target\n";
}

v1alpha1::MachinePackageVersionSpec fitted_to_node(const v1alpha1::MachinePackageVersion& package,
                                                   const v1alpha1::MachinePackageVersion* settings) {
  auto spec = package.spec;
  const auto name = spec.package_name.str();
  const auto folders = settings != nullptr ? program_folders(*settings) : std::string();
  if (folders.empty() || !package.metadata.labels.has(v1alpha1::kubeadm::layout_label) || (name != "kubeadm" && name != "kubelet") ||
      !spec.install || spec.install->path != "/usr/bin/" + name)
    return spec;
  const auto colon = folders.find(':');
  spec.install->path = std::string(name == "kubeadm" ? folders.substr(0, colon) : folders.substr(folders.rfind(':') + 1)) + "/" + name;
  if (colon == std::string_view::npos && spec.service && spec.service->content.empty()) spec.service->content = own_kubelet_unit();
  return spec;
}

}  // namespace endstate
