// The arguments of the commands adopt, bootstrap and reset.
#pragma once
#include <chrono>
#include <string>
#include <vector>

#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/args/hosts_args.hpp"

namespace endstate::kubectl {

struct AdoptArgs {
  std::string cluster;
  std::string from_kubeconfig, from_context;
  std::string node_selector;
  std::string patches;         // a folder
  std::string ignored_checks;  // of kubeadm, with commas
  std::string meta_server;     // as hosts reach the meta cluster; "": as in the kubeconfig
  bool control_plane = false, dry_run = false, undo = false;
  std::vector<std::string> nodes;  // undo; none: all
  std::chrono::seconds timeout{1800};
  SetupArgs setup{.form = EnrolForm::ssh, .all = true};
};

struct BootstrapArgs {
  std::string inventory;  // a file
  std::vector<std::string> members, spares;
  std::string address;  // "": that of the only member
  CatalogOptions source;
  std::string image, kubeadm_config, kubeconfig_out;  // files
  std::string pod_cidr, service_cidr, ignored_checks;
  bool dry_run = false;
  std::chrono::seconds timeout{1800};
  SetupArgs setup{.form = EnrolForm::ssh, .all = true};
  std::vector<std::string> groups{};
  std::vector<std::string> value_files{}, value_sets{};  // as Helm's --values and --set
};

struct ResetArgs {
  std::string inventory;                       // a file
  std::vector<std::string> groups{}, hosts{};  // no hosts: all
  bool dry_run = false, confirmed = false, force = false;
  SetupArgs setup{};
};

}  // namespace endstate::kubectl
