#include "reconcile/fence/fence_keeper.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "reconcile/fence/fence_answer.hpp"
#include "reconcile/json/patch.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/parse/decode.hpp"

namespace reconcile {

using namespace std::chrono_literals;

namespace {

constexpr auto fence_timeout = 2s;       // of each call
constexpr auto longest_open = 10s;       // between two checks of a fence that isn't in force
constexpr auto probe_space = "default";  // a namespace that every cluster has

struct StoredFenceSpec {
  Text holder;
  std::int64_t generation = 0;
};
consteval auto describe(const StoredFenceSpec*) {
  return object("Who may write.", field<&StoredFenceSpec::holder>("holder", "The process that may write."),
                field<&StoredFenceSpec::generation>("generation", "Grows with every holder."));
}
struct StoredFence {
  ObjectMeta metadata;
  StoredFenceSpec spec;
};
consteval auto describe(const StoredFence*) {
  return object("A fence.", field<&StoredFence::metadata>("metadata", "Standard object metadata."),
                field<&StoredFence::spec>("spec", "Who may write."));
}

// Returns whether there is no fence for this process here: its kind isn't installed, or it has no right to it.
bool is_barred(const Error& error) { return error.code == Code::not_found || error.code == Code::forbidden || error.code == Code::invalid; }

// Returns whether the object is no longer the one that was read: another process was first, or an earlier write of this one was done.
bool is_overtaken(const Error& error) { return error.code == Code::exists || error.code == Code::conflict; }

}  // namespace

FenceKeeper::FenceKeeper(Env& env, FenceOptions options, std::string cluster, Log log)
    : env_(env), options_(std::move(options)), cluster_(std::move(cluster)), log_(std::move(log)) {}

bool FenceKeeper::admits(std::int64_t generation) const {
  return !stored_ || (stored_->holder == options_.holder && stored_->generation <= generation);
}
bool FenceKeeper::is_held() const { return stored_ && stored_->holder == options_.holder && stored_->generation == generation_; }

void FenceKeeper::read(Read done) {
  Call c{.cluster = cluster_, .verb = Verb::get, .resource = options_.resource, .name = options_.name};
  c.timeout = fence_timeout;
  auto body = std::make_shared<std::string>();
  call_ = env_.call(
      std::move(c), [body](std::string_view frame) { body->assign(frame); },
      [this, body, done = std::move(done)](Result<void> end) {
        stored_.reset();
        if (!end && !is_barred(end.error())) return done(std::move(end));
        if (end) {
          Pool pool;
          const auto fence = decode<StoredFence>(*body, pool);
          if (!fence) return done(fail(fence.error()));
          const auto& meta = fence->metadata;
          stored_ = Stored{meta.uid.str(), meta.resource_version.str(), fence->spec.holder.str(), fence->spec.generation};
        }
        done({});
      });
}

// Replaces exactly the version that was read, or creates the object if there was none.
void FenceKeeper::write(Read done) {
  MergePatch body;
  body.set({"spec", "holder"}, options_.holder).set({"spec", "generation"}, generation_).set({"spec", "acquireTime"}, entered_);
  body.set({"spec", "address"}, options_.address).set({"spec", "version"}, options_.version);
  Call c{.cluster = cluster_, .resource = options_.resource};
  if (stored_) {
    c.verb = Verb::merge_patch;
    c.name = options_.name;
    body.set({"metadata", "uid"}, stored_->uid).set({"metadata", "resourceVersion"}, stored_->version);
  } else {
    c.verb = Verb::create;
    body.set({"apiVersion"}, api_version(*options_.resource)).set({"kind"}, options_.resource->kind);
    body.set({"metadata", "name"}, options_.name);
  }
  c.body = body.json();
  c.timeout = fence_timeout;
  call_ = env_.call(
      std::move(c), [](std::string_view) {},
      [this, done = std::move(done)](Result<void> end) {
        taken_ = taken_ || end.has_value();
        done(std::move(end));
      });
}

// Writes the fence until the API server gives a clear answer, but not for longer than `until`. A write whose reply was lost can be
// repeated: if it was done, the next one fails, because the object has changed.
void FenceKeeper::take(MonoTime until, Read done) {
  write([this, until, done = std::move(done)](Result<void> written) {
    const bool clear = written || is_barred(written.error()) || is_overtaken(written.error());
    if (clear || env_.now().mono >= until) return done(std::move(written));
    timer_ = env_.at(env_.now().mono + options_.probe_period, [this, until, done] { take(until, done); });
  });
}

void FenceKeeper::enter(std::int64_t least, bool clean, Entered done) {
  generation_ = std::max({least, std::int64_t{1}, stored_ ? stored_->generation + 1 : std::int64_t{0}});
  entered_ = env_.now().wall;
  taken_ = false;
  take(env_.now().mono + options_.limit, [this, clean, done = std::move(done)](const Result<void>& written) {
    if (!written && is_overtaken(written.error())) return done(fail(Code::conflict, written.error().message));
    const auto problem = written ? std::string() : written.error().message;
    const auto from = env_.now().mono;
    prove(from + options_.limit, [this, clean, problem, from, done](Verdict verdict, const std::string& why) {
      if (verdict == Verdict::other_leader) return done(fail(Code::conflict, why));
      if (!taken_ && !admits(generation_) && verdict != Verdict::open)
        return done(fail(Code::unavailable, "it still names " + stored_->holder + ": " + problem));
      if (verdict == Verdict::silent) return done(fail(Code::unavailable, why));
      if (verdict == Verdict::behind) return done(fail(Code::unavailable, "the API server doesn't know the new holder yet: " + why));
      if (verdict == Verdict::unrecognised)
        return done(fail(Code::forbidden, "the API server doesn't recognise this process as " + options_.holder + ": " + why));
      report(verdict == Verdict::in_force, problem.empty() ? why : problem);
      begins_ = clean ? env_.now().mono : std::max<MonoTime>(env_.now().mono, from + options_.lock_delay);
      timer_ = env_.at(begins_, [this, done] { done(generation_); });
    });
  });
}

// Sends probes until the answer of the API server is clear, but not for longer than `until`.
void FenceKeeper::prove(MonoTime until, std::function<void(Verdict, const std::string& why)> done) {
  MergePatch body;
  body.set({"apiVersion"}, "apps/v1").set({"kind"}, "ControllerRevision").set({"metadata", "name"}, options_.word + "-probe");
  body.set({"revision"}, std::int64_t{0}).set({"data", "probe"}, true);
  Call c{.cluster = cluster_,
         .verb = Verb::create,
         .resource = &resource_of<ControllerRevision>,
         .name_space = probe_space,
         .query = "dryRun=All"};
  c.body = body.json();
  c.timeout = fence_timeout;
  call_ = env_.call(
      std::move(c), [](std::string_view) {},
      [this, until, done = std::move(done)](const Result<void>& end) {
        const auto verdict = judge(end);
        if ((verdict == Verdict::behind || verdict == Verdict::unanswered) && env_.now().mono < until) {
          timer_ = env_.at(env_.now().mono + options_.probe_period, [this, until, done] { prove(until, done); });
          return;
        }
        if (end)
          return done(verdict, "the API server accepts what the policy " + options_.policy +
                                   " refuses: the policy, its binding or the kind is missing, or was installed less than a minute ago");
        if (verdict != Verdict::unanswered) return done(verdict, end.error().message);
        // No webhook can refuse a read, so this shows whether the API server itself answers.
        read([done, why = "the policy " + options_.policy + " gives no answer: " + end.error().message](const Result<void>& answered) {
          done(answered ? Verdict::unanswered : Verdict::silent, why);
        });
      });
}

FenceKeeper::Verdict FenceKeeper::judge(const Result<void>& probe) const {
  if (probe) return Verdict::open;
  const auto answer = read_fence_answer(probe.error(), options_);
  using AnswerKind = FenceAnswer::Kind;
  if (answer.kind == AnswerKind::unready) return Verdict::behind;
  if (answer.kind == AnswerKind::none) return Verdict::unanswered;  // a webhook may refuse the probe, and the policy still be in force
  // As far as this process knows, it has not taken the fence. But it can be named there, from before or by a write whose reply was lost.
  if (!taken_) return answer.kind == AnswerKind::in_force ? Verdict::open : Verdict::unrecognised;
  const auto seen = answer.generation.value_or(generation_);
  if (seen != generation_) return seen < generation_ ? Verdict::behind : Verdict::other_leader;
  return answer.kind == AnswerKind::in_force ? Verdict::in_force : Verdict::unrecognised;
}

void FenceKeeper::keep(std::function<void(const std::string& why)> lost) {
  lost_ = std::move(lost);
  look_later();
}

void FenceKeeper::look_later() {
  const auto period = in_force() ? options_.look_period : std::min<std::chrono::milliseconds>(options_.look_period, longest_open);
  timer_ = env_.at(env_.now().mono + period, [this] { look(); });
}

void FenceKeeper::look(bool again) {
  prove(env_.now().mono, [this, again](Verdict verdict, const std::string& why) {
    if (verdict == Verdict::silent) return look_later();  // that says nothing about the fence
    if (verdict == Verdict::unanswered && !again) {       // neither does a single probe that was lost
      timer_ = env_.at(env_.now().mono + options_.probe_period, [this] { look(true); });
      return;
    }
    if (verdict == Verdict::other_leader || verdict == Verdict::unrecognised) {
      const auto lost = lost_;
      return lost(why);
    }
    if (verdict != Verdict::in_force) return read_again(why);
    report(true, {});
    look_later();
  });
}

// The policy isn't in force, gives no answer, or knows an older fence. The API server may only have observed the object late, but the
// object itself may also be an old one from a backup: then nothing but a new acquisition lets this process write again. If the object was
// deleted, or could not be written before, it is written now, with the generation under which this process works.
void FenceKeeper::read_again(const std::string& why) {
  read([this, why](const Result<void>& answered) {
    if (!answered) return look_later();
    if (is_held() && !taken_) {  // the write below was done, but its reply was lost
      taken_ = true;
      return look();
    }
    // A fence that this process could not take names a former leader, as long as its generation is lower.
    if (stored_ && !is_held() && (taken_ || stored_->generation >= generation_)) {
      const auto lost = lost_;
      return lost("the fence names " + stored_->holder + ", with generation " + std::to_string(stored_->generation));
    }
    if (is_held()) {
      report(false, why);
      return look_later();
    }
    write([this, why](const Result<void>& written) {
      report(false, written ? why : written.error().message);
      look_later();
    });
  });
}

void FenceKeeper::leave() {
  call_.reset();
  timer_.reset();
  taken_ = false;
  begins_ = {};
  logged_.reset();
  in_force_.store(false, std::memory_order_relaxed);
}

void FenceKeeper::report(bool in_force, const std::string& why) {
  in_force_.store(in_force, std::memory_order_relaxed);
  const auto reason = in_force ? std::string() : why;
  if (logged_ == reason) return;
  logged_ = reason;
  const auto where = cluster_.empty() ? std::string("meta") : cluster_;
  const auto generation = std::to_string(generation_);
  if (in_force)
    log_(Level::info, "the fence is in force", {{"cluster", where}, {"holder", options_.holder}, {"generation", generation}});
  else
    log_(Level::warning, "the fence is not in force: a leader that was replaced could still write", {{"cluster", where}, {"why", reason}});
}

}  // namespace reconcile
