// Finds the services and Nomad variables that a template reads, in all its branches and without fetching any data.
#pragma once

#include <compare>
#include <map>
#include <set>
#include <string>

#include "core/model/task.hpp"

namespace simulator::rehearse {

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
  std::set<std::string> awaited_variables{};  // those of `variables` without which the task does not start
  bool may_fail_on_empty_list = false;        // it calls a function such as `index`
  bool reads_stored_values = false;           // variables, Consul keys or secrets
};

/// `environment` has the variables that are the same for all instances of the task.
TemplateReads reads_of(const core::model::Template& written, const std::map<std::string, std::string>& environment);

}  // namespace simulator::rehearse
