#include "src/catalog/background.hpp"

#include <map>
#include <mutex>
#include <thread>

#include "src/catalog/kubeadm_packages.hpp"
#include "src/catalog/packages.hpp"
#include "src/catalog/publishers.hpp"

namespace endstate {
namespace {

constexpr std::chrono::seconds answer_life{60};
constexpr std::ptrdiff_t max_readers = 4;  // further versions wait

package::CatalogAnswer read_version(const package::CatalogRequest& request) {
  const auto& source = request.source;
  const auto options = checked_options({.version = request.version,
                                        .lock = {},
                                        .mirror = source.mirror,
                                        .registry = source.registry,
                                        .ca_file = {},
                                        .archs = source.architectures,
                                        .layout = request.is_for_kubeadm ? Layout::kubeadm : Layout::endstate,
                                        .ca = source.ca});
  if (!options) return {.error = options.error().message};
  std::ostream nowhere(nullptr);
  const auto lock = make_lock(*options, nowhere);
  if (!lock) return {.error = lock.error().message};
  package::CatalogAnswer out;
  for (const auto& object : catalog_objects(*lock, *options))
    out.objects.push_back({dig_text(object, "kind") == "ClusterPackageVersion", dig_text(object, "metadata.name"), object.dump()});
  return out;
}

}  // namespace

struct BackgroundCatalog::Shared {
  struct Reading {
    package::CatalogAnswer answer{};  // the last one, also while it is read again
    bool is_running = false;
    reconcile::MonoTime began{}, asked{};
  };
  std::mutex mutex;
  std::map<package::CatalogRequest, Reading> readings;
};

BackgroundCatalog::BackgroundCatalog() : shared_(std::make_shared<Shared>()) {}

package::CatalogAnswer BackgroundCatalog::operator()(const package::CatalogRequest& request, reconcile::MonoTime now) const {
  const std::scoped_lock lock(shared_->mutex);
  auto& all = shared_->readings;
  std::erase_if(all, [&](const auto& one) { return !one.second.is_running && now - one.second.asked > 2 * answer_life; });
  auto& reading = all.try_emplace(request, Shared::Reading{.began = now - answer_life}).first->second;
  reading.asked = now;
  const auto running = std::ranges::count_if(all, [](const auto& one) { return one.second.is_running; });
  if (!reading.is_running && reading.answer.objects.empty() && now - reading.began >= answer_life && running < max_readers) {
    reading.is_running = true;
    reading.began = now;
    std::thread([shared = shared_, request] {
      auto answer = read_version(request);
      const std::scoped_lock again(shared->mutex);
      auto& done = shared->readings.at(request);
      done.answer = std::move(answer);
      done.is_running = false;
    }).detach();
  }
  return reading.answer;
}

}  // namespace endstate
