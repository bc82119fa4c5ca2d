// Credentials: the address of an API server, the CAs to trust, and the client's identity. They are read from a kubeconfig (clientcmd api/v1
// of k8s.io/client-go) or from the pod in which the program runs (rest.InClusterConfig). Error messages name the field and how to fix it,
// and never contain a secret.
//
//   auto c = default_credentials(flags.kubeconfig);    // reads that file; "": the pod's own credentials
//   if (!c) { print(c.error().message); return 2; }
//   CurlEnv env({.user_agent = "endstate/0.1.0"}, *c);
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reconcile/base/result.hpp"

namespace reconcile {

// A certificate, key or token: inline, or in a file that is read again when it changes. If both are given, the file is used, as with
// client-go's tokenFile.
struct Material {
  std::string text{}, file{};
  bool empty() const { return text.empty() && file.empty(); }
  friend bool operator==(const Material&, const Material&) = default;
};

// The contents of the files when they were last read, or the result of a CredentialSource.
struct Secrets {
  std::string ca_pem{}, certificate_pem{}, key_pem{}, token{};
  friend bool operator==(const Secrets&, const Secrets&) = default;
};

// Issues a token or a client certificate, and a new one after it has expired. Implemented by credential plugins
// (src/kubectl/client/exec_plugin.hpp). May block.
class CredentialSource {
 public:
  virtual ~CredentialSource() = default;
  virtual bool is_stale() const = 0;                    // nothing was issued yet, or it has expired
  virtual Result<Secrets> issue(bool was_refused) = 0;  // returns the last result while it is valid, unless the server rejected it (401)
};

// A credential plugin of a kubeconfig (user.exec; client.authentication.k8s.io). Only programs that run plugins ask for it.
struct ExecPlugin {
  std::string api_version{}, command{}, install_hint{}, interactive_mode{};
  std::vector<std::string> args{};
  std::vector<std::pair<std::string, std::string>> env{};
  std::string cluster{};  // JSON for ExecCredential.spec.cluster; empty unless provideClusterInfo is set
};

// The user as whom requests are made (user.as, as-uid, as-groups and as-user-extra of a kubeconfig). No `user`: the credentials' own.
struct Impersonation {
  std::string user{}, uid{};
  std::vector<std::string> groups{};
  std::vector<std::pair<std::string, std::string>> extra{};  // a key occurs once for each of its values
  friend bool operator==(const Impersonation&, const Impersonation&) = default;
};

struct Credentials {
  std::string server{};           // https://host[:port][/prefix], no trailing slash; http:// only for a loopback address
  std::string proxy_url{};        // http, https or socks5; "": from the environment (HTTPS_PROXY, NO_PROXY), but never for loopback
  std::string tls_server_name{};  // the name that the server's certificate must contain, if it differs from the host
  std::string name_space{};       // that of the context or the pod; "" if there is none
  std::string origin{};           // for messages: "kubeconfig /etc/endstate/kubeconfig, context prod"
  bool insecure = false;          // insecure-skip-tls-verify
  Material ca{};                  // PEM; empty: the system's roots
  Material client_certificate{}, client_key{};  // PEM, both or none
  Material token{};
  std::shared_ptr<CredentialSource> source{};  // null: only the fields above are used
  Impersonation as{};
  friend bool operator==(const Credentials&, const Credentials&) = default;
};

// The parts of Credentials::server.
struct ServerEndpoint {
  bool tls = true, loopback = false;
  std::string host{}, port{}, path{};  // host: without the brackets of IPv6; path: "" or "/prefix"
};
Result<ServerEndpoint> parse_server(std::string_view server);

// Reads the files (at most 1 MiB each) and checks their contents: the PEM must parse, the key must match its certificate, and the token
// must be a single line.
Result<Secrets> load_secrets(const Credentials& credentials, bool was_refused = false);
// Returns a text that changes when one of the files changes (inode, size or modification time). It is constant if there are no files. Costs
// one stat() per file.
std::string files_signature(const Credentials& credentials);

// Reads a kubeconfig as kubectl does: only the first document is read, aliases are expanded, null and empty values count as absent, and
// unknown fields are ignored.
// `context`: "" selects the current-context. `folder`: the base of relative file names; if it is "", file names are rejected, because a
// kubeconfig from a user (in a Secret) must not refer to files of this machine. `plugin`: receives user.exec; if it is null, user.exec is
// rejected, because a kubeconfig from a user must not start a program, and so is impersonation, which is only for people at a terminal.
Result<Credentials> parse_kubeconfig(std::string_view yaml, std::string_view context, std::string_view folder, std::string_view origin,
                                     std::optional<ExecPlugin>* plugin = nullptr);
Result<Credentials> kubeconfig_file(const std::string& file, std::string_view context = {}, std::optional<ExecPlugin>* plugin = nullptr);

using EnvironmentLookup = std::function<const char*(const char* name)>;  // std::getenv
inline constexpr std::string_view service_account_folder = "/var/run/secrets/kubernetes.io/serviceaccount";
Result<Credentials> in_cluster_credentials(const EnvironmentLookup& environment, std::string_view folder = service_account_folder);

// Reads that file if a name is given, otherwise the pod's own credentials.
Result<Credentials> default_credentials(const std::string& kubeconfig, std::string_view context = {});

}  // namespace reconcile
