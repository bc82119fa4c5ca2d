#include "src/kubectl/addon/chart_archive.hpp"

#include "apis/v1alpha1/addon_version.hpp"
#include "src/helm/values.hpp"
#include "src/kubectl/helm/call.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

namespace fs = std::filesystem;
using reconcile::Code, reconcile::fail;

template <class Earlier, class Step>
Result<std::string> after(const Earlier& earlier, const Step& step) {
  return earlier ? step() : fail(earlier.error());
}

Result<std::string> only_file_in(const fs::path& folder) {
  for (const auto& entry : fs::directory_iterator(folder)) return entry.path().string();
  return fail(Code::invalid, "helm has made no archive");
}

// Helm decides what belongs to the chart, but gives each file the time of day.
Result<std::string> packed_folder(const std::string& chart, const fs::path& work) {
  const auto packaged = HelmCommand("default", {"package", fs::absolute(chart), "--destination=" + work.string()}).run();
  const auto archive = after(packaged, [&] { return only_file_in(work); });
  const auto files = work / "files";
  fs::create_directory(files);
  const auto unpacked = after(archive, [&] { return output_of({{"tar", "-xzf", *archive, "-C", files}}); });
  const auto top = after(unpacked, [&] { return only_file_in(files); });
  const auto tar = after(top, [&] {
    return output_of({{"tar", "-cf", "-", "--format=gnu", "--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner",
                       "--mode=a=rX,u+w", "-C", files, "--", fs::path(*top).filename()}});
  });
  return after(tar, [&] { return output_of({{"gzip", "-9n"}}, *tar); });
}

Result<std::string> chart_bytes(const AddonSource& source) {
  std::error_code ignored;
  const bool is_here = source.repository.empty() && fs::exists(source.chart, ignored);
  if (is_here && !fs::is_directory(source.chart, ignored)) return read_whole_file(source.chart);
  const auto work = TemporaryFolder::make();
  if (!work) return fail(work.error());
  if (is_here) return packed_folder(source.chart, work->path());
  HelmCommand call("default", {"pull", source.chart, "--destination=" + work->path().string(), "--repo=" + source.repository,
                               "--version=" + source.version, "--ca-file=" + source.ca_file});
  if (source.plain_http) call.add_word("--plain-http");
  const auto file = after(call.run(), [&] { return only_file_in(work->path()); });
  return after(file, [&] { return read_whole_file(*file); });
}

}  // namespace

Result<ChartArchive> fetch_chart(const AddonSource& source) {
  constexpr std::size_t largest = v1alpha1::max_chart_archive / 4 * 3;
  const auto bytes = after(usable_helm(), [&] { return chart_bytes(source); });
  if (!bytes) return fail(bytes.error());
  if (bytes->size() > largest)
    return fail(Code::invalid, "the chart's archive has " + std::to_string(bytes->size() / 1'000) + " kB, and may have " +
                                   std::to_string(largest / 1'000) + " kB, because it must fit into one object");
  HelmCommand show("default", {"show", "chart"});
  show.add_archive(*bytes);
  const auto shown = show.run();
  const auto about = shown ? parse_chart_values(*shown) : fail(shown.error());
  if (!about) return fail(about.error());
  const auto templates = output_of({{"tar", "-xzOf", "-", "--wildcards", "*/templates/*"}}, *bytes).value_or("");
  return ChartArchive{*bytes, dig_text(*about, "name"), dig_text(*about, "version"),
                      templates.find(".APIVersions") != std::string::npos || templates.find("lookup ") != std::string::npos};
}

}  // namespace endstate::kubectl
