// Translates a service's ports, the names by which others call it, and its health check.
//
// Under Compose, every port of a container is open to the other services. A short name leads only to ports that the
// job declares, so those that the file does not list are inferred from what calls them.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "agent/cli/compose/draft.hpp"
#include "agent/cli/files.hpp"
#include "core/base/address.hpp"
#include "core/base/text.hpp"
#include "core/describe/text.hpp"
#include "core/model/private_services.hpp"

namespace agent::cli::compose {
namespace {

using namespace std::chrono_literals;
using core::describe::duration_text;

// Patterns for the name of an image or the scheme of a URL.
constexpr std::array<std::pair<const char*, int>, 22> usual_ports{{
    {"postgres(ql)?(\\+\\w+)?|postgis|pgvector|timescaledb(-ha)?|pgautoupgrade", 5432},
    {"mysql(\\+\\w+|-server)?|mariadb|percona", 3306},
    {"redis(-stack(-server)?)?|valkey|keydb|dragonfly", 6379},
    {"mongo(db)?", 27017},
    {"memcached", 11211},
    {"rabbitmq|amqp", 5672},
    {"elasticsearch|opensearch", 9200},
    {"clickhouse(-server)?", 8123},
    {"clickhouse(-server)?|minio|php", 9000},
    {"(cp-)?kafka", 9092},
    {"(cp-)?zookeeper", 2181},
    {"nats", 4222},
    {"mssql|azure-sql-edge", 1433},
    {"influxdb", 8086},
    {"meilisearch", 7700},
    {"(eclipse-)?mosquitto|mqtt", 1883},
    {"mailhog|mailpit|mailcatcher", 1025},
    {"prometheus", 9090},
    {"grafana", 3000},
    {"cassandra", 9042},
    {"nginx|httpd|caddy|http|ws", 80},
    {"https|wss", 443},
}};

// The ports of a container. The first is the one that the health check and a host name belong to.
struct Ports {
  std::vector<int> all;
  std::set<int> inferred;

  void add(int port, bool is_inferred = false) {
    if (port < 1 || port > 65535 || std::ranges::count(all, port) > 0) return;
    all.push_back(port);
    if (is_inferred) inferred.insert(port);
  }
  void add_usual(const std::string& word) {
    for (const auto& [pattern, port] : usual_ports)
      if (RE2::FullMatch(word, pattern)) add(port, true);
  }
};

std::optional<int> port_number(Project& project, const Node& at, std::string_view text) {
  const auto number = core::base::parse_number<std::uint16_t>(text);
  if (number.value_or(0) == 0) project.error(at, fmt::format("the port \"{}\" is not a number from 1 to 65535", text));
  return number;
}

// Adds the ports at which `text` calls one of the hosts, and returns whether it calls any.
bool add_called_ports(const std::string& text, const std::string& hosts, Ports& ports) {
  // A user's name and password look like a host and its port, but "@" follows them.
  const RE2 call(
      fmt::format(
          R"((?im)(?:([\w+]+)://(?:[^\s/@]*@)?|(\w*?)(?:HOST|HOSTNAME|SERVER|ADDR)=|[^\w./-]|^)(?:{})(?::(\d{{2,5}}))?(?:$|[\s/;,'"?)\]]))",
          hosts),
      RE2::Latin1);
  bool is_called = false;
  std::string scheme, prefix, port;
  for (re2::StringPiece rest(text); RE2::FindAndConsume(&rest, call, &scheme, &prefix, &port);) {
    if (port.empty() && !prefix.empty()) RE2::PartialMatch(text, fmt::format(R"((?m)^{}PORT=(\d+)$)", prefix), &port);
    if (port.empty()) ports.add_usual(core::base::lower_case(scheme));
    ports.add(core::base::parse_number<int>(port).value_or(0), true);
    is_called |= !(scheme + prefix + port).empty();
  }
  return is_called;
}

// Returns the service's own name first.
std::vector<std::string> names_of(Draft& draft, const std::list<Draft>& drafts) {
  Project& project = draft.project;
  std::vector<std::string> names{draft.service.key};
  for (const Node& network : project.each(draft.get("networks")))
    std::ranges::copy(project.texts(project.get(network, "aliases")), std::back_inserter(names));
  for (const Draft& other : drafts) {
    for (const Node& link : other.service["links"].children)
      if (link.text.starts_with(names[0] + ':')) names.push_back(link.text.substr(names[0].size() + 1));
    for (const char* const key : {"container_name", "hostname"})
      if (const std::string name = project.text(draft.service, key);
          !name.empty() && &other != &draft && other.settings.contains(name))
        names.push_back(name);
  }
  return names;
}

