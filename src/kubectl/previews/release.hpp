// `diff` of a ReleaseChannel: reads the fleet, and plays the release on it.
#pragma once
#include <string>
#include <vector>

#include "controllers/channel/preview/preview.hpp"
#include "src/kubectl/client/world.hpp"

namespace endstate::kubectl {

// `files` replace the objects on the server. What can't be read is added to `notes`.
Result<channel::ChannelPreview> preview_release(Client& client, const Ref<v1alpha1::ReleaseChannel>& wanted, const Overrides& files,
                                                std::optional<std::chrono::seconds> machine_time, std::vector<std::string>& notes);

// `all`: also the Clusters that don't change. Pure.
std::string release_preview_text(const channel::ChannelPreview& preview, bool all);

}  // namespace endstate::kubectl
