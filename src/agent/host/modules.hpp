// Kernel modules, by modprobe(8). Private to linux_host.cpp.
#pragma once
#include "src/agent/host/process.hpp"

namespace endstate::agent {

// Returns whether the module is loaded or built into the kernel. Its name may be written with "-" or "_".
Result<bool> module_is_loaded(const FileTree& tree, const std::string& name);
// Waits for the end of `modprobe` (the program to run), at most 30 s.
Result<void> load_kernel_module(const FileTree& tree, const std::string& modprobe, const std::string& name,
                                const std::vector<std::string>& parameters, const Run& run);

}  // namespace endstate::agent
