#include "agent/cli/compose/syntax.hpp"

#include <algorithm>
#include <functional>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/base/text.hpp"

namespace agent::cli::compose {
namespace {

using Kind = Node::Kind;
using Fields = std::initializer_list<std::pair<const char*, std::string>>;

constexpr int max_port_range = 128;
constexpr const char* replaces = "!override";

Node scalar_at(const Node& at, std::string text, std::string key = "") {
  return {
      .kind = Kind::scalar, .place = at.place, .text = std::move(text), .key = std::move(key), .key_place = at.place};
}

// Returns a map of the fields that are not empty.
Node map_at(const Node& at, Fields fields) {
  Node out{.kind = Kind::map, .place = at.place};
  for (const auto& [key, text] : fields)
    if (!text.empty()) out.set(scalar_at(at, text, key));
  return out;
}

// Splits a command as Compose does. No shell takes part, and a backslash escapes any character, also in double quotes.
void split_command(Project& project, Node& command) {
  static const RE2 space(R"([ \t\r\n]*)"), descriptor(R"(\d[^ \t\r\n]*>)");
  static const RE2 piece(R"re((?s)'([^']*)'|"((?:[^"\\]|\\.)*)"|(\\.|`[^`]*`|\$\([^()]*\)|[^ \t\r\n'"`\\();&|<>]))re");
  re2::StringPiece rest(command.text);
  while (RE2::Consume(&rest, space) && !rest.empty()) {
    const char* const start = rest.data();
    std::string word, single, twofold, other;
    while (RE2::Consume(&rest, piece, &single, &twofold, &other)) {
      word += single;
      twofold += other;
      for (auto c = twofold.begin(); c != twofold.end(); ++c)
        word += *c != '\\' || c + 1 == twofold.end() ? *c : *++c == 'n' ? '\n' : *c == 't' ? '\t' : *c;
    }
    const char next = rest.empty() ? ' ' : rest[0];
    const bool is_descriptor = next == '>' && RE2::FullMatch(word + next, descriptor);
    if (rest.data() != start && !is_descriptor) command.children.push_back(scalar_at(command, word));
    if (std::string_view(";&|<>").contains(next)) {
      project.warn(command, fmt::format("{} ends at \"{}\", as in Compose. For a shell, use sh -c", command.key, next));
      break;
    }
    if (core::base::ascii_spaces.contains(next)) continue;
    project.error(command, fmt::format("{} has an unmatched or unquoted {}", command.key, next));
    break;
  }
  command.kind = Kind::list;
}

// Compose lets YAML read a value without quotes, and prints the result as Go does: 1.10 becomes "1.1".
std::string retyped(std::string text) {
  static const RE2 truth("True|TRUE|False|FALSE"), whole(R"(([-+]?(?:0[xX][0-9a-fA-F]+|\d+)))");
  static const RE2 real(R"(([-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?))"), spaced(R"([-+\d].*)");
  static const RE2 date(R"((\d{4}-(?:0\d|1[0-2])-[0-3]\d)(?:[Tt](\d\d:\d\d:\d\d)Z| (\d\d:\d\d:\d\d))?)");
  std::string day, time, local, digits = text;
  if (RE2::FullMatch(text, truth)) return core::base::lower_case(text);
  if (RE2::FullMatch(text, date, &day, &time, &local))
    return fmt::format("{} {} +0000 UTC", day, (time + local).empty() ? "00:00:00" : time + local);
  if (RE2::FullMatch(text, spaced)) std::erase(digits, '_');
  if (digits.starts_with("0o")) digits.erase(1, 1);
  if (std::int64_t number = 0; RE2::FullMatch(digits, whole, RE2::CRadix(&number))) return std::to_string(number);
  if (core::base::parse_number<std::uint64_t>(digits) && !digits.starts_with('0')) return digits;
  double number = 0;
  if (!RE2::FullMatch(digits, real, &number)) return text;
  if (std::abs(number) < 1e6) return fmt::format("{}", number);
  for (int precision = 0;; ++precision)
    if (std::string out = fmt::format("{:.{}e}", number, precision); core::base::parse_number<double>(out) == number)
      return out;
}

// From a list of NAME=VALUE, or a map.
void to_pairs(Project& project, Node& node) {
  if (node.kind == Kind::scalar) return project.error(node, node.key + " must be a list or a mapping");
  const bool is_list = node.kind == Kind::list;
  for (Node& item : std::exchange(node.children, {})) {
    const std::string text = project.text(item);
    if (is_list) {
      const std::size_t sign = text.find('=');
      item = scalar_at(item, sign == std::string::npos ? "" : text.substr(sign + 1), text.substr(0, sign));
      if (sign == std::string::npos) item.kind = Kind::null;
    } else if (item && item.is_plain && retyped(text) != text) {
      item.text = retyped(text);
      project.note(
          item,
          fmt::format("YAML changes how the value of {} is written, as in Compose. To keep it, use quotes", item.key));
    }
    if (item.tag != "!reset") item.tag = replaces;
    node.set(std::move(item));
  }
  node.kind = Kind::map;
}

std::vector<Node> long_ports(Project& project, const Node& item) {
  static const RE2 form(
      R"((?:(?:\[?([0-9a-fA-F:.]*)\]?:)?(?:(\d+)(?:-(\d+))?)?:)?(\d+)(?:-(\d+))?(?:/((?i)tcp|udp|sctp))?)");
  std::string ip, from, to, first, last, protocol;
  const auto number = [](const std::string& text) { return core::base::parse_number<std::uint16_t>(text).value_or(0); };
  const bool is_read = RE2::FullMatch(project.text(item), form, &ip, &from, &to, &first, &last, &protocol);
  const int count = last.empty() ? 1 : number(last) - number(first) + 1;
  const bool is_uneven = count > 1 && !from.empty() && number(to) - number(from) + 1 != count;
  if (!is_read || count < 1 || count > max_port_range || is_uneven) {
    project.error(item, count > max_port_range ? "a range can have at most 128 ports. Use network_mode: host"
                                               : "a port must be [[ADDRESS:]HOST_PORT:]CONTAINER_PORT[/PROTOCOL]");
    return {};
  }
  std::vector<Node> out;
  for (int i = 0; i < count; ++i) {
    const std::string published = to.empty()   ? from
                                  : count == 1 ? fmt::format("{}-{}", from, to)
                                               : std::to_string(number(from) + i);
    out.push_back(map_at(item, {{"host_ip", ip},
                                {"published", published},
                                {"target", std::to_string(number(first) + i)},
                                {"protocol", core::base::lower_case(protocol)}}));
  }
  return out;
}

Node long_volume(Project& project, const Node& item) {
  static const RE2 form(R"((?:((?:[A-Za-z]:)?[^:]+):)?([^:]+)(?::([^:/]+))?)");
  std::string source, target, options;
  if (!RE2::FullMatch(project.text(item), form, &source, &target, &options))
    project.error(item, "a volume must be [SOURCE:]TARGET[:OPTIONS]");
  const bool is_path = source.find_first_of("./~\\") == 0 || source.contains(':');
  Node out = map_at(item, {{"type", is_path ? "bind" : "volume"}, {"source", source}, {"target", target}});
  for (const std::string& option : core::base::split<std::string>(options, ",")) {
    if (option == "ro" || option == "rw") {
      out.set(scalar_at(item, option == "ro" ? "true" : "false", "read_only"));
    } else if (option != "cached" && option != "delegated" && option != "consistent" && option != "nocopy") {
      if (!out["bind"]) out.set({.kind = Kind::map, .place = item.place, .key = "bind", .key_place = item.place});
      out.find("bind")->set(scalar_at(item, option, option == "z" || option == "Z" ? "selinux" : "propagation"));
    }
  }
  return out;
}

// Turns a list into a map whose keys are `identity` of each item. `expand` gives the long forms of a string.
void to_keyed(Project& project, Node& service, const char* key,
              const std::function<std::vector<Node>(const Node&)>& expand,
              const std::function<std::string(const Node&)>& identity) {
  Node* const list = service.find(key);
  if (list == nullptr || !*list) return;
  if (list->kind == Kind::map) return project.error(*list, list->key + " must be a list");
  for (const Node& item : list->kind == Kind::list ? std::exchange(list->children, {}) : std::vector{*list})
    for (Node& entry : item.kind == Kind::map ? std::vector{item} : expand(item)) {
      entry.key = identity(entry);
      entry.tag = replaces;
      list->set(std::move(entry));
    }
  list->kind = Kind::map;
}

}  // namespace

void to_long_syntax(Project& project, Node& service) {
  for (Node& entry : service.children) {
    const std::string& key = entry.key;
    if (entry.tag == "!reset") continue;
    if (key == "command" || key == "entrypoint") {
      if (entry.kind == Kind::scalar) split_command(project, entry);
      entry.tag = replaces;
    }
    if (Node* const test = key == "healthcheck" ? entry.find("test") : nullptr;
        test != nullptr && test->tag != "!reset") {
      if (test->kind == Kind::scalar) test->children = {scalar_at(*test, "CMD-SHELL"), scalar_at(*test, test->text)};
      test->kind = *test ? Kind::list : Kind::null;
      test->tag = replaces;
    }
    if (entry && (key == "environment" || key == "labels" || key == "sysctls")) to_pairs(project, entry);
    if (entry.kind == Kind::list && (key == "depends_on" || key == "networks"))
      for (const Node& item : std::exchange(entry.children, {})) {
        Node named = key == "networks" ? map_at(item, {}) : map_at(item, {{"condition", "service_started"}});
        named.key = project.text(item);
        entry.set(std::move(named));
      }
    if (entry.kind == Kind::scalar && (key == "tmpfs" || key.starts_with("dns"))) {
      entry.children = {scalar_at(entry, entry.text)};
      entry.kind = Kind::list;
    }
  }
  const auto field = [&](const char* name) {
    return [&project, name](const Node& item) { return std::vector{map_at(item, {{name, project.text(item)}})}; };
  };
  const auto target = [](const Node& item) { return item[item["target"] ? "target" : "source"].text; };
  to_keyed(project, service, "ports", std::bind_front(long_ports, std::ref(project)), [](const Node& port) {
    return fmt::format("{}:{}:{}/{}", port["host_ip"] ? port["host_ip"].text : "0.0.0.0", port["published"].text,
                       port["target"].text, port["protocol"] ? port["protocol"].text : "tcp");
  });
  to_keyed(
      project, service, "volumes", [&](const Node& item) { return std::vector{long_volume(project, item)}; }, target);
  to_keyed(project, service, "secrets", field("source"), target);
  to_keyed(project, service, "configs", field("source"), target);
  to_keyed(project, service, "env_file", field("path"),
           [&](const Node& file) { return project.path(file, file["path"].text); });
  const auto long_device = [&](const Node& item) {
    auto parts = core::base::split<std::string>(project.text(item), ":");
    parts.resize(3);
    return std::vector{map_at(item, {{"source", parts[0]}, {"target", parts[1]}, {"permissions", parts[2]}})};
  };
  to_keyed(project, service, "devices", long_device, target);
}

void merge(Node& base, const Node& over) {
  const bool is_tagged = over.tag == replaces || over.tag == "!reset" || base.tag == "!reset";
  const bool changes_driver =
      over.key == "logging" && over["driver"] && base["driver"] && over["driver"].text != base["driver"].text;
  if (!over && !is_tagged) return;
  if (is_tagged || changes_driver || over.kind != base.kind || over.kind == Kind::scalar) {
    base = over;
    return;
  }
  for (const Node& child : over.children) {
    const auto is_same = [&](const Node& one) { return child.kind == Kind::scalar && one.text == child.text; };
    if (Node* const known = base.find(child.key))
      merge(*known, child);
    else if (over.kind == Kind::map || std::ranges::none_of(base.children, is_same))
      base.children.push_back(child);
  }
}

}  // namespace agent::cli::compose
