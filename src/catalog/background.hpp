// The catalog for the operator, which must never wait: each version is read on a thread of its own.
#pragma once
#include <memory>

#include "controllers/package/adding.hpp"

namespace endstate {

class BackgroundCatalog {  // copies share what they know
 public:
  BackgroundCatalog();
  // Returns what is known. It begins to read the version if that wasn't tried within the last minute.
  package::CatalogAnswer operator()(const package::CatalogRequest& request, reconcile::MonoTime now) const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace endstate
