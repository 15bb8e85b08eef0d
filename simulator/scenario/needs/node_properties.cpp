#include "simulator/scenario/needs/node_properties.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "core/scheduler/constraint.hpp"
#include "simulator/scenario/needs/pattern_example.hpp"

namespace simulator::trial {
namespace {

namespace model = core::model;
using core::scheduler::CompiledConstraint;
using core::scheduler::Target;
using Values = std::vector<std::string>;

// Returns the first group of each match.
Values all_matches(const std::string& text, const re2::RE2& pattern) {
  Values out;
  re2::StringPiece rest(text);
  for (std::string one; re2::RE2::FindAndConsume(&rest, pattern, &one);) out.push_back(one);
  return out;
}

// Adds each version that the text names, and its neighbours, because bounds may be exclusive.
void guess_versions(const std::string& text, Values& out) {
  static const re2::RE2 versions(R"((\d[\w.+-]*))");
  static const re2::RE2 numbers(R"((\d{1,9}))");
  for (const std::string& version : all_matches(text, versions)) {
    Values parts = all_matches(version.substr(0, version.find('-')), numbers);
    parts.resize(3, "0");
    const int major = std::stoi(parts[0]);
    const int minor = std::stoi(parts[1]);
    const int patch = std::stoi(parts[2]);
    out.insert(out.end(),
               {fmt::format("{}.{}.{}", major, minor, patch), version, fmt::format("{}.{}.{}", major, minor, patch + 1),
                fmt::format("{}.{}.0", major, minor + 1), fmt::format("{}.0.0", major + 1),
                fmt::format("{}.{}.0", major, std::max(minor - 1, 0)), fmt::format("{}.0.0", std::max(major - 1, 0))});
  }
}

void guess_ordered(const std::string& bound, Values& out) {
  out.push_back(bound);
  if (std::int64_t whole = 0; re2::RE2::FullMatch(bound, R"((-?\d{1,18})(?:\.\d+)?)", &whole))
    out.insert(out.end(), {std::to_string(whole + 1), std::to_string(whole - 1), std::to_string(whole) + ".5"});
  out.insert(out.end(), {bound + "1", "0"});
}

bool is_identity(const std::string& target) { return target == name_target || target == address_target; }

bool can_be_set(const std::string& target) {
  return target == name_target || target == datacenter_target || target == class_target || target == pool_target ||
         !key_in(target, "meta").empty() || !key_in(target, "attr").empty();
}

// The values of one target.
class TargetSolver {
 public:
  TargetSolver(const NodeDemand& demand, std::string target, std::vector<model::Constraint> constraints)
      : demand_(demand), target_(std::move(target)), constraints_(std::move(constraints)) {
    for (const model::Constraint& one : constraints_) compiled_.emplace_back(one.l_target, one.operand, one.r_target);
  }

  bool is_met_by(const model::Node& node) const {
    return std::ranges::all_of(compiled_, [&](const CompiledConstraint& one) { return one.met_by(node); });
  }

  bool needs_no_value(model::Node node) const {
    if (!is_met_by(node) || target_ == datacenter_target) return false;
    if (!is_identity(target_)) return !is_varied() || !can_be_set(target_) || target_ == pool_target;
    // Each client has a name and an address of its own, so the next ones must fit too.
    set_property(node, target_, std::string(Target(target_).resolve(node).value_or("")) + "0");
    return is_met_by(node);
  }

  /// Returns up to `count` different values. The node is left with any value.
  Values values(model::Node& node, std::size_t count) const {
    Values out;
    const auto offer = [&](const std::string& value) {
      if (out.size() == count || !is_well_formed(value) || std::ranges::count(out, value) > 0) return;
      set_property(node, target_, value);
      if (is_met_by(node)) out.push_back(value);
    };
    if (!can_be_set(target_)) return out;
    const Values named = is_varied() ? demand_.varied.at(target_) : Values{};
    const Values guesses = guessed_values(constraints_, target_, node, count);
    std::ranges::for_each(named, offer);
    if (!out.empty() && !is_identity(target_)) return out;
    if (target_ == datacenter_target) std::ranges::for_each(example_datacenters(count), offer);
    if (target_ == datacenter_target && !out.empty()) return out;
    std::ranges::for_each(guesses, offer);
    for (std::size_t number = 1; number <= count && out.size() < count; ++number) {
      offer(fmt::format("{}-{}", stem(), number));
      for (const std::string& guess : guesses)
        for (const char* const link : {"", "-", ".", "0.", ".0.", "1.0."})
          offer(fmt::format("{}{}{}", guess, link, number));
    }
    if (!is_varied() && !is_identity(target_)) out.resize(std::min<std::size_t>(out.size(), 1));
    return out;
  }

  std::string failure() const {
    std::set<std::string> texts;
    for (const CompiledConstraint& one : compiled_) texts.insert(one.text());
    if (target_ == datacenter_target)
      texts.insert(fmt::format("datacenters = {}", fmt::join(demand_.datacenters, ",")));
    return fmt::format("{}", fmt::join(texts, " and "));
  }

 private:
  bool is_varied() const { return demand_.varied.contains(target_); }

  // "rack" for "${meta.rack}".
  std::string stem() const {
    const std::string last = target_.substr(target_.rfind('.') + 1);
    return last.substr(0, last.find('}'));
  }

