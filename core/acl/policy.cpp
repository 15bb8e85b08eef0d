// Converts HCL blocks to rules. All errors are collected, and the first in the file is reported.
#include "core/acl/policy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/acl/capability.hpp"
#include "core/acl/shorthand.hpp"
#include "core/hcl/hcl.hpp"

namespace core::acl {
namespace {

constexpr std::size_t max_name_bytes = 128;

// Truncates long text for an error message.
std::string shown(std::string_view text) {
  constexpr std::size_t enough = 64;
  return text.size() <= enough ? std::string(text) : std::string(text.substr(0, enough)) + "...";
}

class Reader {
 public:
  Reader(const hcl::Body& body, hcl::Diagnostics& out) : body_(body), out_(out) {}

  Policy read() {
    hcl::report_unknown(
        body_,
        {{}, {"namespace", "node_pool", "host_volume", "agent", "node", "operator", "sentinel", "quota", "plugin"}},
        out_);
    Policy policy;
    for (const hcl::Block& block : hcl::find_blocks(body_, "namespace", 1, out_))
      policy.namespaces.push_back(namespace_rule(block));
    policy.node_pools = named_rules("node_pool", "node pool", "_", node_pool_capabilities, node_pool_shorthand);
    policy.host_volumes =
        named_rules("host_volume", "host volume", "", host_volume_capabilities, host_volume_shorthand);
    policy.agent = general_rule("agent");
    policy.node = general_rule("node");
    policy.operator_ = capability_rule("operator", Names(operator_capabilities).first(written_operator_capabilities),
                                       operator_shorthand);
    policy.sentinel = capability_rule("sentinel", sentinel_capabilities, sentinel_shorthand);
    policy.quota = general_rule("quota");
    policy.plugin = general_rule("plugin", {"deny", "list", "read", "write"});
    return policy;
  }

 private:
  using Shorthand = Names (*)(std::string_view);

  void error(const hcl::Range& range, std::string message) { hcl::report_error(out_, range, std::move(message), {}); }

  NamespaceRule namespace_rule(const hcl::Block& block) {
    NamespaceRule rule{.name = std::string(block.label())};
    hcl::report_unknown(*block.body, {{"policy", "capabilities"}, {"variables"}}, out_);
    check_name(block, "namespace", "");
    rule.policy = level(block, "namespace", levels, false);
    rule.capabilities = capabilities(*block.body, "namespace", rule.name, namespace_capabilities);
    add(rule.capabilities, namespace_shorthand(rule.policy));
    add_host_volume_capabilities(rule.capabilities);
    for (const hcl::Block& variables : once(*block.body, "variables"))
      rule.variables = path_rules(variables, rule.name);
    return rule;
  }

  PathRules path_rules(const hcl::Block& block, const std::string& name) {
    PathRules rules;
    hcl::report_unknown(*block.body, {{}, {"path"}}, out_);
    for (const hcl::Block& path : hcl::find_blocks(*block.body, "path", 1, out_)) {
      PathRule rule{.path_spec = std::string(path.label())};
      hcl::report_unknown(*path.body, {{"capabilities"}, {}}, out_);
      if (rule.path_spec.empty())
        error(path.header, fmt::format("Invalid missing variable path in namespace {}", name));
      if (rule.path_spec.starts_with('/'))
        error(path.header, fmt::format("Invalid variable path \"{}\" in namespace {}: cannot start with a leading '/'",
                                       shown(rule.path_spec), name));
      rule.capabilities = capabilities(*path.body, "variable", rule.path_spec, variable_capabilities);
      const auto has = [&](std::string_view one) {
        return std::ranges::find(rule.capabilities, one) != rule.capabilities.end();
      };
      if (has("deny")) rule.capabilities = {"deny"};
      // "read" implies "list".
      if (has("read") && !has("list")) rule.capabilities.emplace_back("list");
      rules.paths.push_back(std::move(rule));
    }
    if (rules.paths.empty())
      error(block.header, fmt::format("Invalid variable policy: no variable paths in namespace {}", name));
    return rules;
  }

  std::vector<NamedRule> named_rules(std::string_view type, std::string_view words, std::string_view more_characters,
                                     Names known, Shorthand shorthand) {
    std::vector<NamedRule> rules;
    for (const hcl::Block& block : hcl::find_blocks(body_, type, 1, out_)) {
      hcl::report_unknown(*block.body, {{"policy", "capabilities"}, {}}, out_);
      check_name(block, words, more_characters);
      NamedRule rule{.name = std::string(block.label()), .policy = level(block, words, levels, false)};
      rule.capabilities = capabilities(*block.body, words, rule.name, known);
      add(rule.capabilities, shorthand(rule.policy));
      rules.push_back(std::move(rule));
    }
    return rules;
  }

  std::optional<CapabilityRule> capability_rule(std::string_view type, Names known, Shorthand shorthand) {
    std::optional<CapabilityRule> rule;
    for (const hcl::Block& block : once(body_, type)) {
      hcl::report_unknown(*block.body, {{"policy", "capabilities"}, {}}, out_);
      rule = {.policy = level(block, type, levels, false), .capabilities = capabilities(*block.body, type, "", known)};
      add(rule->capabilities, shorthand(rule->policy));
    }
    return rule;
  }

