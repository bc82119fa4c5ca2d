// Where a node of kubeadm has its programs. Its package kubeadm-settings says that, so one version of kubeadm and of the kubelet fits every
// cluster: an adopted one with the distribution's paths and unit, and the meta cluster with endstate's. Pure.
#pragma once
#include "apis/v1alpha1/packages.hpp"

namespace endstate {

// The end of the PATH in the settings. Before it stand the folders of kubeadm and of the kubelet, or one for both if endstate has
// installed them, and so owns the kubelet's unit.
inline constexpr std::string_view usual_program_folders = ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
std::string_view own_kubelet_unit();

// Returns the spec as a host with these settings must install it. `settings` may be null.
v1alpha1::MachinePackageVersionSpec fitted_to_node(const v1alpha1::MachinePackageVersion& package,
                                                   const v1alpha1::MachinePackageVersion* settings);

}  // namespace endstate
