// Downloads artifacts into a file with libcurl, continues where an earlier try stopped, and checks their SHA-256. Blocking.
//
// Redirects are followed as Fetch::rules say.
// The proxy of Fetch::proxy is used, else that of the environment, but never for loopback. A transfer is given up if the server sends
// less than 1 KiB/s for 30 s. Errors: ArtifactUnavailable (try again later); ArtifactRejected (the bytes are not the expected ones, and are
// deleted); DiskFull (also if less than Fetch::keep_free would stay free; the partial download is deleted).
#pragma once
#include "src/agent/host/cancelled.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

// `part` is the path of the file as this process opens it. After success it holds the expected bytes.
Result<void> fetch_into(const Fetch& what, const std::string& part, const Cancelled& cancelled);
// Returns the status of a GET. Code::unavailable: there was no answer in time.
Result<int> http_status_of(const std::string& url, std::chrono::milliseconds timeout, const Cancelled& cancelled);

// The places from which artifacts may come.
struct ArtifactSources : v1alpha1::DownloadRules {
  std::string netrc{}, ca{};  // as in Fetch
};
// Returns the addresses to try for `url`: its mirrors, then itself. Fails if one of them is not allowed. Pure.
Result<std::vector<std::string>> addresses_of(const std::string& url, const ArtifactSources& sources);

// Fails unless a netrc(5) file is safe to use: only root (or the agent's user) may read it, and each name and password is for one host. A
// "default" or "macdef" is refused, because it would be sent to any host.
Result<void> check_netrc(const std::string& file);

}  // namespace endstate::agent
