// What the loop reads for a control plane on machines, besides its Machines. Pure data.
#pragma once
#include <functional>

#include "controllers/cluster/hosted/children/child.hpp"

namespace endstate::cluster {

struct JobSketch;  // hosted/children/child_jobs.hpp

inline constexpr std::string_view etcd_pods_question = "members/etcd";
inline constexpr std::chrono::seconds etcd_pods_age{300};

struct StaticEtcd {  // a mirror pod that is ready
  std::string node, address, image;
  std::int64_t quota = 0;
};

struct MemberFacts {
  bool knows_encryption = false;                  // HostedFacts has the Secret, unless that is missing
  std::optional<std::vector<StaticEtcd>> etcd{};  // nullopt: there is no recent answer
  bool cant_list_etcd = false;
  bool knows_jobs = false;  // HostedFacts has those of its etcd, with their pods and logs
  // Makes a Job in endstate-system, whose first step gets a certificate and waits for the member at that URL. Null: there is no image.
  std::function<ChildObject(const JobSketch&, const std::string& url)> etcd_job{};
};

}  // namespace endstate::cluster
