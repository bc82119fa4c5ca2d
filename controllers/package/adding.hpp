// Adds a version of Kubernetes that a Cluster or a release names, and that isn't stored. A part of their plans. Pure.
//
// The catalog reads checksums and digests once. The package versions then have them, and are immutable.
#pragma once
#include <functional>
#include <optional>

#include "controllers/model/catalog.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::package {

struct CatalogRequest {
  std::string version;
  bool is_for_kubeadm = false;
  CatalogSource source{};
  friend auto operator<=>(const CatalogRequest&, const CatalogRequest&) = default;
};
struct CatalogAnswer {  // empty: it is being read
  struct Object {
    bool is_control_plane = false;
    std::string name, json;
  };
  std::vector<Object> objects{};
  std::string error{};
};
using Catalog = std::function<CatalogAnswer(const CatalogRequest&, reconcile::MonoTime now)>;  // never waits

inline constexpr std::string_view source_question = "catalog-source";
// What is lacking is said as the arguments of `catalog add`: the version, and then this for kubeadm's programs.
inline constexpr std::string_view for_kubeadm = " --layout kubeadm";

struct Adding {
  std::string lacking{};
  CatalogAnswer answer{};
};
// `so_far` counts if it is about the same. Returns why the version can't be added, and what to do, or "" while it is being added.
std::string plan_adding(std::string_view lacking, const Adding& so_far, reconcile::Plan& plan);

}  // namespace endstate::package
