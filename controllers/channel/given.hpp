// The class, and the number for nodes of kubeadm, that a turn gives to a Cluster. Pure.
#pragma once
#include "controllers/channel/pass.hpp"

namespace endstate::channel {

// A release without one leaves a Cluster what it has. So the way back to such a release leads to what the Cluster had at that time.
void give_class_and_number(const ChannelPass& p, const Subscriber& c, api::ChannelTurn& next);

}  // namespace endstate::channel