// Returns whether the container's port is published on all addresses with this protocol.
bool is_public(const Node& ports, const std::string& target, bool is_udp) {
  return std::ranges::any_of(ports.children, [&](const Node& port) {
    const std::string& ip = port["host_ip"].text;
    return port["target"].text == target && (port["protocol"].text == "udp") == is_udp &&
           (ip.empty() || ip == "0.0.0.0" || ip == "::");
  });
}

// Returns the container's ports that are published on all addresses.
std::set<int> publish(Draft& draft, Ports& ports, std::vector<std::string>& labels) {
  Project& project = draft.project;
  std::set<int> open;
  for (const Node& port : project.each(draft.get("ports"))) {
    for (const char* const key : {"mode", "name", "app_protocol"}) project.skip(port, key);
    const int target = port_number(project, port, project.text(port, "target")).value_or(0);
    const std::string ip = project.text(port, "host_ip"), published = project.text(port, "published");
    const auto address = core::Address::parse(ip.contains(':') ? '[' + ip + ']' : ip, 0);
    ports.add(target);
    if (project.text(port, "protocol") == "sctp") project.warn(port, "only TCP and UDP are forwarded");
    if (!ip.empty() && !address) project.error(port, fmt::format("\"{}\" is not an IP address", ip));
    // A port is forwarded for both TCP and UDP.
    const bool is_udp = port["protocol"].text == "udp",
               is_open = is_public(draft.service["ports"], port["target"].text, is_udp);
    const bool is_other_open = is_public(draft.service["ports"], port["target"].text, !is_udp);
    if (!is_open && is_other_open)
      project.error(
          port,
          fmt::format("port {} cannot be private for one protocol and public for the other. Use two ports", target));
    else if (!is_open)
      project.note(
          port,
          fmt::format(
              "port {} is bound to {}, so it stays private to the cluster. Reach it with nomad alloc port-forward",
              target, ip));
    else if (is_udp && !is_other_open)
      project.warn(port, fmt::format("port {} is published for TCP, too", target));
    if (!ip.empty() && ip != "0.0.0.0" && ip != "::") continue;
    if (published.contains('-')) project.warn(port, "only the first port of the range on the host is used");
    const bool is_static = !published.empty() && published != "0";
    const int number =
        is_static ? port_number(project, port, published.substr(0, published.find('-'))).value_or(0) : target;
    const std::string label = fmt::format("{}_{}", is_static ? "public" : "public_to", number);
    open.insert(target);
    if (std::ranges::count(labels, quote(label)) > 0) continue;
    labels.push_back(quote(label));
    Block& block = draft.group.only("network").add("port", label);
    if (is_static) block.set("static", number);
    block.set("to", target).set("host_network", "\"public\"");
    draft.may_overlap &= !is_static;
  }
  return open;
}

void translate_check(Draft& draft, Block& service) {
  static const RE2 reference(R"(\$\{(\w+)\})");
  Project& project = draft.project;
  const Node& health = draft.service["healthcheck"];
  Node test = health["test"];
  const std::string form = test.children.front().text;
  if ((form != "CMD" && form != "CMD-SHELL") || test.children.size() < 2)
    return project.error(test, "test must be a string, or a list of CMD or CMD-SHELL and a command");
  test.children.erase(test.children.begin());
  if (form == "CMD-SHELL") {
    // The client would put the value of ${NAME} into the script, whatever quotes it contains.
    RE2::GlobalReplace(&test.children.front().text, reference, "${\\1-}");
    test.children.insert(test.children.begin(),
                         {{.kind = Node::Kind::scalar, .text = "/bin/sh"}, {.kind = Node::Kind::scalar, .text = "-c"}});
  }
  test.text.clear();
  const auto words = draft.expressions(test, false);
  const auto time = [&](const char* key, core::Duration usual) {
    const core::Duration given = project.duration(project.get(health, key)).value_or(0s);
    return given > 0s ? std::max<core::Duration>(given, 1s) : usual;
  };
  const core::Duration interval = time("interval", 30s);
  const std::int64_t retries =
      std::clamp<std::int64_t>(project.integer(project.get(health, "retries")).value_or(3), 1, 1000);
  Block& check = service.add("check").set("type", "\"script\"").set("command", words[0]);
  if (words.size() > 1) check.set("args", list_of({words.begin() + 1, words.end()}));
  check.set("interval", quote(duration_text(interval))).set("timeout", quote(duration_text(time("timeout", 30s))));
  check.set("failures_before_critical", retries);
  // A deployment waits as long as Docker would before it calls the container unhealthy.
  if (const core::Duration start =
          std::min<core::Duration>(time("start_period", 0s), 24h) + std::min<core::Duration>(interval, 1h) * retries;
      start > 4min)
    draft.group.only("update")
        .set("healthy_deadline", quote(duration_text(start + 1min)))
        .set("progress_deadline", quote(duration_text(start + 6min)));
}

