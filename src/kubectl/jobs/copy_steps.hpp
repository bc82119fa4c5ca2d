// The steps in the pod of a copy of a cluster (controllers/backup/copy.hpp).
#pragma once
#include "controllers/backup/report.hpp"
#include "src/kubectl/args/backup_args.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

inline constexpr const char* reader_name = "endstate:reader";  // who may read a copy that `backup open` has started

// copy_server.cpp
struct CopyKeys {
  std::string encryption;  // the EncryptionConfiguration; empty: nothing is encrypted
  std::string signing_key, public_key;
  std::string reader_ca{};  // that has signed the reader's certificate; empty: there is no reader
};
Result<void> write_copy_files(const CopyKeys& keys);
std::vector<reconcile::Text> reader_flags();  // of the API server, for the files that a reader needs
Result<backup::StepReport> prepare_empty_copy();
Result<reconcile::Credentials> await_copy();  // returns those of its administrator
Result<backup::StepReport> read_drill_secrets();
// Prints the API server's certificate as soon as it serves, and ends after that time.
Result<backup::StepReport> hold_copy_open(std::chrono::seconds time);

// rehearsal.cpp: fails with the findings. `credentials` are those of `meta`.
Result<backup::StepReport> examine_copy(Client& meta, const reconcile::Credentials& credentials, const BackupStepArgs& args);
// Returns the APIs in an API server's metrics that were called, and that this version of Kubernetes doesn't have. Pure.
std::vector<std::string> removed_apis_in(std::string_view metrics, std::string_view kubernetes);

}  // namespace endstate::kubectl
