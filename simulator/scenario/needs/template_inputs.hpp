// Finds out what templates read, and makes up values with which they render.
//
// The real renderer runs each template against a source that has whatever it is asked for. When a field is missing, or
// a value has the wrong form, the source is changed until the rendering gets further.
#pragma once

#include <compare>
#include <map>
#include <set>
#include <string>

#include "core/model/task.hpp"

namespace simulator::trial {

struct TemplateInputs {
  using Fields = std::map<std::string, std::string>;
  struct Service {
    bool is_in_consul = false;
    std::string name;
    auto operator<=>(const Service&) const = default;
  };
  using Services = std::map<Service, std::set<std::string>>;  // each with the tags that were asked for

  std::map<std::string, Fields> variables{};  // by "PATH@NAMESPACE"
  std::map<std::string, Fields> secrets{};    // by path in Vault
  std::map<std::string, int> kv_versions{};   // by mount, for each mount in `secrets`
  Fields consul_keys{};
  Services services{};
  std::set<std::string> files{};
  bool reads_consul = false;

  /// Returns the fields of the secret, and adds it if it is new.
  Fields& secret(std::string path, bool is_version_2 = false);
};

/// The value of a field or key whose form does not matter. It is a number, valid JSON and valid base64.
inline constexpr const char* any_value = "1234";

/// Adds what the template reads. A template that cannot be made to render is left for the run to report.
void add_template_inputs(const core::model::Template& written, const std::map<std::string, std::string>& environment,
                         const std::string& name_space, TemplateInputs& inputs);

}  // namespace simulator::trial
