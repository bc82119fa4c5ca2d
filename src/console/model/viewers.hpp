// Who looks at the console, and what they may do. The API server answers both, asked with the viewer's own credentials.
#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "src/console/model/picture.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::console {

inline constexpr std::chrono::seconds answers_last{60};
// While the API server is away and the picture is stale, a viewer keeps the old answers for this long.
inline constexpr std::chrono::minutes answers_last_in_outage{15};

struct ViewerRight {
  std::string_view verb, resource, subresource{};
  std::string text() const;  // "patch machinesets"
};

// May be used by several threads.
class Viewer {
 public:
  explicit Viewer(reconcile::Credentials credentials) : credentials_(std::move(credentials)) {}

  // Fails if the API server refuses the credentials (is_refused), or is away and has never answered.
  reconcile::Result<std::string> name();
  // These return nullopt or null if the API server doesn't say.
  std::optional<bool> may(const ViewerRight& right, const Text& name_space);
  Ref<FleetPicture> part_of(const Ref<FleetPicture>& whole);
  std::unique_ptr<kubectl::Client> connect(std::chrono::seconds timeout, bool is_dry_run = false) const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Answer {
    bool is_allowed = false;
    Clock::time_point time;
  };
  std::optional<bool> review(const ViewerRight& right, const Text& name_space, std::unique_ptr<kubectl::Client>& client);
  // If the API server doesn't answer, its last answer counts up to the age `oldest`.
  std::optional<bool> ask(const ViewerRight& right, const Text& name_space, Clock::duration oldest,
                          std::unique_ptr<kubectl::Client>& client);

  const reconcile::Credentials credentials_;
  std::mutex mutex_;
  reconcile::Result<std::string> name_ = reconcile::fail(reconcile::Code::unavailable, "the API server doesn't answer");
  Clock::time_point named_, next_try_;
  std::map<std::string, Answer> answers_;
};

// The viewers of a console in the cluster, by their bearer tokens.
class Viewers {
 public:
  // Only the address and the CA of `server` are used.
  explicit Viewers(const reconcile::Credentials& server);
  // Returns null if the text can't be a token.
  std::shared_ptr<Viewer> with_token(const std::string& token);

 private:
  struct Known {
    std::shared_ptr<Viewer> viewer;
    std::uint64_t used = 0;
  };
  const reconcile::Credentials server_;
  std::mutex mutex_;
  std::map<std::string, Known> known_;
  std::uint64_t uses_ = 0;
};

}  // namespace endstate::console
