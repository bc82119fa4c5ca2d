// Where kubeadm and these steps keep their files.
#pragma once
#include <string>

#include "apis/v1alpha1/kubeadm_node.hpp"

namespace endstate::agent::kubeadm {

namespace given = v1alpha1::kubeadm;

inline std::string in(std::string_view folder, std::string_view name) { return std::string(folder).append("/").append(name); }

namespace at {

inline constexpr auto kubernetes = "/etc/kubernetes", manifests = "/etc/kubernetes/manifests", pki = "/etc/kubernetes/pki";
inline constexpr auto admin_conf = "/etc/kubernetes/admin.conf", kubelet_conf = "/etc/kubernetes/kubelet.conf";
inline constexpr auto kubeadm_copies = "/etc/kubernetes/tmp", kubelet = "/var/lib/kubelet", usual_data = "/var/lib/etcd";
inline constexpr auto stopped_pods = "/etc/kubernetes/endstate-restore";  // their manifests, while a restore is under way
inline constexpr auto journal = "/var/lib/endstate-kubeadm", log = "/var/lib/endstate-kubeadm/kubeadm.log";
inline constexpr auto revival = "/var/lib/endstate-kubeadm/revival";
inline constexpr auto kept = "/var/lib/endstate-kept", pod_logs = "/var/log/pods";
inline constexpr auto may_drop_copy = "/run/endstate-member-left";
inline constexpr auto work = "/run/endstate-kubeadm";             // in memory, and gone after each step
inline constexpr auto dry_run = "/run/endstate-kubeadm/dry-run";  // where kubeadm writes with --dry-run

}  // namespace at

// The files of the journal (facts.hpp).
namespace entry {

inline constexpr auto version = "version", manifests = "manifests", upgrading = "upgrading", joining = "joining", left = "left";
inline constexpr auto first_config = "init.yaml", renewing = "renewed", kubelet_of = "kubelet-", registered = "registered";

}  // namespace entry

inline constexpr auto etcd_file = "etcd.yaml", api_server_file = "kube-apiserver.yaml";
inline constexpr const char* component_files[] = {etcd_file, api_server_file, "kube-controller-manager.yaml", "kube-scheduler.yaml"};
inline std::string component_of(std::string_view file) { return std::string(file.substr(0, file.find('.'))); }
inline constexpr const char* kubelet_files[] = {"config.yaml", "kubeadm-flags.env"};

}  // namespace endstate::agent::kubeadm