// Adds the ports that the service's Dockerfile exposes.
void add_built_ports(const Streams& io, const Draft& draft, Ports& ports) {
  static const RE2 exposed(R"((?im)^[ \t]*EXPOSE[ \t]+(.*))", RE2::Latin1);
  const Node &build = draft.service["build"], &context = build["context"] ? build["context"] : build;
  const auto path =
      draft.project.path(context, context.text) / (build["dockerfile"] ? build["dockerfile"].text : "Dockerfile");
  const std::string text = build ? read_file(io, path, 1 << 20).value_or("") : "";
  std::string line;
  for (re2::StringPiece rest(text); RE2::FindAndConsume(&rest, exposed, &line);)
    for (const std::string_view word : core::base::split(line, " \t\r/"))
      ports.add(core::base::parse_number<int>(word).value_or(0), true);
}

// Adds the ports at which the service is called, by its health check and by the others.
void infer_ports(Draft& draft, const std::list<Draft>& drafts, const std::vector<std::string>& names, Ports& ports) {
  static const RE2 netcat(R"(\b(localhost|127\.0\.0\.1)[ \n](\d))"),
      repository(R"((?:.*/)?([^/:@]+)(?::[^/@]*)?(?:@.*)?)");
  std::string check, hosts, image;
  for (const Node& word : draft.service["healthcheck"]["test"].children) check += word.text + '\n';
  RE2::GlobalReplace(&check, netcat, "\\1:\\2");
  add_called_ports(check, R"(localhost|127\.0\.0\.1|0\.0\.0\.0)", ports);
  for (const std::string& name : names) hosts += (hosts.empty() ? "" : "|") + RE2::QuoteMeta(name);
  bool is_called = draft.has_host_name;
  for (const Draft& other : drafts) {
    if (&other == &draft) continue;
    if (std::ranges::any_of(names, [&](const std::string& name) { return other.settings.contains(name); }))
      is_called |= add_called_ports(other.settings, hosts, ports);
  }
  draft.is_server = !ports.all.empty() || is_called;
  if (RE2::FullMatch(draft.image, repository, &image) && (image != "php" || draft.image.contains("fpm")))
    ports.add_usual(image);
  draft.is_server |= !ports.all.empty() && !draft.service["command"] && !draft.service["entrypoint"];
  if (!ports.inferred.empty())
    draft.project.note(draft.service,
                       fmt::format("{} seems to listen on port {}. List any other that is called in expose", names[0],
                                   fmt::join(ports.inferred, " and ")));
}

// Returns the tags for the labels `ingress.host` and `ingress.port`, and puts that port first.
std::vector<std::string> ingress_tags(Draft& draft, const std::list<Draft>& drafts, Ports& ports) {
  static const RE2 host_name(R"((?i)[a-z0-9-]+(\.[a-z0-9-]+)+)");
  const Node &hosts = draft.service["labels"]["ingress.host"], &port = draft.service["labels"]["ingress.port"];
  std::vector<std::string> tags;
  for (const std::string& host : core::base::split<std::string>(hosts.text, ", ")) {
    if (!RE2::FullMatch(host, host_name))
      draft.project.error(hosts, fmt::format("\"{}\" is not a host name such as shop.example.com", host));
    tags.push_back(quote("ingress.host=" + host));
    for (const Draft& other : drafts)
      if (&other != &draft &&
          std::ranges::count(core::base::split(other.service["labels"]["ingress.host"].text, ", "), host) > 0)
        draft.project.warn(
            hosts, fmt::format("{} also has the name {}, so the two share its visitors", other.service.key, host));
  }
  if (!hosts.key.empty() && tags.empty())
    draft.project.warn(hosts, "ingress.host is empty, so the service has no host name");
  for (const Node& label : draft.service["labels"].children)
    if (label.key.starts_with("ingress.") && &label != &hosts && &label != &port)
      draft.project.error(label, fmt::format("the label {} is unknown. Use ingress.host or ingress.port", label.key));
  const auto& mapped = draft.service["ports"].children;
  const auto outer = std::ranges::find(mapped, port.text, [](const Node& one) { return one["published"].text; });
  if (port && outer != mapped.end() &&
      std::ranges::none_of(mapped, [&](const Node& one) { return one["target"].text == port.text; }))
    draft.project.error(
        port, fmt::format("ingress.port is a port of the container. Did you mean {}?", (*outer)["target"].text));
  if (port) ports.add(port_number(draft.project, port, port.text).value_or(0));
  draft.has_host_name = !tags.empty();
  return tags;
}

