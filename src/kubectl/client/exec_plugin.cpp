#include "src/kubectl/client/exec_plugin.hpp"

#include <fcntl.h>
#include <openssl/crypto.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>

#include "reconcile/base/time.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/common/programs.hpp"

extern char** environ;  // NOLINT(readability-redundant-declaration): unistd.h declares it only with _GNU_SOURCE

namespace endstate::kubectl {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using reconcile::Code, reconcile::ExecPlugin, reconcile::fail, reconcile::Result, reconcile::Secrets, reconcile::text_at;
using Clock = std::chrono::steady_clock;

std::string exec_info(const ExecPlugin& plugin, bool interactive) {
  json spec = {{"interactive", interactive}};
  if (!plugin.cluster.empty()) spec["cluster"] = json::parse(plugin.cluster, nullptr, false);
  return json{{"apiVersion", plugin.api_version}, {"kind", "ExecCredential"}, {"spec", spec}}.dump();
}

std::vector<std::string> environment_of(const ExecPlugin& plugin, bool interactive) {
  auto set = plugin.env;
  set.emplace_back("KUBERNETES_EXEC_INFO", exec_info(plugin, interactive));
  std::vector<std::string> out;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    const auto name = text.substr(0, text.find('='));
    if (std::none_of(set.begin(), set.end(), [&](const auto& one) { return one.first == name; })) out.emplace_back(text);
  }
  for (const auto& [name, value] : set) out.push_back(std::string(name).append("=").append(value));
  return out;
}

ProcessStart start_of_plugin(const ExecPlugin& plugin, bool interactive, const OpenFile& nothing, const OpenFile& output) {
  ProcessStart out{.words = {plugin.command},
                   .environment = environment_of(plugin, interactive),
                   .input = interactive ? STDIN_FILENO : nothing.descriptor(),
                   .output = output.descriptor()};
  out.words.append_range(plugin.args);
  return out;
}

enum class ExecFailure : std::uint8_t { none, late, too_much, broken };

ExecFailure read_all(const OpenFile& from, Clock::time_point until, std::size_t limit, std::string& out) {
  std::array<char, 4096> piece{};
  for (;;) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
    if (left <= 0ms) return ExecFailure::late;
    pollfd ready{from.descriptor(), POLLIN, 0};
    if (const int n = ::poll(&ready, 1, static_cast<int>(left.count())); n < 0 && errno != EINTR)
      return ExecFailure::broken;
    else if (n <= 0)
      continue;
    const auto got = ::read(from.descriptor(), piece.data(), piece.size());
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return ExecFailure::broken;
    if (got == 0) return ExecFailure::none;
    out.append(piece.data(), static_cast<std::size_t>(got));
    OPENSSL_cleanse(piece.data(), piece.size());
    if (out.size() > limit) return ExecFailure::too_much;
  }
}

class ExecSource final : public reconcile::CredentialSource {
 public:
  ExecSource(ExecPlugin plugin, std::string origin, ExecLimits limits)
      : plugin_(std::move(plugin)), origin_(std::move(origin)), limits_(limits) {}

  bool is_stale() const override {  // compares microseconds: a time far in the future would overflow nanoseconds
    const std::lock_guard lock(mutex_);
    return !issued_ || (expires_ && std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now()) >= *expires_);
  }
  Result<Secrets> issue(bool was_refused) override {
    const std::lock_guard lock(mutex_);
    if (is_stale() || was_refused) {
      auto fresh = run();
      if (!fresh) return fail(fresh.error());
      issued_ = std::move(*fresh);
    }
    return *issued_;
  }

 private:
  std::unexpected<reconcile::Error> failure(const std::string& what) const {
    return fail(Code::invalid, origin_ + ": user.exec: the plugin " + plugin_.command + " " + what +
                                   (plugin_.install_hint.empty() ? "" : "\n" + plugin_.install_hint));
  }

  Result<Secrets> run() {
    const bool terminal = ::isatty(0) == 1;
    if (plugin_.interactive_mode == "Always" && !terminal) return failure("needs a terminal (interactiveMode: Always), and there is none");
    const auto until = Clock::now() + limits_.timeout;
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return failure(std::string("can't be run: ") + std::strerror(errno));
    const OpenFile from(ends[0]), nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    OpenFile into(ends[1]);
    ChildProcess child(start_of_plugin(plugin_, terminal && plugin_.interactive_mode != "Never", nothing, into));
    into.close();
    if (child.start_error() != 0) return failure(std::string("can't be run: ") + std::strerror(child.start_error()));
    std::string output;
    const auto read = read_all(from, until, limits_.output, output);
    const auto wiped = std::shared_ptr<std::string>(&output, [](std::string* text) { OPENSSL_cleanse(text->data(), text->size()); });
    if (read == ExecFailure::too_much) return failure("returned more than " + std::to_string(limits_.output) + " bytes");
    if (read == ExecFailure::broken) return failure("can't be read");
    const auto status = read == ExecFailure::none ? child.wait_until(until) : std::nullopt;
    if (!status)
      return failure("has not ended within " + std::to_string(std::chrono::duration_cast<std::chrono::seconds>(limits_.timeout).count()) +
                     " s");
    if (WIFSIGNALED(*status)) return failure("was ended by signal " + std::to_string(WTERMSIG(*status)));
    if (WEXITSTATUS(*status) != 0) return failure("failed with exit code " + std::to_string(WEXITSTATUS(*status)));
    return read_credential(output);
  }

  // Error messages never contain any part of the output.
  Result<Secrets> read_credential(const std::string& output) {
    const json credential = json::parse(output, nullptr, false);
    if (!credential.is_object() || text_at(credential, "kind") != "ExecCredential") return failure("returned no ExecCredential");
    if (const auto version = text_at(credential, "apiVersion"); version != plugin_.api_version)
      return failure("answers in another version than the kubeconfig's " + plugin_.api_version + ": update one of them");
    const auto status = credential.find("status");
    if (status == credential.end() || !status->is_object()) return failure("returned no status");
    Secrets out;
    out.token = text_at(*status, "token");
    out.certificate_pem = text_at(*status, "clientCertificateData");
    out.key_pem = text_at(*status, "clientKeyData");
    if (out.token.empty() && out.certificate_pem.empty()) return failure("returned neither a token nor a clientCertificateData");
    if (out.certificate_pem.empty() != out.key_pem.empty())
      return failure("returned clientCertificateData or clientKeyData without the other");
    expires_.reset();
    if (const auto text = text_at(*status, "expirationTimestamp"); !text.empty()) {
      const auto time = reconcile::parse_rfc3339(text);
      if (!time) return failure("returned an expirationTimestamp that is no RFC 3339 time");
      expires_ = *time;
    }
    return out;
  }

  mutable std::recursive_mutex mutex_;  // the console's threads share the user's credentials
  const ExecPlugin plugin_;
  const std::string origin_;
  const ExecLimits limits_;
  std::optional<Secrets> issued_;
  std::optional<reconcile::WallTime> expires_;
};

}  // namespace

std::shared_ptr<reconcile::CredentialSource> exec_source(ExecPlugin plugin, std::string origin, ExecLimits limits) {
  return std::make_shared<ExecSource>(std::move(plugin), std::move(origin), limits);
}

}  // namespace endstate::kubectl
