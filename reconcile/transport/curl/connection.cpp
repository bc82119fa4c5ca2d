#include "reconcile/transport/curl/connection.hpp"

#include <utility>

namespace reconcile::curl {
namespace {

constexpr int looks_a_reading = 6;  // files are read if they seem to have changed, and every 6th time (once a minute) anyway

}  // namespace

bool Connection::replace(Credentials with, ServerEndpoint at, Secrets loaded) {
  const bool elsewhere = credentials.server != with.server || (secrets && secrets->ca_pem != loaded.ca_pem);
  credentials = std::move(with);
  endpoint = std::move(at);
  if (!secrets || *secrets != loaded) secrets = std::make_shared<const Secrets>(std::move(loaded));
  looked_once = false;
  return elsewhere;
}

void Connection::refresh(MonoTime now, std::chrono::milliseconds interval, bool force) {
  const bool stale = credentials.source && credentials.source->is_stale();
  if (looked_once && !force && !stale && now - looked < interval) return;
  auto current = files_signature(credentials);
  const bool again =
      !secrets || force || stale || !looked_once || current != signature || (!current.empty() && now - read >= looks_a_reading * interval);
  looked_once = true;
  looked = now;
  if (!again) return;
  read = now;
  signature = std::move(current);
  auto loaded = load_secrets(credentials, force);
  if (!loaded)
    secrets_error = loaded.error();  // the old secrets stay in use: files may be replaced one by one
  else if (!secrets || *secrets != *loaded)
    secrets = std::make_shared<const Secrets>(std::move(*loaded));
}

}  // namespace reconcile::curl
