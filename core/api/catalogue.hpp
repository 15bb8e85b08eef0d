// Lists the supported routes and the Nomad routes that are not implemented, for example for the manual.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace core::api {

struct KnownRoute {
  struct Method {
    std::string name;        // the HTTP method; "PUT" also stands for POST
    std::string capability;  // the required ACL capability
  };
  std::string path;  // for example "/v1/job/:id/plan"
  std::vector<Method> methods;
};
std::vector<KnownRoute> known_routes();

/// A Nomad route that is not implemented. It is reported as unsupported instead of as an unknown path.
struct MissingRoute {
  std::string_view before;  // the path up to the id, if there is one
  std::string_view after;   // the path after the ID; empty matches any suffix
  std::string_view what;
};
/// The `what` of routes that exist only in Nomad Enterprise.
inline constexpr std::string_view of_enterprise = "Nomad Enterprise";
std::span<const MissingRoute> missing_routes();

}  // namespace core::api
