#include "controllers/cluster/addons/loop/resolver.hpp"

#include <netdb.h>

#include <array>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

namespace endstate::addons {

reconcile::Result<std::vector<std::string>> system_addresses(const std::string& name) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int failed = ::getaddrinfo(name.c_str(), nullptr, &hints, &found); failed != 0)
    return reconcile::fail(reconcile::Code::unavailable, ::gai_strerror(failed));
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owned(found, ::freeaddrinfo);
  std::vector<std::string> out;
  for (const auto* one = found; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) == 0)
      out.emplace_back(text.data());
  }
  return out;
}

struct NameResolver::Shared {
  struct Name {
    NameAnswer answer;
    bool running = false;
    std::optional<reconcile::MonoTime> due;  // when the last look-up became due
    reconcile::MonoTime wanted{};
  };
  LookUp look_up;
  std::mutex mutex;
  std::map<std::string, Name> names;
  std::size_t running = 0;

  void finish(const std::string& name, reconcile::Result<std::vector<std::string>> result) {
    const std::scoped_lock lock(mutex);
    auto& entry = names[name];
    --running;
    entry.running = entry.answer.asking = false;
    entry.answer.error = !result ? result.error().message : result->empty() ? "it has no address" : "";
    if (entry.answer.error.empty()) entry.answer.addresses = std::move(*result);
  }
};

NameResolver::NameResolver(LookUp look_up) : shared_(std::make_shared<Shared>()) { shared_->look_up = std::move(look_up); }

NameAnswer NameResolver::operator()(const std::string& name, reconcile::MonoTime now) const {
  const std::scoped_lock lock(shared_->mutex);
  auto& entry = shared_->names[name];
  entry.wanted = now;
  if (!entry.answer.asking && (!entry.due || now - *entry.due >= resolve_period)) {
    entry.due = now;
    entry.answer.asking = true;
    std::erase_if(shared_->names, [&](const auto& n) { return !n.second.running && now - n.second.wanted > 20 * resolve_period; });
  }
  if (entry.answer.asking && !entry.running && shared_->running < max_look_ups) {
    std::thread([shared = shared_, name] { shared->finish(name, shared->look_up(name)); }).detach();
    entry.running = true;
    ++shared_->running;
  }
  if (entry.answer.asking && now - *entry.due > resolve_limit)
    entry.answer.error = "no answer within " + std::to_string(resolve_limit.count()) + " s";
  return entry.answer;
}

}  // namespace endstate::addons
