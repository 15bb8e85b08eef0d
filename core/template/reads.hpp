// Finds what a template reads, in all its branches and without fetching any data.
#pragma once

#include <compare>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace core::templates {

struct ServiceQuery {
  bool in_consul = false;
  std::string name;
  std::string tag{};
  bool only_serving = false;
  friend auto operator<=>(const ServiceQuery&, const ServiceQuery&) = default;
};

struct TemplateReads {
  std::set<ServiceQuery> services;
  std::set<std::string> variables;          // as given to nomadVar, with any "@NAMESPACE"
  std::set<std::string> variable_prefixes;  // as given to nomadVarList
  // It may read others, because a name is computed at run time or the template's text is in a file.
  bool has_unknown_services = false;
  bool has_unknown_variables = false;
  std::set<std::string> awaited_variables{};       // those of `variables` without which the task does not start
  bool may_fail_on_empty_list = false;             // it calls a function such as `index`
  bool reads_stored_values = false;                // variables, Consul keys or secrets
  std::set<std::string> awaited_values{};          // such as `secret "kv/db"`; without the path if that is computed
  std::set<std::string, std::less<>> functions{};  // all that it calls

  /// `names` are separated by spaces.
  bool calls_any(std::string_view names) const;
};

/// `environment` has the variables that are the same for all instances of the task.
TemplateReads find_reads(std::string_view text, std::string_view left_delimiter, std::string_view right_delimiter,
                         const std::map<std::string, std::string>& environment = {});

}  // namespace core::templates
