// Shows the state of the fleet on one screen. Pure: converts the caches' objects to text.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "src/kubectl/text/describe.hpp"

namespace endstate::kubectl {

struct TopInput {
  Refs<v1alpha1::Cluster> clusters;
  Refs<v1alpha1::MachineSet> sets;
  Refs<v1alpha1::Machine> machines;
  Refs<v1alpha1::ChangeBudget> budgets;
  std::string repairs{};              // "3 repairs need a person, 2 run", or ""
  std::vector<std::string> errors{};  // the kinds that can't be read, with the reason
};

// Keeps the Clusters, sets and Machines with these labels, all that belongs to them, and the Clusters that they belong to.
void keep_selected(TopInput& fleet, const v1alpha1::LabelSelector& selector);

std::string fleet_text(const TopInput& fleet, reconcile::WallTime now);
// Cuts the text to a number of lines and columns; 0 means no limit. The last line then says how many lines were left out.
std::string fit(const std::string& text, std::size_t lines, std::size_t columns);
std::string fleet_json(const TopInput& fleet);

}  // namespace endstate::kubectl
