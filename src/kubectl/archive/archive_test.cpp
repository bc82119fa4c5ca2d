// With the real tar, age and rclone. The bucket is a folder; `make e2e-restore` has an S3 server.
#include "src/kubectl/archive/archive.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/report.hpp"
#include "src/kubectl/archive/testing.hpp"

using namespace endstate::kubectl;
using endstate::output_of;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

struct FolderBucket {
  backup_testing::Scratch disk;
  BackupBucket bucket{{.place = {.bucket = "b", .prefix = "p"}}};
  std::string path = std::getenv("PATH");
  std::string key = disk.put("key", output_of({{"age-keygen"}}).value());
  const std::string stored = "b/p/clusters/ns/c/20260101-000000";

  FolderBucket() {
    disk.put("b/p/state/keep", "");
    play_rclone("v=$1 p=$2; shift 2; PATH='" + path + "' exec rclone \"$v\" \"" + disk.root.string() + "/${p#:s3:}\" \"$@\"");
    ::setenv("PATH", (disk.root.string() + "/bin:" + path).c_str(), 1);
  }
  ~FolderBucket() { ::setenv("PATH", path.c_str(), 1); }
  void play_rclone(const std::string& script) const {
    std::filesystem::permissions(disk.put("bin/rclone", "#!/bin/sh\n" + script + "\n"), std::filesystem::perms::owner_all);
  }
  Result<BackupIndex> store(const std::vector<std::string>& files = {manifest_file, objects_file, "etcd.db"}) const {
    disk.put(std::string("in/") + manifest_file, R"({"format":1,"subject":"ns/c","name":"20260101-000000","identity":"u"})"
                                                 "\n");
    disk.put(std::string("in/") + objects_file, "{\"a\":1}\n{\"b\":2}\n");
    disk.put("in/etcd.db", std::string(700'000, 'x'));
    return store_archive(bucket, {.subject = "ns/c", .name = "20260101-000000", .identity = "u"}, disk.root / "in", files,
                         {public_key_of(key).value()});
  }
};

std::vector<BackupIndex> hourly(int hours) {
  std::vector<BackupIndex> out;
  for (int i = 0; i < hours; ++i)
    out.push_back({"state", endstate::backup::backup_name(std::chrono::sys_days(std::chrono::year(2026) / 1 / 1) + i * 1h)});
  return out;
}

}  // namespace

TEST_CASE("an archive opens with its key, and is listed by its index", "[kubectl][backup]") {
  const FolderBucket f;
  const auto index = f.store().value();
  CHECK(f.disk.get(f.stored + ".tar.age").find("xxxxxxxx") == std::string::npos);
  CHECK(list_backups(f.bucket, "").value() == std::vector{index});
  CHECK(find_backup(f.bucket, "ns/c", index.name).value() == index);
  f.disk.put("out/keep", "");
  CHECK(open_archive(f.bucket, index, f.key, f.disk.root / "out").value().objects == std::vector<std::string>{"{\"a\":1}", "{\"b\":2}"});
  CHECK(f.disk.get("out/etcd.db").size() == 700'000);
  CHECK(f.disk.get(std::string("out/") + objects_file) == "none");
}

TEST_CASE("compressed objects read as the plain ones of format 4", "[kubectl][backup]") {
  const FolderBucket f;
  f.disk.put(std::string("in/") + compressed_objects_file, output_of({{"gzip"}}, "{\"c\":3}\n").value());
  const auto objects_in = [&](const char* file) {
    return open_archive(f.bucket, f.store({manifest_file, file}).value(), f.key).value().objects;
  };
  CHECK(objects_in(compressed_objects_file) == std::vector<std::string>{"{\"c\":3}"});
  CHECK(objects_in(objects_file).size() == 2);
}

TEST_CASE("each way in which an archive can be wrong has its own message", "[kubectl][backup]") {
  const FolderBucket f;
  auto index = f.store().value();
  const auto why = [&](const std::string& key) { return open_archive(f.bucket, index, key).error().message; };
  CHECK_THAT(why(f.disk.put("other", output_of({{"age-keygen"}}).value())), Contains("wrong key"));
  CHECK_THAT(why(f.disk.put("text", "my-password")), Contains("wrong key") && !Contains("my-password"));
  index.identity = "another";
  CHECK_THAT(why(f.key), Contains("is another backup"));
  auto bytes = f.disk.get(f.stored + ".tar.age");
  bytes[30] ^= 1;
  f.disk.put(f.stored + ".tar.age", bytes);
  CHECK_THAT(why(f.key), Contains("was changed"));
  f.disk.put(f.stored + ".tar.age", bytes.substr(0, 1000));
  CHECK_THAT(why(f.key), Contains("was cut"));
  f.disk.put("b/p/clusters/ns/d/20260101-000000.json", f.disk.get(f.stored + ".json"));
  CHECK_THAT(find_backup(f.bucket, "ns/d", index.name).error().message, Contains("another cluster's backup"));
  CHECK(list_backups(f.bucket, "ns/d").value().empty());
  CHECK_THAT(find_backup(f.bucket, "ns/c", "../d/20260101-000000").error().message, Contains("has no backup"));
}

TEST_CASE("an outage isn't taken for a bucket without earlier versions", "[kubectl][backup]") {
  const FolderBucket f;
  const auto versions_fail_with = [&](const std::string& words) {
    f.play_rclone("case $* in *--s3-versions*) echo 'Failed to lsf: " + words + "' >&2; exit 1 ;; *) echo 20260101-000000.json ;; esac");
    return backup_names(f.bucket, "state");
  };
  CHECK(versions_fail_with("AccessDenied").value().size() == 1);
  CHECK_THAT(versions_fail_with("dial tcp: refused").error().message, Contains("can't be reached"));
}

TEST_CASE("no backup exists if a program of the pipe fails", "[kubectl][backup]") {
  const FolderBucket f;
  CHECK_THAT(f.store({manifest_file, "missing"}).error().message, Contains("missing"));
  f.play_rclone("printf 'Failed to rcat: XMinioStorageFull: no room\\n\\tstatus code: 507' >&2; exit 1");
  CHECK(f.store().error().message == "s3://b/p: the bucket is full (Failed to rcat: XMinioStorageFull: no room)");
  CHECK(f.disk.get(f.stored + ".json") == "none");
}

TEST_CASE("a folder has one meta cluster, and only its successor takes it over", "[kubectl][backup]") {
  const FolderBucket f;
  REQUIRE(f.bucket.claim("old", ""));
  CHECK(f.bucket.claim("stranger", "somebody").error().reason.empty());
  REQUIRE(f.bucket.claim("new", "old"));
  CHECK(f.bucket.claim("old", "").error().reason == endstate::v1alpha1::reason::bucket_taken_over);
  CHECK(f.bucket.owner().value()->meta == "new");
}

TEST_CASE("retention keeps the newest, daily and weekly backups, and all from the last proven one on", "[kubectl][backup]") {
  const auto all = hourly(24 * 20);  // until Tuesday the 20th
  const auto kept = [&](const std::string& proven) {
    const auto gone = expired_backups(all, {.latest = 2, .daily = 2, .weekly = 3}, proven);
    std::vector<std::string> out;
    for (const auto& one : all)
      if (std::ranges::count(gone, one.name) == 0) out.push_back(one.name.substr(6, 5));
    return out;
  };
  CHECK(kept("20260120-230000") == std::vector<std::string>{"11-23", "18-23", "19-23", "20-22", "20-23"});
  CHECK(kept("20260120-200000") == std::vector<std::string>{"11-23", "18-23", "19-23", "20-20", "20-21", "20-22", "20-23"});
  CHECK(kept("").size() == all.size());
  CHECK(kept("20260121-000000").size() == all.size());  // the proven one is gone
}

TEST_CASE("an index that could lead out of its folder is ignored", "[kubectl][backup]") {
  CHECK(parse_indexes(index_text({"a/b", "20260101-000000"})).size() == 1);
  CHECK(parse_indexes(index_text({"../b", "20260101-000000"}) + index_text({"a/b", "../../../../abc"}) + "[\n{}\n").empty());
}
