// A blindfold falsifies what the operator reads, so that it behaves as if it had a fault. Each must make the judge find that a certain
// invariant is broken: that shows that the judge can fail.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace endstate::sim {

struct Blindfold {
  std::string_view name, invariant;
  std::uint64_t first_seed;            // the search begins here: update it if --check-itself names a later one
  std::string_view text, becomes;      // in every answer to the operator
  std::string_view only_with{};        // ... that contains this, too
  bool needs_dead_host = false;        // seeds without one are passed over
  std::string_view kind = "machines";  // of the stories that it is for

  std::string apply(std::string answer) const {
    if (answer.find(only_with) == std::string::npos) return answer;
    for (auto at = answer.find(text); at != std::string::npos; at = answer.find(text, at + becomes.size()))
      answer.replace(at, text.size(), becomes);
    return answer;
  }
};

inline constexpr Blindfold blindfolds[] = {
    {"pauses", "stop", 4, "endstate.dev/paused", "example.com/paused"},
    {"freezes", "stop", 4, R"("schedules")", R"("unseen")", R"("clusterSelector")"},
    {"concurrency", "limits", 2, R"("maxConcurrent")", R"("unseen")", R"("clusterSelector")"},
    {"windows", "limits", 4, R"("windows")", R"("unseen")", R"("clusterSelector")"},
    {"budget-availability", "limits", 12, R"("maxUnavailable")", R"("unseen")", R"("clusterSelector")"},
    {"set-availability", "limits", 3, R"("maxUnavailable":)", R"("maxUnavailable":9)", R"("machineTimeoutSeconds":300,"maxUnavailable")"},
    {"ready-node", "healthy", 1, R"("KubeletReady","status":"True")", R"("KubeletReady","status":"False")", "example.com/marked"},
    {"analysis", "canary", 15, R"("analysis":{"checks":[{"count")", R"("unseen":{"checks":[{"count")"},
    {"metric", "good-revision", 1, R"([0,"0"])", R"([0,"1"])"},
    {"broken-node", "status", 8, R"("KubeletNotReady","status":"False")", R"("KubeletNotReady","status":"True")"},
    {"patient-rules", "timely", 1, R"("forSeconds":)", R"("forSeconds":9)"},
    {"pods", "drain", 1, R"("metadata":{)", R"("metadata":{"annotations":{"kubernetes.io/config.mirror":"1"},)", R"("nodeName":"host)"},
    {"reboots", "reboot", 1, "RebootRequired", "Unseen"},
    {"second-reboot", "power", 10, R"("step":"Evict"},{"step":"Reboot","timeoutSeconds":900},{"step":"H)", R"("step":"Evict"},{"step":"H)",
     "", true},
    {"policy", "ends", 18, R"("mode":"Act")", R"("mode":"Observe")", "", true},
    {"gates", "gate", 1, R"("approval":)", R"("unseen":)", "", false, "releases"},
    {"soak", "gate", 1, R"("soakSeconds":)", R"("unseen":)", "", false, "releases"},
    {"channel-pause", "stop", 1, "endstate.dev/paused", "example.com/paused", "", false, "releases"},
    {"wave-concurrency", "limits", 2, R"("maxConcurrent":)", R"("maxConcurrent":9)", "ReleaseChannel", false, "releases"},
    {"wave-checks", "bad-release", 4, R"([0,"0.5"])", R"([0,"0"])", "", false, "releases"},
    {"wave-metric", "good-release", 1, R"([0,"0"])", R"([0,"1"])", "", false, "releases"},
    {"reached", "status", 4, R"("reached":false)", R"("reached":true)", "", false, "releases"},
    {"undone", "way-back", 3, R"("undone":true)", R"("unseen":true)", "", false, "releases"},
    {"on-failure", "ends", 29, R"("action":"RollbackAll","maxClusters")", R"("action":"Pause","maxClusters")", "", false, "releases"},
    {"racks", "limits", 7, R"("maxConcurrent":1,)", R"("maxConcurrent":9,)", "FailureDomain", false, "limits"},
    {"breaker", "stop", 10, R"("breaker":)", R"("unseen":)", "", false, "limits"},
    {"hasty-breaker", "breaker", 10, R"("durationSeconds":1800,"max":1})", R"("durationSeconds":1800,"max":0})", "", false, "limits"},
    {"maintenance", "stop", 7, R"("maintenance":)", R"("unseen":)", "", false, "limits"},
    {"held-drains", "drain", 1, R"("template":)", R"("rollout":{"onDrainTimeout":"Continue"},"template":)", R"("MachineSet")", false,
     "minimal"},
    {"no-canary", "canary", 1, R"("template":)", R"("rollout":{"steps":[{"name":"all","updated":"100%"}]},"template":)", R"("MachineSet")",
     false, "minimal"},
    {"deletion-window", "deletions", 1, R"("operations":["MachineUpdate"])", R"("operations":["MachineUpdate","MachineDelete"])"},
    {"evictions", "drain", 13, R"("step":"Evict")", R"("onDrainTimeout":"Continue","step":"Evict")", "", false, "minimal"},
    {"members", "quorum", 1, R"("machineSetRef")", R"("unseen")", "", false, "members"},
    {"last-member", "no-etcd-lost", 8, R"("machineSetRef")", R"("unseen")", "", false, "members"},
    {"member-versions", "skew", 10, R"("version":"1.35.)", R"("version":"1.34.)", "MachinePackageVersion", false, "members"},
    {"backups", "backup-first", 1, R"("drillKeyRef")", R"("clusterSelector":{"matchLabels":{"a":"b"}},"drillKeyRef")", "", false,
     "members"},
    {"old-pods", "skew", 6, R"("observedGeneration":)", R"("observedGeneration":9)", R"("kind":"Deployment")", false, "pools"},
    {"node-ports", "ports", 5, R"("nodePort":30002)", R"("unseen":30002)", "", false, "pools"},
    {"record", "once", 45, "endstate.dev/resolved", "example.com/resolved", "", false, "pools"},
};

}  // namespace endstate::sim
