#include "src/kubectl/archive/archive.hpp"

#include <openssl/evp.h>
#include <signal.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <memory>
#include <set>

#include "controllers/backup/report.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

struct PumpedBytes {
  std::int64_t bytes = 0;
  std::string sha256{};
  bool delivered = true;
};

bool write_all(const OpenFile& into, std::string_view data) {
  while (!data.empty()) {
    const auto written = ::write(into.descriptor(), data.data(), data.size());
    if (written < 0 && errno != EINTR) return false;
    data.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
  }
  return true;
}

// `to_the_end`: it also reads on if nobody takes the bytes, because the hash tells a damaged archive from a wrong key.
PumpedBytes pump(const OpenFile& from, const OpenFile& into, bool to_the_end) {
  const auto before = ::signal(SIGPIPE, SIG_IGN);
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> hash(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  EVP_DigestInit_ex(hash.get(), EVP_sha256(), nullptr);
  PumpedBytes out;
  std::array<char, 65'536> buffer{};
  while (out.delivered || to_the_end) {
    const auto got = ::read(from.descriptor(), buffer.data(), buffer.size());
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) break;
    EVP_DigestUpdate(hash.get(), buffer.data(), static_cast<std::size_t>(got));
    out.bytes += got;
    out.delivered = out.delivered && write_all(into, {buffer.data(), static_cast<std::size_t>(got)});
  }
  ::signal(SIGPIPE, before);
  std::array<unsigned char, 32> digest{};
  EVP_DigestFinal_ex(hash.get(), digest.data(), nullptr);
  constexpr std::string_view digits = "0123456789abcdef";
  for (const unsigned byte : digest) out.sha256 += {digits[byte >> 4U], digits[byte & 15U]};
  return out;
}

// Returns what tar prints.
Result<std::string> unpack(const BackupBucket& bucket, const BackupIndex& index, const std::string& key_file,
                           std::vector<std::string> tar_words) {
  const auto nothing = OpenFile::in_memory(), printed = OpenFile::in_memory();
  auto fetched = make_pipe(), checked = make_pipe(), opened = make_pipe();
  RunningProgram rclone(index.earlier_archive.empty() ? bucket.rclone("cat", path_of(index, archive_suffix))
                                                      : bucket.reading(folder_of(index.subject), "/" + index.earlier_archive),
                        nothing, fetched.into);
  RunningProgram age({{"age", "--decrypt", "--identity=" + key_file}}, checked.from, opened.into);
  RunningProgram tar({std::move(tar_words)}, opened.from, printed);
  for (auto* end : {&fetched.into, &checked.from, &opened.into, &opened.from}) end->close();
  const auto pumped = pump(fetched.from, checked.into, true);
  checked.into.close();
  if (const auto ended = rclone.wait(); !ended) return fail(bucket.explained(ended.error()));
  const auto what = bucket.url() + "/" + path_of(index, archive_suffix);
  if (pumped.bytes != index.bytes)
    return fail(Code::invalid, what + (pumped.bytes == 0 ? " is missing" : " was cut or changed") + ": it has " +
                                   std::to_string(pumped.bytes) + " bytes, and its index says " + std::to_string(index.bytes));
  if (pumped.sha256 != index.sha256) return fail(Code::invalid, what + " was changed: its SHA-256 isn't the one in its index");
  const auto decrypted = age.wait(), unpacked = tar.wait();
  if (!decrypted && decrypted.error().message.find("no identity matched") != std::string::npos)
    return fail(Code::forbidden, "wrong key: " + what + " wasn't encrypted for it");
  if (decrypted && unpacked) return printed.content();
  return fail(Code::invalid, what + " can't be opened: " +
                                 plain((decrypted ? "" : decrypted.error().message + " ") + (unpacked ? "" : unpacked.error().message)));
}

Result<std::string> take_file(const std::string& folder, const char* name) {
  const auto path = folder + "/" + name;
  auto text = read_whole_file(path);
  std::error_code ignored;
  std::filesystem::remove(path, ignored);
  return text;
}

