#include "src/kubectl/client/who.hpp"

#include "reconcile/json/untrusted.hpp"

namespace endstate::kubectl {

Result<std::string> own_user_name(Client& client) {
  constexpr reconcile::Resource reviews{"authentication.k8s.io", "v1", "selfsubjectreviews", "SelfSubjectReview", false};
  auto reply = client.send({.verb = reconcile::Verb::create,
                            .resource = &reviews,
                            .body = R"({"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"})"});
  if (!reply) return reply;
  const auto review = reconcile::parse_untrusted(*reply, 16);
  const nlohmann::json::json_pointer user("/status/userInfo");
  return review.contains(user) ? reconcile::text_at(review[user], "username") : std::string();
}

}  // namespace endstate::kubectl
