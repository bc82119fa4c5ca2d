// HttpLogins keeps what is known of the logins at servers with sessions, from one exchange to the next: the session that is open, and a
// password that was refused. A BMC has few sessions, and locks an account after a few wrong passwords. To be used on the Env's thread only.
#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "reconcile/base/env.hpp"
#include "reconcile/facts/reference.hpp"
#include "reconcile/plan/http.hpp"

namespace reconcile {

inline constexpr std::chrono::seconds session_idles{10};  // a session that no exchange has used for so long is ended

// Of one Secret at one server.
struct LoginState {
  std::size_t credentials = 0;       // a hash of the username and password that all this is about
  bool basic_works = false;          // the server has accepted basic authentication
  bool wants_session = false;        // it has refused it, so a session is opened at once
  std::weak_ptr<const void> trying;  // held by the one exchange that sends a password which may be wrong

  int refusals = 0;  // in a row
  MonoTime refused_at{};
  Error refusal;

  std::string token;                // of the open session; empty: there is none
  std::optional<HttpCall> goodbye;  // ends that session; absent if the server hasn't said where

 private:
  friend class HttpLogins;
  int users_ = 0;
  MonoTime used_{};
  Handle idle_timer_;
};

class HttpLogins {
 public:
  explicit HttpLogins(Reader& env) : env_(env) {}
  HttpLogins(const HttpLogins&) = delete;
  HttpLogins& operator=(const HttpLogins&) = delete;

  // Returns the state of that login, which is valid until release(). If the Secret has other credentials than before, it begins anew.
  LoginState& use(const HttpLogin& login, const LoginData& data);
  void release(LoginState& state);
  void end_session(LoginState& state);  // nobody waits for it; if the server doesn't answer, it is asked three times

 private:
  void say_goodbye(const HttpCall& call, int tries_left);

  Reader& env_;
  std::map<std::string, LoginState> states_;  // one is dropped a day after its last use
  MonoTime swept_{};
  std::map<std::uint64_t, Handle> goodbyes_;
  std::uint64_t next_goodbye_ = 0;
};

}  // namespace reconcile
