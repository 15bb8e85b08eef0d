// Reads the files of a project: `.env`, several files, `include`, `extends`, `env_file` and profiles.
#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/compose/project.hpp"
#include "agent/cli/compose/syntax.hpp"
#include "agent/cli/compose/variables.hpp"
#include "agent/cli/files.hpp"
#include "core/base/text.hpp"
#include "core/hcl/utf8.hpp"

namespace agent::cli::compose {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_compose_file_bytes = std::size_t{2} << 20;
constexpr std::size_t max_files_read = 2'000;
constexpr std::size_t max_entries = 5'000;  // of one list or map, which are searched from their start
constexpr int max_chain = 32;               // of `include` or `extends`

void remove_resets(Node& node) {
  std::erase_if(node.children, [](const Node& child) { return child.tag == "!reset"; });
  std::ranges::for_each(node.children, remove_resets);
}

const Node* find_too_long(const Node& node) {
  for (const Node& child : node.children)
    if (const Node* const found = find_too_long(child)) return found;
  return node.children.size() > max_entries ? &node : nullptr;
}

std::string as_project_name(std::string_view text) {
  std::string name = core::base::lower_case(text);
  std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-' && c != '_'; });
  return name.erase(0, name.find_first_not_of("-_"));
}

class Loader {
 public:
  Loader(const Streams& io, Project& project)
      : io_(io),
        project_(project),
        here_(io.working_directory.empty() ? fs::current_path() : fs::path(io.working_directory)) {}

  void load(const Options& options) {
    const auto absolute = [&](const std::vector<std::string>& names) {
      std::vector<fs::path> out;
      std::ranges::transform(names, std::back_inserter(out),
                             [&](const auto& name) { return (here_ / name).lexically_normal(); });
      return out;
    };
    const auto files = absolute(options.files);
    project_.directory = files.front().parent_path();
    project_.sources.push_back({options.files.front(), project_.directory});
    const Node whole{.place = {0, 0}};
    project_.variables = environment(whole, io_.environment, absolute(options.env_files), project_.directory);
    find_name(options, files, whole);
    project_.root = read_all(whole, files, project_.directory, project_.variables, 0);
    remove_resets(project_.root);
    if (Node* const services = project_.root.find("services")) select(*services, options);
    if (project_.root["services"].children.empty() && !project_.has_errors())
      project_.error(whole, project_.disabled.empty() ? "there are no services" : "all services need a -profile");
  }

 private:
  // Returns the file's bytes, and makes it the last of the project's sources.
  std::optional<std::string> open(const Node& at, const fs::path& path, const fs::path& directory) {
    const std::string name = path.lexically_proximate(here_);
    auto bytes = project_.sources.size() < max_files_read ? read_file(io_, path, max_compose_file_bytes)
                                                          : std::unexpected("too many files refer to each other");
    if (!bytes) {
      project_.error(at, fmt::format("cannot read {}: {}", name, bytes.error()));
      return std::nullopt;
    }
    project_.sources.push_back({name, directory});
    return std::move(*bytes);
  }

  void read_variables(const Node& at, const fs::path& path, bool is_raw, const Variables& outer, Variables& out) {
    auto bytes = open(at, path, {});
    if (!bytes) return;
    const std::size_t file = project_.sources.size() - 1;
    if (const auto text = core::hcl::decode_file(std::move(*bytes)))
      read_env_file(project_, file, *text, is_raw, outer, out, room_);
    else
      project_.error({.place = {file, text.error().place.line}}, text.error().found + " is not text in UTF-8");
  }

  Variables environment(const Node& at, Variables outer, std::vector<fs::path> files, const fs::path& directory) {
    if (files.empty() && is_file(io_, directory / ".env")) files.push_back(directory / ".env");
    Variables read;
    for (const fs::path& file : files) read_variables(at, file, false, outer, read);
    outer.merge(read);
    return outer;
  }

  // Other values can refer to the name, so it is read before them.
  void find_name(const Options& options, const std::vector<fs::path>& files, const Node& whole) {
    std::string name = options.project.empty() ? project_.variables["COMPOSE_PROJECT_NAME"] : options.project;
    for (auto file = files.rbegin(); name.empty() && file != files.rend(); ++file) {
      const auto documents = yaml::parse(read_file(io_, *file, max_compose_file_bytes).value_or(""), 0);
      Node written = documents && !documents->empty() ? documents->front()["name"] : Node{};
      Project ignored;
      interpolate(ignored, written, project_.variables, room_);
      name = written ? written.text : "";
    }
    project_.is_named = !name.empty();
    project_.name = as_project_name(name.empty() ? project_.directory.filename().string() : name);
    if (project_.name.empty())
      project_.error(whole, "the project needs a name of letters or digits. Give one with -project");
    project_.variables["COMPOSE_PROJECT_NAME"] = project_.name;
  }

  bool spend(const Node& at, const Node& tree) {
    if (weight_ > yaml::Limits{}.max_weight) return false;
    weight_ += tree.weight();
    if (const Node* const list = find_too_long(tree))
      project_.error(*list, fmt::format("a list or mapping can have at most {} entries", max_entries));
    else if (weight_ > yaml::Limits{}.max_weight)
      project_.error(at, fmt::format("the project expands to more than {} values", yaml::Limits{}.max_weight));
    else
      return true;
    return false;
  }

