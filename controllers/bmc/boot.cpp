// Where the boot override is written. iDRAC 10, Nokia's and NVIDIA's BMCs take it only in the System's Settings object. iDRAC 9 and Lenovo
// have that object without the override, and take it in the System.
#include <algorithm>

#include "controllers/bmc/pass.hpp"

namespace endstate::bmc {

NetworkBoot::NetworkBoot(PowerPass& p, const System& system) : p_(p), system_(system), read_at_(p.read_at) {
  if (system.settings_path.empty()) return;
  BmcReader reader(p.s, look_again);
  const auto* answer = reader.ask(system.settings_path);
  p.out.queries.push_back(std::move(reader.queries.front()));
  is_read_ = answer != nullptr;
  if (answer) settings_ = read_settings(*answer, system);
  if (settings_) read_at_ = std::min(read_at_, answer->at);
}

bool NetworkBoot::is_set() const {
  const auto sent = p_.accepted("Pxe");
  if (p_.known.boot_requests.value_or(0) == 0 || read_at_ <= sent.last) return false;
  const bool says_nothing = system_.boot.enabled.empty() && (!settings_ || settings_->enabled.empty());
  return is_shown() || (says_nothing && sent.count > 0);
}

bool NetworkBoot::may_still_show() const {
  const auto sent = p_.accepted("Pxe");
  return sent.count > 0 && read_at_ < sent.last + off_again;
}

// Each try differs from the one before: without the mode and with it, first in the Settings object and then in the System.
reconcile::Action NetworkBoot::next_request(bool from_network) const {
  const auto tries = p_.bmc.boot_requests.value_or(0);
  const bool in_settings = settings_ && (from_network ? tries < max_overrides / 2 : settings_->is_pxe() || tries % 3 == 0);
  return override_boot(p_.host, in_settings ? *settings_ : system_.boot, from_network, tries % 2 == 1);
}

// If the BMC keeps the override all the same, the Host is switched on with it: its operation was permitted to install it.
bool NetworkBoot::take_back() {
  if (!is_read_) return true;
  const auto sent = p_.accepted("None", true);
  const bool may_be_hidden = sent.count == 0 && (p_.accepted("Pxe").count > 0 || p_.bmc.network_boot.value_or(false));
  if (!is_shown() && !may_be_hidden) return false;
  if (sent.count > 0 && read_at_ <= sent.last) return true;
  if (p_.bmc.boot_requests.value_or(0) >= max_overrides + max_undos) return false;
  if (!p_.is_too_early()) p_.send(next_request(false), "None", true);
  return true;
}

}  // namespace endstate::bmc
