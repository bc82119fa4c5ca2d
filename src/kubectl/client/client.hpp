// Client is a synchronous API client for command-line programs. It is based on CurlEnv, so TLS, proxies, retries of reads and errors are
// the same as in the operator.
//
//   Client client(credentials, {.timeout = 30s});
//   auto sets = client.list<MachineSet>("default");
//   if (!sets) return refuse(sets.error());
//
// To be used on one thread only.
#pragma once
#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/cache/view.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/transport/curl_env.hpp"

namespace endstate::kubectl {

using reconcile::Ref, reconcile::Result;

class Client {
 public:
  struct Options {
    std::chrono::milliseconds timeout{30'000};  // of one request
    bool is_dry_run = false;                    // the API server checks each write, and stores none
  };
  Client(reconcile::Credentials credentials, Options options);
  std::unique_ptr<Client> for_other_thread() const { return std::make_unique<Client>(credentials_, options_); }  // to be called there

  // Returns the body of the response. A list is returned as {"items":[...]}.
  Result<std::string> send(reconcile::Call call);
  // Passes each item of a list to `item` while the response is received, so the whole list is never in memory as text.
  Result<void> each(reconcile::Call call, const std::function<Result<void>(std::string_view item)>& item);

  template <class T>
  Result<Ref<T>> get(std::string_view name_space, std::string_view name) {
    auto body = send({.verb = reconcile::Verb::get,
                      .resource = &reconcile::resource_of<T>,
                      .name_space = std::string(name_space),
                      .name = std::string(name)});
    if (!body) return reconcile::fail(std::move(body.error()));
    return read<T>(*body);
  }
  // Sorted by key. An empty namespace means all namespaces.
  template <class T>
  Result<std::vector<Ref<T>>> list(std::string_view name_space, std::string query = {}) {
    std::vector<Ref<T>> out;
    auto done = each({.verb = reconcile::Verb::list,
                      .resource = &reconcile::resource_of<T>,
                      .name_space = std::string(name_space),
                      .query = std::move(query)},
                     [&](std::string_view item) -> Result<void> {
                       auto object = read<T>(item);
                       if (!object) return reconcile::fail(std::move(object.error()));
                       out.push_back(std::move(*object));
                       return {};
                     });
    if (!done) return reconcile::fail(std::move(done.error()));
    std::sort(out.begin(), out.end(), [](const Ref<T>& a, const Ref<T>& b) { return a->metadata.key() < b->metadata.key(); });
    return out;
  }
  template <class T>
  Result<Ref<T>> read(std::string_view json) {
    auto object = reconcile::decode<T>(json, pool_);
    if (!object) return reconcile::fail(std::move(object.error()));
    return std::make_shared<const T>(std::move(*object));
  }

  bool is_dry_run() const { return options_.is_dry_run; }
  std::vector<std::string>& unstored() { return unstored_; }  // the objects as the writes of a dry run would have left them

  reconcile::WallTime now() const { return env_.now().wall; }
  reconcile::MonoTime mono() const { return env_.now().mono; }
  void sleep(std::chrono::milliseconds time);

 private:
  const reconcile::Credentials credentials_;
  Options options_;
  std::vector<std::string> unstored_;
  reconcile::Pool pool_;
  reconcile::CurlEnv env_;
};

}  // namespace endstate::kubectl
