// Reads what a plan has asked about a Host's installer (../installer.hpp).
#pragma once
#include "controllers/enrolment/installer.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::enrolment {

InstallerFacts read_installer(const reconcile::Snapshot& snapshot, const v1alpha1::Host& host, const std::string& job);
reconcile::Result<reconcile::Job> job_in(const reconcile::Fact& answer);

}  // namespace endstate::enrolment
