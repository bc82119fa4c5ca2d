// What the parts of a Host's plan share (plan.hpp). Private to this folder. Pure.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "controllers/bmc/reading.hpp"

namespace endstate::bmc {

inline constexpr std::string_view perhaps_off = "the Host may be off because of this operation: ";

// Returns whether the BMC has refused a request, as many do if the power has the wanted state already. Some say so with 200.
inline bool is_refusal(const reconcile::Error& error) {
  return error.http_status == 400 || error.http_status == 409 || error.http_status / 100 == 2;
}

struct AcceptedRequests {
  std::size_t count = 0;
  reconcile::MonoTime last{};
};

struct PowerPass {
  explicit PowerPass(const BmcSnapshot& snapshot);

  // Returns what BmcReader::system() does, and adds its queries to the plan.
  std::optional<reconcile::Result<System>> read(BmcReader reader);

  // The requests of one type in the status' operation. `undoes`: those that need no permit, because they only undo something.
  AcceptedRequests accepted(std::string_view type, bool undoes = false) const;
  void send(reconcile::Action request, std::string_view type, bool undoes = false);
  // Only a young reading that is newer than the last failed request says whether another one is needed.
  bool is_too_early() const;

  // Keeps the message as long as the reason is the same, because numbers in it would change with each answer.
  void explain(std::string_view why, std::string_view message);
  void warn();

  const BmcSnapshot& s;
  const api::Host& host;
  const api::BmcStatus known;  // as it is stored
  api::BmcStatus bmc;
  reconcile::Plan out;
  reconcile::MonoTime read_at{};  // when the BMC's last answer came; read_time is the same moment in whole seconds
  reconcile::WallTime read_time{};
  const reconcile::Error* failure = nullptr;  // of a request to the BMC in the last pass
};

// operation.cpp: one step of the operation.
void carry_out(PowerPass& p, const api::Operation& op);
// power_back.cpp: one step towards a Host that is on, after its operation has ended with status.bmc.onDueTime set.
void give_power_back(PowerPass& p);

// boot.cpp: NetworkBoot reads the boot override, and says which request sets it or takes it back.
class NetworkBoot {
 public:
  NetworkBoot(PowerPass& p, const System& system);  // adds the query for the Settings object to the plan
  bool is_read() const { return is_read_; }
  bool is_offered() const { return system_.boot.allows_pxe || (settings_ && settings_->allows_pxe && system_.boot.target.empty()); }
  bool is_shown() const { return system_.boot.is_pxe() || (settings_ && settings_->is_pxe()); }
  // Returns whether this operation has set it. A BMC that never says whether an override is enabled is believed if it accepts one.
  bool is_set() const;
  bool may_still_show() const;  // the last request is too young to be called in vain
  reconcile::Action next_request(bool from_network) const;
  // Sends a request if the Host would boot from the network because of an operation that doesn't want that. Returns whether On must wait.
  bool take_back();

 private:
  PowerPass& p_;
  const System& system_;
  std::optional<BootOverride> settings_;
  bool is_read_ = true;
  reconcile::MonoTime read_at_;
};

}  // namespace endstate::bmc
