#include "src/console/model/viewers.hpp"

#include <nlohmann/json.hpp>

#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/client/who.hpp"

namespace endstate::console {
namespace {

using namespace std::chrono_literals;

constexpr auto review_timeout = 3s, retry_period = 5s;
constexpr auto outage_is_noticed = 10s;  // by the mirror
constexpr std::size_t max_viewers = 2'000, max_answers = 20'000, longest_token = 16'384;
constexpr reconcile::Resource access_reviews{"authorization.k8s.io", "v1", "selfsubjectaccessreviews", "SelfSubjectAccessReview", false};

}  // namespace

std::string ViewerRight::text() const {
  return std::string(verb) + " " + std::string(resource) + (subresource.empty() ? "" : "/" + std::string(subresource));
}

std::unique_ptr<kubectl::Client> Viewer::connect(std::chrono::seconds timeout, bool is_dry_run) const {
  return std::make_unique<kubectl::Client>(credentials_, kubectl::Client::Options{.timeout = timeout, .is_dry_run = is_dry_run});
}

reconcile::Result<std::string> Viewer::name() {
  const std::lock_guard lock(mutex_);
  const auto now = Clock::now();
  if (now < next_try_ || (name_ && now - named_ < answers_last)) return name_;
  auto name = kubectl::own_user_name(*connect(review_timeout));
  if (!name) next_try_ = Clock::now() + retry_period;
  if (!name && !is_refused(name.error()) && name_ && now - named_ < answers_last_in_outage) return name_;
  if (name) named_ = now;
  if (!name || !name_ || *name != *name_) answers_.clear();
  return name_ = std::move(name);
}

std::optional<bool> Viewer::review(const ViewerRight& right, const Text& name_space, std::unique_ptr<kubectl::Client>& client) {
  if (!name_ || Clock::now() < next_try_) return std::nullopt;
  if (!client) client = connect(review_timeout);
  const nlohmann::json attributes{{"group", api::group},
                                  {"verb", right.verb},
                                  {"resource", right.resource},
                                  {"subresource", right.subresource},
                                  {"namespace", name_space.view()}};
  const nlohmann::json body{
      {"apiVersion", "authorization.k8s.io/v1"}, {"kind", access_reviews.kind}, {"spec", {{"resourceAttributes", attributes}}}};
  const auto reply = client->send({.verb = reconcile::Verb::create, .resource = &access_reviews, .body = body.dump()});
  if (!reply) {
    next_try_ = Clock::now() + retry_period;
    return std::nullopt;
  }
  const nlohmann::json::json_pointer allowed("/status/allowed");
  const auto answer = reconcile::parse_untrusted(*reply, 16);
  return answer.contains(allowed) && answer[allowed] == true;
}

std::optional<bool> Viewer::ask(const ViewerRight& right, const Text& name_space, Clock::duration oldest,
                                std::unique_ptr<kubectl::Client>& client) {
  auto key = right.text() + " " + name_space.str();
  const auto known = answers_.find(key);
  const auto age = known == answers_.end() ? Clock::duration::max() : Clock::now() - known->second.time;
  if (age < answers_last) return known->second.is_allowed;
  const auto answer = review(right, name_space, client);
  if (!answer) return age < oldest ? std::optional(known->second.is_allowed) : std::nullopt;
  if (answers_.size() >= max_answers) answers_.clear();
  answers_[std::move(key)] = {*answer, Clock::now()};
  return answer;
}

std::optional<bool> Viewer::may(const ViewerRight& right, const Text& name_space) {
  const std::lock_guard lock(mutex_);
  std::unique_ptr<kubectl::Client> client;
  const auto everywhere = ask(right, {}, answers_last, client);
  return everywhere != false || name_space.empty() ? everywhere : ask(right, name_space, answers_last, client);
}

Ref<FleetPicture> Viewer::part_of(const Ref<FleetPicture>& whole) {
  const std::lock_guard lock(mutex_);
  const Clock::duration oldest = whole->stale.why.empty() ? answers_last + outage_is_noticed : answers_last_in_outage;
  std::unique_ptr<kubectl::Client> client;
  bool is_known = true;
  const auto part = readable_part(whole, [&](const reconcile::Resource& r, const Text& name_space) {
    const auto may = ask({"list", r.plural}, name_space, oldest, client);
    is_known = is_known && may.has_value();
    return may.value_or(false);
  });
  return is_known ? part : nullptr;
}

Viewers::Viewers(const reconcile::Credentials& server)
    : server_{.server = server.server,
              .proxy_url = server.proxy_url,
              .tls_server_name = server.tls_server_name,
              .origin = "the viewer's token",
              .insecure = server.insecure,
              .ca = server.ca} {}

std::shared_ptr<Viewer> Viewers::with_token(const std::string& token) {
  if (token.empty() || token.size() > longest_token || std::ranges::any_of(token, [](char c) { return c <= ' ' || c > '~'; }))
    return nullptr;
  const std::lock_guard lock(mutex_);
  if (!known_.contains(token) && known_.size() >= max_viewers)
    known_.erase(std::ranges::min_element(known_, {}, [](const auto& entry) { return entry.second.used; }));
  auto& known = known_[token];
  if (!known.viewer) {
    auto credentials = server_;
    credentials.token.text = token;
    known.viewer = std::make_shared<Viewer>(std::move(credentials));
  }
  known.used = ++uses_;
  return known.viewer;
}

}  // namespace endstate::console
