// The Jobs of a restore. No pod mounts two claims, which local volumes on different nodes would forbid: a source pod offers the file to
// clients of etcd's CA, and a Job beside each member fetches it. Pure.
#pragma once
#include <string>

#include "apis/v1alpha1/restore.hpp"
#include "controllers/backup/options.hpp"
#include "controllers/cluster/hosted/children/child.hpp"
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::restore {

// Label of these Jobs and their pods: the restore's id.
inline constexpr std::string_view restore_label = "endstate.dev/restore";
std::string id_of(const v1alpha1::ClusterRestore& restore);

enum class VolumeWork : std::uint8_t { fill, swap, swap_back, clean, fill_again, swap_again };
std::string source_job_name(const v1alpha1::ClusterRestore& restore);
std::string job_prefix(const v1alpha1::ClusterRestore& restore, VolumeWork work);  // also of their pods
std::string volume_job_name(const v1alpha1::ClusterRestore& restore, VolumeWork work, std::int64_t member);

struct RestoreOrder {
  const backup::JobOptions& options;
  const v1alpha1::ClusterRestore& restore;
  const cluster::Site& site;
  std::string etcdutl_image{};
  std::string target{};          // of a backup
  std::string source_address{};  // of the source's pod
};
// Its step "fetch" opens and checks a backup, and "status" prints the revision. For a backup it runs in endstate-system. When the restore
// is taken back, it offers the data of status.sourceMember.
cluster::ChildObject source_job(const RestoreOrder& order);
cluster::ChildObject volume_job(const RestoreOrder& order, VolumeWork work, std::int64_t member);

}  // namespace endstate::restore
