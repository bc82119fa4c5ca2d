#include "controllers/cluster/addons/reader/documents.hpp"

#define ZLIB_CONST
#include <zlib.h>

#include <algorithm>
#include <array>
#include <new>

#include "reconcile/tls/base64.hpp"

namespace endstate::addons {
namespace {

constexpr int gzip_window = MAX_WBITS + 16;

// `---` in the first column always ends a document, also inside of a block scalar (YAML 1.2, 9.1.2 Document Markers).
bool is_marker(std::string_view line) {
  return line.starts_with("---") && (line.size() == 3 || line[3] == ' ' || line[3] == '\t' || line[3] == '\r');
}
bool has_content(std::string_view line) {
  const auto at = line.find_first_not_of(" \t\r");
  return at != std::string_view::npos && line[at] != '#';
}

z_stream stream_from(std::string_view input) {
  z_stream stream{};
  stream.next_in = reinterpret_cast<const Bytef*>(input.data());
  stream.avail_in = static_cast<uInt>(input.size());
  return stream;
}

// Calls deflate or inflate until it ends, or `out` has more than `most` bytes. Returns whether all of the input was whole.
bool pump(z_stream& stream, int (*step)(z_streamp, int), int flush, std::size_t most, std::string& out) {
  std::array<char, 1U << 14> block{};
  int state = Z_OK;
  while (state == Z_OK && out.size() <= most) {
    stream.next_out = reinterpret_cast<Bytef*>(block.data());
    stream.avail_out = block.size();
    state = step(&stream, flush);
    out.append(block.data(), block.size() - stream.avail_out);
  }
  return state == Z_STREAM_END && stream.avail_in == 0;
}

}  // namespace

std::vector<Document> split_documents(std::string_view yaml) {
  std::vector<Document> out;
  Document now;
  bool content = false;
  std::size_t number = 1, line_number = 0;
  const auto end = [&] {
    if (content) {
      now.number = number++;
      out.push_back(std::move(now));
    }
    now = {};
    content = false;
  };
  while (!yaml.empty()) {
    const auto length = std::min(yaml.find('\n'), yaml.size());
    auto line = yaml.substr(0, length);
    yaml.remove_prefix(std::min(length + 1, yaml.size()));
    ++line_number;
    if (is_marker(line)) {
      end();
      line.remove_prefix(3);  // the rest of the line belongs to the new document
    }
    if (!content && has_content(line)) {
      content = true;
      now.line = line_number;
    }
    if (now.text.empty()) now.lines_before = line_number - 1;
    now.text.append(line).append("\n");
  }
  end();
  return out;
}

std::string compressed_manifest(std::string_view yaml) {
  auto stream = stream_from(yaml);
  if (deflateInit2(&stream, Z_BEST_COMPRESSION, Z_DEFLATED, gzip_window, MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY) != Z_OK) throw std::bad_alloc();
  std::string out;
  pump(stream, deflate, Z_FINISH, out.max_size(), out);
  deflateEnd(&stream);
  return reconcile::to_base64(out);
}

reconcile::Result<std::string> manifest_of(const v1alpha1::AddonVersionSpec& spec) {
  using reconcile::Code, reconcile::fail;
  if (spec.compressed_manifest.empty()) return spec.manifest.str();
  const auto bytes = reconcile::from_base64_lines(spec.compressed_manifest.view());
  if (!bytes) return fail(Code::invalid, "its compressedManifest isn't Base64");
  auto stream = stream_from(*bytes);
  if (inflateInit2(&stream, gzip_window) != Z_OK) throw std::bad_alloc();
  std::string out;
  const bool is_whole = pump(stream, inflate, Z_NO_FLUSH, v1alpha1::max_addon_bytes, out);
  inflateEnd(&stream);
  if (out.size() > v1alpha1::max_addon_bytes) return fail(Code::invalid, "its manifest has more than 8 MiB");
  if (!is_whole) return fail(Code::invalid, "its compressedManifest isn't one whole file of gzip");
  return out;
}

}  // namespace endstate::addons
