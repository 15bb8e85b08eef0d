// Implements the `nomad service list`, `service info` and `service delete` commands.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/list_flags.hpp"
#include "agent/cli/output/columns.hpp"

namespace agent::cli {
namespace {

std::string tags_of(const Json& service) {
  std::vector<std::string> tags;
  for (const auto& tag : items(at(service, {"Tags"}))) tags.push_back(text(tag));
  std::ranges::sort(tags);
  return fmt::format("[{}]", join(tags, ","));
}

std::string address_of(const Json& instance) {
  std::string address = text(instance, "Address");
  const std::int64_t port = number(instance, "Port");
  if (port == 0) return address;
  return address.find(':') == std::string::npos ? fmt::format("{}:{}", address, port)
                                                : fmt::format("[{}]:{}", address, port);
}

std::string format_services(const Json& namespaces, bool with_namespace) {
  std::vector<Row> rows{with_namespace ? Row{"Service Name", "Namespace", "Tags"} : Row{"Service Name", "Tags"}};
  for (const auto& one : items(namespaces))
    for (const auto& service : items(at(one, {"Services"}))) {
      Row row{text(service, "ServiceName")};
      if (with_namespace) row.push_back(text(one, "Namespace"));
      row.push_back(tags_of(service));
      rows.push_back(std::move(row));
    }
  return format_table(rows);
}

std::string format_in_full(const std::vector<Json>& instances) {
  std::string out;
  for (const Json& one : instances) {
    if (!out.empty()) out += "\n\n";
    out += format_pairs({{"ID", text(one, "ID")},
                         {"Service Name", text(one, "ServiceName")},
                         {"Namespace", text(one, "Namespace")},
                         {"Job ID", text(one, "JobID")},
                         {"Alloc ID", text(one, "AllocID")},
                         {"Node ID", text(one, "NodeID")},
                         {"Datacenter", text(one, "Datacenter")},
                         {"Address", address_of(one)},
                         {"Tags", tags_of(one)}});
  }
  return out;
}

std::string format_in_short(const std::vector<Json>& instances) {
  std::vector<Row> rows{{"Job ID", "Address", "Tags", "Node ID", "Alloc ID"}};
  for (const Json& one : instances)
    rows.push_back({text(one, "JobID"), address_of(one), tags_of(one), limit(text(one, "NodeID"), short_id_length),
                    limit(text(one, "AllocID"), short_id_length)});
  return format_table(rows);
}

}  // namespace

int service_list(Call& call) {
  std::string name;
  bool serving = false;
  call.flags.add("serving", serving, "List only services with a serving instance (not in Nomad).");
  call.flags.add("name", name, "Ignored, as in Nomad. Use `service info` to show one service.", "name");
  call.formats();
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  auto services = call.api().get("/v1/services", serving ? Query{{"serving", "true"}} : Query{});
  if (!services) return call.fail("Error listing service registrations: " + services.error().text);
  if (items(*services).empty()) {
    call.output("No service registrations found");
    return 0;
  }
  if (call.wants_format()) return call.print_formatted(*services);
  call.output(format_services(*services, call.api().options().name_space == "*"));
  return 0;
}

int service_info(Call& call) {
  bool verbose = false;
  bool serving = false;
  ListFlags flags;
  call.flags.add("serving", serving, "Show only serving instances (not in Nomad).");
  call.flags.add("verbose", verbose, "Show all details of each instance.");
  flags.add_to(call);
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <service>");
  const std::string wanted = trimmed(call.args[0]);
  auto found = call.api().get("/v1/services", {{"prefix", wanted}});
  if (!found) return call.fail("Error listing service registrations: " + found.error().text);
  // An exact match takes precedence over prefix matches.
  std::vector<std::pair<std::string, std::string>> names;  // namespace and name
  for (const auto& one : items(*found))
    for (const auto& service : items(at(one, {"Services"})))
      names.emplace_back(text(one, "Namespace"), text(service, "ServiceName"));
  if (const auto whole = std::ranges::find(names, wanted, &std::pair<std::string, std::string>::second);
      whole != names.end())
    names = {std::pair(*whole)};
  if (names.empty()) return call.fail(fmt::format("No service registrations with prefix {} found", quoted(wanted)));
  if (names.size() > 1)
    return call.fail("Prefix matched multiple services\n\n" +
                     format_services(*found, call.api().options().name_space == "*"));
  Query query = flags.query({{"namespace", names[0].first}});
  if (serving) query["serving"] = "true";
  auto answer = call.api().get("/v1/service/" + url_escaped(names[0].second), query);
  if (!answer) return call.fail("Error listing service registrations: " + answer.error().text);
  if (call.wants_format()) return call.print_formatted(*answer);
  std::vector<Json> instances;
  for (const auto& one : items(*answer)) instances.push_back(one);
  if (instances.empty()) {
    call.output("No service registrations found");
    return 0;
  }
  std::ranges::stable_sort(instances, {}, [](const Json& one) { return text(one, "JobID"); });
  call.output(verbose ? format_in_full(instances) : format_in_short(instances));
  call.print_next_page();
  return 0;
}

int service_delete(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.size() != 2) return call.usage("This command takes two arguments: <service> <id>");
  auto gone = call.api().remove("/v1/service/" + url_escaped(call.args[0]) + "/" + url_escaped(call.args[1]));
  if (!gone) return call.fail("Error deleting service registration: " + gone.error().text);
  call.output("Successfully deleted service registration");
  return 0;
}

}  // namespace agent::cli
