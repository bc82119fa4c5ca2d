#include "src/kubectl/restore/objects.hpp"

#include "apis/v1alpha1/reasons/backup.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::fail, reconcile::Verb;

class ObjectRestorer {
 public:
  ObjectRestorer(const Session& s, const SavedState& state, const std::string& server) : s_(s), state_(state), server_(server) {}

  Result<void> run() {
    for (const auto* resource : state_resources()) {
      std::int64_t count = 0;
      auto done = state_.each(resource->kind, [&](const Json& saved) -> Result<void> {
        auto made = restore(*resource, saved);
        if (!made) made.error().message = reference_to(saved).str() + ": " + made.error().message;
        if (++count % 1000 == 0) s_.out << "restored " << count << " of kind " << resource->kind << " so far" << std::endl;
        return made;
      });
      if (!done) return done;
      total_ += count;
    }
    for (const auto& one : deleted_) {
      const auto gone =
          s_.client.send({.verb = Verb::remove, .resource = state_resource(one.kind), .name_space = one.name_space, .name = one.name});
      if (!gone && gone.error().code != reconcile::Code::not_found) return fail(gone.error());
    }
    s_.out << "restored " << counted(total_, "object") << std::endl;
    return {};
  }

 private:
  Result<void> restore(const reconcile::Resource& resource, const Json& saved) {
    auto wanted = state_.restored(saved, uids_);
    if (resource.kind == "BackupTarget") wanted.merge_patch(annotating(v1alpha1::annotation::meta_server, server_));
    const auto own = reference_to(saved);
    const auto made =
        s_.client.send({.verb = Verb::create, .resource = &resource, .name_space = own.name_space, .body = as_go_writes(wanted)});
    if (!made && made.error().code != reconcile::Code::exists) return fail(made.error());
    const auto there = made ? Result<Json>(tl::in_place, parse_object(*made)) : get_json(s_.client, resource, own.name_space, own.name);
    if (!there) return fail(there.error());
    uids_[dig_text(saved, "metadata.uid")] = dig_text(*there, "metadata.uid");
    if (resource.group == v1alpha1::group && !dig(saved, "metadata.deletionTimestamp").is_null()) deleted_.push_back(own);
    return annotation_in(*there, restoring_note).empty() ? Result<void>() : finish(resource, own, wanted);
  }

  // The status belongs to this command at first. A loop could never remove a field of it, so the owners are put back afterwards.
  Result<void> finish(const reconcile::Resource& resource, const StateReference& own, const Json& wanted) {
    if (wanted.contains("status")) {
      const auto stored = s_.client.send({.verb = Verb::merge_patch,
                                          .resource = &resource,
                                          .name_space = own.name_space,
                                          .name = own.name,
                                          .subresource = "status",
                                          .body = Json{{"status", wanted["status"]}}.dump()});
      if (!stored) return fail(stored.error());
    }
    auto last = annotating(restoring_note, nullptr);
    last["metadata"]["managedFields"] = dig_items(wanted, "metadata.managedFields");
    if (const auto done = patch_json(s_.client, resource, own.name_space, own.name, last); !done) return fail(done.error());
    return {};
  }

  const Session& s_;
  const SavedState& state_;
  const std::string& server_;
  NewUids uids_;
  std::vector<StateReference> deleted_;  // their deletion had begun
  std::int64_t total_ = 0;
};

}  // namespace

Result<void> create_saved_objects(const Session& session, const SavedState& state, const std::string& server) {
  return ObjectRestorer(session, state, server).run();
}

}  // namespace endstate::kubectl
