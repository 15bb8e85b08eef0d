#include "core/client/task/steps/template_rendering.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/template/digest.hpp"
#include "core/template/env_file.hpp"

namespace core::client {
namespace {

std::string digest_of(std::string_view text) { return templates::hex_digest(templates::Digest::sha256, text); }

// Formats the error as consul-template does, with the template's source and the stage that failed.
std::string failure_text(const model::Template& spec, const templates::Error& error) {
  return fmt::format("{}: {}: {}", spec.source_path.empty() ? "(dynamic)" : spec.source_path,
                     error.stage == templates::Error::Stage::parse ? "parse" : "execute", error.message);
}

}  // namespace

// Supplies an Order's inputs to its template. Each template gets its own copy of the values, because a template may
// modify maps.
class TemplateRendering::Given final : public templates::Source {
 public:
  using Found = std::expected<std::optional<templates::Value>, std::string>;

  Given(const Order& order, Result& result, std::size_t& dependencies)
      : order_(order), result_(result), dependencies_(dependencies) {}

  Found find(const templates::Dependency& wanted) const override {
    const std::string key = input_key(wanted);
    if (const auto seen = seen_.find(key); seen != seen_.end()) return seen->second;
    const auto given = order_.inputs.find(key);
    const bool is_given = given != order_.inputs.end();
    if (!is_given && ++dependencies_ > max_template_dependencies) {
      result_.asked_for_more = false;
      return std::unexpected(
          fmt::format("the templates of a task may have at most {} dependencies", max_template_dependencies));
    }
    result_.asked.push_back(wanted);
    result_.asked_for_more = result_.asked_for_more || !is_given;
    return seen_[key] = is_given ? value_of(given->second) : Found(std::nullopt);
  }

 private:
  static Found value_of(const TemplateInput& input) {
    if (!input.query) return std::unexpected(input.query.error());
    if (input.answer == nullptr) return std::nullopt;
    return input.query->value_of(*input.answer);
  }

  const Order& order_;
  Result& result_;
  std::size_t& dependencies_;
  mutable std::map<std::string, Found> seen_;
};

void TemplateRendering::run() {
  templates::Limits left;
  for (const Order& order : orders_) {
    if (cancelled_.load(std::memory_order_relaxed)) break;
    const Result& result = results_.emplace_back(make(order, left));
    if (!result.error.empty() && !result.asked_for_more) break;
  }
  orders_.clear();
}

TemplateRendering::Result TemplateRendering::make(const Order& order, templates::Limits& left) {
  const bool has_file = order.destination != nullptr && order.destination->is_string();
  Result out;
  if (order.keeps_destination && has_file) {
    out.text = std::string(order.destination->get_string());
    out.digest = digest_of(*out.text);
  } else {
    templates::Limits first = left;
    out = render(order, order.earlier ? order.earlier->time : setting_.now, first);
    if (order.earlier && out.text && out.digest != order.earlier->digest)
      out = render(order, setting_.now, left);
    else
      left = first;
  }
  out.index = order.index;
  if (order.destination != nullptr) out.found = has_file ? digest_of(order.destination->get_string()) : "";
  if (!out.text || !order.spec.envvars) return out;
  if (auto read = templates::parse_env_file(*out.text))
    out.variables = {read->begin(), read->end()};
  else
    out.error = fmt::format("failed to read environment variables: error parsing env template \"{}\": {}",
                            order.spec.dest_path, read.error().message);
  return out;
}

TemplateRendering::Result TemplateRendering::render(const Order& order, WallTime time, templates::Limits& left) {
  const model::Template& spec = order.spec;
  const std::string_view text =
      order.source != nullptr ? std::string_view(order.source->as_string()) : spec.embedded_tmpl;
  Result out;
  const Given source(order, out, setting_.dependencies);
  const std::string secret = fmt::format("{} {}", setting_.secret, order.index);
  std::uint64_t steps = 0;
  auto outcome = templates::render(
      {.text = text,
       .left_delimiter = spec.left_delim,
       .right_delimiter = spec.right_delim,
       .environment = setting_.environment.get(),
       .now = time,
       .missing_key = spec.err_missing_key ? templates::MissingKey::error : templates::MissingKey::zero,
       .denied = setting_.denied,
       .name_space = setting_.name_space,
       .source = &source,
       .limits = left,
       .steps_taken = &steps,
       .secret = secret});
  steps_ += steps;
  left.steps -= steps;
  if (!outcome) {
    out.error = failure_text(spec, outcome.error());
    // Check `is_over_budget` too, because a function whose result would exceed the limit fails before the remaining
    // steps reach zero.
    if (left.steps > 0 && !outcome.error().is_over_budget) return out;
    out.error += fmt::format(" (the limit is {} steps for all templates of a task)", templates::Limits{}.steps);
    if (left.steps == 0) out.asked_for_more = false;
    return out;
  }
  if (const auto* missing = base::get_if<templates::Missing>(&*outcome)) {
    for (const templates::Dependency& dependency : missing->dependencies) out.missing.push_back(dependency.shown());
    out.awaited = missing->dependencies;
    return out;
  }
  out.text = std::move(base::get<templates::Rendered>(*outcome).text);
  out.digest = digest_of(*out.text);
  left.output -= std::min(left.output, out.text->size());
  // Only `timestamp` and the Sprig functions can use the clock or random numbers.
  if (text.contains("timestamp") || text.contains("sprig_")) out.timed = {time, out.digest};
  return out;
}

}  // namespace core::client