  // Returns the file's documents, interpolated and in the long syntax.
  std::vector<Node> read(const Node& at, const fs::path& path, const fs::path& directory, const Variables& variables) {
    auto bytes = weight_ <= yaml::Limits{}.max_weight ? open(at, path, directory) : std::nullopt;
    if (!bytes) return {};
    auto documents = yaml::parse(*bytes, project_.sources.size() - 1);
    if (!documents) {
      const auto& [place, found, wanted] = documents.error();
      const char* const hint = bytes->contains("\xc2\xa0") ? ". The file has no-break spaces: replace them"
                               : bytes->contains("\n\t")   ? ". Indent with spaces, not tabs"
                               : bytes->starts_with("```") ? ". Remove the lines of backticks"
                                                           : "";
      project_.error({.place = place}, fmt::format("{} (column {}); expected {}{}", found, place.column, wanted, hint));
      return {};
    }
    for (Node& document : *documents) {
      if (document && document.kind != Node::Kind::map) project_.error(document, "a Compose file must be a mapping");
      if (document.kind == Node::Kind::list || !spend(document, document)) return {};
      interpolate(project_, document, variables, room_);
      if (Node* const services = document.find("services"))
        for (Node& service : services->children)
          if (spend(service, service)) to_long_syntax(project_, service);
    }
    return std::move(*documents);
  }

  Node read_all(const Node& at, const std::vector<fs::path>& files, const fs::path& directory,
                const Variables& variables, int depth) {
    Node out;
    for (const fs::path& file : files)
      for (Node& document : read(at, file, directory, variables)) {
        for (const Node& item : document["include"].children) include(out, item, variables, depth);
        if (Node* const services = document.find("services")) {
          const Node written = *services;
          for (Node& service : services->children) service = extended(service, written, variables, 0);
        }
        merge(out, document);
      }
    return out;
  }

  void include(Node& into, const Node& item, const Variables& variables, int depth) {
    const auto paths = [&](const Node& node) {
      std::vector<fs::path> out;
      for (const std::string& name : project_.texts(node)) out.push_back(project_.path(node, name));
      return out;
    };
    const auto files = paths(item.kind == Node::Kind::map ? item["path"] : item),
               own = paths(item["project_directory"]);
    if (files.empty()) return project_.error(item, "include needs a path");
    if (depth > max_chain) return project_.error(item, "the files include each other in a cycle");
    const fs::path directory = own.empty() ? files.front().parent_path() : own.front();
    Variables inner = environment(item, variables, paths(item["env_file"]), directory);
    Node included = read_all(item, files, directory, inner, depth + 1);
    if (Node* const services = included.find("services"))
      for (Node& service : services->children) resolve_environment(service, inner);
    std::erase_if(included.children, [](const Node& section) { return section.key == "name"; });
    // A file that is included twice defines its services twice, which changes nothing.
    merge(into, included);
  }

  Node extended(const Node& service, const Node& services, const Variables& variables, int depth) {
    const Node& link = service["extends"];
    if (!link) return service;
    const std::string name = project_.text(link.kind == Node::Kind::map ? link["service"] : link);
    Node other;
    if (link["file"]) {
      const fs::path path = project_.path(link, project_.text(link["file"]));
      for (const Node& document : read(link, path, path.parent_path(), variables)) merge(other, document["services"]);
    }
    const Node& scope = link["file"] ? other : services;
    if (depth > max_chain) project_.error(link, "the services extend each other in a cycle");
    if (!scope[name]) project_.error(link, fmt::format("extends names the service \"{}\", which is not defined", name));
    if (depth > max_chain || !spend(link, scope[name])) return service;
    Node out = extended(scope[name], scope, variables, depth + 1);
    merge(out, service);
    out.key = service.key;
    out.place = out.key_place = service.key_place;
    return out;
  }

  // Fills in the variables without a value, and adds those of `env_file`, which count as interpolated.
  void resolve_environment(Node& service, const Variables& variables) {
    Node environment = service["environment"];
    Variables outer = variables;
    for (Node& entry : environment.children) {
      if (!entry && variables.contains(entry.key)) {
        entry.kind = Node::Kind::scalar;
        project_.interpolated[entry.place][entry.key] = entry.text = variables.at(entry.key);
      }
      if (entry) outer.emplace(entry.key, entry.text);
    }
    Variables read;
    const Node& files = service["env_file"];
    for (const Node& file : files.children)
      if (project_.flag(file["required"], true) || is_file(io_, file.key))
        read_variables(file, file.key, file["format"].text == "raw", outer, read);
    for (const auto& [name, value] : read) {
      const Node entry{.kind = Node::Kind::scalar, .place = files.place, .text = value, .key = name};
      if (environment.find(name) != nullptr || !spend(files, entry)) continue;
      project_.interpolated[files.place][name] = environment.set(entry).text;
    }
    std::erase_if(service.children, [](const Node& entry) { return entry.key == "env_file"; });
    environment.key = "environment";
    if (environment) service.set(std::move(environment));
  }

  void select(Node& services, const Options& options) {
    const auto profiles = !options.profiles.empty()
                              ? options.profiles
                              : core::base::split<std::string>(project_.variables["COMPOSE_PROFILES"], ", ");
    std::erase_if(services.children, [&](const Node& service) {
      const auto own = project_.texts(service["profiles"]);
      if (own.empty() || std::ranges::count(profiles, "*") > 0 ||
          std::ranges::find_first_of(own, profiles) != own.end())
        return false;
      project_.note(service["profiles"], fmt::format("{} is left out without -profile {}", service.key, own.front()));
      return project_.disabled.insert(service.key).second;
    });
    for (Node& service : services.children) {
      service.place = service.key_place;
      resolve_environment(service, project_.variables);
    }
  }

  const Streams& io_;
  Project& project_;
  fs::path here_;
  std::size_t room_ = std::size_t{32} << 20;  // for interpolation
  std::size_t weight_ = 0;                    // of all that was read or copied
};

}  // namespace

Project load(const Streams& io, const Options& options) {
  Project project;
  Loader(io, project).load(options);
  return project;
}

}  // namespace agent::cli::compose
