// What a canonical job tells about its groups. The warnings of `job run`, `try`, the scenario hints, rehearsals and
// migrations all ask here, so that they cannot disagree. core/model/kept_data.hpp tells where a group keeps its data.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/model/job.hpp"
#include "core/template/reads.hpp"

namespace core::jobspec {

/// These return what the group and its tasks have. A static port has a `value`.
std::vector<model::Service> all_services(const model::TaskGroup& group);
std::vector<model::ServiceCheck> all_checks(const model::TaskGroup& group);
std::vector<model::Port> all_ports(const model::TaskGroup& group);
std::vector<model::Constraint> all_constraints(const model::Job& job, const model::TaskGroup& group);

bool has_main_task(const model::TaskGroup& group);
/// Whether the group has a service or a port, but nothing tells when it can answer.
bool serves_unchecked(const model::TaskGroup& group);

templates::TemplateReads reads_of(const model::Template& written,
                                  const std::map<std::string, std::string>& environment = {});
/// Returns a sentence for each template that calls a function which this agent lacks.
std::vector<std::string> unsupported_templates(const model::TaskGroup& group);

/// A setting of a driver's `plugin` block that a task needs, and that a client may lack.
struct Permission {
  std::string block;  // within the plugin's `config`; may be empty
  std::string key;
  boost::json::value value;
  std::string attribute{};  // "true" on a node that has the setting; empty if nodes do not tell
};
std::vector<Permission> permissions_of(const model::Task& task);

/// Returns a word such as "postgres" from the names of the group, its tasks, images and commands, or "".
std::string stateful_name_of(const model::TaskGroup& group);
/// Returns why a second instance of the group may do harm, such as `it keeps data in the host volume "db"`. An empty
/// string proves nothing: a job file does not show what a program keeps in memory or elsewhere.
std::string sign_of_state(const model::TaskGroup& group);
/// Returns a sentence for each path of a host to which an instance of this service group may write beside another
/// instance of its job.
std::vector<std::string> shared_writes(const model::Job& job, const model::TaskGroup& group);

}  // namespace core::jobspec
