#include "src/kubectl/archive/etcd_file.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>
#include <stdexcept>
#include <unordered_map>

#include "src/common/programs.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;
using EntryTaker = std::function<void(std::string_view key, std::string_view value)>;

// Whatever points outside of the file throws std::out_of_range.
std::string_view slice(std::string_view bytes, std::size_t at, std::size_t size) {
  const auto out = bytes.substr(at, size);
  if (out.size() != size) throw std::out_of_range("cut");
  return out;
}
template <class Number>
Number number_at(std::string_view bytes, std::size_t at) {
  Number out{};
  std::memcpy(&out, slice(bytes, at, sizeof out).data(), sizeof out);
  return out;
}

class BoltTree {
 public:
  // Of the two pages that describe the file, the one of the later transaction counts, if its checksum is right.
  explicit BoltTree(std::string_view file) : file_(file), page_size_(number_at<std::uint32_t>(file, header_size + 8)) {
    std::uint64_t newest = 0;
    for (const std::size_t page : {std::size_t{0}, page_size_}) {
      const auto meta = slice(file, page + header_size, 64);
      std::uint64_t sum = 0xcbf29ce484222325;  // FNV-1a
      for (const unsigned char byte : meta.substr(0, 56)) sum = (sum ^ byte) * 0x100000001b3;
      const auto transaction = number_at<std::uint64_t>(meta, 48);
      if (sum != number_at<std::uint64_t>(meta, 56) || transaction < newest) continue;
      newest = transaction;
      root_ = number_at<std::uint64_t>(meta, 16);
    }
    if (root_ == 0 || page_size_ == 0) throw std::out_of_range("no root");
    pages_left_ = file.size() / page_size_;
  }

  void each_in(std::string_view bucket, const EntryTaker& take) {
    walk(page(root_), 0, [&](std::string_view name, std::string_view value) {
      if (name != bucket) return;
      const auto root = number_at<std::uint64_t>(value, 0);
      walk(root == 0 ? value.substr(16) : page(root), 0, take);  // a small bucket has its page within it
    });
  }

 private:
  static constexpr std::size_t header_size = 16, element_size = 16, deepest = 64;

  std::string_view page(std::uint64_t id) {
    if (pages_left_-- == 0 || id > file_.size() / page_size_) throw std::out_of_range("no such page");
    return file_.substr(id * page_size_);
  }
  void walk(std::string_view bytes, std::size_t depth, const EntryTaker& take) {
    const auto kind = number_at<std::uint16_t>(bytes, 8), count = number_at<std::uint16_t>(bytes, 10);
    const bool is_branch = kind == 1;
    if ((!is_branch && kind != 2) || depth > deepest) throw std::out_of_range("no node");
    for (std::size_t i = 0; i < count; ++i) {
      const auto element = bytes.substr(header_size + i * element_size);
      if (is_branch) {
        walk(page(number_at<std::uint64_t>(element, 8)), depth + 1, take);
        continue;
      }
      const std::size_t at = number_at<std::uint32_t>(element, 4), key_size = number_at<std::uint32_t>(element, 8);
      take(slice(element, at, key_size), slice(element, at + key_size, number_at<std::uint32_t>(element, 12)));
    }
  }

  std::string_view file_;
  std::size_t page_size_, pages_left_ = 0;
  std::uint64_t root_ = 0;
};

Result<void> each_revision(std::string_view file, const EntryTaker& take) {
  try {
    BoltTree(file).each_in("key", take);
  } catch (const std::out_of_range&) {
    return fail(Code::invalid, "it isn't a whole database of etcd");
  }
  return {};
}

std::uint64_t take_varint(std::string_view& bytes) {
  std::uint64_t out = 0;
  for (unsigned shift = 0; !bytes.empty() && shift < 64; shift += 7) {
    const auto byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    out |= std::uint64_t{byte & 127U} << shift;
    if (byte < 128) break;
  }
  return out;
}
// Returns the fields with this number of a protobuf message that has only integers, texts and messages.
std::vector<std::string_view> fields_in(std::string_view message, std::uint64_t number) {
  std::vector<std::string_view> out;
  while (!message.empty()) {
    const auto tag = take_varint(message), size = take_varint(message);
    if ((tag & 7U) == 0) continue;
    if ((tag & 7U) != 2 || size > message.size()) break;
    if (tag >> 3U == number) out.push_back(message.substr(0, size));
    message.remove_prefix(size);
  }
  return out;
}
std::string_view field_in(std::string_view message, std::uint64_t number) {
  const auto all = fields_in(message, number);
  return all.empty() ? std::string_view() : all.back();
}

}  // namespace

EtcdFile::EtcdFile(const std::string& path) {
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto size = ::lseek(file.descriptor(), 0, SEEK_END);
  void* mapped = size > 0 ? ::mmap(nullptr, static_cast<std::size_t>(size), PROT_READ, MAP_SHARED, file.descriptor(), 0) : MAP_FAILED;
  if (mapped != MAP_FAILED) bytes_ = {static_cast<const char*>(mapped), static_cast<std::size_t>(size)};
}

EtcdFile::~EtcdFile() {
  if (!bytes_.empty()) ::munmap(const_cast<char*>(bytes_.data()), bytes_.size());  // NOLINT(*-const-cast): munmap wants it so
}

// A key of the bucket begins with the revision, most significant byte first.
Result<std::int64_t> EtcdFile::revision() const {
  std::string_view last;
  if (const auto read = each_revision(bytes_, [&](std::string_view key, std::string_view) { last = key; }); !read)
    return fail(read.error());
  std::uint64_t out = 0;
  for (const unsigned char byte : last.substr(0, 8)) out = out << 8U | byte;
  return static_cast<std::int64_t>(out);
}

// A deletion has a mark after its revision.
Result<void> EtcdFile::each_value(const EntryTaker& take) const {
  constexpr std::size_t revision_size = 17;
  std::unordered_map<std::string_view, std::string_view> newest;
  auto read = each_revision(bytes_, [&](std::string_view revision, std::string_view pair) {
    if (revision.size() > revision_size)
      newest.erase(field_in(pair, 1));
    else
      newest[field_in(pair, 1)] = field_in(pair, 5);
  });
  if (read)
    for (const auto& [key, value] : newest) take(key, value);
  return read;
}

// The object is field 2 of an envelope, and its entries are field 2 of that (k8s.io/api/core/v1/generated.proto).
Result<std::string> EtcdFile::config_map_entry(const std::string& name_space, const std::string& name, std::string_view key) const {
  constexpr std::string_view magic{"k8s\0", 4};
  const auto wanted = "/registry/configmaps/" + name_space + "/" + name;
  std::string_view stored;
  if (const auto read = each_value([&](std::string_view at, std::string_view value) { stored = at == wanted ? value : stored; }); !read)
    return fail(read.error());
  if (stored.starts_with(magic))
    for (const auto entry : fields_in(field_in(stored.substr(magic.size()), 2), 2))
      if (field_in(entry, 1) == key) return std::string(field_in(entry, 2));
  return fail(Code::invalid,
              "the ConfigMap " + name_space + "/" + name + (stored.starts_with("k8s:enc:") ? " is encrypted" : " is missing"));
}

}  // namespace endstate::kubectl
