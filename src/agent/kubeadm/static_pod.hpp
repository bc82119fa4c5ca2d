// What the manifest of a static pod says about its first container. Pure.
#pragma once
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace endstate::agent::kubeadm {

class StaticPod {
 public:
  explicit StaticPod(std::string_view manifest);

  const std::string& image() const { return image_; }               // empty if the manifest can't be read
  const std::vector<std::string>& words() const { return words_; }  // its command and its args
  const std::vector<std::string>& probe_urls() const { return probe_urls_; }
  std::string flag(std::string_view name, std::string_view otherwise = {}) const;
  std::string first_of(std::string_view name, std::string_view otherwise = {}) const;  // of a flag with a list
  std::string on_host(const std::string& path) const;                                  // where a file of the container is

 private:
  std::string image_;
  std::vector<std::string> words_, probe_urls_;
  std::map<std::string, std::string> mounts_;  // the host's paths by the container's
};

nlohmann::json parse_pod(std::string_view manifest);  // no object if it can't be read
std::string version_of(const StaticPod& api_server);
std::string url_of(const std::string& address, std::string_view port);
std::string local_url_of(const StaticPod& api_server);

}  // namespace endstate::agent::kubeadm
