#include "core/client/task/steps/template_rendering.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/template/env_file.hpp"

namespace core::client {
namespace {

// Functions that read the same thing may give it in different forms.
std::string key_of(const templates::Dependency& dependency) { return dependency.function + ' ' + dependency.name(); }

// consul-template's words: where the template is from, and at which stage it failed.
std::string failure_text(const model::Template& spec, const templates::Error& error) {
  return fmt::format("{}: {}: {}", spec.source_path.empty() ? "(dynamic)" : spec.source_path,
                     error.stage == templates::Error::Stage::parse ? "parse" : "execute", error.message);
}

}  // namespace

class TemplateRendering::Given final : public templates::Source {
 public:
  Given(TemplateRendering& pass, Result& result) : pass_(pass), result_(result) {}

  Found find(const templates::Dependency& wanted) const override {
    const std::string key = key_of(wanted);
    const auto given = pass_.given_.find(key);
    const bool is_given = given != pass_.given_.end();
    if (seen_.insert(key).second) {
      if (!is_given && pass_.given_.size() + ++pass_.new_dependencies_ > max_template_dependencies) {
        result_.asked_for_more = false;
        return std::unexpected(
            fmt::format("the templates of a task may read {} things at the most", max_template_dependencies));
      }
      result_.asked.push_back(wanted);
    }
    if (is_given) return given->second;
    result_.asked_for_more = true;
    return std::nullopt;
  }

 private:
  TemplateRendering& pass_;
  Result& result_;
  mutable std::set<std::string> seen_;
};

bool TemplateRendering::knows(const templates::Dependency& dependency) const {
  return given_.contains(key_of(dependency));
}

void TemplateRendering::give(const templates::Dependency& dependency, Found found) {
  given_.insert_or_assign(key_of(dependency), std::move(found));
}

void TemplateRendering::run() {
  templates::Limits left;
  for (const Order& order : orders_) {
    if (cancelled_.load(std::memory_order_relaxed)) break;
    const Result& result = results_.emplace_back(render(order, left));
    if (!result.error.empty() && !result.asked_for_more) break;
  }
  orders_.clear();
  given_.clear();
}

TemplateRendering::Result TemplateRendering::render(const Order& order, templates::Limits& left) {
  const model::Template& spec = order.spec;
  Result out;
  out.index = order.index;
  const Given source(*this, out);
  std::uint64_t steps = 0;
  auto outcome = templates::render(
      {.text = spec.embedded_tmpl,
       .left_delimiter = spec.left_delim,
       .right_delimiter = spec.right_delim,
       .environment = setting_.environment.get(),
       .now = setting_.now,
       .missing_key = spec.err_missing_key ? templates::MissingKey::error : templates::MissingKey::zero,
       .denied = setting_.denied,
       .name_space = setting_.name_space,
       .source = &source,
       .limits = left,
       .steps_taken = &steps});
  steps_ += steps;
  left.steps -= steps;
  if (!outcome) {
    out.error = failure_text(spec, outcome.error());
    // A function whose result would not fit fails before the last step is spent.
    if (left.steps > 0 && !outcome.error().is_over_budget) return out;
    out.error += fmt::format(" (the limit is {} steps for all templates of a task)", templates::Limits{}.steps);
    if (left.steps == 0) out.asked_for_more = false;
    return out;
  }
  if (const auto* missing = std::get_if<templates::Missing>(&*outcome)) {
    for (const templates::Dependency& dependency : missing->dependencies) out.missing.push_back(dependency.shown());
    return out;
  }
  out.text = std::move(std::get<templates::Rendered>(*outcome).text);
  left.output -= std::min(left.output, out.text->size());
  if (!spec.envvars) return out;
  if (auto read = templates::parse_env_file(*out.text))
    out.variables = {read->begin(), read->end()};
  else
    out.error = fmt::format("failed to read environment variables: error parsing env template \"{}\": {}",
                            spec.dest_path, read.error().message);
  return out;
}

}  // namespace core::client