// Returns false if the container has no ports of its own.
bool translate_mode(Draft& draft) {
  const Node& mode = draft.get("network_mode");
  if (!mode || mode.text == "bridge") return true;
  draft.config.set("network_mode", quote(mode.text));
  draft.project.skip(draft.service, "ports");
  draft.may_overlap = false;
  if (mode.text == "host")
    draft.project.warn(
        mode, "in the host's network, all ports of the container are open, and it cannot call services by name");
  else if (mode.text != "none")
    draft.project.error(mode,
                        "network_mode must be bridge, host or none. To share a network, put both tasks into one group");
  return false;
}

}  // namespace

void translate_network(const Streams& io, Draft& draft, const std::list<Draft>& drafts) {
  static const RE2 dns_label(R"([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)");
  Project& project = draft.project;
  const auto names = names_of(draft, drafts);
  Ports ports;
  const auto tags = ingress_tags(draft, drafts, ports);
  std::vector<std::string> labels;
  const bool has_network = translate_mode(draft);
  const std::set<int> open = has_network ? publish(draft, ports, labels) : std::set<int>{};
  for (const Node& exposed : project.each(draft.get("expose"))) {
    const auto range = core::base::split(std::string_view(exposed.text).substr(0, exposed.text.find('/')), "-",
                                         core::base::EmptyParts::keep);
    const int first = port_number(project, exposed, range.front()).value_or(0),
              last = port_number(project, exposed, range.back()).value_or(0);
    if (last - first >= 128) project.error(exposed, "a range can have at most 128 ports");
    for (int port = first; port <= last && last - first < 128; ++port) ports.add(port);
  }
  if (ports.all.empty()) add_built_ports(io, draft, ports);
  if (has_network) infer_ports(draft, drafts, names, ports);
  if (!has_network) ports = {};
  if (draft.has_host_name && (ports.all.empty() || (ports.all.size() > 1 && !draft.service["labels"]["ingress.port"])))
    project.error(draft.service["labels"]["ingress.host"],
                  "the port for this host name is not clear. Add the label ingress.port");
  for (const int port : ports.all) {
    labels.push_back(quote(fmt::format("port_{}", port)));
    draft.group.only("network").add("port", fmt::format("port_{}", port)).set("to", port);
  }
  draft.file.has_ports = !labels.empty();
  if (!labels.empty()) draft.config.set("ports", list_of(labels));
  if (ports.all.size() > open.size())
    draft.group.add("constraint")
        .set("attribute", fmt::format("\"${{attr.{}}}\" # elsewhere, private ports may be open",
                                      core::model::private_services_attribute))
        .set("operator", "\"is_set\"");

  const Node &health = draft.get("healthcheck"), &test = project.get(health, "test");
  const bool is_disabled =
      project.flag(project.get(health, "disable")) || (!test.children.empty() && test.children[0].text == "NONE");
  bool needs_check = !is_disabled && !test.children.empty();
  if (is_disabled || needs_check) draft.config.add("healthchecks").set("disable", "true");
  if (health && !is_disabled && !needs_check)
    project.warn(health, "nothing waits for the image's own health check. Repeat it in test");
  if (!needs_check) project.skip(draft.service, "healthcheck");
  project.skip(health, "start_interval");
  if (ports.all.empty() && needs_check) ports.all.push_back(0);
  std::set<std::string> listed;
  for (const std::string& written : names) {
    // The DNS server reads "_" in a short name as "-".
    const std::string name(core::base::trimmed(core::base::lower_case(sanitized(written, '-')), "-").substr(0, 63));
    if (!listed.insert(name).second || ports.all.empty()) continue;
    if (written.contains('.') || !RE2::FullMatch(name, dns_label) || name.size() != written.size())
      project.warn(draft.service, fmt::format("{} cannot be a short name. Call the service {}", written, name));
    for (const int port : ports.all) {
      Block& service = draft.task.add("service").set("name", quote(name)).set("provider", "\"nomad\"");
      if (port != 0) service.set("port", quote(fmt::format("port_{}", port)));
      if (listed.size() == 1 && port == ports.all.front() && !tags.empty()) service.set("tags", list_of(tags));
      if (std::exchange(needs_check, false)) translate_check(draft, service);
    }
  }
}

}  // namespace agent::cli::compose
