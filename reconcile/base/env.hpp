// Env is all that the runtime needs from outside: time, randomness, timers, API calls, HTTP, and a worker thread for pure jobs.
// CurlEnv (transport/) is the production implementation. SimEnv (sim/) has virtual time and seeded faults.
//
// Env consists of three interfaces, each derived from the one before, so that the compiler checks who can change something:
//   Reader     reads from API servers, and can't write to them. Caches and facts get only this.
//   Connector  also adds and removes connections.
//   Env        also sends writes. hack/checks/seams.sh lists the few files that do so.
//
// One thread owns an Env and everything that uses it. Every callback runs on that thread, and never from inside the call that asked for
// it. Only the job that is passed to compute() runs on another thread.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/resource.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"

namespace reconcile {

struct Call {
  std::string cluster{};  // a connection's id; "" is the meta cluster
  Verb verb = Verb::get;
  const Resource* resource = nullptr;  // null: `path` is requested unchanged (/readyz, /version)
  std::string name_space{}, name{}, subresource{};
  std::string query{};  // already percent-encoded, without the '?'
  std::string body{};   // JSON; remove: a DeleteOptions or empty
  std::string path{};
  std::chrono::milliseconds timeout{30'000};  // of the whole call; a watch: of a silence (its own length is in `query`)
};

// A Call that can only read. Its fields mean the same.
struct Read {
  enum How : std::uint8_t { get, list, watch };  // a get needs a name; a list or a watch has none
  std::string cluster{};
  How how = get;
  const Resource* resource = nullptr;
  std::string name_space{}, name{}, query{}, path{};
  std::chrono::milliseconds timeout{30'000};
};

struct HttpHeader {
  std::string name{}, value{};
  bool is_secret = true;  // of a request: it is sent like a token, only by https or within this host
};
// A plain HTTP request, for what is not a Kubernetes API: Prometheus queries, artifacts, baseboard management controllers.
struct HttpCall {
  std::string method = "GET", url{}, body{}, content_type{};
  std::string bearer_token{}, ca_pem{};
  std::size_t max_bytes = 1 << 20;  // a longer reply is Code::invalid
  std::chrono::milliseconds timeout{10'000};
  std::string username{}, password{};   // basic authentication; sent like a token only by https, or within this host
  std::vector<HttpHeader> headers{};    // further ones; they may contain secrets, too
  std::vector<std::string> keep{};      // names of headers that are returned in HttpAnswer::headers, in lower case
  bool verify = true;                   // false: the server's certificate is not checked
  bool inside = false;                  // the address is checked by CurlEnvOptions::may_connect, and no proxy is used
  std::vector<std::string> reserved{};  // with `inside`: networks in CIDR notation that may_connect gets together with each address
  // If the request has been sent within `timeout`, its answer is awaited for so much longer.
  std::chrono::milliseconds longer{0};
};
// The server's answer, even if its status is an error: only the caller knows what the status means. Redirects are not followed.
struct HttpAnswer {
  int status = 200;
  std::string body{};
  std::vector<HttpHeader> headers{};
};

using Handle = std::shared_ptr<const void>;  // dropping it cancels: its callbacks never run again

class Reader {
 public:
  virtual ~Reader() = default;
  virtual Now now() const = 0;
  virtual std::uint64_t random() = 0;
  [[nodiscard]] virtual Handle at(MonoTime when, std::function<void()> task) = 0;
  // frame: one watch event ({"type":..,"object":..}), one item of a list, a list's own metadata (last, as {"metadata":{...}}), or the
  // whole body of any other reply; valid during the call only. A watch's first frame is empty: the server has accepted it, though nothing
  // has happened yet. end: exactly once, after the last frame.
  [[nodiscard]] Handle read(Read what, std::function<void(std::string_view frame)> frame, std::function<void(Result<void>)> end);
  // Posts a SelfSubjectRulesReview, which the API server answers without storing anything.
  [[nodiscard]] Handle review(std::string cluster, std::string body, std::chrono::milliseconds timeout,
                              std::function<void(std::string_view frame)> frame, std::function<void(Result<void>)> end);
  [[nodiscard]] virtual Handle http(HttpCall call, std::function<void(Result<HttpAnswer>)> end) = 0;
  // Runs a pure job on a worker, then what it returns on this thread. SimEnv runs it at a seeded later time.
  [[nodiscard]] virtual Handle compute(std::function<std::function<void()>()> job) = 0;

 protected:
  // Sends any call, also a write. `frame` and `end` are as for read(). Public in Env.
  [[nodiscard]] virtual Handle call(Call call, std::function<void(std::string_view frame)> frame,
                                    std::function<void(Result<void>)> end) = 0;
};

class Connector : public Reader {
 public:
  // Adds (or replaces the credentials of) a connection. A kubeconfig that can't be used is Code::invalid and changes nothing.
  virtual Result<void> connect(const std::string& cluster, std::string_view kubeconfig) = 0;
  // Ends all calls of that connection (their `end` gets Code::cancelled) and forgets it.
  virtual void disconnect(const std::string& cluster) = 0;
};

class Env : public Connector {
 public:
  using Reader::call;
};

}  // namespace reconcile
