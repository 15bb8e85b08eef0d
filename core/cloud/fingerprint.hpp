// Reads the node attributes of a cloud instance from its metadata service, one request at a time:
//
//   Fingerprint fingerprint(service);
//   while (const auto call = fingerprint.next())
//     if (const std::string error = fingerprint.on(answer_to(*call)); !error.empty()) wait_before_retrying();
//   use(fingerprint.result());
//
// The attributes and links have the names that Nomad's fingerprinters give them.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/world/calls.hpp"

namespace core::cloud {

inline constexpr std::size_t max_metadata_bytes = 1 << 20;  // of one response
// Attributes are stored in the Raft log and passed to every task. GCE's include whole startup scripts.
inline constexpr std::size_t max_attribute_bytes = 4096;  // of a name and its value
inline constexpr std::size_t max_cloud_attributes = 256;

struct InstanceFacts {
  std::map<std::string, std::string> attributes;
  std::map<std::string, std::string> links;
  std::size_t omitted = 0;            // attributes that exceed a limit or are not UTF-8
  std::vector<std::string> unread{};  // the errors of the items that were skipped
};

class Fingerprint {
 public:
  /// The service must name a known cloud.
  explicit Fingerprint(world::MetadataService service);

  /// Returns the next request, or nullopt when the result is complete.
  std::optional<world::CallHttp> next() const;
  /// Takes the response to next(). Returns an error if the request must be repeated later; earlier responses are kept.
  std::string on(const world::HttpAnswered& answer);
  const InstanceFacts& result() const { return facts_; }

 private:
  void advance();
  bool needs_token() const { return service_.cloud == "aws" && !token_; }

  world::MetadataService service_;
  std::size_t row_;                   // of the next request, in the table in fingerprint.cpp
  std::optional<std::string> token_;  // AWS only; empty if the service issued none
  int failures_ = 0;                  // of that request
  InstanceFacts facts_;
};

}  // namespace core::cloud
