#include "src/kubectl/backup/setup.hpp"

#include <filesystem>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/archive/access.hpp"
#include "src/kubectl/archive/archive.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

// A key that exists is never replaced: backups may depend on it.
Result<std::string> recipient_in(const Session& s, const std::string& file) {
  if (std::error_code ignored; !std::filesystem::exists(file, ignored)) {
    if (s.client.is_dry_run()) return fail(Code::invalid, "a dry run writes no key: make it first, with age-keygen -o " + file);
    const auto key = output_of({{"age-keygen"}});
    if (!key) return fail(key.error());
    if (const auto written = write_private(file, *key); !written) return fail(written.error());
    s.out << "wrote the private key to " << file
          << ". Keep it safe, outside of the meta cluster: no restore after its loss works without it\n";
  }
  return public_key_of(file);
}
// The backups in the bucket need the key that they were made for. If its Secret was lost, the state has it.
Result<std::string> lost_drill_key(const BackupBucket& bucket, const std::string& name, const std::string& key_file) {
  const auto state = newest_backup(bucket, std::string(v1alpha1::state_subject), "");
  if (!state) return fail(state.error());
  const auto archive = *state ? open_archive(bucket, **state, key_file) : OpenedArchive{};
  if (!archive)
    return fail(Code::invalid, "the folder's backups need the key of their drills, which is in the state: " + archive.error().message +
                                   ". Give their key, or choose another prefix");
  const StateReference wanted{"Secret", std::string(v1alpha1::system_namespace), name};
  for (const auto& text : archive->objects)
    if (const auto object = parse_head(text); reference_to(object) == wanted) return secret_value(object, "key");
  return std::string();
}
Result<void> make_drill_key(Client& client, const BackupBucket& bucket, const std::string& name, const std::string& key_file) {
  const auto there = get_json(client, core_resource::secret, std::string(v1alpha1::system_namespace), name);
  if (!there || !there->is_null()) return there ? Result<void>() : fail(there.error());
  auto key = lost_drill_key(bucket, name, key_file);
  if (key && key->empty()) key = output_of({{"age-keygen"}});
  if (!key) return fail(key.error());
  const auto made = create_json(client, core_resource::secret, drill_key_secret(name, *key));
  if (!made && made.error().code != Code::exists) return fail(made.error());
  return {};
}

// What no flag says stays as an earlier run has set it. Another bucket may be on another server.
Result<void> keep_place(const Session& s, const v1alpha1::BackupTarget& before, BucketAccess& access) {
  const auto& was = before.spec.s3;
  auto& place = access.place;
  if (!(was.bucket == place.bucket) || !(was.prefix == place.prefix))
    s.err << "note: backups no longer go to " << BackupBucket({.place = was}).url() << "; those that are there stay\n";
  if (place.endpoint.empty() ? !(was.bucket == place.bucket) : !(was.endpoint == place.endpoint)) {
    if (!was.endpoint.empty()) s.err << "note: the endpoint was " << was.endpoint.view() << "\n";
    return {};
  }
  place.endpoint = was.endpoint;
  if (place.region.empty()) place.region = was.region;
  if (place.proxy.empty()) place.proxy = was.proxy;
  for (const auto& option : was.options) {
    const auto name = option.view().substr(0, option.view().find('=') + 1);
    if (std::ranges::none_of(place.options, [&](const auto& given) { return given.view().starts_with(name); }))
      place.options.push_back(option);
  }
  if (!access.ca.empty() || !was.ca_ref) return {};
  const auto cas = get_json(s.client, core_resource::config_map, std::string(v1alpha1::system_namespace), was.ca_ref->name.str());
  if (!cas) return fail(cas.error());
  access.ca = reconcile::text_at(dig(*cas, "data"), "ca.crt");
  place.ca_ref = was.ca_ref;
  return {};
}

void warn_of_chosen_addresses(const Session& s) {
  for (const auto& c : s.client.list<v1alpha1::Cluster>("").value_or(std::vector<Ref<v1alpha1::Cluster>>()))
    if (const auto& plane = c->spec.control_plane; plane.type == v1alpha1::ControlPlaneType::hosted && !plane.endpoint)
      s.err << "warning: the meta cluster has chosen the address of Cluster " << c->metadata.key().str()
            << ". A new one must give it the same, or its hosts won't find it: set controlPlane.endpoint to a DNS name\n";
}

}  // namespace

Result<void> set_up_target(const Session& s, const BackupArgs& args, const std::string& server) {
  auto access = access_from(args.bucket);
  if (!access) return fail(access.error());
  const auto before = s.client.get<v1alpha1::BackupTarget>("", args.target);
  if (!before && before.error().code != Code::not_found) return fail(before.error());
  if (auto kept = before ? keep_place(s, **before, *access) : Result<void>(); !kept) return kept;
  if (!access->session_token.empty()) return fail(Code::invalid, "credentials with AWS_SESSION_TOKEN expire: backups need lasting ones");
  const auto recipient = recipient_in(s, args.key_file);
  if (!recipient) return fail(recipient.error());
  const auto name = "endstate-backup-" + args.target;
  v1alpha1::BackupTargetSpec spec{
      .s3 = access->place, .recipients = {*recipient}, .drill_key_ref = {name + "-drill"}, .interval = args.interval};
  auto objects = access_objects_of(args.target, *access, spec.s3);
  if (auto alone = check_folder_is_free(s.client, {.metadata = {.name = args.target}, .spec = spec, .status = {}}); !alone) return alone;
  // Other people's keys stay, and so does the key of the drills, for which the backups are encrypted.
  if (before) {
    if (const auto& own = (*before)->spec.s3.secret_ref; own && !(own->name == name))
      s.err << "note: the credentials are no longer those of the Secret " << own->name.view() << "\n";
    if (std::ranges::count((*before)->spec.recipients, spec.recipients.front()) > 0) spec.recipients.clear();
    spec.recipients.insert(spec.recipients.begin(), (*before)->spec.recipients.begin(), (*before)->spec.recipients.end());
    if (!spec.interval) spec.interval = (*before)->spec.interval;
    spec.drill_key_ref = (*before)->spec.drill_key_ref;
  }
  const Json target{{"apiVersion", "endstate.dev/v1alpha1"},
                    {"kind", "BackupTarget"},
                    {"metadata", {{"name", args.target}, {"annotations", {{std::string(v1alpha1::annotation::meta_server), server}}}}},
                    {"spec", Json::parse(reconcile::encode(spec))}};
  if (auto valid = apply_json(s.client, target, true); !valid) return valid;
  if (s.client.is_dry_run()) {
    s.out << kubectl_name(target) << " backs up to " << args.bucket.url << " (dry run)\n";
    return {};
  }
  const auto meta = meta_uid(s.client);
  if (!meta) return fail(meta.error());
  const BackupBucket bucket(*access);
  if (auto claimed = bucket.claim(*meta, {}); !claimed) return claimed;
  if (auto made = make_drill_key(s.client, bucket, spec.drill_key_ref.name.str(), args.key_file); !made) return made;
  objects.push_back(target);
  for (const auto& object : objects)
    if (auto applied = apply_json(s.client, object); !applied) return applied;
  s.out << kubectl_name(target) << " backs up to " << bucket.url() << std::endl;
  warn_of_chosen_addresses(s);
  return {};
}

}  // namespace endstate::kubectl