Result<std::string> texts_of(const BackupBucket& bucket, const BackupIndex& index, const std::string& key_file, const std::string& folder) {
  if (folder.empty()) {
    auto text = unpack(bucket, index, key_file, {"tar", "-xOf", "-", "--wildcards", manifest_file, std::string(objects_file) + "*"});
    const auto objects = text ? text->find('\n') + 1 : 0;
    if (!text || !std::string_view(*text).substr(objects).starts_with("\x1f\x8b")) return text;
    const auto expanded = output_of({{"gzip", "-d"}}, std::string_view(*text).substr(objects));
    return expanded ? text->substr(0, objects) + *expanded : expanded;
  }
  const auto done =
      unpack(bucket, index, key_file,
             {"tar", "-xf", "-", "--no-same-owner", "-C", folder, manifest_file, objects_file, std::string(backup::snapshot_file)});
  if (!done) return fail(done.error());
  const auto manifest = take_file(folder, manifest_file), objects = take_file(folder, objects_file);
  if (!manifest || !objects) return fail((manifest ? objects : manifest).error());
  return *manifest + *objects;
}

// Returns "" if there is none.
Result<std::string> first_version(const BackupBucket& bucket, const BackupIndex& index, std::string_view suffix) {
  const auto dot = suffix.rfind('.');
  const auto pattern = ("/" + index.name).append(suffix.substr(0, dot)).append("-v*").append(suffix.substr(dot));
  const auto all = bucket.earlier_names(folder_of(index.subject), pattern);
  if (!all) return fail(all.error());
  return all->empty() ? "" : all->front();
}

// Returns nullopt if the bucket has no earlier version of the backup's index or archive.
Result<std::optional<BackupIndex>> as_first_written(const BackupBucket& bucket, BackupIndex index) {
  const auto own = first_version(bucket, index, index_suffix), archive = own ? first_version(bucket, index, archive_suffix) : own;
  if (!archive) return fail(archive.error());
  if (!own->empty()) {
    const auto text = bucket.read(folder_of(index.subject), "/" + *own);
    if (!text) return fail(text.error());
    const auto found = parse_indexes(*text);
    if (found.size() != 1 || found[0].name != index.name || found[0].subject != index.subject) return std::nullopt;
    index = found[0];
  }
  index.earlier_archive = *archive;
  return index.bytes == 0 || (own->empty() && archive->empty()) ? std::nullopt : std::optional(std::move(index));
}

}  // namespace

Result<std::string> public_key_of(const std::string& key_file) {
  const auto printed = output_of({{"age-keygen", "-y", "--", key_file}});
  if (!printed && printed.error().code == Code::not_found) return fail(printed.error());
  // age-keygen's message may quote the file.
  if (!printed || printed->empty()) return fail(Code::invalid, "wrong key: the file has no private key of age (AGE-SECRET-KEY-1...)");
  return printed->substr(0, printed->find('\n'));
}

Result<BackupIndex> store_archive(const BackupBucket& bucket, BackupIndex index, const std::string& folder,
                                  const std::vector<std::string>& files, const std::vector<std::string>& recipients) {
  ProgramCall packing{{"tar", "-cf", "-", "--numeric-owner", "-C", folder}}, encrypting{{"age", "--encrypt"}};
  packing.words.insert(packing.words.end(), files.begin(), files.end());
  for (const auto& recipient : recipients) encrypting.words.push_back("--recipient=" + recipient);
  const auto nothing = OpenFile::in_memory();
  auto packed = make_pipe(), encrypted = make_pipe(), counted = make_pipe();
  RunningProgram tar(std::move(packing), nothing, packed.into);
  RunningProgram age(std::move(encrypting), packed.from, encrypted.into);
  RunningProgram rclone(bucket.rclone("rcat", path_of(index, archive_suffix)), counted.from, nothing);
  for (auto* end : {&packed.into, &packed.from, &encrypted.into, &counted.from}) end->close();
  const auto pumped = pump(encrypted.from, counted.into, false);
  if (pumped.delivered)
    for (auto* program : {&age, &tar})
      if (const auto ended = program->wait(); !ended) return fail(ended.error().code, plain(ended.error().message));
  counted.into.close();
  if (const auto ended = rclone.wait(); !ended) return fail(bucket.explained(ended.error()));
  if (!pumped.delivered) return fail(Code::unavailable, "rclone has ended before the archive");
  index.bytes = pumped.bytes;
  index.sha256 = pumped.sha256;
  if (const auto written = bucket.write(path_of(index, index_suffix), index_text(index)); !written) return fail(written.error());
  return index;
}

