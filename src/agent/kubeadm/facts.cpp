#include "src/agent/kubeadm/facts.hpp"

#include <filesystem>
#include <ranges>

#include "src/common/encryption_config.hpp"

namespace endstate::agent::kubeadm {
namespace {

// Keeps the first error.
class NodeFileReader {
 public:
  explicit NodeFileReader(const KubeadmNode& node) : node_(node) {}

  std::optional<std::string> read(std::string_view path) { return take(node_.read(std::string(path))); }
  bool has(const std::string& path) { return take(node_.has(path)); }
  Words list(const std::string& folder) { return take(node_.list(folder)); }
  Files components_in(const std::string& folder) {
    Files out;
    for (const auto* name : component_files)
      if (auto text = read(in(folder, name))) out[name] = std::move(*text);
    return out;
  }
  Files all_in(std::string_view folder) {
    Files out;
    for (const auto& name : list(std::string(folder)))
      if (auto text = read(in(folder, name))) out[name] = std::move(*text);
    return out;
  }

  std::optional<reconcile::Error> error;

 private:
  template <class T>
  T take(Result<T> result) {
    if (!result && !error) error = result.error();
    return std::move(result).value_or(T());
  }

  const KubeadmNode& node_;
};

MemberJournal journal_of(NodeFileReader& files) {
  const auto read = [&](const char* name) { return files.read(in(at::journal, name)); };
  const auto version = read(entry::version).value_or("");
  const auto upgrading = read(entry::upgrading);
  MemberJournal out{.version = version.substr(0, version.find('\n')),
                    .manifests = files.components_in(in(at::journal, entry::manifests)),
                    .saved_kubelets = {},
                    .is_upgrading = upgrading.has_value(),
                    .runs_upgrade_to = upgrading.value_or(""),
                    .is_joining = read(entry::joining).has_value(),
                    .has_first_config = read(entry::first_config).has_value(),
                    .is_renewing = read(entry::renewing).has_value(),
                    .left = read(entry::left)};
  for (const std::string_view prefix = entry::kubelet_of; const auto& name : files.list(at::journal))
    if (name.starts_with(prefix)) out.saved_kubelets.insert(name.substr(prefix.size()));
  return out;
}

// Files come and go meanwhile.
std::uint64_t bytes_below(const std::string& folder) {
  std::uint64_t out = 0;
  std::error_code error, gone;
  for (std::filesystem::recursive_directory_iterator next(folder, error), end; !error && next != end; next.increment(error))
    if (const auto size = next->file_size(gone); !gone) out += size;
  return out;
}

// kubeadm writes a new manifest, and then moves the old one into a folder of copies, which changes that folder's time.
std::set<std::string> edited_after_upgrade(const KubeadmNode& node, const NodeFacts& facts) {
  constexpr std::chrono::seconds copy_takes{30};  // if that folder is on another disk
  const auto time_of = [&](const std::string& path) {
    std::error_code gone;
    return std::filesystem::last_write_time(node.outside(path), gone);  // or else the earliest time
  };
  auto last = time_of(in(at::journal, entry::upgrading));
  for (const auto& name : facts.in_copies) last = std::max(last, time_of(in(at::kubeadm_copies, name)));
  std::set<std::string> out;
  for (const auto& name : std::views::keys(facts.manifests))
    if (time_of(in(at::manifests, name)) > last + copy_takes) out.insert(name);
  return out;
}

// A host that has yet to join will get it with the keys.
std::optional<std::string> kubeadm_encryption_of(NodeFileReader& files, const NodeFacts& facts) {
  constexpr std::string_view flag = "--encryption-provider-config=";
  if (!facts.is_member()) {
    for (const auto& file : facts.shared_files.value_or(std::vector<SharedFile>()))
      if (file.content.contains(encryption_config_kind)) return file.content;
    return "";
  }
  const auto pod = facts.pod(api_server_file);
  for (const auto& word : std::views::reverse(pod.words()))
    if (word.starts_with(flag) && !word.contains(in(given::server_files, ""))) return files.read(pod.on_host(word.substr(flag.size())));
  return "";
}

void read_own_settings(NodeFileReader& files, NodeFacts& out) {
  for (const auto* name : component_files)
    if (auto patch = files.read(in(given::patches_folder, component_of(name).append(given::own_patch_suffix))))
      out.own_patches[name] = std::move(*patch);
  out.given_server_files = files.all_in(given::given_server_files);
  out.server_files = files.all_in(given::server_files);
  out.kubeadm_encryption = kubeadm_encryption_of(files, out);
  out.rendered = files.components_in(at::dry_run);
  for (const auto& run : files.list(in(at::dry_run, "tmp")))  // kubeadm 1.31 makes a folder for each
    out.rendered.merge(files.components_in(in(in(at::dry_run, "tmp"), run)));
}

}  // namespace

std::optional<std::string> NodeFacts::manifest(const std::string& name) const {
  for (const auto* place : {&manifests, &stopped})
    if (const auto found = place->find(name); found != place->end()) return found->second;
  return std::nullopt;
}

Result<NodeFacts> observe(const KubeadmNode& node) {
  NodeFileReader files(node);
  NodeFacts out;
  out.settings = given::settings_in(files.read(given::settings_file).value_or(""));
  out.shared_files = files.read(given::keys_file).transform(shared_files_in);
  out.journal = journal_of(files);
  out.manifests = files.components_in(at::manifests);
  out.stopped = files.components_in(at::stopped_pods);
  out.has_kubelet_conf = files.has(at::kubelet_conf);
  out.ca = files.read(in(at::pki, "ca.crt")).value_or("");
  const auto noted = out.journal.left.value_or("");
  const auto etcd = out.pod(etcd_file);
  out.data_folder = etcd.flag("data-dir", noted.empty() ? at::usual_data : noted);
  out.has_data = files.has(out.member_folder());
  out.has_usual_data = files.has(in(at::usual_data, "member"));
  out.data_bytes = bytes_below(node.outside(out.data_folder));
  std::error_code no_folder;
  out.free_bytes = std::filesystem::space(node.outside(at::kubernetes), no_folder).available;
  out.in_data = files.list(out.data_folder);
  out.in_pki = files.list(at::pki);
  out.in_etcd_pki = files.list(in(at::pki, "etcd"));
  out.in_manifests = files.list(at::manifests);
  out.in_kubelet = files.list(at::kubelet);
  out.in_pods = files.list(in(at::kubelet, "pods"));
  out.in_copies = files.list(at::kubeadm_copies);
  out.in_revival = files.list(at::revival);
  out.edited_after_upgrade = edited_after_upgrade(node, out);
  read_own_settings(files, out);
  if (files.error) return fail(*files.error);
  return out;
}

}  // namespace endstate::agent::kubeadm
