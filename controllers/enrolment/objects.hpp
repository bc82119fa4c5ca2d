// The objects of a host's enrolment, and the writes that create and delete them. Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "controllers/enrolment/input.hpp"
#include "reconcile/plan/writes.hpp"

namespace endstate::enrolment {

using reconcile::Action;

// ---- in the namespace of the Host, which owns them ----
// The role by which a host with that identity reads its Host object. If the number is 0, the host also reads its hand-over there.
Action host_role(const api::Host& host, std::int64_t identity, std::uint8_t stage);
Action host_binding(const api::Host& host, std::int64_t identity, std::uint8_t stage);
// Copies of the two Secrets in endstate-system, for users and for older agents. endstate never reads them.
Action copy_token(const api::Host& host, const reconcile::Secret& from, std::uint8_t stage);
Action copy_hand_over(const api::Host& host, const reconcile::Secret& from, std::uint8_t stage);
Action remove_copy(const api::Host& host, const std::string& name, std::uint8_t stage);

// ---- in endstate-system, with the Host's key as an annotation, because a Host can't own objects of another namespace ----
Action system_role(const api::Host& host, std::int64_t identity, std::uint8_t stage);  // lets the host read its hand-over, and nothing else
Action system_binding(const api::Host& host, std::int64_t identity, std::uint8_t stage);
// `request_id` is the value of the annotation endstate.dev/enrol, by which a user has requested the token.
Action enrolment_secret(const api::Host& host, std::string_view request_id, WallTime now, std::uint8_t stage);
Action hand_over(const EnrolmentInput& in, std::int64_t identity, std::string_view enrolled, WallTime now, std::uint8_t stage);
Action annotate(const reconcile::Secret& secret, std::string_view key, std::string_view value, std::uint8_t stage, std::string why);
Action mark_published(const reconcile::Secret& secret, std::uint8_t stage);
Action remove_object(const reconcile::Kind& kind, const reconcile::ObjectMeta& meta, std::uint8_t stage, std::string why);
inline Action remove_secret(const reconcile::Secret& secret, std::uint8_t stage, std::string why) {
  return remove_object(reconcile::kind_of<reconcile::Secret>, secret.metadata, stage, std::move(why));
}

// ---- in the business cluster, owned by the HostAssignment ----
// With `put`, an object that exists is corrected (by server-side apply). Without it, the object is only created if it is missing, which
// needs fewer rights.
Action business_role(const EnrolmentInput& in, std::int64_t identity, bool put,
                     std::uint8_t stage);  // lets the host read its HostAssignment only
Action business_binding(const EnrolmentInput& in, std::int64_t identity, bool put, std::uint8_t stage);
// Replaces the copy of the Secrets that the packages of the host refer to. Its ClusterRole then has the hash, which is "" for none.
std::vector<reconcile::Action> copy_secret_files(const EnrolmentInput& in, std::int64_t identity);
std::string secret_files_hash(const EnrolmentInput& in);
// Returns whether the object exists (`found` isn't null), is for that identity, and has that owner (if `owner_uid` isn't empty).
bool is_right(const reconcile::ObjectMeta* found, std::int64_t identity, std::string_view owner_uid);

// ---- one-time tokens, in kube-system of the cluster whose API server must know them ----
// `from` is the Secret that contains the token. `owner` is null in the meta cluster, because the Host can't own it.
Action publish_token(const api::Host& host, const reconcile::Secret& from, std::string connection, const api::HostAssignment* owner,
                     std::uint8_t stage);
Action withdraw_token(const reconcile::Secret& from, std::string connection, std::uint8_t stage);

// ---- certificate requests ----
Action decide(const EnrolmentRequest& request, bool approve, std::string_view reason, std::string_view message);

// The following functions read the annotations of one of the two Secrets in endstate-system. They are never used for the copies, because
// users can write those.
std::string token_user(const reconcile::Secret* secret);  // the token's user name at an API server; "" if there is no Secret or no token
std::optional<WallTime> token_end(const reconcile::Secret& secret);
std::optional<WallTime> token_used(const reconcile::Secret& secret);
bool is_published(const reconcile::Secret& secret);
std::int64_t number_of(const reconcile::ObjectMeta& meta);  // the identity for which the object was created, or 0

}  // namespace endstate::enrolment
