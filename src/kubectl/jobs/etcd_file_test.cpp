// The lanes read files that etcd has written. These are made by hand, so that each byte can be damaged.
#include "src/kubectl/archive/etcd_file.hpp"

#include <catch2/catch.hpp>

#include "src/kubectl/archive/testing.hpp"
#include "src/kubectl/jobs/copy_steps.hpp"
#include "src/kubectl/jobs/steps.hpp"

using namespace endstate::kubectl;

namespace {

std::string little_endian(std::uint64_t value, std::size_t size) {
  std::string out;
  for (std::size_t i = 0; i < size; ++i) out += static_cast<char>(value >> (8 * i));
  return out;
}
std::string bolt_leaf(const std::vector<std::pair<std::string, std::string>>& entries) {
  std::string out = little_endian(0, 8) + little_endian(2, 2) + little_endian(entries.size(), 2) + little_endian(0, 4), data;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto& [key, value] = entries[i];
    out += little_endian(0, 4) + little_endian(16 * (entries.size() - i) + data.size(), 4) + little_endian(key.size(), 4) +
           little_endian(value.size(), 4);
    data += key + value;
  }
  return out + data;
}
std::string proto_field(unsigned number, const std::string& text) {
  return little_endian(number << 3U | 2U, 1) + little_endian(text.size(), 1) + text;
}

// An empty value is a deletion.
std::string database_of(const std::vector<std::pair<std::string, std::string>>& writes) {
  constexpr std::size_t page = 512;
  std::vector<std::pair<std::string, std::string>> revisions;
  revisions.reserve(writes.size());
  for (const auto& [key, value] : writes)
    revisions.emplace_back(
        std::string(6, '\0') + '\1' + static_cast<char>(revisions.size()) + std::string(9, '_') + (value.empty() ? "t" : ""),
        proto_field(1, key) + proto_field(5, value));
  auto meta = little_endian(0, 8) + little_endian(page, 8) + little_endian(2, 8) + std::string(32, '\0');
  std::uint64_t sum = 0xcbf29ce484222325;
  for (const unsigned char byte : meta) sum = (sum ^ byte) * 0x100000001b3;
  auto out = std::string(16, '\0') + meta + little_endian(sum, 8);
  out.resize(2 * page);
  return out + bolt_leaf({{"key", std::string(16, '\0') + bolt_leaf(revisions)}});
}

}  // namespace

TEST_CASE("a database of etcd has a revision, and the newest value of each key", "[kubectl][backup]") {
  const backup_testing::Scratch disk;
  const auto map = std::string("k8s\0", 4) + proto_field(2, proto_field(2, proto_field(1, "entry") + proto_field(2, "text")));
  const auto bytes = database_of({{"/a", "k8s:enc:secretbox:v1:old:x"},
                                  {"/b", "k8s:enc:aescbc:v1:deleted:x"},
                                  {"/registry/configmaps/ns/map", map},
                                  {"/a", "k8s:enc:secretbox:v1:new:x"},
                                  {"/b", ""}});
  const auto path = disk.put("db", bytes);
  CHECK(EtcdFile(path).revision().value() == 256 + 4);
  CHECK(keys_in_use(path).value() == std::set<std::string>{"new"});
  CHECK(EtcdFile(path).config_map_entry("ns", "map", "entry").value() == "text");
  CHECK_FALSE(EtcdFile(path).config_map_entry("ns", "other", "entry"));

  CHECK_FALSE(EtcdFile(disk.root / "missing").revision());
  for (std::size_t at = 0; at < bytes.size(); at += 3) {
    CHECK_FALSE(EtcdFile(disk.put("db", bytes.substr(0, at))).revision());
    auto damaged = bytes;
    damaged[at] = '\xff';
    CHECK_NOTHROW(keys_in_use(disk.put("db", damaged)));
  }
}

TEST_CASE("only the called APIs that the next version lacks are findings", "[kubectl][backup]") {
  const auto* metrics =
      "# TYPE apiserver_requested_deprecated_apis gauge\n"
      "apiserver_requested_deprecated_apis{group=\"\",removed_release=\"\",resource=\"endpoints\",subresource=\"\",version=\"v1\"} 1\n"
      "apiserver_requested_deprecated_apis{group=\"a.io\",removed_release=\"1.34\",resource=\"as\",subresource=\"\",version=\"v1beta1\"} "
      "1\n"
      "apiserver_requested_deprecated_apis{group=\"b.io\",removed_release=\"1.35\",resource=\"bs\",subresource=\"\",version=\"v1beta1\"} "
      "1\n";
  CHECK(removed_apis_in(metrics, "v1.34.3") == std::vector<std::string>{"as of a.io/v1beta1"});
  CHECK(removed_apis_in(metrics, "v1.33.9").empty());
}