  Values example_datacenters(std::size_t count) const {
    Values out;
    for (std::size_t number = 1; number <= (is_varied() ? count : 1); ++number)
      for (std::string name : demand_.datacenters) {
        if (name == "*") name = "dc*";
        re2::RE2::GlobalReplace(&name, R"(\*)", std::to_string(number));
        out.push_back(std::move(name));
      }
    return out;
  }

  bool is_well_formed(const std::string& value) const {
    static const re2::RE2 name(R"(\w(?:[\w.-]*\w)?)");
    static const re2::RE2 address(R"((?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\.){3}(?:25[0-4]|2[0-4]\d|1\d\d|[1-9]\d?))");
    if (target_ == name_target) return re2::RE2::FullMatch(value, name);
    if (target_ == address_target) return re2::RE2::FullMatch(value, address);
    const auto matches = [&](const std::string& pattern) { return core::base::matches_glob(pattern, value); };
    return target_ != datacenter_target || std::ranges::any_of(demand_.datacenters, matches);
  }

  const NodeDemand& demand_;
  std::string target_;
  std::vector<model::Constraint> constraints_;
  std::vector<CompiledConstraint> compiled_;
};

// Targets are solved in the order of their names. A constraint between two targets belongs to the later one.
std::map<std::string, std::vector<model::Constraint>> by_target(const NodeDemand& demand) {
  std::map<std::string, std::vector<model::Constraint>> out{{datacenter_target, {}}};
  for (const auto& [target, named] : demand.varied) out[target];
  for (model::Constraint one : demand.constraints) {
    // A client's name is its host name.
    if (one.l_target == "${attr.unique.hostname}") one.l_target = name_target;
    const bool has_left = !Target(one.l_target).is_literal();
    const bool has_right = !Target(one.r_target).is_literal();
    const std::string earlier = std::min(one.l_target, one.r_target);
    const std::string later = std::max(one.l_target, one.r_target);
    if (has_left && has_right) out[earlier].push_back({earlier, "", "is_set"});
    out[has_left && has_right ? later : has_right ? one.r_target : one.l_target].push_back(one);
  }
  return out;
}

}  // namespace

std::expected<std::vector<NodeProperties>, std::string> fitting_nodes(const NodeDemand& demand, std::size_t count,
                                                                      const model::Node& ordinary) {
  std::vector<NodeProperties> out(count);
  std::vector<model::Node> nodes(count, ordinary);
  for (auto& [target, constraints] : by_target(demand)) {
    const bool compares_targets = std::ranges::any_of(constraints, [](const model::Constraint& one) {
      return !Target(one.l_target).is_literal() && !Target(one.r_target).is_literal();
    });
    const TargetSolver solver(demand, target, std::move(constraints));
    Values values;
    for (std::size_t number = 0; number < out.size(); ++number) {
      if (solver.needs_no_value(nodes[number])) continue;
      if (values.empty() || compares_targets) values = solver.values(nodes[number], count);
      if (values.empty()) return std::unexpected(solver.failure());
      if (is_identity(target) && number >= values.size()) {
        out.resize(number);
        break;
      }
      out[number][target] = values[number % values.size()];
      set_property(nodes[number], target, out[number][target]);
    }
  }
  return out;
}

std::vector<std::string> guessed_values(const std::vector<model::Constraint>& constraints, const std::string& target,
                                        const model::Node& node, std::size_t count) {
  static const re2::RE2 list_item(R"(([^,\s](?:[^,]*[^,\s])?))");
  Values out;
  Values required;
  for (const model::Constraint& one : constraints) {
    const Target other_side(one.l_target == target ? one.r_target : one.l_target);
    const std::string other(other_side.resolve(node).value_or(""));
    if (one.operand == "regexp") {
      for (std::size_t variant = 0; variant < count + 8; ++variant) out.push_back(pattern_example(other, variant));
    } else if (one.operand == "version" || one.operand == "semver") {
      guess_versions(other, out);
    } else if (one.operand.starts_with('<') || one.operand.starts_with('>')) {
      guess_ordered(other, out);
    } else if (one.operand.starts_with("set_contains")) {
      const Values items = all_matches(other, list_item);
      out.insert(out.end(), items.begin(), items.end());
      required.insert(required.end(), items.begin(), items.end());
    } else {
      out.push_back(other);
    }
  }
  out.push_back(fmt::format("{}", fmt::join(required, ",")));
  std::erase(out, "");
  return out;
}

std::string key_in(const std::string& target, std::string_view kind) {
  const std::string prefix = fmt::format("${{{}.", kind);
  if (!target.starts_with(prefix) || !target.ends_with('}')) return "";
  return target.substr(prefix.size(), target.size() - prefix.size() - 1);
}

void set_property(model::Node& node, const std::string& target, const std::string& value) {
  if (target == name_target) node.name = value;
  if (target == datacenter_target) node.datacenter = value;
  if (target == class_target) node.node_class = value;
  if (target == pool_target) node.node_pool = value;
  if (const std::string key = key_in(target, "meta"); !key.empty()) node.meta[key] = value;
  if (const std::string key = key_in(target, "attr"); !key.empty()) node.attributes[key] = value;
}

}  // namespace simulator::trial