  std::optional<GeneralRule> general_rule(std::string_view type, const std::vector<std::string>& known = levels) {
    std::optional<GeneralRule> rule;
    for (const hcl::Block& block : once(body_, type)) {
      hcl::report_unknown(*block.body, {{"policy"}, {}}, out_);
      rule = {level(block, type, known, true)};
    }
    return rule;
  }

  // Returns the blocks of `type`, and reports an error if there is more than one.
  std::vector<hcl::Block> once(const hcl::Body& body, std::string_view type) {
    std::vector<hcl::Block> blocks = hcl::find_blocks(body, type, 0, out_);
    if (blocks.size() > 1) error(blocks[1].header, fmt::format("Invalid or duplicate policy keys: {}", type));
    return blocks;
  }

  void check_name(const hcl::Block& block, std::string_view words, std::string_view more_characters) {
    const std::string_view name = block.label();
    const bool valid = !name.empty() && name.size() <= max_name_bytes && std::ranges::all_of(name, [&](char c) {
      return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '*' ||
             more_characters.contains(c);
    });
    if (valid) return;
    error(block.labels.front().range,
          fmt::format(
              "Invalid {} name {}: it must be 1 to {} characters long and contain only letters, digits, {}- and *",
              words, hcl::quote(shown(name)), max_name_bytes, more_characters.empty() ? "" : "_, "));
  }

  std::string level(const hcl::Block& block, std::string_view words, const std::vector<std::string>& known,
                    bool required) {
    const hcl::Attribute* attribute = block.body->find("policy");
    if (!attribute) {
      if (required) error(block.header, fmt::format("Invalid {} policy: policy = \"...\" is missing", words));
      return {};
    }
    const std::string* text = hcl::constant_string(*attribute->value);
    if (text && ((text->empty() && !required) || std::ranges::find(known, *text) != known.end())) return *text;
    error(attribute->value->range, fmt::format("Invalid {} policy {}{}", words, shown(attribute->value->range.text()),
                                               text ? did_you_mean(*text, known) : ": expected a quoted string"));
    return {};
  }

  std::vector<std::string> capabilities(const hcl::Body& body, std::string_view words, std::string_view name,
                                        Names known) {
    std::vector<std::string> found;
    const hcl::Attribute* attribute = body.find("capabilities");
    if (!attribute) return found;
    const auto* list = base::get_if<hcl::TupleCons>(&attribute->value->node);
    if (!list) {
      error(attribute->value->range, "Invalid capabilities: expected a list, such as [\"read\"]");
      return found;
    }
    for (const hcl::ExpressionPtr& item : list->items) {
      const std::string* text = hcl::constant_string(*item);
      if (text && std::ranges::find(known, *text) != known.end()) {
        found.push_back(*text);
        continue;
      }
      const std::vector<std::string> names(known.begin(), known.end());
      error(item->range, fmt::format("Invalid {} capability {}{}{}", words, shown(item->range.text()),
                                     name.empty() ? "" : fmt::format(" for {}", hcl::quote(shown(name))),
                                     text ? did_you_mean(*text, names) : ": expected a quoted string"));
    }
    return found;
  }

  static std::string did_you_mean(std::string_view text, const std::vector<std::string>& known) {
    const std::string near = hcl::suggest(text, known);
    if (!near.empty()) return fmt::format(". Did you mean \"{}\"?", near);
    if (known.size() > 8) return {};
    return fmt::format(": must be one of {}", fmt::join(known, ", "));
  }

  static void add(std::vector<std::string>& capabilities, Names more) {
    capabilities.insert(capabilities.end(), more.begin(), more.end());
  }

  inline static const std::vector<std::string> levels{"deny", "read", "write", "scale"};

  const hcl::Body& body_;
  hcl::Diagnostics& out_;
};

bool has_rules(const Policy& policy) {
  return !policy.namespaces.empty() || !policy.node_pools.empty() || !policy.host_volumes.empty() || policy.agent ||
         policy.node || policy.operator_ || policy.sentinel || policy.quota || policy.plugin;
}

// Formats the first error in the file as one line.
std::string explain(const hcl::Diagnostics& errors) {
  const hcl::Diagnostic& first =
      *std::ranges::min_element(errors, {}, [](const hcl::Diagnostic& one) { return one.start.byte; });
  return fmt::format("line {}, column {}: {}{}{}", first.start.line, first.start.column, first.summary,
                     first.detail.empty() ? "" : ": ", first.detail);
}

}  // namespace

std::expected<Policy, std::string> parse(std::string_view rules) {
  if (rules.size() > max_rules_bytes)
    return std::unexpected(fmt::format("Policy rules are limited to {} bytes, got {}", max_rules_bytes, rules.size()));
  const hcl::ParseResult parsed = hcl::parse_any("policy", std::string(rules), {hcl::Dialect::hcl1});
  hcl::Diagnostics errors = parsed.diagnostics;
  Policy policy;
  if (errors.empty()) policy = Reader(*parsed.file.body, errors).read();
  if (!errors.empty()) return std::unexpected(explain(errors));
  if (!rules.empty() && !has_rules(policy)) return std::unexpected("Invalid policy: it contains no rules");
  policy.raw = rules;
  return policy;
}

}  // namespace core::acl
