// Marks of actions (reconcile::Action::mark) that are used outside their own loop.
#pragma once
#include <string_view>

namespace endstate {

// The prefix of the marks of all writes by the add-on loop. The guard recognizes them by it (controllers/guard/loop/disruptive.cpp).
inline constexpr std::string_view addon_mark = "addon/";
inline constexpr std::string_view meta_addon_mark = "meta-addon/";  // the same, for an add-on of the meta cluster itself
// The end of the mark with which that loop deletes a pod that isn't Ready, and that its StatefulSet would never replace.
inline constexpr std::string_view stuck_pod_mark = "stuck pod";
// The same prefix for the requests to a BMC that undo what a permitted operation has left behind: its boot override, and its host's power
// being off.
inline constexpr std::string_view power_back_mark = "power back/";
// The same for the patches that stop and resume the replacement of a control plane's pods, which had its permit.
inline constexpr std::string_view standstill_mark = "standstill/";

// The same for the patches that start a control plane again, which a restore has stopped with a permit.
inline constexpr std::string_view restart_mark = "restart/";

// The same for the empty patches with which a Hosted cluster's objects are encrypted again.
inline constexpr std::string_view rewrite_mark = "rewrite/";
// The same for the deletion of a Secret with settings that no API server has any more.
inline constexpr std::string_view unused_settings_mark = "unused settings";

// A new leader may not act on objects that the old one wrote before its cache has those writes. So it first annotates one of them with the
// resourceVersion that its cache has, which always changes the object. That write has the mark caught_up: when the cache has it, the cache
// has all earlier ones, too. The mark is lost with the leadership.
inline constexpr std::string_view seen_version = "endstate.dev/seen-version";
inline constexpr std::string_view caught_up = "caught up";

}  // namespace endstate
