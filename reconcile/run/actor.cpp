#include "reconcile/run/actor.hpp"

#include <algorithm>

#include "reconcile/kube/workloads.hpp"
#include "reconcile/run/sender.hpp"
#include "reconcile/tls/wiped.hpp"

namespace reconcile {

using namespace std::chrono_literals;

namespace {

constexpr std::size_t max_actions = 100;
constexpr std::size_t few_actions = 4;
constexpr std::size_t max_secrets = 16;  // limit for one body
constexpr auto permit_life = 30s;        // half of the time that the guard waits for the lock (controllers/guard/account.cpp)

// BodyMaker makes bodies that contain keys (Action::secret_request). It reads the Secrets that such a body needs, one after the other, and
// lets the program make the body on a worker. Nothing of it is kept.
class BodyMaker {
 public:
  using Made = std::function<void(Result<std::string_view> body)>;  // the text is valid during the call only
  BodyMaker(const PassShared& pass, Calls& calls) : pass_(pass), calls_(calls) {}

  // `wanted` must live as long as the pass. `made` is never called from inside this call.
  void make(const SecretRequest& wanted, Sender& sender, Made made) { gather(wanted, sender, std::make_shared<Wiped>(), std::move(made)); }

 private:
  void gather(const SecretRequest& wanted, Sender& sender, std::shared_ptr<Wiped> found, Made made) {
    if (!pass_.options.make || wanted.secrets.size() > max_secrets)
      return calls_.later([made = std::move(made)] { made(fail(Code::invalid, "this program can't make this body")); });
    if (found->texts.size() == wanted.secrets.size() && wanted.token)
      return sender.request_token(*wanted.token, [this, &wanted, found, made](Result<void> end, const std::string& answer) {
        if (!end) return made(fail(Code::unavailable, "a token of " + wanted.token->account.str() + ": " + end.error().message));
        found->texts.push_back(answer);
        compute(wanted, found, made);
      });
    if (found->texts.size() == wanted.secrets.size()) return compute(wanted, std::move(found), std::move(made));
    const Key& key = wanted.secrets[found->texts.size()];
    Read secret{.resource = &resource_of<Secret>, .name_space = key.name_space.str(), .name = key.name.str(), .timeout = 10s};
    calls_.keep(pass_.env.read(
        std::move(secret), [found](std::string_view frame) { found->texts.emplace_back(frame); },
        [this, &wanted, &sender, found, made = std::move(made), key, at = found->texts.size(),
         slot = calls_.next_slot()](Result<void> end) {
          const auto held = calls_.take(slot);
          calls_.safely([&] {
            // The Secret may come later. Its absence says nothing about the object that would be written, so this is no `not_found`.
            if (!end) return made(fail(Code::unavailable, "Secret " + key.str() + ": " + end.error().message));
            found->texts.resize(at + 1);
            gather(wanted, sender, found, made);
          });
        }));
  }
  void compute(const SecretRequest& wanted, std::shared_ptr<Wiped> found, Made made) {
    calls_.keep(pass_.env.compute([this, found = std::move(found), made = std::move(made), maker = pass_.options.make, what = wanted.what,
                                   now = pass_.env.now().wall, slot = calls_.next_slot()]() -> std::function<void()> {
      auto body = std::make_shared<Wiped>();
      Error error;
      try {
        if (auto text = maker(what, found->texts, now))
          body->texts.push_back(std::move(*text));
        else
          error = text.error();
      } catch (const std::exception& e) {
        error = {Code::unavailable, std::string("an exception: ") + e.what(), {}, {}};
      } catch (...) {
        error = {Code::unavailable, "an exception", {}, {}};
      }
      return [this, made, body, error, slot] {
        const auto held = calls_.take(slot);
        calls_.safely([&] {
          if (body->texts.empty()) return made(fail(error));
          made(std::string_view(body->texts.front()));
        });
      };
    }));
  }

  const PassShared pass_;
  Calls& calls_;
};

}  // namespace

// Pass carries out one plan: it decides what is sent and when, and its parts do the rest. Only its handle keeps it alive: the guard's
// callback has a weak pointer, and all other callbacks are cancelled with their handles, which the pass owns.
class Actor::Pass : public std::enable_shared_from_this<Pass> {
 public:
  Pass(Actor& actor, ActOrder order, std::function<void(ActResult)> done)
      : actor_(actor),
        order_(std::move(order)),
        done_(std::move(done)),
        plan_(*order_.plan),
        calls_(actor.env_, [this](const std::string& what) { broke(what); }),
        read_back_(shared(), calls_, [this] { end(); }),
        maker_(shared(), calls_),
        sender_(actor.env_, shared(), calls_, read_back_, [this](bool good) { landed(good); }) {}
  ~Pass() { actor_.reading_.erase(number_); }
  Pass(const Pass&) = delete;
  Pass& operator=(const Pass&) = delete;

