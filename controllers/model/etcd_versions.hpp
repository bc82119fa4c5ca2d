// The steps that etcd demands of an upgrade, for every type of control plane. Pure.
#pragma once
#include <string>
#include <string_view>

#include "controllers/common/minor.hpp"

namespace endstate::cluster {

// Returns why etcd can't go from one version to the other, or "" if it can. What a version such as "3.6" or "latest" leaves open passes.
std::string why_no_etcd_step(std::string_view from, std::string_view to);

// Returns the minor version of etcd that kubeadm installs unless its configuration names one, or "" if that isn't known.
std::string etcd_of_kubeadm(Minor kubernetes);

}  // namespace endstate::cluster
