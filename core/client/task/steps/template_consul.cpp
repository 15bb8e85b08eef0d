#include "core/client/task/steps/template_consul.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/client/task/steps/consul_token.hpp"
#include "core/template/consul_records.hpp"
#include "core/template/text.hpp"

namespace core::client {
namespace {

namespace json = boost::json;

/// The parts of a function argument: `TAG.NAME?ns=x@DC~NEAR|FILTER`.
struct ConsulArgument {
  std::string tag, subject, query, datacenter, near, filter;
};

// Each form's pattern has one capture group per member of ConsulArgument.
enum class ConsulForm { key, service, node, nodes, place, name };

const re2::RE2& pattern_of(ConsulForm form) {
  static const std::string place = R"((?:\?([\w\-=&]+))?(?:@([\w.\-]+))?)";
  static const std::string near = R"((?:~([\w.\-]+))?)";
  static const re2::RE2 patterns[] = {re2::RE2("()/?([^@?]+)" + place + "()()"),
                                      re2::RE2(R"((?:([\w=:.\-]+)\.)?([\w\-]+))" + place + near + R"((?:\|([\w,]+))?)"),
                                      re2::RE2(R"(()([\w.\-]*))" + place + "()()"),
                                      re2::RE2("()()" + place + near + "()"),
                                      re2::RE2("()()" + place + "()()"),
                                      re2::RE2("()(.*)()()()()")};
  return patterns[static_cast<std::size_t>(form)];
}

struct ConsulFunction {
  std::string_view name;
  ConsulForm form;
  std::string_view path;  // the subject is appended if this ends in "/" or "="
  templates::Value (*value_of)(const json::value& answer, const ConsulArgument& argument);
};

template <templates::Value (*convert)(const json::value&)>
templates::Value whole_answer(const json::value& answer, const ConsulArgument&) {
  return convert(answer);
}
template <bool is_recursive>
templates::Value key_pairs(const json::value& answer, const ConsulArgument& argument) {
  return templates::consul_pairs(answer, argument.subject, is_recursive);
}
templates::Value healthy_instances(const json::value& answer, const ConsulArgument& argument) {
  return templates::consul_instances(
      answer, templates::split(argument.filter.empty() ? "passing" : argument.filter, ","), argument.near.empty());
}
templates::Value catalog_nodes(const json::value& answer, const ConsulArgument& argument) {
  return templates::consul_nodes(answer, argument.near.empty());
}

constexpr ConsulFunction consul_functions[] = {
    {"key", ConsulForm::key, "/v1/kv/", whole_answer<templates::consul_key>},
    {"keyOrDefault", ConsulForm::key, "/v1/kv/", whole_answer<templates::consul_key>},
    {"keyExists", ConsulForm::key, "/v1/kv/", whole_answer<templates::consul_key>},
    {"ls", ConsulForm::key, "/v1/kv/", key_pairs<false>},
    {"safeLs", ConsulForm::key, "/v1/kv/", key_pairs<false>},
    {"tree", ConsulForm::key, "/v1/kv/", key_pairs<true>},
    {"safeTree", ConsulForm::key, "/v1/kv/", key_pairs<true>},
    {"service", ConsulForm::service, "/v1/health/service/", healthy_instances},
    {"connect", ConsulForm::service, "/v1/health/connect/", healthy_instances},
    {"services", ConsulForm::place, "/v1/catalog/services", whole_answer<templates::consul_services>},
    {"nodes", ConsulForm::nodes, "/v1/catalog/nodes", catalog_nodes},
    {"node", ConsulForm::node, "/v1/catalog/node/", whole_answer<templates::consul_node>},
    {"nodeName", ConsulForm::place, "/v1/agent/self", whole_answer<templates::consul_node_name>},
    {"datacenters", ConsulForm::place, "/v1/catalog/datacenters", whole_answer<templates::consul_datacenters>},
    {"caRoots", ConsulForm::place, "/v1/agent/connect/ca/roots", whole_answer<templates::consul_roots>},
    {"caLeaf", ConsulForm::name, "/v1/agent/connect/ca/leaf/", whole_answer<templates::consul_leaf>},
    {"peerings", ConsulForm::place, "/v1/peerings", whole_answer<templates::consul_peerings>},
    {"partitions", ConsulForm::place, "/v1/partitions", whole_answer<templates::consul_partitions>},
    {"exportedServices", ConsulForm::name, "/v1/exported-services?partition=", whole_answer<templates::consul_exports>},
    {"importedServices", ConsulForm::name, "/v1/imported-services?partition=", whole_answer<templates::consul_imports>},
};

// Parses and validates the argument of a Consul template function. Errors match consul-template's wording where
// possible.
std::expected<ConsulArgument, std::string> argument_of(const ConsulFunction& function,
                                                       const templates::Dependency& wanted) {
  const std::string text = wanted.arguments.empty() ? "" : wanted.arguments.front();
  const std::string label = function.name == "key" ? "kv.get" : wanted.name().substr(0, wanted.name().find('('));
  ConsulArgument out;
  if (!re2::RE2::FullMatch(text, pattern_of(function.form), &out.tag, &out.subject, &out.query, &out.datacenter,
                           &out.near, &out.filter))
    return std::unexpected(fmt::format("{}: invalid format: \"{}\"", label, text));
  constexpr std::string_view filters[] = {"", "any", "passing", "warning", "critical", "maintenance"};
  for (const std::string& filter : templates::split(out.filter, ","))
    if (std::ranges::find(filters, filter) == std::end(filters))
      return std::unexpected(fmt::format("{}: invalid filter: \"{}\" in \"{}\"", label, filter, text));
  // Allow only these query parameters. Others could change the response format or have side effects in Consul.
  constexpr std::string_view parameters[] = {"", "ns", "peer", "partition", "sameness-group"};
  for (const std::string& pair : templates::split(out.query, "&"))
    if (const std::string name = pair.substr(0, pair.find('='));
        std::ranges::find(parameters, name) == std::end(parameters))
      return std::unexpected(fmt::format(
          "{}: invalid query parameter key \"{}\" in query \"{}\": supported keys: ns,peer,partition,sameness-group",
          label, name, out.query));
  return out;
}

std::string consul_question(const ConsulFunction& function, const ConsulArgument& argument) {
  std::string out(function.path);
  if (function.form == ConsulForm::key) {  // a key's slashes are part of the path
    for (const std::string& part : templates::split(argument.subject, "/")) out += consul::escaped(part) + '/';
    out.pop_back();
  } else {
    out += consul::escaped(argument.subject);
  }
  const auto add = [&](std::string_view name, const std::string& value) {
    if (!value.empty()) out += (out.contains('?') ? "&" : "?") + std::string(name) + value;
  };
  if (function.form == ConsulForm::key && !function.name.starts_with("key")) add("recurse=", "true");
  add("", argument.query);
  add("dc=", consul::escaped(argument.datacenter));
  add("near=", consul::escaped(argument.near));
  add("tag=", consul::escaped(argument.tag));
  return out;
}

bool is_same_at(const json::value& left, const json::value& right, std::string_view pointer) {
  json::error_code ignored;
  const json::value* const one = left.find_pointer(pointer, ignored);
  const json::value* const other = right.find_pointer(pointer, ignored);
  return one != nullptr && other != nullptr && *one == *other;
}
// Compare values, because rewriting a key with the same value still changes its index.
bool has_same_value(const json::value& left, const json::value& right) { return is_same_at(left, right, "/0/Value"); }
bool has_same_name(const json::value& left, const json::value& right) {
  return is_same_at(left, right, "/Config/NodeName");
}

void add_private_key(const json::value& leaf, SecretFilter& secrets) {
  json::error_code ignored;
  if (const json::value* const key = leaf.find_pointer("/PrivateKeyPEM", ignored)) secrets.add_strings(*key);
}

class ConsulSource final : public TemplateSource {
 public:
  bool serves(const StepTurn& turn, const templates::Dependency& wanted) const override {
    return wanted.kind == templates::Dependency::Kind::consul && turn.consul != nullptr;
  }

