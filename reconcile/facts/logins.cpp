#include "reconcile/facts/logins.hpp"

#include <functional>
#include <utility>

namespace reconcile {
namespace {

constexpr std::chrono::hours login_kept{24}, login_sweeps{1};
constexpr int goodbye_tries = 3;

}  // namespace

LoginState& HttpLogins::use(const HttpLogin& login, const LoginData& data) {
  const auto now = env_.now().mono;
  if (now - swept_ > login_sweeps) {
    swept_ = now;
    std::erase_if(states_, [&](const auto& entry) { return entry.second.users_ == 0 && now - entry.second.used_ > login_kept; });
  }
  auto& state = states_[login.name_space + "/" + login.name + " " + login.session_url];
  const std::hash<std::string> hash;
  if (const auto credentials = hash(data.username) * 1099511628211ULL + hash(data.password); credentials != state.credentials) {
    end_session(state);
    state.credentials = credentials;
    state.basic_works = state.wants_session = false;
    state.refusals = 0;
  }
  ++state.users_;
  state.idle_timer_.reset();
  return state;
}

void HttpLogins::release(LoginState& state) {
  state.used_ = env_.now().mono;
  if (--state.users_ > 0 || state.token.empty()) return;
  state.idle_timer_ = env_.at(state.used_ + session_idles, [this, &state] {
    const auto held = std::exchange(state.idle_timer_, nullptr);
    end_session(state);
  });
}

void HttpLogins::end_session(LoginState& state) {
  if (state.goodbye) say_goodbye(*state.goodbye, goodbye_tries - 1);
  state.goodbye.reset();
  wipe(state.token);
}

void HttpLogins::say_goodbye(const HttpCall& call, int tries_left) {
  const auto slot = next_goodbye_++;
  goodbyes_[slot] = env_.http(call, [this, call, tries_left, slot](const Result<HttpAnswer>& answer) {
    const auto held = goodbyes_.extract(slot);
    if (tries_left == 0 || (answer && answer->status != 429 && answer->status < 500)) return;
    goodbyes_[slot] = env_.at(env_.now().mono + session_idles, [this, call, tries_left, slot] {
      const auto timer = goodbyes_.extract(slot);
      say_goodbye(call, tries_left - 1);
    });
  });
}

}  // namespace reconcile
