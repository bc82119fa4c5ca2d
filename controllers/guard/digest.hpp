// The digest of a GuardLedger. Every version of endstate must compute the same one from the same stored ledger, or an upgrade or a rollback
// would look like an edit. So it covers a fixed list of fields, in a fixed order, whatever the types describe. Pure.
//
// The list must never change. A field that is added to the ledger needs a digest of its own, in another new field: an earlier version then
// drops both, and still trusts the rest. A field that is no longer used must stay described, or the API server drops it from old ledgers.
#pragma once
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::guard {

// The description of a ledger's status, reduced to the fields that the digest covers.
class DigestedType {
 public:
  explicit DigestedType(const reconcile::Type& status) : type_(reduce(status, "status")) {}
  DigestedType(const DigestedType&) = delete;
  DigestedType& operator=(const DigestedType&) = delete;

  const reconcile::Type& type() const { return *type_; }
  // The value is hashed as it is stored, with its texts bounded.
  std::string digest_of(const void* status) const {
    std::string text;
    reconcile::encode_bounded_to(text, *type_, status);
    return reconcile::hash_of(text);
  }

 private:
  static const std::vector<std::string_view>& covered(const std::string& path) {
    static const std::map<std::string, std::vector<std::string_view>> all{
        {"status",
         {"generation", "time", "distrusted", "windows", "domains", "domainWindows", "grants", "open", "seen", "breakers", "checks"}},
        {"status.distrusted", {"reason", "message", "time"}},
        {"status.windows", {"budget", "limit", "domain", "durationSeconds", "buckets", "start", "counts"}},
        {"status.windows.buckets", {"start", "used"}},
        {"status.domainWindows", {"budget", "limit", "durationSeconds", "start", "counts"}},
        {"status.grants",
         {"id", "machineUID", "machine", "operation", "revision", "attempt", "domain", "limits", "unavailable", "grantTime", "expireTime"}},
        {"status.seen", {"machines", "hosts", "clusters"}},
        {"status.breakers", {"budget", "state", "reason", "message", "since", "trials", "succeeded", "failures"}},
        {"status.breakers.failures", {"start", "used"}},
        {"status.checks", {"budget", "checks"}},
        {"status.checks.checks", {"name", "result", "value", "message", "good", "bad", "inconclusive", "errors", "time"}}};
    return all.at(path);
  }

  const reconcile::Type* reduce(const reconcile::Type& type, const std::string& path) {
    auto& copy = types_.emplace_back(type);
    if (type.item) copy.item = reduce(*type.item, path);
    if (type.kind != reconcile::Type::Kind::object) return &copy;
    auto& fields = fields_.emplace_back();
    for (const auto name : covered(path)) {
      const auto* field = reconcile::find_field(type, name);
      if (!field) continue;  // the stored ledgers in loop/digest_test.cpp notice this
      fields.push_back(*field);
      fields.back().type = reduce(*field->type, std::string(path).append(".").append(name));
    }
    copy.fields = fields;
    return &copy;
  }

  std::deque<reconcile::Type> types_;
  std::deque<std::vector<reconcile::Field>> fields_;
  const reconcile::Type* type_;
};

inline std::string digest_of(const v1alpha1::GuardLedgerStatus& ledger) {
  static const DigestedType digested(reconcile::type_of<v1alpha1::GuardLedgerStatus>);
  return digested.digest_of(&ledger);
}

}  // namespace endstate::guard
