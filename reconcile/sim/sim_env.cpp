#include "reconcile/sim/sim_env.hpp"

#include <algorithm>

#include "reconcile/transport/url.hpp"

namespace reconcile {

using namespace std::chrono_literals;

// One call, from its start to its end. Its callbacks run only while the caller holds the handle.
struct SimEnv::Exchange {
  Call call;
  std::function<void(std::string_view)> frame;
  std::function<void(Result<void>)> end;
  bool over = false;
  bool silent = false;                // a watch whose connection is dead, which neither side knows
  MonoTime begun{}, heard{}, next{};  // heard: the last frame; next: when the next one may arrive (frames stay in order)
  Handle subscription{};
};

SimEnv::SimEnv(SimWorld& world, std::string name, SimFaults faults)
    : world_(world), name_(std::move(name)), faults_(faults), process_(std::make_shared<SimProcess>(world)) {}

SimEnv::~SimEnv() { kill(); }

void SimEnv::serve(const std::string& cluster, SimServer& server) { servers_[cluster] = &server; }
void SimEnv::reachable(const std::string& kubeconfig, SimServer& server) { reachable_[kubeconfig] = &server; }

void SimEnv::cut(const std::string& cluster, bool off) {
  if (!off) {
    cut_.erase(cluster);
    return;
  }
  cut_.insert(cluster);
  for (const auto& weak : exchanges_)
    if (const auto x = weak.lock(); x && x->call.cluster == cluster) x->silent = true;
}

void SimEnv::freeze(const std::string& cluster, bool on) {
  if (on) {
    frozen_[cluster];
    for (const auto& weak : exchanges_)
      if (const auto x = weak.lock(); x && !x->over && x->call.cluster == cluster && x->call.verb != Verb::watch)
        no_reply(x, {is_read(x->call.verb) ? Code::unavailable : Code::maybe_done, "no reply in time"});
    return;
  }
  const auto held = frozen_.extract(cluster);
  if (held)
    for (const auto& task : held.mapped()) task();
}

void SimEnv::at_server(const std::string& cluster, std::function<void()> task) {
  if (const auto it = frozen_.find(cluster); it != frozen_.end())
    it->second.push_back(std::move(task));
  else
    task();
}

// A call to a frozen server ends with its own timeout. So does a watch that was never accepted.
void SimEnv::no_reply(const std::shared_ptr<Exchange>& x, Error error) {
  inside(world_.now() + x->call.timeout, [this, weak = std::weak_ptr(x), error = std::move(error)] {
    if (const auto held = weak.lock(); held && !held->over && held->heard == held->begun) finish(held, fail(error));
  });
}

Now SimEnv::now() const {
  const auto mono = world_.now();
  return {mono, clock_ ? clock_->wall(mono) : world_.wall() + wall_offset_};
}

void SimEnv::dated(WallTime date, MonoTime sent) {
  if (!clock_) return;
  const auto jump = clock_->take(std::chrono::floor<std::chrono::seconds>(date + server_offset_), sent, world_.now());
  if (jump && clock_jumped) clock_jumped(jump->before, jump->after);
}

Handle SimEnv::at(MonoTime when, std::function<void()> task) {
  auto handle = std::make_shared<std::function<void()>>(std::move(task));
  inside(when, [weak = std::weak_ptr(handle)] {
    if (const auto held = weak.lock(); held && *held) std::exchange(*held, nullptr)();
  });
  return handle;
}

Handle SimEnv::compute(std::function<std::function<void()>()> job) {
  auto handle = std::make_shared<int>(0);
  inside(world_.now() + world_.between(50us, 5ms), [this, weak = std::weak_ptr(handle), job = std::move(job)] {
    auto then = job();
    inside(world_.now() + world_.between(10us, 1ms), [weak, then = std::move(then)] {
      if (const auto held = weak.lock(); held && then) then();
    });
  });
  return handle;
}

Handle SimEnv::http(HttpCall call, std::function<void(Result<HttpAnswer>)> end) {
  auto handle = std::make_shared<int>(0);
  inside(world_.now() + hop() + hop(), [this, weak = std::weak_ptr(handle), call = std::move(call), end = std::move(end)] {
    if (!weak.lock()) return;
    auto answer = on_http ? on_http(call) : Result<HttpAnswer>(fail(Code::unavailable, "connection refused"));
    if (!process_->is_alive()) return;  // on_http may have killed it
    if (http_takes == 0ns) return end(std::move(answer));
    inside(world_.now() + http_takes, [weak, end, answer = std::move(answer)] {
      if (weak.lock()) end(answer);
    });
  });
  return handle;
}

Result<void> SimEnv::connect(const std::string& cluster, std::string_view kubeconfig) {
  auto it = reachable_.find(kubeconfig);
  if (it == reachable_.end()) it = reachable_.find(cluster);  // a test can't know the text of a kubeconfig that has new keys
  if (it == reachable_.end()) return fail(Code::invalid, "kubeconfig: no cluster");
  servers_[cluster] = it->second;
  return {};
}

void SimEnv::disconnect(const std::string& cluster) {
  servers_.erase(cluster);
  for (const auto& weak : exchanges_)
    if (const auto x = weak.lock(); x && x->call.cluster == cluster) finish(x, fail(Code::cancelled, "disconnected"));
}

Handle SimEnv::call(Call call, std::function<void(std::string_view)> frame, std::function<void(Result<void>)> end) {
  ++calls_;
  if (on_send) on_send(call);
  world_.sent.add(call);
  auto x = std::make_shared<Exchange>(Exchange{.call = std::move(call), .frame = std::move(frame), .end = std::move(end)});
  std::erase_if(exchanges_, [](const auto& weak) { return weak.expired(); });
  exchanges_.push_back(x);
  x->begun = x->heard = x->next = world_.now();
  if (!servers_.contains(x->call.cluster))
    finish(x, fail(Code::invalid, "no such connection: " + x->call.cluster));
  else if (cut_.contains(x->call.cluster))
    inside(world_.now() + std::min<std::chrono::nanoseconds>(x->call.timeout, 10s), [this, weak = std::weak_ptr(x)] {
      if (const auto held = weak.lock()) finish(held, fail(Code::unavailable, "connect: timed out"));
    });
  else if (world_.with_probability(faults_.refused))
    finish(x, fail(Code::unavailable, "connection refused"));
  else if (x->call.verb == Verb::watch)
    send_watch(x);
  else
    send(x);
  return x;
}

// Ends the call in its owner's process, after one hop. Only the first end counts.
void SimEnv::finish(const std::shared_ptr<Exchange>& x, Result<void> result) {
  const auto when = std::max(x->next, world_.now() + hop());
  inside(when, [weak = std::weak_ptr(x), result = std::move(result)]() mutable {
    const auto held = weak.lock();
    if (!held || std::exchange(held->over, true)) return;
    held->subscription.reset();
    held->end(std::move(result));
  });
}

namespace {

// A kind that a process has discovered ends with it.
struct SentResource {
  explicit SentResource(const Resource& of)
      : group(of.group), version(of.version), plural(of.plural), kind(of.kind), resource{group, version, plural, kind, of.namespaced} {}
  SentResource(const SentResource&) = delete;
  SentResource& operator=(const SentResource&) = delete;
  const std::string group, version, plural, kind;
  const Resource resource;
};

}  // namespace

void SimEnv::send(const std::shared_ptr<Exchange>& x) {
  const bool write = x->call.verb != Verb::get && x->call.verb != Verb::list;
  Error lost{write ? Code::maybe_done : Code::unavailable, "the connection broke"};
  const bool request_lost = world_.with_probability(faults_.request_lost), reply_lost = world_.with_probability(faults_.reply_lost);
  if (request_lost) return finish(x, fail(lost));
  if (world_.with_probability(faults_.throttled))
    return finish(x, fail(Error{Code::throttled, "too many requests", 1s, "TooManyRequests"}));
  if (frozen_.contains(x->call.cluster)) no_reply(x, lost);
  // A call that was sent can't be cancelled: it arrives even if its sender is dead or has dropped the handle.
  const auto sent = x->call.resource != nullptr ? std::make_shared<const SentResource>(*x->call.resource) : nullptr;
  const auto slow = slow_.find(x->call.cluster);
  const auto longer = write && slow != slow_.end() ? slow->second : 0ns;
  world_.post(world_.now() + hop() + longer,
              [this, process = process_, weak = std::weak_ptr(x), server = servers_.find(x->call.cluster)->second, call = x->call, lost,
               reply_lost, sent]() mutable {
                const auto cluster = call.cluster;
                auto serve = [this, process, weak, server, call = std::move(call), lost = std::move(lost), reply_lost, sent]() mutable {
                  if (sent && !process->is_alive()) call.resource = &sent->resource;
                  auto reply = server->serve(call);
                  if (!process->is_alive()) return;
                  const auto held = weak.lock();
                  if (!held) return;
                  if (reply_lost || held->silent) return finish(held, fail(lost));
                  inside(world_.now() + hop(), [this, weak, date = world_.wall(), reply = std::move(reply)]() mutable {
                    const auto to = weak.lock();
                    if (!to || to->over) return;
                    if (to->call.cluster.empty()) dated(date, to->begun);
                    for (const auto& frame : reply.frames) {
                      if (to.use_count() == 1 || to->over) return;  // dropped by the frame before
                      to->frame(frame);
                    }
                    if (to.use_count() == 1 || std::exchange(to->over, true)) return;
                    to->end(std::move(reply.result));
                  });
                };
                if (process->is_alive())
                  at_server(cluster, std::move(serve));
                else
                  serve();
              });
}

void SimEnv::send_watch(const std::shared_ptr<Exchange>& x) {
  if (frozen_.contains(x->call.cluster)) no_reply(x, {Code::unavailable, "silent for too long"});
  world_.post(world_.now() + hop(), [this, process = process_, weak = std::weak_ptr(x), server = servers_.find(x->call.cluster)->second] {
    const auto asked = weak.lock();
    if (!asked || !process->is_alive()) return;
    at_server(asked->call.cluster, [this, process, weak, server] {
      const auto held = weak.lock();
      if (!held || !process->is_alive() || held->over) return;
      open_watch(held, *server);
    });
  });
}

// Frames arrive in order, each with its own delay. The first one is empty: the header of a watch that was accepted.
void SimEnv::open_watch(const std::shared_ptr<Exchange>& x, SimServer& server) {
  const auto deliver = [this, process = process_, weak = std::weak_ptr(x)](std::string frame) {
    const auto to = weak.lock();
    if (!to || !process->is_alive() || to->silent || to->over) return;
    if (world_.with_probability(faults_.watch_cut)) {
      to->silent = true;
      return finish(to, fail(Code::unavailable, "the watch was cut"));
    }
    to->next = std::max(to->next, world_.now() + hop() + faults_.watch_lag);
    if (const auto late = late_.find(to->call.cluster); late != late_.end() && !frame.empty())
      to->next = std::max(to->next, late->second.due(frame, world_.now()));
    inside(to->next, [this, weak, frame = std::move(frame)] {
      const auto last = weak.lock();
      if (!last || last->over) return;
      last->heard = world_.now();
      last->frame(frame);
    });
  };
  const auto accepted = std::make_shared<bool>(false);
  const auto header = [accepted, deliver] {
    if (!std::exchange(*accepted, true)) deliver({});
  };
  const auto push = [this, process = process_, cluster = x->call.cluster, header, deliver](std::string frame) {
    if (!process->is_alive()) return;
    at_server(cluster, [header, deliver, frame = std::move(frame)]() mutable {
      header();
      deliver(std::move(frame));
    });
  };
  const auto end = [this, process = process_, weak = std::weak_ptr(x), cluster = x->call.cluster](Result<void> result) {
    if (!process->is_alive()) return;
    at_server(cluster, [this, process, weak, result = std::move(result)] {
      const auto to = weak.lock();
      if (to && process->is_alive() && !to->silent) finish(to, result);
    });
  };
  auto subscription = server.serve_watch(x->call, push, end);
  if (!subscription) return finish(x, fail(std::move(subscription.error())));
  x->subscription = std::move(*subscription);
  header();
  watch_silence(x);
}

void SimEnv::watch_silence(const std::shared_ptr<Exchange>& x) {
  inside(x->heard + x->call.timeout, [this, weak = std::weak_ptr(x)] {
    const auto held = weak.lock();
    if (!held || held->over) return;
    if (world_.now() < held->heard + held->call.timeout) return watch_silence(held);
    finish(held, fail(Code::unavailable, "silent for too long"));
  });
}

}  // namespace reconcile
