// Puts the jobs together: their types, counts, updates and dependencies. Reports the keys that no step has read.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <re2/re2.h>

#include "agent/cli/compose/draft.hpp"
#include "core/hcl/format.hpp"

namespace agent::cli::compose {
namespace {

constexpr std::size_t max_services = 500;
constexpr const char* completed = "service_completed_successfully";

// What to do about a key that is left out, by a pattern for it. Any other key of a service is unknown to Compose, too.
constexpr std::array<std::pair<const char*, const char*>, 10> left_out{{
    {"cpus|cpuset|cpu_\\w+",
     "Tasks share the processors. For a limit, set cpu and cpu_hard_limit in the converted job"},
    {"gpus|device_cgroup_rules|devices", "Use a device block in the converted job"},
    {"post_start|pre_start|pre_stop", "Use a task with a lifecycle block in the converted job"},
    {"ipv[46]_address|ipam|link_local_ips|external_links|domainname", "Call services by their names"},
    {"driver|driver_opts", "For storage from elsewhere, register its mounted directory as a host volume"},
    {"volumes_from", "Mount a named volume in both services"},
    {"label_file|annotations|labels", "Put labels into the key labels of the service itself"},
    {"use_api_socket", "Mount Docker's socket"},
    {"restart", "A job is not restarted with its dependencies. Use nomad job restart"},
    {"blkio_config|cgroup_parent|credential_spec|isolation|mem_swappiness|memswap_limit|oom_kill_disable|models|"
     "provider|"
     "pull_refresh_after|storage_opt",
     "Remove it if the service works without it"},
}};

void report_unread(Project& project) {
  const auto is_among = [](const Node* node, const Node& map) { return &map[node->key] == node; };
  const Node& services = project.root["services"];
  for (const char* const section : {"volumes", "secrets", "configs"}) project.get(project.root, section);
  for (const Node* const node : project.unread(project.root)) {
    const Node at{.place = node->key_place.file == node->place.file ? node->key_place : node->place};
    const auto* const known =
        std::ranges::find_if(left_out, [&](const auto& one) { return RE2::FullMatch(node->key, one.first); });
    // A volume, secret or config that no service uses has no effect.
    if (is_among(node, project.root["volumes"]) || is_among(node, project.root["secrets"]) ||
        is_among(node, project.root["configs"]))
      continue;
    const bool is_top = is_among(node, project.root) ||
                        std::ranges::any_of(services.children, [&](const Node& one) { return is_among(node, one); });
    if (is_top && known == left_out.end())
      project.error(
          at, fmt::format("{} is not a key that Compose has here. Check its spelling and indentation", node->key));
    else
      project.warn(at, fmt::format("{} is not supported, and is left out. {}", node->key,
                                   (known != left_out.end() ? *known : left_out.back()).second));
  }
}

void translate_placement(Draft& draft) {
  static const RE2 constraint(R"(\s*node\.(hostname|labels\.([\w.-]+))\s*(==|!=)\s*(\S+)\s*)");
  Project& project = draft.project;
  for (const Node& item : project.each(project.get(project.get(draft.get("deploy"), "placement"), "constraints"))) {
    std::string subject, label, sign, value;
    if (!RE2::FullMatch(item.text, constraint, &subject, &label, &sign, &value)) {
      project.warn(item,
                   "this constraint is left out. Use node.hostname or node.labels, which are the node's name and meta");
      continue;
    }
    draft.group.add("constraint")
        .set("attribute", label.empty() ? "\"${node.unique.name}\"" : "\"${meta." + label + "}\"")
        .set("operator", sign == "==" ? "\"=\"" : "\"!=\"")
        .set("value", quote(value));
  }
}

// Compose has no mark for a task that ends. It shows in how others wait for it, or in that it is not to be restarted.
bool runs_once(const Draft& draft, const std::string& restart, const std::list<Draft>& drafts) {
  const auto is_awaited = [&](const char* condition) {
    return std::ranges::any_of(drafts, [&](const Draft& other) {
      return other.service["depends_on"][draft.service.key]["condition"].text == condition;
    });
  };
  if (is_awaited(completed) || draft.service["deploy"]["mode"].text.ends_with("-job")) return true;
  if (draft.is_server || is_awaited("service_healthy") || restart == "always" || restart == "unless-stopped" ||
      restart == "any")
    return false;
  const bool is_once = restart == "no" || restart == "none";
  draft.project.note(
      draft.service,
      draft.service.key + (is_once ? " runs once, and job run waits for its end. If it has none, set restart: always"
                                   : " is started again whenever it ends. If it should run once, set restart: \"no\""));
  return is_once;
}

void translate_policies(Draft& draft, const std::list<Draft>& drafts) {
  static const RE2 policy(R"(|no|always|unless-stopped|on-failure(:\d+)?|none|any)");
  Project& project = draft.project;
  const Node& deploy = draft.get("deploy");
  const Node &condition = project.get(project.get(deploy, "restart_policy"), "condition"),
             &plain = draft.get("restart");
  const std::string restart = project.text(condition ? condition : plain);
  if (!RE2::FullMatch(restart, policy))
    project.error(condition ? condition : plain, "restart must be \"no\", always, on-failure or unless-stopped");
  draft.file.is_batch = runs_once(draft, restart, drafts);
  const bool is_global = project.text(deploy, "mode").starts_with("global");
  if (is_global || draft.file.is_batch)
    draft.job.set("type", !is_global ? "\"batch\"" : draft.file.is_batch ? "\"sysbatch\"" : "\"system\"");
  const auto scale = project.integer(draft.get("scale"));
  if (const auto count = project.integer(project.get(deploy, "replicas")).value_or(scale.value_or(1)); count != 1) {
    draft.group.set("count", count);
    if (count > 1 && draft.volumes.empty()) draft.group.add("spread").set("attribute", "\"${node.unique.name}\"");
  }
  project.skip(deploy, "endpoint_mode");
  if (draft.file.is_batch) {
    std::erase_if(draft.group.blocks, [](const Block& block) { return block.header == "update"; });
    if (restart.starts_with("on-failure")) return;
    draft.group.add("restart").set("attempts", "0");
    if (!is_global) draft.group.add("reschedule").set("attempts", "0");
    return;
  }
  const auto waits = [&](const Draft& other) { return bool(other.service["depends_on"][draft.service.key]); };
  if (!draft.file.has_ports && (draft.is_server || std::ranges::any_of(drafts, waits)))
    project.warn(
        draft.service,
        draft.service.key + " has no known port, so other services cannot call it. If they do, add expose: [PORT]");
  // Docker never gives up on a container.
  draft.group.add("restart")
      .set("attempts", 10)
      .set("interval", "\"1m\"")
      .set("delay", "\"5s\"")
      .set("mode", "\"delay\"");
  const Node& update = project.get(deploy, "update_config");
  if (const auto parallel = project.integer(project.get(update, "parallelism")); parallel > 1)
    draft.group.only("update").set("max_parallel", *parallel);
  if (project.text(update, "failure_action") == "rollback") draft.group.only("update").set("auto_revert", "true");
  const std::string order = project.text(update, "order");
  // A proxy learns later than a short name that an instance is leaving.
  if (draft.file.has_ports) draft.group.set("shutdown_delay", draft.has_host_name ? "\"10s\"" : "\"2s\"");
  if (order == "start-first" && (!draft.may_overlap || is_global))
    project.warn(update["order"],
                 "start-first is left out, because two versions cannot share a volume or a published port");
  else if (draft.may_overlap && !is_global && (order == "start-first" || (order.empty() && draft.has_host_name)))
    for (const char* const block : {"update", "migrate"}) draft.group.only(block).set("start_before_stop", "true");
}

void translate_dependencies(Draft& draft, std::list<Draft>& drafts) {
  Project& project = draft.project;
  std::vector<std::pair<std::string, const Node*>> links;
  for (const Node& link : project.each(draft.get("depends_on"))) links.emplace_back(link.key, &link);
  for (const Node& link : project.each(draft.get("links")))
    links.emplace_back(link.text.substr(0, link.text.find(':')), &link);
  for (const auto& [name, link] : links) {
    const Node settings = link->kind == Node::Kind::map ? *link : Node{};
    const std::string condition = settings ? project.text(*link, "condition") : "";
    const bool is_required = !settings || project.flag(project.get(*link, "required"), true);
    const auto other = std::ranges::find(drafts, name, [](const Draft& one) { return one.service.key; });
    if (other == drafts.end() && is_required)
      project.error(*link, fmt::format("{} depends on {}, which is not {}", draft.service.key, name,
                                       project.disabled.contains(name) ? "in an enabled profile" : "defined"));
    if (other == drafts.end() || std::ranges::count(draft.file.dependencies, other->file.name) > 0) continue;
    if (!condition.empty() && condition != completed && condition != "service_started" &&
        condition != "service_healthy")
      project.error(*link, "condition must be service_started, service_healthy or service_completed_successfully");
    if (other->file.is_batch && condition != completed) {
      project.note(*link, fmt::format("{} runs once, and is not waited for without condition: {}", name, completed));
      continue;
    }
    draft.file.dependencies.push_back(other->file.name);
    Block& job = draft.job.only("dependency").add("job").set("name", quote(other->file.name));
    if (condition != completed) {
      job.set("status", "\"jobRunning\"");
      continue;
    }
    // A release must wait for its own migration, not for the last one.
    const std::string key = sanitized("image_of_" + name, '_');
    job.set("match", list_of({quote(key)}));
    for (Block* const meta : {&draft.job.only("meta"), &other->job.only("meta")})
      if (!meta->attributes.contains(key + " =")) meta->set(key, quote(other->image));
  }
}

std::string formatted(std::string text) { return core::hcl::formatted(core::hcl::Source("", std::move(text))); }

std::string job_text(Draft& draft) {
  if (draft.reads_secrets)
    draft.task.blocks.push_front(
        Block{"secret \"compose\""}.set("provider", "\"nomad\"").set("path", quote("nomad/jobs/" + draft.file.name)));
  draft.task.blocks.push_front(draft.config);
  draft.group.blocks.push_back(draft.task);
  draft.job.blocks.push_back(draft.group);
  return formatted(fmt::format("job {} {{\n{}}}\n", quote(draft.file.name), draft.job.body()));
}

// Returns the jobs, each after its dependencies.
std::vector<JobFile> in_order(std::list<Draft>& drafts) {
  std::vector<JobFile> out;
  std::set<std::string> done;
  while (!drafts.empty()) {
    auto next = std::ranges::find_if(drafts, [&](const Draft& draft) {
      return std::ranges::all_of(draft.file.dependencies, [&](const std::string& name) { return done.contains(name); });
    });
    if (next == drafts.end())
      next = drafts.begin(),
      next->project.error(next->service,
                          next->service.key + " waits for services that depend on each other in a cycle");
    next->file.text = job_text(*next);
    if (!done.insert(next->file.name).second)
      next->project.error(next->service, "two services would both become the job " + next->file.name);
    out.push_back(std::move(next->file));
    drafts.erase(next);
  }
  return out;
}

}  // namespace

Conversion convert(const Streams& io, Project& project, const Options& options, const std::filesystem::path& out) {
  Conversion conversion{.name_space = sanitized(project.name, '-'), .jobs = {}, .volumes = {}};
  const Node& services = project.get(project.root, "services");
  if (services.kind != Node::Kind::map || services.children.size() > max_services) {
    project.error(services, fmt::format("services must be a mapping of at most {} names", max_services));
    return conversion;
  }
  for (const std::string& given : options.images)
    if (const std::string name = given.substr(0, given.find('='));
        name == given || (services[name].key.empty() && !project.disabled.contains(name)))
      project.error({.place = {0, 0}},
                    fmt::format("-image {} must be SERVICE=IMAGE, for a service of this project", given));
  for (const char* const key : {"version", "name", "include"}) project.skip(project.root, key);
  const Node& networks = project.skip(project.root, "networks");
  if (networks.children.size() > 1 || (!networks.children.empty() && networks.children[0].weight() > 2))
    project.warn(networks, "networks are left out: all services of the cluster can reach each other and the internet");

  const Variables passwords = find_passwords(services);
  std::list<Draft> drafts;
  for (const Node& service : project.each(services)) {
    Draft& draft =
        drafts.emplace_back(Draft{project, passwords, service, {sanitized(service.key, '-', "_"), "", {}, {}}});
    draft.job.set("namespace", quote(conversion.name_space));
    for (const char* const key : {"extends", "profiles", "attach", "develop"}) project.skip(service, key);
    translate_container(draft, options);
    translate_placement(draft);
  }
  conversion.volumes = translate_mounts(io, drafts, out);
  for (VolumeFile& volume : conversion.volumes) volume.text = formatted(volume.text);
  for (Draft& draft : drafts) translate_network(io, draft, drafts);
  for (Draft& draft : drafts) translate_policies(draft, drafts);
  for (Draft& draft : drafts) translate_dependencies(draft, drafts);
  report_unread(project);
  conversion.jobs = in_order(drafts);
  return conversion;
}

}  // namespace agent::cli::compose