  std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency& wanted) override {
    const auto* const function = std::ranges::find(consul_functions, wanted.function, &ConsulFunction::name);
    check(function != std::end(consul_functions), "every Consul template function is listed in consul_functions");
    const auto argument = argument_of(*function, wanted);
    if (!argument) return std::unexpected(argument.error());
    // Use the agent's token if the task has none, and for `nodeName`, which needs the agent's permissions.
    const auto own = turn.prepared.credentials.find(consul_credential);
    const bool has_own = own != turn.prepared.credentials.end() && function->name != "nodeName";
    Query out{consul::Questions::with_token(consul_question(*function, *argument), has_own ? own->second.token : ""),
              [function, asked = *argument](const json::value& got) { return function->value_of(got, asked); },
              function->name == "key"};
    if (function->name.starts_with("key")) out.is_same = has_same_value;
    if (function->name == "caLeaf") out.add_secrets = add_private_key;
    if (function->name == "nodeName") out.is_same = has_same_name;
    return out;
  }

  Answer answer(StepTurn& turn, const std::string& id) override { return turn.consul->ask(id, turn.key()); }
  base::Failures failures(const StepTurn& turn, const std::string& id) const override {
    return turn.consul->failures(id);
  }
  void close(StepTurn& turn, const std::string& id) override { turn.consul->forget(id, turn.key()); }
};

}  // namespace

std::unique_ptr<TemplateSource> make_consul_source(const TemplateSource::Changed&) {
  return std::make_unique<ConsulSource>();
}

}  // namespace core::client
