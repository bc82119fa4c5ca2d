// The single changes of a node, of which plans are made. Each can be repeated.
#pragma once
#include <variant>

#include "src/agent/kubeadm/node.hpp"
#include "src/common/remove_tree.hpp"

namespace endstate::agent::kubeadm {

struct WriteFile {  // whole or not at all, and on the disk when it is done
  std::string path, content{};
  unsigned mode = 0600;
};
struct MakeFolder {  // for root alone
  std::string path;
};
struct Remove {
  Words paths;
  TreeRemoval how{.minds_link = true};
};
struct Move {  // nothing happens if there is no `from`
  std::string from, to;
};
struct Copy {
  std::string from, to;
  bool by_links = false;  // they need no room, and go on getting what is written to the files
};
struct Flush {  // the disks of kubeadm's, the kubelet's and the steps' folders; a dead volume would block a whole sync
  std::string also{};
};
struct RunProgram {
  Words words;
  bool may_fail = false;
};
struct StopKubelet {};  // nothing happens if it has no unit
struct RunKubeadm {
  Words words;
  bool may_fail = false;
};
struct CallApi {
  std::string kubeconfig, method, path, body{};
  bool may_fail = false;
};
struct LeaveEtcd {  // etcd_members.hpp
  std::string kubeconfig, peer_url;
  bool is_patient = false;
};
struct Terminate {
  std::string word;  // of the processes' command lines
};
struct AwaitExit {
  std::string name, word;
};
struct AwaitRestorePod {
  std::string name, image, done;  // `done` is a folder that it makes
};
struct AwaitPod {  // until the program of this manifest has run for a while, and passed its probes
  std::string component, manifest;
};
struct AwaitApiServer {
  std::string url, otherwise;  // the second is the error
};

using Change = std::variant<WriteFile, MakeFolder, Remove, Move, Copy, Flush, RunProgram, StopKubelet, RunKubeadm, CallApi, LeaveEtcd,
                            Terminate, AwaitExit, AwaitRestorePod, AwaitPod, AwaitApiServer>;
using Changes = std::vector<Change>;

}  // namespace endstate::agent::kubeadm
