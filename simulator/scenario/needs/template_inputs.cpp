#include "simulator/scenario/needs/template_inputs.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <re2/re2.h>
#include <boost/json/serialize.hpp>

#include "core/template/consul_records.hpp"
#include "core/template/records.hpp"
#include "core/template/template.hpp"
#include "core/template/vault_records.hpp"

namespace simulator::trial {
namespace {

namespace json = boost::json;
namespace templates = core::templates;
using templates::Dependency;
using Found = std::optional<templates::Value>;

constexpr std::size_t max_renderings = 2000;  // of one template
constexpr std::uint64_t max_render_steps = 200'000;
constexpr std::array other_values{"true", "{}", "[]", "10s", "a:1", "a=1", "1,2,3", "e30="};

std::string mount_of(const std::string& path) { return path.substr(0, path.find('/')); }

// The simulated Vault generates the fields of leases and certificates itself.
json::object generated_fields(const std::string& mount) {
  if (mount == "database") return {{"password", any_value}};
  if (!mount.starts_with("pki")) return {};
  return {{"certificate", any_value}, {"private_key", "key"}, {"issuing_ca", "ca"}, {"ca_chain", json::array{"ca"}}};
}

// Has whatever a template asks for, and notes it in the inputs.
class ObligingSource final : public templates::Source {
 public:
  // What one rendering has read, most recent last. The pointers stay valid, because nothing is erased from the inputs.
  struct Reads {
    std::vector<TemplateInputs::Fields*> records;
    std::vector<std::string*> keys;
    std::vector<int*> kv_versions;  // of the secrets' mounts
  };

  ObligingSource(TemplateInputs& inputs, Reads& reads) : inputs_(inputs), reads_(reads) {}

  std::expected<Found, std::string> find(const Dependency& wanted) const override {
    switch (wanted.kind) {
      case Dependency::Kind::file:
        inputs_.files.insert(wanted.subject);
        return Found(any_value);
      case Dependency::Kind::nomad_service:
        note_service({false, wanted.subject}, wanted.tag);
        return templates::service_instances({{.name = wanted.subject, .address = "10.1.0.1", .port = 80}});
      case Dependency::Kind::nomad_services:
        return templates::service_names({});
      case Dependency::Kind::nomad_variable:
        return variable(wanted);
      case Dependency::Kind::nomad_variables:
        return variable_list(wanted);
      case Dependency::Kind::addresses:
        return Found("");
      case Dependency::Kind::consul:
        return from_consul(wanted);
      case Dependency::Kind::outside:
        return from_vault(wanted);
    }
    return Found();
  }

 private:
  void note_service(const TemplateInputs::Service& service, const std::string& tag) const {
    std::set<std::string>& tags = inputs_.services[service];
    if (!tag.empty()) tags.insert(tag);
  }

  Found variable(const Dependency& wanted) const {
    const std::string key = wanted.subject + '@' + wanted.name_space;
    if (wanted.may_be_absent && !inputs_.variables.contains(key)) return templates::Value();
    TemplateInputs::Fields& items = inputs_.variables[key];
    reads_.records.push_back(&items);
    return templates::variable_items({.name_space = wanted.name_space, .path = wanted.subject},
                                     items.empty() ? TemplateInputs::Fields{{"value", any_value}} : items);
  }

  Found variable_list(const Dependency& wanted) const {
    if (wanted.function != "nomadVarListSafe") return templates::variable_list({});
    const std::string path = wanted.subject + (wanted.subject.empty() || wanted.subject.ends_with('/') ? "a" : "/a");
    const std::string name_space = wanted.name_space == "*" ? "default" : wanted.name_space;
    inputs_.variables[path + '@' + name_space];
    return templates::variable_list({{.name_space = name_space, .path = path}});
  }

  Found consul_service(const std::string& query) const {
    static const re2::RE2 form(R"((?:([^@|~?]+)\.)?([^.@|~?]+).*)");
    std::string tag;
    std::string name;
    if (re2::RE2::FullMatch(query, form, &tag, &name)) note_service({true, name}, tag);
    const json::object service{{"Service", name}, {"Address", "10.1.0.1"}, {"Port", 80}};
    return templates::consul_instances(json::array{json::object{{"Service", service}}}, {"any"}, false);
  }

  // Functions that need nothing to exist get no answer. The rendering then goes on with an empty value.
  Found from_consul(const Dependency& wanted) const {
    inputs_.reads_consul = true;
    const std::string argument = wanted.arguments.empty() ? "" : wanted.arguments.front();
    std::string key = argument.substr(0, argument.find_first_of("@?"));
    if (key.starts_with('/')) key.erase(0, 1);
    if (wanted.function == "service") return consul_service(argument);
    if (wanted.function == "keyExists" || wanted.function == "keyOrDefault") return templates::Value();
    if (wanted.function == "ls" || wanted.function == "tree") return templates::Value::zero(templates::types::pairs);
    if (wanted.function.starts_with("safe"))
      inputs_.consul_keys.emplace(key + (key.ends_with('/') ? "a" : "/a"), any_value);
    if (wanted.function != "key") return {};
    reads_.keys.push_back(&inputs_.consul_keys.emplace(key, any_value).first->second);
    return Found(*reads_.keys.back());
  }

