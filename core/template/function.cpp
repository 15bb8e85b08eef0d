#include "core/template/function.hpp"

#include <algorithm>

namespace core::templates {
namespace {

Functions make_functions() {
  Functions out;
  add_go_functions(out);
  add_comparisons(out);
  add_text_functions(out);
  add_parsers(out);
  add_encoders(out);
  add_arithmetic(out);
  add_collections(out);
  add_sources(out);
  add_debug_functions(out);
  add_sprig_functions(out);
  return out;
}

void replace_all(std::string& words, const std::string& what, std::string_view with) {
  for (auto at = words.find(what); at != std::string::npos; at = words.find(what, at + with.size())) {
    words.replace(at, what.size(), with);
  }
}

}  // namespace

bool Context::spend(std::uint64_t steps) {
  if (steps > steps_) hopeless_ = true;
  steps_ -= std::min(steps, steps_);
  return !hopeless_;
}

std::size_t Context::room() const {
  return std::min<std::uint64_t>(request.limits.output, steps_ * bytes_a_step) + bytes_a_step;
}

std::expected<std::optional<Value>, std::string> Context::find(const Dependency& wanted) {
  static const Source nothing{};
  auto found = (request.source ? *request.source : nothing).find(wanted);
  if (!found) {
    hopeless_ = true;
  } else if (!*found) {
    note_missing(wanted);
  } else {
    if (wanted.kind == Dependency::Kind::nomad_variable) secrets_.push_back(**found);
    if (std::ranges::find(used, wanted) == used.end()) used.push_back(wanted);
  }
  return found;
}

void Context::note_missing(const Dependency& wanted) {
  if (std::ranges::find(missing, wanted) == missing.end()) missing.push_back(wanted);
}

std::string Context::redacted(std::string words) const {
  std::vector<std::string> values;
  for (const auto& variable : secrets_) {
    if (!variable.is_map()) continue;
    for (const auto& [key, item] : variable.map().entries) {
      if (item.kind() == Type::Kind::record && item.record().printed) values.push_back(*item.record().printed);
    }
  }
  // The longest first: one value may be part of another.
  std::ranges::stable_sort(values, std::ranges::greater(), &std::string::size);
  for (const auto& value : values) {
    if (!value.empty()) replace_all(words, value, "[redacted]");
  }
  return words;
}

const Functions& functions() {
  static const Functions all = make_functions();
  return all;
}

const Functions& functions(const Request& request) {
  return request.functions != nullptr ? *request.functions : functions();
}

}  // namespace core::templates
