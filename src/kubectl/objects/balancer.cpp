#include "src/kubectl/objects/balancer.hpp"

#include <arpa/inet.h>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/common/network.hpp"
#include "src/kubectl/objects/addon_names.hpp"
#include "src/kubectl/objects/calls.hpp"

namespace endstate::kubectl {
namespace {

struct AddressSpan {
  std::uint32_t first = 0, last = 0;
};

std::optional<std::uint32_t> number_of_address(const std::string& text) {
  in_addr address{};
  return ::inet_pton(AF_INET, text.c_str(), &address) == 1 ? std::optional(ntohl(address.s_addr)) : std::nullopt;
}

std::optional<AddressSpan> span_of_range(const std::string& range) {
  const auto middle = range.find_first_of("-/");
  const auto first = middle == std::string::npos ? std::nullopt : number_of_address(range.substr(0, middle));
  if (!first) return std::nullopt;
  if (range[middle] == '-') {
    const auto last = number_of_address(range.substr(middle + 1));
    return last && *last >= *first ? std::optional(AddressSpan{*first, *last}) : std::nullopt;
  }
  if (!is_range(range)) return std::nullopt;
  const auto rest = static_cast<std::uint32_t>(0xFFFF'FFFFULL >> std::stoi(range.substr(middle + 1)));
  return AddressSpan{*first & ~rest, *first | rest};
}

}  // namespace

std::string balancer_conflict(const std::string& range, const std::vector<UsedRange>& used) {
  const auto own = span_of_range(range);
  for (const auto& other : used)
    if (const auto span = span_of_range(other.range); own && span && own->first <= span->last && span->first <= own->last)
      return range + " overlaps " + other.by + " (" + other.range + ")";
  return {};
}

std::string balancer_range_fault(const std::string& range) {
  if (!span_of_range(range)) return "'" + range + "' is no range of IPv4 addresses: write 10.0.0.100-10.0.0.120, or 10.0.0.96/28";
  std::vector<UsedRange> special;
  for (const auto network : special_networks) special.push_back({std::string(network), "a reserved range"});
  return balancer_conflict(range, special);
}

Result<std::vector<Json>> list_where_allowed(Client& client, const reconcile::Resource& resource, const std::string& name_space) {
  auto all = list_json(client, resource, "");
  return !all && all.error().code == reconcile::Code::forbidden ? list_json(client, resource, name_space) : all;
}

Result<std::vector<UsedRange>> ranges_of_balancers(Client& client, const std::string& name_space, const std::string& cluster,
                                                   bool is_meta) {
  const auto all = list_where_allowed(client, reconcile::resource_of<v1alpha1::Cluster>, name_space);
  if (!all) return reconcile::fail(all.error());
  std::vector<UsedRange> out;
  for (const auto& other : *all) {
    const auto name = dig_text(other, "metadata.namespace") + "/" + dig_text(other, "metadata.name");
    if (name == std::string(name_space).append("/").append(cluster)) continue;
    if (!is_meta || dig_text(other, "spec.controlPlane.exposure.type") != "LoadBalancer")
      out.push_back({range_of_address(dig_text(other, "status.controlPlane.endpoint.host")), "the endpoint of Cluster " + name});
    for (const auto& addon : dig_items(other, "spec.addons"))
      if (dig_text(addon, "name") == addresses_addon_name && dig(addon, "enabled") != false)
        out.push_back({dig_text(addon, "values.addresses"), "the load balancers of Cluster " + name});
  }
  return out;
}

}  // namespace endstate::kubectl
