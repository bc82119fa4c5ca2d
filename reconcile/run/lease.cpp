#include "reconcile/run/lease.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>

#include "reconcile/cache/store.hpp"
#include "reconcile/fence/fence_answer.hpp"
#include "reconcile/fence/fence_keeper.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/patch.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/transport/url.hpp"

namespace reconcile {

using namespace std::chrono_literals;
using Record = reconcile::Lease;  // the object of the API

Result<void> validate(const LeaseOptions& o) {
  if (o.name_space.empty() || o.name.empty() || o.identity.empty())
    return fail(Code::invalid, "a lease needs a namespace, a name and an identity");
  if (o.duration <= o.renew_deadline) return fail(Code::invalid, "the lease must last longer than its renew deadline");
  if (10 * o.renew_deadline <= 12 * o.retry_period) return fail(Code::invalid, "the renew deadline must be more than 1.2 retry periods");
  if (o.retry_period <= 0ms || o.duration % 1s != 0ms) return fail(Code::invalid, "the lease's duration must be in whole seconds");
  if (const auto& f = o.fence; f && (!f->resource || f->name.empty() || f->policy.empty() || f->word.empty() || f->holder.empty()))
    return fail(Code::invalid, "a fence needs a kind, a name, a policy with its word, and a holder");
  return {};
}

namespace {

// The duration in a free Lease whose last holder had finished its work. As in leaderelection.go, release(), it is so short that other
// clients acquire the Lease soon even if they ignore the empty holder. It isn't one second, because release() writes that whether or not
// its holder has finished.
constexpr std::chrono::seconds finished_duration{2};

struct LeaseEvent {
  Text type;
  Record object;
};
consteval auto describe(const LeaseEvent*) {
  return object("A change of the lease.", field<&LeaseEvent::type>("type", "What happened."),
                field<&LeaseEvent::object>("object", "The lease."));
}

// Reads, writes and watches the Lease, and gives it back. Each call replaces the one before, except for the watch.
class LeaseClient {
 public:
  using Answer = std::function<void(Result<Record>)>;
  using Changed = std::function<void(Record now, bool gone)>;

  LeaseClient(Env& env, const LeaseOptions& options, Log log) : env_(env), options_(options), log_(std::move(log)) {}

  void read(Answer done) { send(request(Verb::get), std::move(done)); }
  void create(const Record& record, Answer done) {
    send(request(Verb::create, encode_object("coordination.k8s.io/v1", "Lease", type_of<Record>, &record)), std::move(done));
  }
  void patch(std::string body, Answer done) { send(request(Verb::merge_patch, std::move(body)), std::move(done)); }

  // Gives the Lease back if it still has our name and that generation. `finished`: this process has led, and has finished its work. A
  // renewal may still be on its way, so the Lease is read first, and once more if it changes in between.
  void give_back(std::int64_t generation, bool finished, std::function<void()> done) {
    read([this, generation, finished, done = std::move(done)](const Result<Record>& record) {
      if (!record || record->spec.holder_identity != options_.identity || record->spec.lease_transitions.value_or(0) != generation)
        return done();
      MergePatch body;
      body.set({"metadata", "uid"}, record->metadata.uid).set({"metadata", "resourceVersion"}, record->metadata.resource_version);
      body.remove({"spec", "holderIdentity"});
      if (finished) body.set({"spec", "renewTime"}, MicroTime{env_.now().wall}).set({"spec", "leaseDurationSeconds"}, finished_duration);
      patch(body.json(), [this, generation, finished, done](const Result<Record>& written) {
        if (!written && written.error().code == Code::conflict) return give_back(generation, finished, done);
        if (written)
          log_(Level::info, "the lease is given back", {{"lease", name()}});
        else
          warn("the lease could not be given back", written.error());
        done();
      });
    });
  }

  void watch(const Changed& changed) {
    Call c = request(Verb::watch);
    c.query =
        "fieldSelector=metadata.name%3D" + percent_encode(options_.name) + "&timeoutSeconds=" + std::to_string(300 + env_.random() % 300);
    c.timeout = 10 * options_.duration;
    watch_ = env_.call(
        std::move(c),
        [this, changed](std::string_view frame) {
          auto event = decode<LeaseEvent>(frame, pool_);
          if (!event) return;
          const bool gone = event->type == "DELETED";
          if (gone || event->type == "ADDED" || event->type == "MODIFIED") changed(std::move(event->object), gone);
        },
        [this, changed](const Result<void>&) {
          watch_timer_ = env_.at(env_.now().mono + 2 * options_.retry_period, [this, changed] { watch(changed); });
        });
  }
  void stop_watch() {
    watch_.reset();
    watch_timer_.reset();
  }
  void stop() {
    call_.reset();
    stop_watch();
  }

