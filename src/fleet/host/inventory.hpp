// The inventory of simulated hardware. Host number N is the same machine in every run with the same seed.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "src/fleet/host/types.hpp"

namespace endstate::fleet {

inline constexpr std::uint32_t max_hosts = 20'000;  // each has a /24 of 10.128.0.0/9 for its pods

struct Inventory {
  std::string name_space = "default";
  std::string prefix = "host-";  // of the names of Hosts and Nodes: two fleets in one cluster need different ones
  std::uint32_t racks = 10;      // in up to three data centres
  std::uint64_t seed = 1;
};

struct SimulatedHostFacts {
  std::uint32_t index = 0;  // index counts from 0, the name from 1
  std::string name_space, name, address, idc, rack, serial_number, model;
  std::string_view kernel;  // its release
  Labels capacity;          // cpu, memory, ephemeral-storage, pods
  std::uint64_t seed = 0;   // for its Random
};

SimulatedHostFacts host_facts(const Inventory& inventory, std::uint32_t index);
// Returns the address of a host's `number`th pod. The last octet repeats after 253 pods.
std::string pod_address(std::uint32_t host_index, std::uint32_t number);
// Returns an id in UUID form that depends only on the arguments, for machine ids, boot ids and container ids.
std::string uuid_of(std::uint64_t seed, std::string_view what, std::uint64_t number = 0);

}  // namespace endstate::fleet