  Found from_vault(const Dependency& wanted) const {
    if (wanted.function == "secrets") return templates::Value::of_texts({});
    std::string path = wanted.arguments.front();
    if (path.starts_with('/')) path.erase(0, 1);
    if (path.empty()) return {};
    TemplateInputs::Fields& fields = inputs_.secret(path);
    json::object data = generated_fields(mount_of(path));
    if (wanted.function == "pkiCert") {
      for (const auto& field : generated_fields("pki"))
        if (field.value().is_string() && !data.contains(field.key())) fields.emplace(field.key(), any_value);
      return {};
    }
    reads_.records.push_back(&fields);
    reads_.kv_versions.push_back(&inputs_.kv_versions[mount_of(path)]);
    for (const auto& [name, value] : fields) data[name] = value;
    if (data.empty()) data["value"] = any_value;
    if (*reads_.kv_versions.back() == 2)
      data = json::object{{"data", data}, {"metadata", json::object{{"version", 1}}}};
    return templates::vault_secret(json::serialize(json::object{{"data", std::move(data)}}));
  }

  TemplateInputs& inputs_;
  Reads& reads_;
};

class InputSearch {
 public:
  InputSearch(templates::Request request, TemplateInputs& inputs) : request_(std::move(request)), inputs_(inputs) {}

  void run() {
    while (renderings_ < max_renderings && (add_missing_field() || mend_a_value())) continue;
  }

 private:
  struct Attempt {
    std::string error;  // empty: it rendered
    std::uint64_t steps = 0;
    ObligingSource::Reads reads;
  };

  Attempt render(templates::MissingKey missing_key) {
    ++renderings_;
    Attempt out;
    const ObligingSource source(inputs_, out.reads);
    templates::Request request = request_;
    request.source = &source;
    request.missing_key = missing_key;
    request.steps_taken = &out.steps;
    if (const auto result = templates::render(request); !result) out.error = result.error().message;
    std::ranges::reverse(out.reads.records);
    std::ranges::reverse(out.reads.keys);
    std::ranges::reverse(out.reads.kv_versions);
    return out;
  }

  // Changes `value`, and keeps the change if the rendering then gets further.
  template <class T, class Check>
  bool keeps_change(T& value, T changed, const Check& gets_further) {
    if (renderings_ >= max_renderings || value == changed) return false;
    std::swap(value, changed);
    if (gets_further()) return true;
    std::swap(value, changed);
    return false;
  }

  // Fields are changed in place, because other pointers into the same record may be in use.
  template <class Check>
  bool keeps_new_field(const Attempt& failed, const std::string& name, const Check& gets_further) {
    for (TemplateInputs::Fields* const fields : failed.reads.records) {
      if (renderings_ >= max_renderings || !fields->emplace(name, any_value).second) continue;
      if (gets_further()) return true;
      fields->erase(name);
    }
    return false;
  }

  // A strict rendering names the first field that is missing, but not the record that lacks it.
  bool add_missing_field() {
    static const re2::RE2 missing(R"re(map has no entry for key "([^"]+)"$)re");
    const Attempt failed = render(templates::MissingKey::error);
    std::string name;
    if (!re2::RE2::PartialMatch(failed.error, missing, &name)) return false;
    const auto gets_further = [&] { return render(templates::MissingKey::error).error != failed.error; };
    if (name == "data" || name == "metadata")
      for (int* const version : failed.reads.kv_versions)
        if (keeps_change(*version, 2, gets_further)) return true;
    return keeps_new_field(failed, name, gets_further);
  }

  bool mend_a_value() {
    static const re2::RE2 indexed(R"re(index\s[^"}]*"([^"]+)")re");
    const Attempt failed = render(request_.missing_key);
    if (failed.error.empty()) return false;
    const auto gets_further = [&] {
      const Attempt next = render(request_.missing_key);
      return next.error.empty() || next.steps > failed.steps;
    };
    // `index` returns nil for a missing field, and only its consumer fails.
    re2::StringPiece rest(request_.text.data(), request_.text.size());
    for (std::string name; re2::RE2::FindAndConsume(&rest, indexed, &name);)
      if (keeps_new_field(failed, name, gets_further)) return true;
    std::vector<std::string*> values = failed.reads.keys;
    for (TemplateInputs::Fields* const fields : failed.reads.records)
      for (auto& [name, value] : *fields) values.push_back(&value);
    for (std::string* const value : values)
      for (const char* const other : other_values)
        if (keeps_change(*value, std::string(other), gets_further)) return true;
    return false;
  }

  templates::Request request_;
  TemplateInputs& inputs_;
  std::size_t renderings_ = 0;
};

}  // namespace

TemplateInputs::Fields& TemplateInputs::secret(std::string path, bool is_version_2) {
  constexpr std::string_view data_folder = "/data/";
  path = path.substr(path.starts_with('/') ? 1 : 0);
  path = path.substr(0, path.find('?'));
  const std::string mount = mount_of(path);
  if (path.substr(mount.size()).starts_with(data_folder)) {
    is_version_2 = true;
    path.replace(mount.size(), data_folder.size(), "/");
  }
  int& version = kv_versions.emplace(mount, 1).first->second;
  if (is_version_2) version = 2;
  return secrets[path];
}

void add_template_inputs(const core::model::Template& written, const std::map<std::string, std::string>& environment,
                         const std::string& name_space, TemplateInputs& inputs) {
  InputSearch({.text = written.embedded_tmpl,
               .left_delimiter = written.left_delim,
               .right_delimiter = written.right_delim,
               .environment = &environment,
               .missing_key = written.err_missing_key ? templates::MissingKey::error : templates::MissingKey::zero,
               .denied = {},
               .name_space = name_space,
               .limits = {.steps = max_render_steps}},
              inputs)
      .run();
}

}  // namespace simulator::trial
