#include "src/agent/converge/secret_text.hpp"

#include <algorithm>

#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/common/encryption_config.hpp"

namespace endstate::agent {
namespace {

constexpr std::size_t shortest_secret_word = 4, secret_window = 8, largest_secret = std::size_t{2} << 20U;

std::vector<std::string_view> pieces_between(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> pieces;
  for (auto from = text.find_first_not_of(separators); from != std::string_view::npos;) {
    const auto end = text.find_first_of(separators, from);
    pieces.push_back(text.substr(from, end - from));
    from = text.find_first_not_of(separators, end);
  }
  return pieces;
}

bool is_system_path(std::string_view word) {
  return word.starts_with("/etc/") || word.starts_with("/var/") || word.starts_with("/usr/") || word.starts_with("/run/");
}

// The other words of an EncryptionConfiguration are those of any message about an API server.
std::string secret_part_of(const std::string& file) {
  std::string keys;
  if (file.starts_with(R"({"apiVersion":"apiserver.config.k8s.io/v1","kind":"EncryptionConfiguration")"))
    for (const auto& key : keys_of_config(file)) keys.append(key.secret).append("\n");
  return keys.empty() ? file : keys;
}

}  // namespace

std::string without_parts_of(std::string text, std::string_view secret) {
  std::vector<bool> hidden(text.size());
  const auto hide = [&](std::string_view part) {
    for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1))
      std::fill_n(hidden.begin() + static_cast<std::ptrdiff_t>(at), part.size(), true);
  };
  const auto lines = pieces_between(secret, "\r\n");
  for (const auto line : lines)
    if (line.size() >= shortest_secret_word || lines.size() == 1) hide(line);
  std::string long_words = reconcile::to_base64(secret);
  for (const auto word : pieces_between(secret, " \t\r\n\"',:;=@")) {
    if (word.size() < shortest_secret_word || is_system_path(word)) continue;
    if (word.size() < secret_window)
      hide(word);
    else
      long_words.append("\n").append(word);
  }
  for (std::size_t at = 0; at + secret_window <= text.size(); ++at)
    if (const auto part = std::string_view(text).substr(at, secret_window); long_words.find(part) != std::string::npos) hide(part);
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!hidden[at])
      out += text[at];
    else if (at == 0 || !hidden[at - 1])
      out += "***";
  }
  return out;
}

Error without_secret_files(HostSystem& host, const Seen& seen, Error error) {
  for (const auto& [id, generation] : seen.generations) {
    reconcile::Pool pool;
    const auto spec = reconcile::decode<api::MachinePackageVersionSpec>(generation.manifest->spec.raw, pool, reconcile::UnknownWords::kept);
    if (!spec) continue;
    for (const auto& file : spec->files) {
      if (!file.secret_ref) continue;
      const auto secret = host.read(generation_path(id, "root" + file.path.str()), largest_secret);
      if (secret) error.message = without_parts_of(std::move(error.message), secret_part_of(*secret));
    }
  }
  return error;
}

}  // namespace endstate::agent
