// How the steps reach their node: its files, programs, processes and network. Tests give it a folder for "/", and replace the rest.
#pragma once
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"

namespace endstate::agent::kubeadm {

using reconcile::Code, reconcile::fail, reconcile::Result;
using Words = std::vector<std::string>;

struct Exit {
  int code = 0;
  std::string output{}, errors{};
};
struct NodeRequest {
  std::string url, method = "GET", body{};
  std::string ca_file{};  // empty: the server is on this host, and isn't checked
  std::string client_pem{};
  int retries = 0;
};
struct NodeReply {
  int status = 0;
  std::string body{};
};

class KubeadmNode {
 public:
  explicit KubeadmNode(std::string root = {}) : root_(std::move(root)) {}
  KubeadmNode(const KubeadmNode&) = delete;
  KubeadmNode& operator=(const KubeadmNode&) = delete;
  virtual ~KubeadmNode() = default;

  std::string outside(const std::string& path) const { return root_ + path; }
  // What isn't there is no error. All else is, so that nothing unknown counts as absent.
  Result<std::optional<std::string>> read(const std::string& path) const;
  Result<bool> has(const std::string& path) const;
  Result<Words> list(const std::string& folder) const;  // sorted

  // With a `log`, all that it prints goes to that file, too. It fails only if the program can't be started or doesn't end.
  virtual Result<Exit> run(const Words& words, const std::string& log = {});
  virtual Result<NodeReply> call(const NodeRequest& request);
  // Those in the host's own network whose command line has this word: others may be of a Hosted cluster.
  virtual std::vector<int> processes_with(const std::string& word);
  virtual bool runs(const Words& command);  // one of those has exactly these arguments
  virtual void terminate(int process);
  virtual void sleep(std::chrono::seconds time);

 private:
  std::vector<int> processes_whose(const std::function<bool(std::string_view command_line)>& fits) const;

  const std::string root_;
};

reconcile::Error path_error(const std::error_code& error, std::string_view doing, std::string_view path);

}  // namespace endstate::agent::kubeadm
