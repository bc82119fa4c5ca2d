#include "src/console/model/viewers.hpp"

#include <nlohmann/json.hpp>

#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/client/who.hpp"

namespace endstate::console {
namespace {

using namespace std::chrono_literals;

constexpr auto review_timeout = 3s, retry_period = 10s;
constexpr std::size_t max_viewers = 2'000, max_answers = 50'000, longest_token = 16'384;
constexpr reconcile::Resource access_reviews{"authorization.k8s.io", "v1", "selfsubjectaccessreviews", "SelfSubjectAccessReview", false};

}  // namespace

std::string Right::text() const {
  return std::string(verb) + " " + std::string(resource) + (subresource.empty() ? "" : "/" + std::string(subresource));
}

std::unique_ptr<kubectl::Client> Viewer::connect(std::chrono::seconds timeout) const {
  return std::make_unique<kubectl::Client>(credentials_, kubectl::Client::Options{.timeout = timeout});
}

void Viewer::refresh() {
  const auto now = Clock::now();
  if (asked_ && now - *asked_ < (is_away_ || !name_ ? retry_period : answers_last)) return;
  auto name = kubectl::own_user_name(*connect(review_timeout));
  asked_ = Clock::now();
  is_away_ = !name && !is_refused(name.error());
  if (is_away_ && answered_ && now - *answered_ < answers_last_in_outage) return;
  if (!is_away_) answered_ = now;
  name_ = std::move(name);
  answers_.clear();
}

reconcile::Result<std::string> Viewer::name() {
  const std::lock_guard lock(mutex_);
  refresh();
  return name_;
}

bool Viewer::ask(const Right& right, const Text& name_space, std::unique_ptr<kubectl::Client>& client) {
  auto key = right.text() + " " + name_space.str();
  if (const auto known = answers_.find(key); known != answers_.end()) return known->second;
  if (!name_ || is_away_ || answers_.size() >= max_answers) return false;
  if (!client) client = connect(review_timeout);
  const nlohmann::json attributes{{"group", api::group},
                                  {"verb", right.verb},
                                  {"resource", right.resource},
                                  {"subresource", right.subresource},
                                  {"namespace", name_space.view()}};
  const nlohmann::json review{
      {"apiVersion", "authorization.k8s.io/v1"}, {"kind", access_reviews.kind}, {"spec", {{"resourceAttributes", attributes}}}};
  const auto reply = client->send({.verb = reconcile::Verb::create, .resource = &access_reviews, .body = review.dump()});
  is_away_ = !reply;
  const nlohmann::json::json_pointer allowed("/status/allowed");
  const auto answer = reconcile::parse_untrusted(reply.value_or("{}"), 16);
  return reply && (answers_[std::move(key)] = answer.contains(allowed) && answer[allowed] == true);
}

bool Viewer::may(const Right& right, const Text& name_space) {
  const std::lock_guard lock(mutex_);
  std::unique_ptr<kubectl::Client> client;
  return ask(right, {}, client) || (!name_space.empty() && ask(right, name_space, client));
}

Ref<FleetPicture> Viewer::part_of(const Ref<FleetPicture>& whole) {
  const std::lock_guard lock(mutex_);
  std::unique_ptr<kubectl::Client> client;
  return readable_part(whole, [&](const reconcile::Resource& r, const Text& name_space) {
    return ask({"list", r.plural}, name_space, client);
  });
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
