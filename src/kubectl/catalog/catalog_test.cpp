#include <httplib.h>

#include <atomic>
#include <catch2/catch.hpp>
#include <fstream>
#include <sstream>
#include <thread>

#include "apis/v1alpha1/names.hpp"
#include "controllers/model/support.hpp"
#include "controllers/package/loop/bundle.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/catalog/lock.hpp"
#include "src/catalog/publishers.hpp"
#include "src/kubectl/catalog/run.hpp"
#include "src/kubectl/catalog/testing.hpp"
#include "src/kubectl/versions/lock.hpp"
#include "src/kubectl/versions/source.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using Catch::Contains;

namespace {

template <class T>
std::string error_of(const reconcile::Result<T>& result) {
  return result ? "no error" : result.error().message;
}

std::string replaced(std::string text, const std::string& old, const std::string& by) {
  return text.replace(text.find(old), old.size(), by);
}

// A mirror and a registry on loopback. Both redirect, and the registry wants a token.
struct Publisher {
  Publisher() {
    for (const auto& file : lock.files) {
      files["/" + mirror_path(file.url)] = file.url;
      files["/" + mirror_path(file.checksum_url)] += file.sha256 + "  " + file.url.substr(file.url.rfind('/') + 1) + "\n";
    }
    server.Get("/mirror(/.*)", [](const auto& in, auto& out) { out.set_redirect("/store" + in.matches[1].str()); });
    server.Get("/store(/.*)", [this](const httplib::Request& in, httplib::Response& out) {
      const auto found = files.find(in.matches[1].str());
      if (in.has_header("Range")) ++ranges;
      if (found == files.end())
        out.status = 404;
      else
        out.set_content(found->second, "application/octet-stream");
    });
    server.Get("/v2/k8s(/.*)", [](const auto& in, auto& out) { out.set_redirect("/regional" + in.matches[1].str(), 307); });
    server.Get("/regional/(.*)/manifests/.*", [this](const httplib::Request& in, httplib::Response& out) {
      const auto scope = "repository:" + in.matches[1].str() + ":pull";
      out.status = in.get_header_value("Authorization") != "Bearer " + scope ? 401 : in.matches[1] == lacking ? 404 : 200;
      out.set_header("WWW-Authenticate", "Bearer realm=\"http://" + host + "/token\",service=\"test\",scope=\"" + scope + "\"");
      if (out.status == 200) out.set_content(index, "application/vnd.oci.image.index.v1+json");
    });
    server.Get("/token", [](const auto& in, auto& out) {
      out.set_content(Json{{"token", in.get_param_value("scope")}}.dump(), "text/plain");
    });
    host = "127.0.0.1:" + std::to_string(server.bind_to_any_port("127.0.0.1"));
    thread = std::thread([this] { server.listen_after_bind(); });
    for (int i = 0; i < 10'000 && !server.is_running(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    options.version = lock.kubernetes;
    options.mirror = "http://" + host + "/mirror";
    options.registry = "http://" + host + "/k8s";
  }
  Publisher(const Publisher&) = delete;
  Publisher& operator=(const Publisher&) = delete;
  ~Publisher() {
    server.stop();
    thread.join();
  }

  CatalogRelease lock = made_up_lock("v1.34.3");
  std::map<std::string, std::string> files;
  std::string index = R"({"schemaVersion":2, "manifests":[{"platform":{"architecture":"amd64","os":"linux"}}]})";
  std::string host, lacking;
  std::atomic<int> ranges = 0;
  CatalogOptions options;
  std::ostringstream log;
  httplib::Server server;
  std::thread thread;
};

}  // namespace

TEST_CASE("a version is read with or without its v, and one outside of the catalog is refused", "[catalog]") {
  CHECK(catalog_version("1.33.0").value() == "v1.33.0");
  CHECK(catalog_version("V1.36.0-rc.1").value() == "v1.36.0-rc.1");
  CHECK_THAT(error_of(catalog_version(GENERATE("1.34", "latest", "v1.34.03", "v1.34.3/../x", ""))), Contains("all three numbers"));
  CHECK_THAT(error_of(catalog_version(GENERATE("v1.32.9", "v2.34.0", "v1.3.4"))), Contains("has Kubernetes 1.33 and later"));
}

TEST_CASE("a minor version after the catalog's last gets a warning, and the runtime that the user names", "[catalog]") {
  CHECK(catalog_version("1.100.2").value() == "v1.100.2");
  CHECK_THAT(catalog_warning("v1.100.2"), Contains("doesn't know Kubernetes 1.100"));
  CHECK_THAT(catalog_warning("v1.34.3", endstate::support_ends[2].time()), Contains("no patches since 2026-10-27"));
  const auto new_year = reconcile::parse_rfc3339("2027-01-01T00:00:00Z").value();
  CHECK_THAT(catalog_warning("v1.35.3", new_year), Contains("no patches after 2027-02-28"));
  CHECK(catalog_warning("v1.37.3", new_year).empty());
  const auto containerd = [](const CatalogRelease& release) {
    return std::ranges::find(release.files, "containerd", &CatalogFile::key)->url;
  };
  CHECK_THAT(containerd(catalog_sources("v1.34.3", {})), Contains("/v2.2."));
  CHECK(containerd(catalog_sources("v1.100.2", {})) == containerd(catalog_sources("v1.37.3", {})));
  CHECK_THAT(containerd(catalog_sources("v1.100.2", {}, {"containerd=2.9.1"})), Contains("/v2.9.1/"));
  CHECK_THAT(error_of(checked_options({.uses = {GENERATE("containerd", "docker=1.2", "runc=v1.2", "runc=1.2/../x")}})),
             Contains("--use: give NAME=VERSION"));
}

TEST_CASE("the catalog's flags have one spelling, and wrong ones are named", "[catalog]") {
  const auto options = checked_options(
      {.mirror = "https://m.example/files//", .registry = "https://r.example:5000/k8s/", .archs = {"arm64", "x86_64", "amd64"}});
  CHECK(source_of(options.value(), options->archs) == "--arch amd64,arm64 --mirror https://m.example/files --registry r.example:5000/k8s");
  CHECK_THAT(error_of(checked_options({.mirror = "m.example"})), Contains("--mirror: give a URL"));
  CHECK_THAT(error_of(checked_options({.mirror = "https://me:secret@m.example"})), Contains("password") && !Contains("secret"));
  CHECK_THAT(error_of(checked_options({.registry = "r.example/a\"b"})), Contains("--registry: give HOST"));
  CHECK_THAT(error_of(checked_options({.registry = "harbor/k8s"})), Contains("Docker Hub"));
  CHECK_THAT(error_of(checked_options({.archs = {"sparc"}})), Contains("amd64, arm64"));
}

TEST_CASE("checksums are found in each publisher's form", "[catalog]") {
  const auto a = sha256_of_text("a"), b = sha256_of_text("b");
  CHECK(a == "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb");
  CHECK(checksum_in(a, "kubelet").value() == a);
  CHECK(checksum_in(a + " *./dist/x.tgz\r\n", "x.tgz").value() == a);
  const auto signed_list = "-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n" + b + "  runc.amd64.asc\n" + a + "  runc.amd64\n" + b +
                           "  runc.arm64\n-----BEGIN PGP SIGNATURE-----\n\n" + b + "\n-----END PGP SIGNATURE-----\n";
  CHECK(checksum_in(signed_list, "runc.amd64").value() == a);
  CHECK_FALSE(checksum_in(signed_list, "runc.s390x"));
  CHECK_FALSE(checksum_in(a + "  other\n", "kubelet"));
  CHECK_FALSE(checksum_in("<html>Please log in</html>", "kubelet"));
  CHECK_THAT(error_of(checksum_in(a + "  x\n" + b + "  x\n", "x")), Contains("several"));
}

TEST_CASE("a lock is read back, and a damaged one is refused with the entry", "[catalog]") {
  const auto lock = made_up_lock("v1.34.3", {"amd64", "arm64"});
  const auto text = lock_text(lock);
  CHECK((read_lock(text).value() == lock));
  CHECK((narrowed(lock, {"amd64"}).value() == made_up_lock("v1.34.3")));
  CHECK_THAT(error_of(narrowed(lock, {"s390x"})), Contains("not for s390x"));
  CHECK_THAT(error_of(read_lock("")), Contains("CatalogLock"));
  CHECK_THAT(error_of(read_lock(text.substr(0, text.find("- key: agnhost")))), Contains("lacks the image agnhost"));
  CHECK_THAT(error_of(read_lock(replaced(text, lock.files[1].sha256, "abc"))), Contains("files[1].sha256 must be 64"));
  CHECK_THAT(error_of(read_lock(replaced(text, "dl.k8s.io/release", "dl.k8s.io/../.."))), Contains(".url must be"));
  CHECK_THAT(error_of(read_lock(replaced(text, "arch: arm64", "arch: amd64"))), Contains("twice"));
  CHECK_THAT(error_of(read_lock(replaced(text, "kubernetes: v1.34.3", "kubernetes: v1.34.4"))), Contains("version 1.34.3, not 1.34.4"));
  CHECK_THAT(error_of(read_lock(text + "  size: 1\n")), Contains("unknown field 'size'"));
}

TEST_CASE("packages have the lock's checksums at the mirror's and the registry's addresses", "[catalog]") {
  const auto lock = made_up_lock(GENERATE("v1.33.4", "v1.34.3", "v1.35.0", "v1.36.4"));
  const auto packages = catalog_packages(lock, {.mirror = "https://m.example/f", .registry = "r.example:5000/k8s"});
  const auto all = Json(packages.objects()).dump();
  CHECK_THAT(all, !Contains("${catalog.") && !Contains("registry.k8s.io") && !Contains("docker.io") && !Contains("https://github.com"));
  for (const auto& image : lock.images) CHECK_THAT(all, Contains("@" + image.digest));
  REQUIRE(packages.machine.size() == 4);
  const auto& kubelet = packages.machine[3];
  const auto& artifact = dig_items(kubelet, "spec.install.artifacts").at(0);
  CHECK(dig_text(artifact, "url") == "https://m.example/f/dl.k8s.io/release/" + lock.kubernetes + "/bin/linux/amd64/kubelet");
  CHECK(dig_text(artifact, "sha256") == lock.files[3].sha256);
  const auto config = Json::parse(reconcile::yaml_to_json(dig_text(dig_items(kubelet, "spec.files").at(0), "content")).value());
  CHECK(dig_text(config, "authorization.mode") == "Webhook");
  CHECK(dig(config, "authentication.anonymous.enabled").dump() == "false");
  // With a tag beside the digest, containerd wouldn't pin it.
  CHECK_THAT(dig(packages.machine[2], "spec.files").dump(), Contains("sandbox = \\\"r.example:5000/k8s/pause@sha256:"));
  CHECK(dig_items(packages.cluster, "spec.addons").size() == 5);
}

TEST_CASE("a package's name changes exactly when its content does", "[catalog]") {
  const auto names = [](const CatalogRelease& lock, const CatalogOptions& options = {}) {
    std::vector<std::string> out;
    for (const auto& object : catalog_packages(lock, options).objects()) out.push_back(dig_text(object, "metadata.name"));
    return out;
  };
  auto lock = made_up_lock("v1.34.3", {"amd64", "arm64"});
  const auto first = names(lock), older = names(made_up_lock("v1.33.4", {"amd64", "arm64"}));
  CHECK(older[2] == first[2]);  // an upgrade doesn't restart containerd
  CHECK(older[3] != first[3]);
  CHECK(names(lock, {.mirror = "https://m.example"})[0] != first[0]);
  std::reverse(lock.files.begin(), lock.files.end());
  CHECK(names(lock) == first);
  lock.files[0].sha256 = sha256_of_text("other");
  CHECK(names(lock)[3] != first[3]);
  CHECK(names(lock)[4] != first[4]);  // it names the kubelet's package
}

TEST_CASE("skopeo's commands keep digests, and a folder's name stays one word", "[catalog]") {
  const auto lock = made_up_lock("v1.34.3");
  CHECK_THAT(skopeo_commands(lock, "", "it's $(here)"),
             Contains("skopeo copy --all --preserve-digests docker://registry.k8s.io/kube-apiserver@" + lock.images[0].digest +
                      " 'dir:it'\\''s $(here)/images/kube-apiserver-v1.34.3'\n") &&
                 Contains("\"docker://${REGISTRY:?}/cloudnativelabs/kube-router:v"));
}

TEST_CASE("a lock is made through redirects and with an anonymous token", "[catalog]") {
  Publisher p;
  const auto lock = make_lock(p.options, p.log);
  REQUIRE(error_of(lock) == "no error");
  CHECK((lock->files == p.lock.files));
  CHECK(lock->images.at(0).reference == "registry.k8s.io/kube-apiserver:v1.34.3");
  CHECK(lock->images.at(0).digest == "sha256:" + sha256_of_text(p.index));
  CHECK(token_url("Basic realm=\"x\"").empty());

  p.lacking = "coredns/coredns";
  CHECK_THAT(error_of(make_lock(p.options, p.log)), Contains("there is no image " + p.host + "/k8s/coredns/coredns:v"));
  p.index = replaced(p.index, "amd64", "arm64");
  CHECK_THAT(error_of(make_lock(p.options, p.log)), Contains("isn't there for amd64"));
  p.index = "<html>";
  CHECK_THAT(error_of(make_lock(p.options, p.log)), Contains("is no image manifest"));
}

TEST_CASE("all that a mirror and a registry lack is reported at once", "[catalog]") {
  Publisher p;
  p.options.lock = "from a file";
  CHECK(error_of(check_copies(p.lock, p.options, p.log)) == "no error");
  p.files.erase("/" + mirror_path(p.lock.files[0].url));
  p.files["/" + mirror_path(p.lock.files[3].url)] = "other bytes";
  p.lacking = "etcd";
  CHECK_THAT(error_of(check_copies(p.lock, p.options, p.log)), Contains("missing: " + mirrored(p.lock.files[0].url, p.options.mirror)) &&
                                                                   Contains("missing: " + p.host + "/k8s/etcd@sha256:") &&
                                                                   Contains("kubelet has the SHA-256 " + sha256_of_text("other bytes")));
}

TEST_CASE("an export goes on where it was interrupted, and keeps only verified files", "[catalog]") {
  namespace fs = std::filesystem;
  Publisher p;
  const auto folder = fs::temp_directory_path() / ("endstate-export-" + p.host);
  const auto path = [&](std::size_t i) { return folder / mirror_path(p.lock.files[i].url); };
  const auto leave = [&](std::size_t i, const std::string& suffix, const std::string& bytes) {
    fs::create_directories(path(i).parent_path());
    std::ofstream(path(i).string() + suffix) << bytes;
  };
  leave(0, ".part", p.lock.files[0].url.substr(0, 20));
  leave(1, ".part", "a part of another file");
  leave(2, "", p.lock.files[2].url);
  p.files.erase("/" + mirror_path(p.lock.files[2].url));  // it isn't downloaded again
  p.files["/" + mirror_path(p.lock.files[3].url)] = "other bytes";

  CHECK_THAT(error_of(save_files(p.lock, p.options, folder, p.log)), Contains("wrong checksum"));
  CHECK(p.ranges == 2);
  for (std::size_t i = 0; i < 3; ++i) CHECK(sha256_of_file(path(i)) == p.lock.files[i].sha256);
  CHECK(fs::is_empty(path(3).parent_path()));

  p.files["/" + mirror_path(p.lock.files[3].url)] = p.lock.files[3].url;
  CHECK(error_of(save_files(p.lock, p.options, folder, p.log)) == "no error");
  CHECK(sha256_of_file(path(3)) == p.lock.files[3].sha256);
  CHECK(fs::exists(folder / mirror_path(p.lock.files[3].checksum_url)));
  fs::remove_all(folder);
}

TEST_CASE("the stored source fills in what the flags leave out", "[catalog]") {
  const endstate::CatalogSource stored{"https://m.example", "r.example", "PEM", {"arm64"}};
  const auto all = with_source({}, stored).value();
  CHECK((all.mirror == stored.mirror && all.registry == stored.registry && all.ca == "PEM" && all.archs == stored.architectures));
  CHECK(with_source({.mirror = "https://other.example"}, stored).value().ca.empty());
  CHECK(with_source({.lock = "file"}, stored).value().archs.empty());
  CHECK_THAT(error_of(with_source({}, {"m.example"})), Contains("endstate-catalog has a wrong value"));
  reconcile::Pool pool;
  CHECK(source_config_map({.mirror = "https://m"})["data"].dump() == R"({"mirror":"https://m","registry":""})");
  CHECK(source_config_map({.mirror = "https://m", .layout = endstate::Layout::kubeadm})["data"].dump() == R"({"mirror":"https://m"})");
  CHECK((endstate::source_in(reconcile::decode<reconcile::ConfigMap>(source_config_map(all).dump(), pool).value()) == stored));
}

TEST_CASE("a stored release is used if it is complete and fits the flags", "[catalog]") {
  Publisher p;
  const auto packages = catalog_packages(made_up_lock("v1.34.3"), p.options);
  std::vector<StoredRelease> stored{{"v1.34.3", source_of(p.options, {"amd64"}), "", packages, true}};
  const auto is_used = [&] { return packages_for(p.options, stored, "", p.log).value().cluster == packages.cluster; };
  CHECK(is_used());
  stored[0].complete = false;
  CHECK_FALSE(is_used());
  stored[0].complete = true;
  stored[0].source = "--arch amd64";
  CHECK_FALSE(is_used());
}

TEST_CASE("the operator creates the missing packages of a version from Git, and no others", "[catalog]") {
  namespace api = endstate::v1alpha1;
  namespace package = endstate::package;
  const auto packages = catalog_packages(made_up_lock("v1.34.3"), {});
  reconcile::Pool pool;
  const auto printed = reconcile::yaml_documents_to_json(yaml_stream(std::vector<Json>(1, packages.bundle()))).value().at(0);
  const auto version = std::make_shared<api::ClusterPackageVersion>(reconcile::decode<api::ClusterPackageVersion>(printed, pool).value());
  CHECK(version->metadata.name.str() == dig_text(packages.cluster, "metadata.name"));
  endstate::StoredPackages all;
  for (const auto& one : packages.machine)
    all.push_back(std::make_shared<api::MachinePackageVersion>(reconcile::decode<api::MachinePackageVersion>(one.dump(), pool).value()));
  const auto seen = [&](const endstate::StoredPackages& stored) {
    auto s = package::snapshot_of<api::ClusterPackageVersion>(version, {});
    package::read_bundle(stored, s);
    return s;
  };
  CHECK(package::plan(seen(all)).actions.empty());
  CHECK(package::plan(seen({all[0]})).actions.size() == 3);
  CHECK((seen({}).missing.at(3).spec == all[3]->spec && endstate::is_of_catalog(seen({}).missing.at(3))));
  version->metadata.annotations.set(api::annotation::machine_packages, all[1]->metadata.name);
  CHECK(seen({}).missing.size() == 1);
  version->metadata.annotations.set(api::annotation::bundled_packages, "[{");
  CHECK(reconcile::is_true(package::plan_in_full(seen({})).status.value().conditions, api::condition::stalled));
}