  void begin() {
    next([this] { ask(); });
  }
  void give_up(const std::string& cluster) { read_back_.give_up(cluster); }

 private:
  PassShared shared() { return {actor_.env_, actor_.caches_, actor_.metrics_, actor_.log_, actor_.options_, order_, result_}; }
  void broke(const std::string& what) {
    actor_.metrics_.add("reconcile_plan_exceptions_total", "Exceptions out of a loop: bugs.", {{"loop", order_.loop}});
    actor_.log_(Level::error, "a pass threw an exception", {{"loop", std::string(order_.loop)}, {"error", what}});
    if (!done_) return;
    result_.failures.push_back({"carry out the plan", Verb::get, nullptr, {}, {Code::unavailable, "an exception: " + what, {}, {}}});
    read_back_.clear();
    calls_.clear();  // the answers to running calls are not waited for
    end();
  }
  void next(std::function<void()> step) {
    timer_ = actor_.env_.at(actor_.env_.now().mono, [this, step = std::move(step)] { calls_.safely(step); });
  }

  // ---- permit, lock ----

  void ask() {
    if (!plan_.permit) return lock();
    asked_at_ = actor_.env_.now().mono;
    actor_.ask(*plan_.permit, [weak = weak_from_this()](Result<Verdict> verdict) {
      if (const auto self = weak.lock()) self->calls_.safely([&] { self->on_verdict(std::move(verdict)); });
    });
  }
  void on_verdict(Result<Verdict> verdict) {
    if (!verdict) {
      result_.failures.push_back({"ask the guard", Verb::get, nullptr, plan_.permit->subject, verdict.error()});
      refused_ = true;
    } else if (auto* no = std::get_if<Refused>(&*verdict)) {
      actor_.metrics_.add("permits_refused_total", "Permits that were refused, by who said no.",
                          {{"kind", no->kind.view()}, {"name", no->name.view()}, {"reason", no->reason.view()}});
      result_.refused = std::move(*no);
      refused_ = true;
    } else {
      result_.granted = true;
    }
    lock();
  }
  bool status_wanted() const { return plan_.status && plan_.status->changed && order_.status_due; }
  void lock() {
    if (!status_wanted() || !plan_.status->first || refused_) return actions();
    if (rests(plan_.status->cluster)) return finish();
    if (is_permit_old()) {
      result_.more = true;
      return finish();
    }
    sender_.write_status([this](bool good) {
      locked_ = good;
      if (good) return actions();
      finish();
    });
  }

  // The guard takes a permit back if nothing begins with it. If too much time has passed since the request (this process was stopped, or
  // the guard had to wait), the next pass requests the permit again.
  bool is_permit_old() const {
    return result_.granted && !locked_ && actor_.env_.now().mono - asked_at_ > std::min(permit_life, plan_.permit->begin_within);
  }

  // ---- actions ----

