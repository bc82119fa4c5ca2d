// Carries out one task of the add-ons' plan by the program helm. It blocks.
#pragma once
#include "controllers/cluster/addons/helm_task.hpp"
#include "reconcile/tls/credentials.hpp"
#include "src/common/programs.hpp"

namespace endstate {

// It is made anew from what the operator has accepted, so no user's kubeconfig can make Helm read a file or start a program.
std::string kubeconfig_for(const reconcile::Credentials& credentials);

// Only inspect has a content.
Result<addons::HelmContent> carry_out(const addons::HelmTask& task, const std::string& kubeconfig, std::size_t memory,
                                      const std::stop_token& stop);

}  // namespace endstate
