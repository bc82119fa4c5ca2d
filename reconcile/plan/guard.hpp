// Guard is asked for a permit before each disruptive action. The runtime knows only this interface. The rules (budgets, windows, the
// ledger) belong to the program (endstate: controllers/guard/).
#pragma once
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/kube/meta.hpp"

namespace reconcile {

// A request to disrupt one subject. Its id is computed from the subject's uid, the operation, the revision and the attempt. If the same
// request is made again, the guard returns the same grant and doesn't count it again, so a restarted operator never spends a budget twice.
struct PermitRequest {
  Key cluster{};     // the Cluster object whose budgets apply
  Text operation{};  // an operation of the program, e.g. "MachineUpdate"
  Key subject{};     // the machine, for messages
  Text subject_uid{};
  Text revision{};  // the revision that the subject gets; empty if there is none
  std::int64_t attempt = 0;
  Text domain{};          // the failure domain; empty if it isn't known
  Text component{};       // the part of a control plane; empty: the subject is a machine, or the whole control plane
  bool forced = false;    // goes on out of sight of the cluster: a user wants it (endstate.dev/force-delete), or it ends an interruption
  bool way_back = false;  // whatever its operation is called, it takes a change back
  // The time at which limits over time count the operation, however late the guard grants it. Zero: the time of the grant.
  WallTime begins{};
  std::chrono::seconds lasts{3600};  // a grant that isn't returned expires after this time
  // Nothing begins later than this after the request: the plan is outdated then, and the next one asks again. At most 30 s.
  std::chrono::seconds begin_within{30};
  std::string id() const;  // 16 hex digits
};

struct Granted {
  std::string id;
};
// The object that refuses, and the reason. Shown as status.blockedBy.
struct Refused {
  Text kind{}, name{};    // e.g. "ChangeBudget", "default"
  Text reason{};          // CamelCase: WindowFull, MaxUnavailable, MaxConcurrent, LedgerMissing, ...
  std::string message{};  // for users
  std::chrono::milliseconds retry_after{5'000};
};
using Verdict = std::variant<Granted, Refused>;

class Guard {
 public:
  virtual ~Guard() = default;
  // Decides all requests, stores the grants, and then passes one verdict for each request to `answer`, in the same order. `answer` is
  // called on the Env's thread, and never from inside this call. An error means that nothing was granted. Callers needn't combine their
  // requests, because the guard handles those that arrive together as one batch.
  virtual void ask(std::vector<PermitRequest> requests, std::function<void(Result<std::vector<Verdict>>)> answer) = 0;
};

}  // namespace reconcile
