#include "controllers/model/etcd_versions.hpp"

#include <algorithm>

#include "controllers/model/versions.hpp"

namespace endstate::cluster {
namespace {

// Before 3.5.20, a promoted learner stays one on disk, and 3.6 doesn't start with two (etcd-io/etcd#19557). 3.6.11 is what etcd's guide
// to 3.7 asks for.
constexpr std::string_view oldest_before_next_etcd[] = {"3.5.20", "3.6.11"};

}  // namespace

std::string why_no_etcd_step(std::string_view from, std::string_view to) {
  from = from.substr(0, from.find('-'));  // Kubernetes' images have a revision there
  const auto now = minor_of(from), next = minor_of(to);
  if (!now || !next || *next <= *now) return {};
  const Minor following{now->major, now->minor + 1};
  if (following < *next)
    return "etcd goes up one minor version at a time, and has " + text(*now) + ": give it " + text(following) + " first";
  for (const auto oldest : oldest_before_next_etcd)
    if (minor_of(oldest) == now && std::ranges::count(from, '.') == 2 && older(from, oldest))
      return "etcd " + std::string(from) + " can't go to " + text(*next) + ": give it " + std::string(oldest) + " or a later " +
             text(*now) + " first";
  return {};
}

// kubeadm's SupportedEtcdVersion (cmd/kubeadm/app/constants).
std::string etcd_of_kubeadm(Minor kubernetes) {
  if (kubernetes.major != 1 || kubernetes.minor > 37) return {};
  return kubernetes.minor == 37 ? "3.7" : kubernetes.minor >= 34 ? "3.6" : "3.5";
}

}  // namespace endstate::cluster
