// Finds the credentials for S3 or Google Cloud Storage inside the sandbox. `core/cloud` defines the sources and their
// order. The metadata service is contacted only if the order names its cloud.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/artifact/source.hpp"
#include "core/cloud/aws_credentials.hpp"
#include "core/cloud/object_store.hpp"
#include "io-real/fetch/download.hpp"
#include "io-real/fetch/order.hpp"

namespace io_real::fetch {

/// A file of the agent's user that is copied into the worker's home directory.
struct HomeFile {
  std::string from;
  std::string to;  // relative to the home directory
};

/// Returns the credential files that the operator has made available: by an environment variable that is passed to
/// fetches, by `filesystem_isolation_extra_paths`, or by turning isolation off. Nomad's sandbox hides the others too.
std::vector<HomeFile> credential_files(const Order& order, const core::artifact::Source& source);

/// `home` contains the copies of credential_files(). The result is anonymous if no source has credentials.
std::expected<core::cloud::StoreCredentials, Report> find_credentials(HttpSession& http, const Order& order,
                                                                      const core::artifact::Source& source,
                                                                      const std::string& home);

core::cloud::AwsSources aws_sources(const Order& order, const core::artifact::ObjectLocation& object,
                                    const std::string& home);

/// Reads the system clock, for signatures.
core::WallTime signing_time();

}  // namespace io_real::fetch
