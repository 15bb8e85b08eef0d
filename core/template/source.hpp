// What a template reads that is not in it: files, Nomad's services and variables, Consul, Vault.
#pragma once

#include <compare>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/template/value.hpp"

namespace core::templates {

/// One thing to read. Two calls that read the same have one dependency.
struct Dependency {
  enum class Kind {
    file,             // `subject` is its path
    nomad_service,    // the instances of the service `subject`; with `tag`, `region`, `choose`
    nomad_services,   // the names of all services; with `region`
    nomad_variable,   // the variable at `subject`; with `name_space`, `region`
    nomad_variables,  // those whose path begins with `subject`; with `name_space`, `region`
    addresses,        // those of the host's interfaces, as interfaces_value() gives them
    consul,           // anything of Consul's: `arguments` has the query of `function`, if it takes one
    outside,          // anything of the outside `service`, in the same way. It counts as a secret.
  };
  Kind kind = Kind::file;
  /// The function whose call wants it first.
  std::string function;
  std::string subject, tag, name_space, region;
  /// "COUNT|KEY": that many instances, chosen by rendezvous hashing over the key.
  std::string choose;
  /// Without it the template waits until it exists; else it renders with nothing there.
  bool may_be_absent = false;
  std::vector<std::string> arguments;
  std::string_view service{};  // as people call it: "Vault". It is a literal.

  /// Tells dependencies apart. It may hold secrets.
  std::string name() const;
  /// As operators know it from "Missing: nomad.service(web)". What is written to Vault is left out.
  std::string shown() const;
  friend bool operator==(const Dependency& left, const Dependency& right) { return left.name() == right.name(); }
};

/// What is known by now of the dependencies. A look-up only: it fetches nothing.
class Source {
 public:
  Source() = default;
  Source(const Source&) = delete;
  Source& operator=(const Source&) = delete;
  virtual ~Source() = default;

  /// The value: of a file its text, of the others what `records.hpp` makes; nil when it is known not to exist. Nothing
  /// while it is not known yet: it is then among the missing. An error when it cannot be had: the rendering fails with
  /// it.
  ///
  /// Who overrides this for some kinds hands the others on to it: it refuses them all, naming function and reason.
  virtual std::expected<std::optional<Value>, std::string> find(const Dependency& wanted) const;
};

}  // namespace core::templates