  void warn(std::string_view what, const Error& error) const {
    log_(Level::warning, what, {{"lease", name()}, {"code", std::string(code_name(error.code))}, {"error", error.message}});
  }
  std::string name() const { return options_.name_space + "/" + options_.name; }

 private:
  Call request(Verb verb, std::string body = {}) const {
    Call c{.verb = verb, .resource = &resource_of<Record>, .name_space = options_.name_space, .body = std::move(body)};
    if (verb != Verb::create && verb != Verb::watch) c.name = options_.name;
    c.timeout = options_.renew_deadline / 2;
    return c;
  }
  void send(Call c, Answer done) {
    auto body = std::make_shared<std::string>();
    call_ = env_.call(
        std::move(c), [body](std::string_view frame) { body->assign(frame); },
        [this, body, done = std::move(done)](const Result<void>& end) {
          done(end ? decode<Record>(*body, pool_) : Result<Record>(fail(end.error())));
        });
  }

  Env& env_;
  const LeaseOptions& options_;
  const Log log_;
  Pool pool_;
  Handle call_, watch_, watch_timer_;
};

}  // namespace

// Decides when this process acquires the Lease, renews it, and gives it back.
struct Leadership::Impl {
  Leadership& self;
  Env& env;
  Log log;
  LeaseClient lease;
  std::function<void(bool)> changed;

  // `holding`: the Lease is ours and is renewed. `leading`: the steps of the acquisition are done, and `changed` was called with true.
  bool holding = false, leading = false, released = false;
  std::optional<FenceKeeper> fence;
  bool clean = true;            // the last holder had finished its work when it gave the Lease back, or there was none
  MonoTime deadline{};          // of our right to act
  std::optional<Record> known;  // the object as last read or written
  MonoTime observed{};          // when that version of it was first seen
  std::int64_t attempted = -1;  // the generation in our last write, until we know that it was not done ...
  WallTime attempted_at{};      // ... and the acquireTime in it, which distinguishes it from a write of another process with our name
  std::optional<WallTime> found, unrenewed;  // the renewTime before our acquisition; the same of the last one that succeeded
  std::int64_t held = -1;                    // our last generation in this process; -1: never
  Handle timer, expiry;

  Impl(Leadership& s, Env& e, const Log& l) : self(s), env(e), log(l), lease(e, s.options_, l) {
    if (options().fence) fence.emplace(env, *options().fence, std::string(), log);
  }
  const LeaseOptions& options() const { return self.options_; }

  // ---- trying ----

  void again_in(std::chrono::nanoseconds delay) {
    timer = env.at(env.now().mono + delay, [this] { attempt(); });
  }
  // As wait.JitterUntil(retryPeriod, 1.2) for candidates, so that they don't all try at the same time.
  void again_later() {
    auto delay = std::chrono::nanoseconds(options().retry_period);
    if (!holding) {
      delay += std::chrono::nanoseconds(env.random() % static_cast<std::uint64_t>(delay.count() / 5 + 1));
      if (known && !known->spec.holder_identity.empty()) {
        const auto left = observed + lasts(*known) - env.now().mono + 1ms;
        if (left > 0ns) delay = std::min(delay, left);
      }
    }
    again_in(delay);
  }
  void attempt() {
    if (released) return;
    if (leading && self.refused_ == self.generation()) lose("the fence refused a write, because another process leads");
    if (holding && env.now().mono >= deadline) lose("it could not be renewed in time");  // this process was paused
    if (holding && known) return write(*known, false);  // needs no read: the resourceVersion shows whether it is still ours
    if (!holding && fence) fence->leave();              // an acquisition that was begun before
    lease.read([this](Result<Record> record) {
      if (record) {
        observe(std::move(*record));
        return decide();
      }
      if (record.error().code != Code::not_found) {
        lease.warn("the lease can't be read", record.error());
        return again_later();
      }
      known.reset();
      if (holding) lose("the lease was deleted");
      acquire();
    });
  }
  void observe(Record record) {
    if (known && known->metadata.resource_version == record.metadata.resource_version) return;
    known = std::move(record);
    observed = env.now().mono;
  }
  std::chrono::nanoseconds lasts(const Record& record) const {
    return std::max<std::chrono::nanoseconds>(options().duration, record.spec.lease_duration.value_or(0s));
  }
  // Decides by the holder: it can be this process from an earlier life, this process by a write whose reply was lost, no one, or another
  // process, whose Lease must expire first.
  void decide() {
    const auto& spec = known->spec;
    const auto generation = spec.lease_transitions.value_or(0);
    if (spec.holder_identity == options().identity) {
      if (generation == held) return holding ? write(*known, false) : acquire();
      if (generation == attempted && spec.acquire_time.time == attempted_at) return write(*known, false);  // its reply was lost
      if (holding) lose("another process holds the lease in our name");
      if (held < 0) return acquire();
    } else if (holding) {
      lose("the lease was taken by " + spec.holder_identity.str());
    }
    if (spec.holder_identity.empty() || env.now().mono > observed + lasts(*known)) return acquire();
    again_later();
  }
  // Acquires the Lease as it is known, or a new one. The fence must be read before the Lease is written.
  void acquire() {
    if (!fence) return claim();
    const auto version = known ? known->metadata.resource_version : Text();
    fence->read([this, version](const Result<void>& read) {
      if (!read) {
        lease.warn("the fence can't be read", read.error());
        return again_later();
      }
      if (!(version == (known ? known->metadata.resource_version : Text()))) return again_in(0ns);  // it has changed meanwhile
      claim();
    });
  }
  void claim() {
    if (known)
      clean = known->spec.holder_identity.empty() && known->spec.lease_duration == finished_duration;
    else
      clean = !fence || !fence->is_there();
    if (known) return write(*known, true);
    create();
  }

