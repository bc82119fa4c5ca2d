// The objects of a state's archive, and what becomes of each in a new meta cluster. Pure.
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/kubectl/archive/archive.hpp"
#include "src/kubectl/archive/state.hpp"

namespace endstate::kubectl {

// Values of annotation::paused: until its hosts have reported what the backup expects, and until a person has looked at it.
inline constexpr std::string_view paused_for_hosts = "restore", paused_for_person = "restored-while-changing";
// The object still lacks its status, or the owners of its fields.
inline constexpr std::string_view restoring_note = "endstate.dev/restoring";

// The name under which the chart's Secret of values is restored, beside that of the new installation.
inline constexpr const char* restored_values_secret = "endstate-values-restored";

// Returns whether it is one of the objects by which a meta cluster that `bootstrap` has made manages itself.
bool is_of_bootstrap(const Json& object);

using NewUids = std::map<std::string, std::string>;  // by the old ones

class SavedState {
 public:
  explicit SavedState(OpenedArchive archive);

  const Json& manifest() const { return manifest_; }
  // The objects of a kind that are restored. They are kept as text, which needs a tenth of the memory.
  std::vector<Json> all(std::string_view kind) const;
  struct Entry {
    std::string text, cluster;  // cluster: "<namespace>/<name>" of a Machine's or a claimed Host's
  };
  const std::vector<Entry>& entries(std::string_view kind) const;
  const std::set<std::string>& machines() const { return machines_; }      // their identities
  const std::vector<StateReference>& deleted() const { return deleted_; }  // endstate's objects whose deletion had begun
  // What belongs to the old meta cluster itself, and Repairs that were running.
  const std::vector<std::string>& left_out() const { return left_out_; }
  // The fields of spec.controlPlane in which the old meta cluster had settings of its own.
  const Json& own_settings() const { return own_settings_; }

  // Returns the object as it is created, with the status that it gets afterwards.
  Json restored(Json object, const NewUids& uids) const;

 private:
  Json manifest_, own_settings_ = Json::object();
  std::map<std::string, std::vector<Entry>, std::less<>> by_kind_;
  std::set<std::string> machines_;
  std::vector<StateReference> deleted_;
  std::vector<std::string> left_out_;
};

// Returns the text in which Go writes it. The data of a ControllerRevision can't change, not even its spelling by a later patch.
std::string as_go_writes(const Json& object);

}  // namespace endstate::kubectl