Result<std::vector<BackupIndex>> list_backups(const BackupBucket& bucket, const std::string& subject) {
  const auto lines = subject.empty() ? bucket.read("", "/{state,clusters}/**.json") : bucket.read(folder_of(subject), "/*.json");
  if (!lines) return fail(lines.error());
  auto out = parse_indexes(*lines);
  if (!subject.empty()) std::erase_if(out, [&](const BackupIndex& index) { return index.subject != subject; });
  return out;
}

Result<BackupIndex> find_backup(const BackupBucket& bucket, const std::string& subject, const std::string& name) {
  const auto text = backup::backup_time(name) ? bucket.read(folder_of(subject), "/" + name + std::string(index_suffix)) : std::string();
  if (!text) return fail(text.error());
  const auto where = bucket.url() + "/" + folder_of(subject);
  const auto found = parse_indexes(*text);
  if (found.size() != 1 || found[0].name != name) {
    auto first = backup::backup_time(name) ? as_first_written(bucket, {subject, name}) : std::nullopt;
    if (!first) return fail(first.error());
    if (*first) return std::move(**first);
    return fail(Code::invalid, text->empty() ? where + " has no backup " + name + ": `kubectl endstate backup list` shows those that exist"
                                             : "the index of " + where + "/" + name + " is damaged");
  }
  if (found[0].subject != subject)
    return fail(Code::invalid, where + "/" + name + " is another cluster's backup: that of " + found[0].subject);
  return found[0];
}

Result<std::vector<std::string>> backup_names(const BackupBucket& bucket, const std::string& subject) {
  auto files = bucket.names(folder_of(subject));
  if (!files) return files;
  auto earlier = bucket.earlier_names(folder_of(subject), "/*.json");
  if (!earlier) return earlier;
  files->insert(files->end(), earlier->begin(), earlier->end());
  std::set<std::string, std::greater<>> out;
  for (const auto& file : *files)
    if (const auto name = file.substr(0, backup::backup_name({}).size()); file.ends_with(index_suffix) && backup::backup_time(name))
      out.insert(name);
  return std::vector(out.begin(), out.end());
}

Result<std::optional<BackupIndex>> newest_backup(const BackupBucket& bucket, const std::string& subject, const std::string& identity,
                                                 const std::string& latest) {
  const auto names = backup_names(bucket, subject);
  if (!names) return fail(names.error());
  for (const auto& name : *names) {
    if (name > latest) continue;
    auto index = find_backup(bucket, subject, name);
    if (!index && index.error().code != Code::invalid) return fail(index.error());
    if (index && index->identity == identity) return std::optional(std::move(*index));
  }
  return std::optional<BackupIndex>();
}

Result<OpenedArchive> open_archive(const BackupBucket& bucket, const BackupIndex& index, const std::string& key_file,
                                   const std::string& folder) {
  if (const auto usable = public_key_of(key_file); !usable) return fail(usable.error());
  const auto text = texts_of(bucket, index, key_file, folder);
  if (!text && text.error().code == Code::invalid && index.earlier_archive.empty()) {
    const auto first = as_first_written(bucket, index);
    if (!first) return fail(first.error());
    if (*first && !(**first == index)) return open_archive(bucket, **first, key_file, folder);
  }
  if (!text) return fail(text.error());
  const auto end = std::min(text->find('\n'), text->size());
  OpenedArchive out{.manifest = reconcile::parse_untrusted(std::string_view(*text).substr(0, end), 8),
                    .objects = split_at(std::string_view(*text).substr(end), '\n')};
  std::erase(out.objects, "");
  const auto what = bucket.url() + "/" + path_of(index, archive_suffix);
  if (dig(out.manifest, "format") != archive_format) return fail(Code::invalid, what + " has a format that only a later endstate knows");
  // Anybody who can write to the bucket can move an archive, and write an index for it.
  if (dig_text(out.manifest, "subject") != index.subject || dig_text(out.manifest, "name") != index.name ||
      dig_text(out.manifest, "identity") != index.identity)
    return fail(Code::invalid, what + " is another backup than its index says: " + plain(dig_text(out.manifest, "name")) + " of " +
                                   plain(dig_text(out.manifest, "subject")));
  return out;
}

}  // namespace endstate::kubectl