  // ---- writing ----

  // Only a leader renews renewTime. So the next one learns from it since when nobody has led, even if acquisitions have failed meanwhile.
  // During an acquisition, acquireTime is renewed instead: others only need to see that the Lease changes.
  LeaseSpec spec_of(std::int64_t generation, bool acquire) {
    const auto now = env.now().wall;
    attempted = generation;
    attempted_at = now;
    LeaseSpec spec;
    spec.holder_identity = options().identity;
    spec.lease_duration = std::chrono::duration_cast<std::chrono::seconds>(options().duration);
    (leading ? spec.renew_time : spec.acquire_time) = {now};
    if (acquire) spec.lease_transitions = generation;
    return spec;
  }
  void create() {
    found.reset();
    Record record;
    record.metadata.name = options().name;
    record.metadata.name_space = options().name_space;
    record.spec = spec_of(held + 1, true);
    record.spec.renew_time = record.spec.acquire_time;  // it is not known since when nobody has led
    lease.create(record, on_written());
  }
  // A merge patch with uid and resourceVersion is a compare-and-swap that doesn't change the labels of others.
  void write(const Record& from, bool acquire) {
    if (acquire) found = from.spec.renew_time.time;
    Record patch;
    patch.metadata.uid = from.metadata.uid;
    patch.metadata.resource_version = from.metadata.resource_version;
    patch.spec = spec_of(from.spec.lease_transitions.value_or(0) + (acquire ? 1 : 0), acquire);
    lease.patch(encode(patch), on_written());
  }
  // Returns what to do with the answer to a write that is sent now. Our right to act counts from now, because no one can have seen the
  // Lease earlier.
  LeaseClient::Answer on_written() {
    return [this, sent = env.now().mono](Result<Record> record) {
      if (record) return won(std::move(*record), sent);
      const auto code = record.error().code;
      if (code != Code::maybe_done) attempted = -1;
      if (code == Code::conflict || code == Code::exists) {
        known.reset();
        if (holding) return read_now();
      } else {
        lease.warn("the lease can't be written", record.error());
        if (holding && (code == Code::not_found || code == Code::maybe_done || code == Code::invalid)) return read_soon();
      }
      again_later();
    };
  }
  // After a conflict or a lost reply the leader reads the Lease before it writes. It remains the leader meanwhile.
  void read_now() { read_then_decide(0ns); }
  void read_soon() { read_then_decide(options().retry_period / 2); }
  void read_then_decide(std::chrono::nanoseconds delay) {
    known.reset();
    again_in(delay);
  }

