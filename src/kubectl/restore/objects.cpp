#include "src/kubectl/restore/objects.hpp"

#include <atomic>
#include <future>

#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::fail, reconcile::Verb;

constexpr std::size_t objects_at_once = 32, objects_a_worker = 20;

StatePart part_of(std::string_view kind) {
  return kind == "Machine" || kind == "Host" || kind == "Repair" ? StatePart::machines : StatePart::control_planes;
}

// The status belongs to this command at first. A loop could never remove a field of it, so the owners are put back afterwards.
Result<void> give_status(Client& client, const reconcile::Resource& resource, const StateReference& own, const Json& wanted) {
  reconcile::Call call{.verb = Verb::merge_patch, .resource = &resource, .name_space = own.name_space, .name = own.name};
  if (wanted.contains("status")) {
    auto status = call;
    status.subresource = "status";
    status.body = Json{{"status", wanted["status"]}}.dump();
    if (const auto stored = client.send(std::move(status)); !stored) return fail(stored.error());
  }
  auto last = annotating(restoring_note, nullptr);
  last["metadata"]["managedFields"] = dig_items(wanted, "metadata.managedFields");
  call.body = last.dump();
  if (const auto done = client.send(std::move(call)); !done) return fail(done.error());
  return {};
}

// Even a dry run needs a namespace that exists, and an exercise makes none.
Result<std::string> try_restored(Client& client, Json wanted) {
  if (wanted["metadata"].contains("namespace")) wanted["metadata"]["namespace"] = v1alpha1::system_namespace;
  const auto own = reference_to(wanted);
  const auto tried = client.send({.verb = Verb::create,
                                  .resource = state_resource(own.kind),
                                  .name_space = own.name_space,
                                  .query = "dryRun=All",
                                  .body = as_go_writes(wanted)});
  if (!tried && tried.error().code != reconcile::Code::exists) return fail(tried.error());
  return std::string();
}

class ObjectRestorer {
 public:
  ObjectRestorer(const Session& s, const reconcile::Credentials& credentials, const SavedState& state, bool only_tries)
      : s_(s), credentials_(credentials), state_(state), only_tries_(only_tries) {}

  Result<void> run(StatePart part) {
    if (auto read = part == StatePart::machines && !only_tries_ ? read_owners() : Result<void>(); !read) return read;
    std::int64_t total = 0;
    for (const auto* resource : state_resources()) {
      if (part_of(resource->kind) != part) continue;
      if (auto done = restore_kind(resource->kind); !done) return done;
      total += std::ssize(state_.entries(resource->kind));
    }
    s_.out << (only_tries_ ? "the API server accepts " : "restored ") << counted(total, "object")
           << (part == StatePart::machines ? " of machines" : "") << std::endl;
    return {};
  }

 private:
  // An earlier run may have made them.
  Result<void> read_owners() {
    for (const char* kind : {"Cluster", "MachineSet", "RepairPolicy"}) {
      const auto live = list_json(s_.client, *state_resource(kind), "");
      if (!live) return fail(live.error());
      std::map<StateReference, std::string> by_name;
      for (const auto& object : *live) by_name[reference_to(object)] = dig_text(object, "metadata.uid");
      for (const auto& saved : state_.all(kind))
        if (const auto found = by_name.find(reference_to(saved)); found != by_name.end())
          uids_[dig_text(saved, "metadata.uid")] = found->second;
    }
    return {};
  }

  // No object owns one of its own kind, so these don't wait for each other.
  Result<void> restore_kind(std::string_view kind) {
    const auto& entries = state_.entries(kind);
    std::atomic<std::size_t> next = 0;
    const auto work = [&]() -> Result<NewUids> {
      Client client(credentials_, {.timeout = std::chrono::minutes(1)});
      NewUids made;
      for (auto i = next++; i < entries.size(); i = next++) {
        auto saved = parse_object(entries[i].text);
        const auto was = dig_text(saved, "metadata.uid");
        const auto wanted = state_.restored(std::move(saved), uids_);
        auto uid = only_tries_ ? try_restored(client, wanted) : create_restored(client, wanted);
        if (!uid) {
          next = entries.size();
          uid.error().message = reference_to(wanted).str() + ": " + uid.error().message;
          return fail(uid.error());
        }
        if (!uid->empty()) made[was] = std::move(*uid);
      }
      return made;
    };
    std::vector<std::future<Result<NewUids>>> workers;
    for (std::size_t i = 0; i < objects_at_once && i * objects_a_worker < entries.size(); ++i)
      workers.push_back(std::async(std::launch::async, work));
    for (auto& worker : workers)
      while (worker.wait_for(std::chrono::seconds(10)) != std::future_status::ready)
        s_.out << std::min<std::size_t>(next, entries.size()) << " of " << entries.size() << " of kind " << kind << " so far" << std::endl;
    for (auto& worker : workers) {
      auto made = worker.get();
      if (!made) return fail(made.error());
      uids_.merge(*made);
    }
    return {};
  }

  const Session& s_;
  const reconcile::Credentials& credentials_;
  const SavedState& state_;
  const bool only_tries_;
  NewUids uids_;
};

}  // namespace

bool has_objects(const SavedState& state, StatePart part) {
  return std::ranges::any_of(state_resources(), [&](const auto* r) { return part_of(r->kind) == part && !state.entries(r->kind).empty(); });
}

Result<std::string> create_restored(Client& client, const Json& wanted) {
  const auto own = reference_to(wanted);
  const auto& resource = *state_resource(own.kind);
  auto there = client.send({.verb = Verb::create, .resource = &resource, .name_space = own.name_space, .body = as_go_writes(wanted)});
  if (!there && there.error().code == reconcile::Code::exists)
    there = client.send({.resource = &resource, .name_space = own.name_space, .name = own.name});
  if (!there) return there;
  const auto head = parse_head(*there);
  if (const auto done = annotation_in(head, restoring_note).empty() ? Result<void>() : give_status(client, resource, own, wanted); !done)
    return fail(done.error());
  return dig_text(head, "metadata.uid");
}

Result<void> create_saved_objects(const Session& session, const reconcile::Credentials& credentials, const SavedState& state,
                                  StatePart part, bool only_tries) {
  return ObjectRestorer(session, credentials, state, only_tries).run(part);
}

Result<void> resume_deletions(Client& client, const SavedState& state) {
  for (const auto& one : state.deleted())
    if (auto gone = delete_object(client, *state_resource(one.kind), one.name_space, one.name); !gone) return gone;
  return {};
}

}  // namespace endstate::kubectl
