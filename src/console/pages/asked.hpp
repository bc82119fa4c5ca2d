// The parts of pages that no cache has. The API server is asked for them with the viewer's own credentials.
#pragma once
#include "src/console/model/viewers.hpp"
#include "src/console/pages/reply.hpp"

namespace endstate::console {

bool is_asked_for(const PageAddress& address);
ApiReply ask_for_page(Viewer& viewer, const PageAddress& address);

}  // namespace endstate::console