  void won(Record record, MonoTime sent) {
    observe(std::move(record));
    const auto generation = known->spec.lease_transitions.value_or(0);
    if (env.now().mono >= sent + options().renew_deadline) return again_in(0ns);  // too late: the Lease may expire at any time
    if (!holding && generation == held) return acquire();  // it was lost and won again: an acquisition, with a new generation
    const bool was = std::exchange(holding, true);
    held = generation;
    deadline = sent + options().renew_deadline;
    if (leading) self.deadline_.store(deadline.time_since_epoch().count(), std::memory_order_release);
    expiry = env.at(deadline, [this] { lose("it could not be renewed in time"); });
    again_in(std::max<std::chrono::nanoseconds>(sent + options().retry_period - env.now().mono, 0ns));
    if (was) return;
    unrenewed = found;
    lease.stop_watch();
    if (!fence) return begin(generation);
    // leaseTransitions increases with each acquisition, so the generation does, too, even if there is no fence.
    fence->enter(std::max(generation, self.generation()) + 1, clean, [this](const Result<std::int64_t>& entered) {
      if (!entered) return give_up(entered.error());
      begin(*entered);
      fence->keep([this](const std::string& why) { lose(why); });
    });
  }
  void begin(std::int64_t generation) {
    leading = true;
    self.last_finished_.store(clean, std::memory_order_release);
    self.generation_.store(generation, std::memory_order_release);
    self.deadline_.store(deadline.time_since_epoch().count(), std::memory_order_release);
    log(Level::info, "leading", {{"lease", lease.name()}, {"identity", options().identity}, {"generation", std::to_string(generation)}});
    changed(true);
  }
  // Returns whether this process was the leader, so that `changed` must be called.
  bool step_down() {
    holding = false;
    self.deadline_.store(0, std::memory_order_release);
    expiry.reset();
    if (fence) fence->leave();
    return std::exchange(leading, false);
  }
  void lose(const std::string& why) {
    if (!holding) return;
    const bool led = step_down();
    log(led ? Level::error : Level::warning, led ? "no longer leading" : "the lease was lost before the leadership began",
        {{"lease", lease.name()}, {"identity", options().identity}, {"generation", std::to_string(self.generation())}, {"why", why}});
    if (led) changed(false);
    start_watch();
  }
  // The Lease is ours, but not the fence. After a conflict the acquisition starts again, with a new generation. Otherwise the API server
  // doesn't accept this process, so another one may try first.
  void give_up(const Error& error) {
    lease.warn("the fence can't be taken", error);
    step_down();
    known.reset();
    lease.stop();
    if (error.code == Code::conflict) {
      start_watch();
      return again_in(options().retry_period / 4);
    }
    timer.reset();
    lease.give_back(held, false, [this] {
      timer = env.at(env.now().mono + 2 * options().retry_period, [this] {
        start_watch();
        attempt();
      });
    });
  }

  // ---- a candidate watches, so that it acquires a released Lease at once ----

  void start_watch() {
    if (released || holding) return;
    lease.watch([this](Record now, bool gone) {
      const bool newer = !known || version_number(now.metadata.resource_version) > version_number(known->metadata.resource_version);
      if (!newer) return;
      const bool free = gone || now.spec.holder_identity.empty();
      if (!gone) observe(std::move(now));
      if (free) again_in(0ns);
    });
  }

  // ---- release ----

  void release(std::function<void()> done) {
    const bool was = holding;
    released = true;
    const bool led = step_down();
    timer.reset();
    lease.stop();
    const auto finish = std::make_shared<std::function<void()>>(std::move(done));
    const auto end = [this, finish] {
      expiry.reset();
      lease.stop();
      if (auto f = std::exchange(*finish, nullptr)) f();
    };
    if (!was) {
      timer = env.at(env.now().mono, end);
      return;
    }
    expiry = env.at(env.now().mono + options().renew_deadline / 2, end);
    lease.give_back(held, led, end);
  }
};

Leadership::Leadership(Env& env, LeaseOptions options, Log log)
    : options_(std::move(options)), impl_(std::make_unique<Impl>(*this, env, log)) {
  if (auto good = validate(options_); !good) throw std::invalid_argument(good.error().message);
}
Leadership::~Leadership() = default;

void Leadership::start(std::function<void(bool)> changed) {
  impl_->changed = std::move(changed);
  impl_->again_in(0ns);
  impl_->start_watch();
}

std::optional<WallTime> Leadership::unrenewed_since() const { return impl_->unrenewed; }

void Leadership::release(std::function<void()> done) { impl_->release(std::move(done)); }

bool Leadership::is_fenced() const { return impl_->fence && impl_->fence->in_force(); }

std::optional<Error> Leadership::judge(const Error& error) {
  if (!options_.fence) return std::nullopt;
  const auto answer = read_fence_answer(error, *options_.fence);
  if (answer.kind == FenceAnswer::Kind::none) return std::nullopt;
  const auto ours = generation();
  // An API server that knows only an earlier generation has not seen yet that this process leads.
  if (answer.kind != FenceAnswer::Kind::not_leader || answer.generation.value_or(ours) < ours) return refused_too_early(error);
  refused_.store(ours, std::memory_order_release);
  Error out = error;
  out.code = Code::fenced;
  return out;
}

std::chrono::nanoseconds Leadership::time_to_act(MonoTime now) const {
  const auto deadline = deadline_.load(std::memory_order_acquire);
  if (deadline == 0 || refused_.load(std::memory_order_acquire) == generation()) return 0ns;
  return std::max<std::chrono::nanoseconds>(MonoTime(std::chrono::nanoseconds(deadline)) - now, 0ns);
}

}  // namespace reconcile
