// The external data that templates read: files, Nomad services and variables, Consul and Vault.
#pragma once

#include <compare>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/template/value.hpp"

namespace core::templates {

/// One piece of external data. Calls that read the same data share a dependency.
struct Dependency {
  enum class Kind {
    file,             // the file at the path `subject`
    nomad_service,    // the instances of the service `subject`; also uses `tag`, `region` and `choose`
    nomad_services,   // the names of all services in `region`
    nomad_variable,   // the variable at the path `subject`, in `name_space` and `region`
    nomad_variables,  // the variables with the path prefix `subject`, in `name_space` and `region`
    addresses,        // the host's interface addresses, from interfaces_value()
    consul,           // a Consul query; `arguments` holds the arguments of `function`
    outside,          // a query to the external service named in `service`; the result is treated as secret
  };
  Kind kind = Kind::file;
  /// The first function that requested this dependency.
  std::string function;
  std::string subject, tag, name_space, region;
  /// If set to "COUNT|KEY", selects COUNT service instances by rendezvous hashing of KEY.
  std::string choose;
  /// If false, the template waits until the data exists. If true, it renders with an empty value.
  bool may_be_absent = false;
  std::vector<std::string> arguments;
  std::string_view service{};  // display name, such as "Vault"; must be a string literal
  bool only_serving = false;   // Nomad services: skip the instances that do not serve

  /// A unique key for the dependency. It may contain secrets.
  std::string name() const;
  /// The display name, as in "Missing: nomad.service(web)". Data written to Vault is omitted.
  std::string shown() const;
  friend bool operator==(const Dependency& left, const Dependency& right) { return left.name() == right.name(); }
};

/// Looks up the dependencies that have been fetched so far. It does not fetch anything.
class Source {
 public:
  Source() = default;
  Source(const Source&) = delete;
  Source& operator=(const Source&) = delete;
  virtual ~Source() = default;

  /// Returns a file's contents or a value built by `records.hpp`, or nil if the data does not exist. Returns nullopt if
  /// it has not been fetched yet, which marks the dependency as missing. An error fails the rendering.
  ///
  /// Overrides should pass unsupported kinds to the base implementation, which returns an error with the function name
  /// and the reason.
  virtual std::expected<std::optional<Value>, std::string> find(const Dependency& wanted) const;
};

}  // namespace core::templates