  void actions() {
    for (const auto& a : plan_.actions) todo_.push_back(&a);
    std::stable_sort(todo_.begin(), todo_.end(), [](const Action* a, const Action* b) { return a->stage < b->stage; });
    if (todo_.size() > max_actions) {
      todo_.resize(max_actions);
      result_.more = true;
    }
    if (todo_.size() > few_actions) batch_ = actor_.batches_.try_emplace(todo_[0]->cluster, std::make_shared<int>()).first->second;
    stage();
  }
  // When dozens of sets change at once, their writes would fill the connection's queue, and each permit and status would wait there for
  // longer than its timeout.
  int write_limit() const {
    const int most = actor_.options_.writes_per_pass;
    return batch_ ? std::min(most, std::max(2, 4 * most / static_cast<int>(batch_.use_count() - 1))) : most;
  }
  // Starts what may run now. The next stage begins when the last action of this one has landed.
  void stage() {
    const int limit = write_limit();
    while (at_ < todo_.size() && in_flight_ < limit && todo_[at_]->stage == stage_of_flight()) {
      const Action& a = *todo_[at_++];
      current_ = a.stage;
      if (a.guarded && (refused_ || !plan_.permit)) {
        blocked_ = true;
        continue;
      }
      if (rests(a.cluster)) {
        blocked_ = true;
        continue;
      }
      if (a.guarded && is_permit_old()) {
        blocked_ = result_.more = true;
        continue;
      }
      locked_ = locked_ || a.guarded;  // the permit's work begins with its first write
      ++in_flight_;
      act(a);
    }
    if (in_flight_ > 0) return;
    const bool more = at_ < todo_.size();
    if (more && !stage_failed_ && !blocked_) {
      current_.reset();
      return next([this] { stage(); });
    }
    status();
  }
  // Returns whether the API server has asked to wait, in an answer to this pass or to another one.
  bool rests(const std::string& cluster) {
    const auto until = actor_.options_.rests ? actor_.options_.rests(cluster) : std::nullopt;
    if (until) result_.rests_until = std::max(result_.rests_until.value_or(*until), *until);
    return until.has_value();
  }
  std::uint8_t stage_of_flight() const { return current_.value_or(todo_[at_]->stage); }

  void act(const Action& a) {
    if (sender_.hold_back(a)) return;
    if (!a.secret_request) return sender_.write(a, std::string_view());
    maker_.make(*a.secret_request, sender_, [this, &a](Result<std::string_view> body) { sender_.write(a, body); });
  }
  void landed(bool good) {
    stage_failed_ = stage_failed_ || !good;
    --in_flight_;
    stage();
  }

  // ---- status, end ----

  void status() {
    batch_.reset();
    const bool lock_only = plan_.status && plan_.status->first;
    if (!status_wanted() || lock_only || sender_.is_own_unknown() || result_.fenced || rests(plan_.status->cluster)) return finish();
    sender_.write_status([this](bool) { finish(); });
  }
  // Nothing more is written. The pass gives its place back before it reads, because reading may take long.
  void finish() {
    if (read_back_.empty()) return end();
    actor_.reading_.emplace(number_, this);
    if (order_.reading) order_.reading();
    read_back_.begin();
  }
  void end() {
    actor_.reading_.erase(number_);
    timer_ = actor_.env_.at(actor_.env_.now().mono, [this] {
      calls_.clear();
      std::exchange(done_, nullptr)(std::move(result_));
    });
  }

  Actor& actor_;
  const std::uint64_t number_ = actor_.passes_++;
  ActOrder order_;
  std::function<void(ActResult)> done_;
  const Plan& plan_;
  ActResult result_;
  // The parts refer to the members above them, and each part refers to those before it.
  Calls calls_;
  ReadBack read_back_;
  BodyMaker maker_;
  Sender sender_;

  bool refused_ = false, blocked_ = false, stage_failed_ = false, locked_ = false;
  MonoTime asked_at_{};  // for the permit
  std::vector<const Action*> todo_;
  std::size_t at_ = 0;
  int in_flight_ = 0;
  std::shared_ptr<int> batch_;  // of Actor::batches_
  std::optional<std::uint8_t> current_;
  Handle timer_;
};

Actor::Actor(Env& env, Caches& caches, Guard& guard, ActorOptions options, Metrics& metrics, Log log)
    : env_(env), caches_(caches), guard_(guard), options_(options), metrics_(metrics), log_(std::move(log)) {}
Actor::~Actor() = default;

Handle Actor::carry_out(ActOrder order, std::function<void(ActResult)> done) {
  auto pass = std::make_shared<Pass>(*this, std::move(order), std::move(done));
  pass->begin();
  return pass;
}

void Actor::give_up(const std::string& cluster) {
  const auto passes = reading_;
  for (const auto& [number, pass] : passes)
    if (reading_.contains(number)) pass->give_up(cluster);
}

void Actor::ask(PermitRequest request, std::function<void(Result<Verdict>)> answer) {
  guard_.ask({std::move(request)}, [answer = std::move(answer), alive = std::weak_ptr(alive_)](Result<std::vector<Verdict>> verdicts) {
    if (alive.expired()) return;
    if (!verdicts)
      answer(fail(verdicts.error()));
    else if (verdicts->empty())
      answer(fail(Code::invalid, "the guard gave no verdict"));
    else
      answer(std::move(verdicts->front()));
  });
}

}  // namespace reconcile
