#include "controllers/enrolment/objects.hpp"

#include <algorithm>
#include <charconv>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/info.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/enrolment/token_life.hpp"
#include "controllers/enrolment/token_request.hpp"
#include "reconcile/kube/rbac.hpp"

namespace endstate::enrolment {

namespace names = api::enrolment;
using reconcile::Kind, reconcile::kind_of, reconcile::ObjectMeta, reconcile::Secret;
namespace write = reconcile::write;

namespace {

constexpr std::string_view rbac_group = "rbac.authorization.k8s.io";

// ---- roles and bindings, as they are written (k8s.io/api/rbac/v1/types.go) ----

struct PolicyRule {
  std::vector<Text> groups, resources, names, verbs;
};
consteval auto describe(const PolicyRule*) {
  using reconcile::field;
  return reconcile::object("What may be done.", field<&PolicyRule::groups>("apiGroups", "To which API groups.", {.required = true}),
                           field<&PolicyRule::resources>("resources", "To which resources."),
                           field<&PolicyRule::names>("resourceNames", "To which objects."), field<&PolicyRule::verbs>("verbs", "What."));
}
struct RoleObject {
  ObjectMeta metadata;
  std::vector<PolicyRule> rules;
};
consteval auto describe(const RoleObject*) {
  return reconcile::object("A Role or ClusterRole.", reconcile::field<&RoleObject::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&RoleObject::rules>("rules", "What it allows."));
}
struct Subject {
  Text group = Text(rbac_group), kind, name;
};
consteval auto describe(const Subject*) {
  using reconcile::field;
  return reconcile::object("Who, or what role.", field<&Subject::group>("apiGroup", "Its API group."),
                           field<&Subject::kind>("kind", "User, Group, Role or ClusterRole."), field<&Subject::name>("name", "Its name."));
}
struct BindingObject {
  ObjectMeta metadata;
  Subject role;
  std::vector<Subject> subjects;
};
consteval auto describe(const BindingObject*) {
  using reconcile::field;
  return reconcile::object("A RoleBinding or ClusterRoleBinding.", field<&BindingObject::metadata>("metadata", "Standard object metadata."),
                           field<&BindingObject::role>("roleRef", "The role."), field<&BindingObject::subjects>("subjects", "Who has it."));
}

// ---- parts that the objects have in common ----

using Owners = std::vector<reconcile::OwnerReference>;
Owners owned_by(std::string_view kind, const ObjectMeta& meta) {
  return {{.api_version = "endstate.dev/v1alpha1",
           .kind = kind,
           .name = meta.name,
           .uid = meta.uid,
           .controller = {},
           .block_owner_deletion = {}}};
}
Owners owned_by_host(const api::Host& host) { return owned_by("Host", host.metadata); }
Owners owned_by_assignment(const api::HostAssignment& a) { return owned_by("HostAssignment", a.metadata); }

ObjectMeta labelled(std::string_view name_space, std::string_view name) {
  ObjectMeta out;
  out.name = name;
  out.name_space = name_space;
  out.labels.set(api::label::component, names::component);
  return out;
}
// Of a Secret in endstate-system.
ObjectMeta system_metadata(const api::Host& host, std::string_view name) {
  auto out = labelled(api::system_namespace, name);
  out.annotations.set(names::host, host.metadata.key().str());
  return out;
}

Action act(write::Operation operation, const Kind& kind, std::string connection, std::string_view name_space, std::string_view name,
           std::uint8_t stage) {
  Action a{.operation = std::move(operation), .kind = &kind, .cluster = std::move(connection), .name_space = name_space, .name = name};
  a.stage = stage;
  return a;
}

// ---- roles and bindings ----

PolicyRule rule(std::string_view group, std::string_view resource, std::string_view name, std::vector<Text> verbs) {
  return {.groups = {group}, .resources = {resource}, .names = {name}, .verbs = std::move(verbs)};
}

PolicyRule reads_assignment(std::string_view uid) { return rule("endstate.dev", "hostassignments", uid, {"get", "list", "watch"}); }

// Says where a role or binding is, and to which host it belongs.
struct RbacLocation {
  std::string connection, name_space, uid;
  std::int64_t identity = 0;
  Owners owners{};     // empty: no owner
  std::string host{};  // then: the key of the Host
  bool put = true;     // as in objects.hpp
};
ObjectMeta role_metadata(const RbacLocation& at) {
  auto out = labelled(at.name_space, names::role(at.uid));
  out.annotations.set(names::identity, std::to_string(at.put ? at.identity : 0));  // without `put`, the binding is to the user
  if (!at.host.empty()) out.annotations.set(names::host, at.host);
  out.owner_references = at.owners;
  return out;
}
// The name contains the host's uid, so if the object exists already, endstate has created it earlier.
Action put(const Kind& kind, const RbacLocation& at, reconcile::Value object, std::uint8_t stage) {
  write::Operation operation = write::Create{object, true};
  if (at.put) operation = write::Apply{std::move(object)};
  auto a = act(std::move(operation), kind, at.connection, at.name_space, names::role(at.uid), stage);
  a.why = "let host " + at.uid + " read its own objects";
  return a;
}

Action role(const Kind& kind, const RbacLocation& at, std::vector<PolicyRule> rules, std::uint8_t stage) {
  return put(kind, at, RoleObject{role_metadata(at), std::move(rules)}, stage);
}

// The subject is the group of the host's last enrolment, so that older keys of the host lose their rights. Without a number, it is the
// host's user.
Action binding(const Kind& kind, std::string_view role_kind, const RbacLocation& at, std::uint8_t stage) {
  const bool numbered = at.identity > 0 && at.put;
  const Subject who{.kind = numbered ? "Group" : "User",
                    .name = numbered ? names::identity_group(at.uid, at.identity) : names::user(at.uid)};
  return put(kind, at, BindingObject{role_metadata(at), {.kind = role_kind, .name = names::role(at.uid)}, {who}}, stage);
}

// ---- Secrets with tokens ----

// Creates the Secret of that request. `from` is the Secret that is read for it.
Action create_secret(const TokenRequest& request, std::vector<reconcile::Key> from, std::uint8_t stage, std::string why) {
  const auto& meta = request.object.metadata;
  auto a = act(write::Create{}, kind_of<Secret>, {}, meta.name_space, meta.name, stage);
  a.secret_request = reconcile::SecretRequest{.what = request, .secrets = std::move(from)};
  a.why = std::move(why);
  return a;
}

// Returns the public part of a one-time token. It depends only on the host, the purpose and the time, so a pass that is repeated asks for
// the same token.
std::string token_id(std::string_view host_uid, std::string_view purpose, WallTime when) {
  const auto text = std::string(host_uid).append("\n").append(purpose).append("\n") + std::to_string(when.time_since_epoch().count());
  std::uint64_t h = 14695981039346656037ULL;  // FNV-1a with 64 bits, of which 36^6 values are used
  for (const char c : text) h = (h ^ static_cast<unsigned char>(c)) * 1099511628211ULL;
  h ^= h >> 33;
  h *= 0xff51afd7ed558ccdULL;
  h ^= h >> 33;
  std::string id;
  for (int i = 0; i < 6; ++i, h /= 36) id += "abcdefghijklmnopqrstuvwxyz0123456789"[h % 36];
  return id;
}

void add_token(TokenRequest& request, const std::string& id, WallTime expires) {
  request.token_id = id;
  auto& annotations = request.object.metadata.annotations;
  annotations.set(names::token_id, id);
  annotations.set(names::token_expires, reconcile::format_rfc3339(expires));
}

std::string bootstrap_name(const Secret& from) {
  return std::string(names::bootstrap_prefix).append(from.metadata.annotations.get(names::token_id));
}

}  // namespace

// ---- in the namespace of the Host ----

namespace {

RbacLocation beside(const api::Host& host, std::int64_t identity) {
  return {.connection = {},
          .name_space = host.metadata.name_space.str(),
          .uid = api::identity_of(host.metadata).str(),
          .identity = identity,
          .owners = owned_by_host(host)};
}
RbacLocation in_system(const api::Host& host, std::int64_t identity) {
  return {.connection = {},
          .name_space = std::string(api::system_namespace),
          .uid = api::identity_of(host.metadata).str(),
          .identity = identity,
          .host = host.metadata.key().str()};
}
PolicyRule reads_host(const api::Host& host) { return rule("endstate.dev", "hosts", host.metadata.name, {"get"}); }
PolicyRule reads_hand_over(std::string_view uid) { return rule("", "secrets", names::hand_over_secret(uid), {"get", "list", "watch"}); }

// `keys`: the annotations that are copied, too.
Action copy(const api::Host& host, const Secret& from, const std::string& name, const std::vector<std::string_view>& keys,
            std::uint8_t stage) {
  TokenRequest request{.make = TokenSecret::copy};
  auto& meta = request.object.metadata;
  meta = labelled(host.metadata.name_space, name);
  meta.owner_references = owned_by_host(host);
  meta.annotations.set(names::published, "true");
  for (const auto key : keys)
    if (from.metadata.annotations.has(key)) meta.annotations.set(key, from.metadata.annotations.get(key));
  return create_secret(request, {from.metadata.key()}, stage, "copy " + from.metadata.key().str() + " into the Host's namespace");
}

}  // namespace

Action host_role(const api::Host& host, std::int64_t identity, std::uint8_t stage) {
  return role(kind_of<reconcile::Role>, beside(host, identity), {reads_host(host)}, stage);
}
Action host_binding(const api::Host& host, std::int64_t identity, std::uint8_t stage) {
  return binding(kind_of<reconcile::RoleBinding>, "Role", beside(host, identity), stage);
}
Action copy_token(const api::Host& host, const Secret& from, std::uint8_t stage) {
  return copy(host, from, names::token_secret(api::identity_of(host.metadata)), {names::wanted, names::token_expires, names::identity},
              stage);
}
Action copy_hand_over(const api::Host& host, const Secret& from, std::uint8_t stage) {
  return copy(host, from, names::hand_over_secret(api::identity_of(host.metadata)), {names::claimed_by, names::cluster, names::enrolled},
              stage);
}
// Deletes any Secret of that name. Its uid isn't known, but the name contains the uid of the Host.
Action remove_copy(const api::Host& host, const std::string& name, std::uint8_t stage) {
  auto a = act(write::Delete{}, kind_of<Secret>, {}, host.metadata.name_space, name, stage);
  a.why = "the copy in the Host's namespace isn't needed any more";
  return a;
}

// ---- in endstate-system ----

Action system_role(const api::Host& host, std::int64_t identity, std::uint8_t stage) {
  std::vector<PolicyRule> rules{reads_hand_over(api::identity_of(host.metadata))};
  if (host.metadata.name_space == api::system_namespace) rules.push_back(reads_host(host));
  return role(kind_of<reconcile::Role>, in_system(host, identity), std::move(rules), stage);
}
Action system_binding(const api::Host& host, std::int64_t identity, std::uint8_t stage) {
  return binding(kind_of<reconcile::RoleBinding>, "Role", in_system(host, identity), stage);
}

// If a Secret of that name exists already, the create fails, and the next pass looks at that one.
Action enrolment_secret(const api::Host& host, std::string_view request_id, WallTime now, std::uint8_t stage) {
  const auto& uid = api::identity_of(host.metadata);
  TokenRequest request{.make = TokenSecret::enrolment, .object = {.metadata = system_metadata(host, names::token_secret(uid))}};
  auto& annotations = request.object.metadata.annotations;
  annotations.set(names::wanted, request_id);
  annotations.set(names::identity, std::to_string(host.status.identity.value_or(0) + 1));
  add_token(request, token_id(uid, request_id, now), now + requested_token_life(request_id));
  return create_secret(request, {}, stage, "a one-time token for host " + host.metadata.name.str());
}

Action hand_over(const EnrolmentInput& in, std::int64_t identity, std::string_view enrolled, WallTime now, std::uint8_t stage) {
  const auto& uid = api::identity_of(in.host->metadata);
  TokenRequest request{.make = TokenSecret::hand_over, .object = {.metadata = system_metadata(*in.host, names::hand_over_secret(uid))}};
  const auto& meta = request.object.metadata;
  auto& annotations = request.object.metadata.annotations;
  annotations.set(names::claimed_by, in.machine_uid);
  annotations.set(names::cluster, in.cluster);
  annotations.set(names::enrolled, enrolled);
  if (identity > 0) annotations.set(names::identity, std::to_string(identity));
  const auto why = "hand cluster " + in.cluster + " over to host " + in.host->metadata.name.str();
  // In the meta cluster the host has a certificate already, so it needs no token. A host without a number must get a copy of the Secret
  // before that is published.
  if (in.kubeconfig_secret.empty()) {
    if (identity > 0) annotations.set(names::published, "true");
    auto a = act(write::Create{request.object}, kind_of<Secret>, {}, meta.name_space, meta.name, stage);
    a.why = why;
    return a;
  }
  if (!in.reached.empty()) annotations.set(api::annotation::cluster_info, in.reached);
  add_token(request, token_id(uid, in.machine_uid, now), now + names::token_life);
  return create_secret(request, {{in.kubeconfig_namespace, in.kubeconfig_secret}}, stage, why);
}

Action annotate(const Secret& secret, std::string_view key, std::string_view value, std::uint8_t stage, std::string why) {
  auto a = write::annotate(kind_of<Secret>, secret.metadata, key, value, std::move(why));
  a.stage = stage;
  return a;
}
Action mark_published(const Secret& secret, std::uint8_t stage) {
  return annotate(secret, names::published, "true", stage, "the API server knows its token now");
}

Action remove_object(const Kind& kind, const reconcile::ObjectMeta& meta, std::uint8_t stage, std::string why) {
  auto a = write::remove(kind, meta, std::move(why));
  a.stage = stage;
  return a;
}

// ---- in the business cluster ----

namespace {

RbacLocation in_business(const EnrolmentInput& in, std::int64_t identity, bool put) {
  return {.connection = in.connection,
          .name_space = {},
          .uid = api::identity_of(in.host->metadata).str(),
          .identity = identity,
          .owners = owned_by_assignment(*in.assignment),
          .put = put};
}

}  // namespace

Action business_role(const EnrolmentInput& in, std::int64_t identity, bool put, std::uint8_t stage) {
  return role(kind_of<reconcile::ClusterRole>, in_business(in, identity, put), {reads_assignment(api::identity_of(in.host->metadata))},
              stage);
}
std::string secret_files_hash(const EnrolmentInput& in) {
  std::string all;
  for (const auto& key : in.secret_files) all.append(key) += ' ';
  return all.empty() ? all : reconcile::hash_of(all);
}

// The role is written last, because it records that the copy is there. The operator may create and delete Secrets, but not patch them.
std::vector<Action> copy_secret_files(const EnrolmentInput& in, std::int64_t identity) {
  namespace files = api::secret_files;
  const auto& host = in.host->metadata;
  const auto at = in_business(in, identity, true);
  std::vector<Action> out{act(write::Delete{}, kind_of<Secret>, in.connection, files::name_space, files::name(api::identity_of(host)), 0)};
  out.back().why = "the packages of host " + host.name.str() + " refer to other Secrets now";
  RoleObject role{role_metadata(at), {reads_assignment(api::identity_of(host))}};
  if (!in.secret_files.empty()) {
    TokenRequest request{.make = TokenSecret::files,
                         .object = {.metadata = labelled(files::name_space, files::name(api::identity_of(host)))}};
    request.object.metadata.owner_references = at.owners;
    std::vector<reconcile::Key> from;
    for (const auto& key : in.secret_files) {
      request.keys.emplace_back(key);
      const reconcile::Key secret{host.name_space, files::ref_of(key).name};
      if (std::ranges::count(from, secret) == 0) from.push_back(secret);
    }
    out.push_back(create_secret(request, std::move(from), 1, "copy the Secrets of its packages for host " + host.name.str()));
    out.back().cluster = in.connection;
    role.rules.push_back(rule("", "secrets", files::name(api::identity_of(host)), {"get"}));
    role.metadata.annotations.set(files::copied, secret_files_hash(in));
  }
  out.push_back(put(kind_of<reconcile::ClusterRole>, at, std::move(role), 2));
  return out;
}

Action business_binding(const EnrolmentInput& in, std::int64_t identity, bool put, std::uint8_t stage) {
  return binding(kind_of<reconcile::ClusterRoleBinding>, "ClusterRole", in_business(in, identity, put), stage);
}

bool is_right(const reconcile::ObjectMeta* found, std::int64_t identity, std::string_view owner_uid) {
  if (!found || !found->annotations.has(names::identity) || number_of(*found) != identity) return false;
  const auto& owners = found->owner_references;
  return owner_uid.empty() || std::any_of(owners.begin(), owners.end(), [&](const auto& o) { return o.uid == owner_uid; });
}

// ---- tokens ----

Action publish_token(const api::Host& host, const Secret& from, std::string connection, const api::HostAssignment* owner,
                     std::uint8_t stage) {
  TokenRequest request{.make = TokenSecret::bootstrap, .object = {.metadata = labelled(names::bootstrap_namespace, bootstrap_name(from))}};
  if (owner) request.object.metadata.owner_references = owned_by_assignment(*owner);
  request.expires = from.metadata.annotations.get(names::token_expires);
  request.extra_groups = std::string(names::token_group) + "," + names::token_group_of(api::identity_of(host.metadata));
  auto a = create_secret(request, {from.metadata.key()}, stage, "let the API server know the token of host " + host.metadata.name.str());
  a.operation = write::Create{.or_exists = true};
  a.cluster = std::move(connection);
  return a;
}

// Deletes the Secret by its name, which is that of one token only. Its uid isn't known.
Action withdraw_token(const Secret& from, std::string connection, std::uint8_t stage) {
  auto a = act(write::Delete{}, kind_of<Secret>, std::move(connection), names::bootstrap_namespace, bootstrap_name(from), stage);
  a.why = "the one-time token was used, or its time is over";
  return a;
}

// ---- requests ----

Action decide(const EnrolmentRequest& request, bool approve, std::string_view reason, std::string_view message) {
  const auto& meta = request.object->metadata;
  const reconcile::CertificateRequestCondition decision{.type = approve ? "Approved" : "Denied",
                                                        .reason = reason,
                                                        .message = std::string("endstate: ").append(cut(message, 1000)),
                                                        .status = reconcile::ConditionStatus::true_};
  reconcile::MergePatch changes;
  changes.set({"status", "conditions"}, std::vector{decision});
  auto a = write::on(kind_of<reconcile::CertificateSigningRequest>, meta, write::Patch{std::move(changes), "approval"}, {});
  a.cluster = request.connection;
  a.why = std::string(approve ? "approve: " : "deny: ").append(message);
  return a;
}

std::string token_user(const Secret* secret) {
  if (!secret) return {};
  const auto id = secret->metadata.annotations.get(names::token_id);
  return id.empty() ? std::string() : "system:bootstrap:" + std::string(id);
}
std::optional<WallTime> token_end(const Secret& secret) {
  return reconcile::parse_rfc3339(secret.metadata.annotations.get(names::token_expires));
}
std::optional<WallTime> token_used(const Secret& secret) {
  return reconcile::parse_rfc3339(secret.metadata.annotations.get(names::used_at));
}
std::int64_t number_of(const reconcile::ObjectMeta& meta) {
  const auto text = meta.annotations.get(names::identity);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}
bool is_published(const Secret& secret) { return secret.metadata.annotations.get(names::published) == "true"; }

}  // namespace endstate::enrolment
