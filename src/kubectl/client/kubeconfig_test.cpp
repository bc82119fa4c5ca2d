#include "src/kubectl/client/kubeconfig.hpp"

#include <catch2/catch.hpp>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>

using endstate::kubectl::user_credentials;
namespace fs = std::filesystem;

namespace {

struct Folder {
  Folder() {
    std::string name = (fs::temp_directory_path() / "endstate-kubectl-XXXXXX").string();
    path = mkdtemp(name.data());
  }
  ~Folder() { fs::remove_all(path); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  std::string write(const std::string& name, const std::string& text) const {
    fs::create_directories((path / name).parent_path());
    std::ofstream(path / name) << text;
    return (path / name).string();
  }
  fs::path path;
};

std::string config(const std::string& name, bool current = true) {
  return "apiVersion: v1\nkind: Config\nclusters:\n- name: " + name + "\n  cluster: {server: https://" + name +
         ".example.com}\nusers:\n- name: " + name + "\n  user: {tokenFile: token}\ncontexts:\n- name: " + name +
         "\n  context: {cluster: " + name + ", user: " + name + ", namespace: ns-" + name + "}\n" +
         (current ? "current-context: " + name + "\n" : "");
}

struct Environment {
  std::map<std::string, std::string> values;
  const char* operator()(const char* name) const {
    const auto it = values.find(name);
    return it == values.end() ? nullptr : it->second.c_str();
  }
};

}  // namespace

TEST_CASE("the flag takes precedence, then KUBECONFIG, then the file in the home directory", "[kubeconfig]") {
  const Folder dir;
  const auto flag = dir.write("flag", config("one"));
  const auto env = dir.write("env", config("two"));
  dir.write("home/.kube/config", config("three"));
  const Environment all{{{"KUBECONFIG", env}, {"HOME", (dir.path / "home").string()}}};
  CHECK(user_credentials({.kubeconfig = flag}, all)->server == "https://one.example.com");
  CHECK(user_credentials({}, all)->server == "https://two.example.com");
  const Environment home{{{"HOME", (dir.path / "home").string()}}};
  CHECK(user_credentials({}, home)->server == "https://three.example.com");
  CHECK(user_credentials({}, home)->name_space == "ns-three");
}

TEST_CASE("several files are merged: the first that defines an entry takes precedence, names are relative to their file", "[kubeconfig]") {
  const Folder dir;
  const auto a = dir.write("a/config", config("one", false));
  const auto b = dir.write("b/config", config("two"));
  const Environment env{{{"KUBECONFIG", a + ":/nonexistent:" + b}}};
  const auto current = user_credentials({}, env);
  REQUIRE(current);
  CHECK(current->server == "https://two.example.com");
  CHECK(current->token.file == (dir.path / "b/token").string());
  const auto other = user_credentials({.context = "one"}, env);
  REQUIRE(other);
  CHECK(other->server == "https://one.example.com");
  CHECK(other->token.file == (dir.path / "a/token").string());
  CHECK(user_credentials({.context = "three"}, env).error().message.find("three") != std::string::npos);
}

TEST_CASE("without a kubeconfig the error says what to do", "[kubeconfig]") {
  CHECK(user_credentials({}, Environment{}).error().message.find("--kubeconfig") != std::string::npos);
  CHECK(user_credentials({}, Environment{{{"KUBECONFIG", "/nonexistent"}}}).error().message.find("/nonexistent") != std::string::npos);
  CHECK_FALSE(user_credentials({.kubeconfig = "/nonexistent"}, Environment{}));
  const Folder dir;
  const auto broken = dir.write("x", "a: [");
  CHECK_FALSE(user_credentials({}, Environment{{{"KUBECONFIG", broken + ":" + dir.write("y", config("one"))}}}));
}

TEST_CASE("flags take precedence over the kubeconfig", "[kubeconfig]") {
  const Folder dir;
  const Environment env{{{"KUBECONFIG", dir.write("a/config", config("one")) + ":" + dir.write("b/config", config("two"))}}};
  const auto mixed = user_credentials({.cluster = "two"}, env).value();
  CHECK((mixed.server == "https://two.example.com" && mixed.token.file == (dir.path / "a/token").string()));
  CHECK(user_credentials({.user = "two"}, env)->token.file == (dir.path / "b/token").string());
  const auto own = user_credentials({.server = "h:6443", .insecure = true, .token = "t"}, env).value();
  CHECK((own.server == "https://h:6443" && own.insecure && own.token.text == "t" && own.token.file.empty() && own.name_space == "ns-one"));
  CHECK(user_credentials({.server = "https://h", .token = "t"}, Environment{})->token.text == "t");
  CHECK_THAT(user_credentials({.user = "three"}, env).error().message, Catch::Contains("--user three: there is none"));
  const Environment pod{{{"KUBERNETES_SERVICE_HOST", "10.0.0.1"}}};
  CHECK(user_credentials({.as = "x"}, pod)->as.user == "x");
  CHECK(user_credentials({.server = "https://h"}, pod)->token.empty());
}

TEST_CASE("a user is impersonated by flags or by the kubeconfig, and never dropped silently", "[kubeconfig]") {
  const Folder dir;
  auto text = config("one");
  text.insert(text.find("tokenFile"), "as: admin, as-uid: 7, as-groups: [a], as-user-extra: {ticket: [x, y]}, ");
  const Environment env{{{"KUBECONFIG", dir.write("as", text)}}}, plain{{{"KUBECONFIG", dir.write("plain", config("one"))}}};
  CHECK(user_credentials({}, env, false)->as == reconcile::Impersonation{"admin", "7", {"a"}, {{"ticket", "x"}, {"ticket", "y"}}});
  const auto as = user_credentials({.as = "other", .as_groups = {"b"}}, env).value().as;
  CHECK((as.user == "other" && as.groups == std::vector<std::string>{"b"}));
  CHECK_FALSE(user_credentials({.as_groups = {"b"}}, plain));
  CHECK_FALSE(user_credentials({.as = " "}, plain));
  CHECK_FALSE(user_credentials({.as = "a\r\nb"}, plain));
}

TEST_CASE("an error of a kubeconfig names its non-breaking space", "[kubeconfig]") {
  const Folder dir;
  auto text = config("one");
  text.insert(text.find("server"), "\u00a0");
  CHECK_THAT(user_credentials({.kubeconfig = dir.write("x", text)}, Environment{}).error().message,
             Catch::Contains("line 5, column 13: a non-breaking space"));
}
