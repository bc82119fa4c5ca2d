// How Jobs reach the members of an etcd, wherever that runs. Pure.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "controllers/cluster/hosted/children/child_jobs.hpp"

namespace endstate::cluster {

struct EtcdEndpoint {
  std::string name, url;
  std::string id;  // in the names of Jobs
};

struct EtcdAccess {
  std::vector<EtcdEndpoint> members{};
  std::string job_prefix{};
  std::function<ChildObject(const JobSketch&)> job{};

  std::string job_name(std::string_view step) const { return job_prefix + std::string(step); }
};

// Of a Hosted cluster. The result refers to `site`.
inline EtcdAccess access_to(const Site& site) {
  EtcdAccess out{.job_prefix = site.child("etcd-"), .job = [&site](const JobSketch& sketch) { return etcd_job(site, sketch); }};
  for (std::int64_t i = 0; i < site.members; ++i) out.members.push_back({site.member(i), site.client_url(i), std::to_string(i)});
  return out;
}

}  // namespace endstate::cluster
