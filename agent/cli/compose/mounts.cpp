// Translates what a service mounts. Data goes into host volumes, and the project's small files into templates.
#include <algorithm>

#include <fmt/format.h>
#include <re2/re2.h>

#include "agent/cli/compose/draft.hpp"
#include "agent/cli/files.hpp"
#include "core/base/base64.hpp"
#include "core/base/text.hpp"
#include "core/hcl/utf8.hpp"

namespace agent::cli::compose {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_mount_bytes = 256 << 10;  // of a file or a directory that a job carries
constexpr std::size_t max_mount_files = 64;
constexpr const char *single_writer = "single-node-single-writer", *multi_writer = "single-node-multi-writer";

bool is_text(const std::string& bytes) { return !bytes.contains('\0') && !core::hcl::find_invalid_utf8(bytes); }
bool is_within(const fs::path& path, const fs::path& directory) {
  return (path / "").string().starts_with((directory / "").string());
}

class Mounts {
 public:
  Mounts(const Streams& io, Project& project, fs::path out) : io_(io), project_(project), out_(std::move(out)) {}

  // A directory that one service writes must be the same volume for those that only read it.
  void note_writes(const Draft& draft) {
    for (const Node& mount : draft.service["volumes"].children) {
      const std::string& target = mount["target"].text;
      const bool is_configuration = target.starts_with("/etc/") || target.starts_with("/docker-entrypoint");
      if (mount["type"].text == "bind" && !is_configuration && !project_.flag(mount["read_only"]))
        written_.insert(project_.path(mount, mount["source"].text));
    }
  }

  void translate(Draft& draft) {
    for (const Node& mount : project_.each(draft.get("volumes"))) {
      const std::string type = project_.text(mount, "type"), source = project_.text(mount, "source");
      const Target target{mount, project_.text(mount, "target"), project_.flag(project_.get(mount, "read_only"))};
      project_.skip(mount, "consistency");
      project_.skip(project_.get(mount, "volume"), "nocopy");
      project_.skip(project_.get(mount, "bind"), "create_host_path");
      if (!target.path.starts_with('/')) {
        project_.error(mount, "the path in the container must be absolute");
      } else if (type == "bind") {
        bind(draft, source, target);
      } else if (type == "tmpfs") {
        const Node& options = project_.get(mount, "tmpfs");
        tmpfs(draft, target, project_.bytes(project_.get(options, "size")),
              project_.integer(project_.get(options, "mode")));
      } else if (type != "volume") {
        project_.error(mount, "the type of a mount must be volume, bind or tmpfs");
      } else if (source.empty()) {
        project_.warn(mount,
                      fmt::format("the volume at {} has no name, so an update loses its data. Name it to keep them",
                                  target.path));
      } else {
        named_volume(draft, source, target);
      }
    }
    for (const Node& item : project_.each(draft.get("tmpfs"))) short_tmpfs(draft, item);
    for (const char* const section : {"secrets", "configs"})
      for (const Node& use : project_.each(draft.get(section))) secret_or_config(draft, section, use);
  }

  std::vector<VolumeFile> files(const std::list<Draft>& drafts) {
    for (const Draft& draft : drafts)
      for (const std::string& name : draft.volumes) {
        const std::string from = volumes_[name].company, to = volumes_[draft.volumes.front()].company;
        for (auto& [_, volume] : volumes_) volume.company = volume.company == from ? to : volume.company;
      }
    std::vector<VolumeFile> out;
    for (auto& [name, volume] : volumes_) {
      for (Block* const request : volume.requests)
        request->set("access_mode",
                     quote(volume.requests.size() > 1 || volume.has_replicas ? multi_writer : single_writer));
      // The volume decides where its services run, so it must be on a node that they accept.
      for (const Draft& draft : drafts)
        for (const Block& block : draft.group.blocks)
          if (block.header == "constraint" && !draft.volumes.empty() &&
              volumes_[draft.volumes.front()].company == volume.company)
            volume.spec.blocks.push_back(block);
      const std::string advice =
          volume.company == name
              ? ""
              : fmt::format("# Add the node_id of the volume {}: they must be on one node.\n", volume.company);
      out.push_back({name, volume.is_external ? "" : advice + volume.spec.body(), volume.company});
    }
    return out;
  }

 private:
  struct Target {
    const Node& at;
    std::string path;
    bool is_read_only;
  };
  struct Volume {
    Block spec;
    std::string company;
    std::vector<Block*> requests{};  // of the groups that mount it
    bool is_external = false, has_replicas = false;
  };

  static Block& docker_mount(Draft& draft, const char* type, const std::string& source, const Target& target) {
    Block& block = draft.config.add("mount").set("type", quote(type));
    if (!source.empty()) block.set("source", quote(source));
    block.set("target", quote(target.path));
    return target.is_read_only ? block.set("readonly", "true") : block;
  }

  static void tmpfs(Draft& draft, const Target& target, std::optional<std::int64_t> size,
                    std::optional<std::int64_t> mode) {
    Block& block = docker_mount(draft, "tmpfs", "", target);
    if (size) block.only("tmpfs_options").set("size", *size);
    if (mode) block.only("tmpfs_options").set("mode", fmt::format("{} # {:04o} in octal", *mode, *mode));
  }

  void short_tmpfs(Draft& draft, const Node& item) {
    const auto parts = core::base::split<std::string>(project_.text(item), ":,");
    std::optional<std::int64_t> size, mode;
    for (std::size_t i = 1; i < parts.size(); ++i) {
      if (parts[i].starts_with("size="))
        size = project_.bytes({.kind = Node::Kind::scalar, .place = item.place, .text = parts[i].substr(5)});
      else if (parts[i].starts_with("mode="))
        mode = core::base::parse_number<std::int64_t>(parts[i].substr(5), 8);
      else if (parts[i] != "rw" && !parts[i].starts_with("no"))
        project_.warn(item, fmt::format("the option {} of tmpfs is not supported, and is left out", parts[i]));
    }
    if (!parts.empty()) tmpfs(draft, {item, parts[0], false}, size, mode);
  }

  void host_volume(Draft& draft, const std::string& label, const std::string& name, const Target& target) {
    static const RE2 numeric_user(R"((\d+)(?::(\d+))?)");
    if (const auto [entry, is_new] = volumes_.try_emplace(name, Volume{{}, name}); is_new) {
      Block& spec = entry->second.spec.set("type", "\"host\"").set("name", quote(name));
      spec.set("namespace", quote(sanitized(project_.name, '-'))).set("plugin_id", "\"mkdir\"");
      Block& parameters = spec.add("parameters").set("mode", "\"0777\" # for whichever user the image has");
      if (std::string user, group; RE2::FullMatch(draft.service["user"].text, numeric_user, &user, &group))
        parameters.set("uid", quote(user)).set("gid", quote(group.empty() ? "0" : group));
      for (const char* const mode : {single_writer, multi_writer})
        spec.add("capability").set("access_mode", quote(mode)).set("attachment_mode", "\"file-system\"");
      spec.add("constraint").set("attribute", "\"${attr.driver.docker}\"").set("operator", "\"is_set\"");
    }
    if (std::ranges::count(draft.volumes, name) == 0) {
      draft.volumes.push_back(name);
      Block& request = draft.group.add("volume", label).set("type", "\"host\"").set("source", quote(name));
      volumes_[name].requests.push_back(&request.set("sticky", "true").set("attachment_mode", "\"file-system\""));
      for (const Node* const count : {&draft.service["deploy"]["replicas"], &draft.service["scale"]})
        volumes_[name].has_replicas |= project_.integer(*count) > 1;
    }
    draft.may_overlap = false;
    Block& block = draft.task.add("volume_mount").set("volume", quote(label)).set("destination", quote(target.path));
    if (target.is_read_only) block.set("read_only", "true");
    if (const Node& selinux = project_.get(target.at["bind"], "selinux"))
      block.set("selinux_label", quote(selinux.text));
  }

  void named_volume(Draft& draft, const std::string& label, const Target& target) {
    const Node& declared = project_.get(project_.get(project_.root, "volumes"), label);
    if (declared.key.empty())
      return project_.error(target.at, fmt::format("the volume {} is not in the section volumes", label));
    if (target.at["volume"]["subpath"])
      project_.error(target.at, "subpath is not supported. Use a volume for each directory");
    const Node& external = project_.skip(declared, "external");
    const bool is_external = external.kind == Node::Kind::map || project_.flag(external);
    std::string name = project_.text(external["name"] ? external["name"] : project_.get(declared, "name"));
    // A node has each name once, whatever the namespace.
    if (name.empty()) name = is_external ? label : project_.name + '_' + label;
    name = sanitized(name, '-', "_.");
    project_.skip(declared, "labels");
    if (declared["driver"].text == "local") project_.skip(declared, "driver");
    if (is_external)
      project_.warn(declared, fmt::format("{} is external. Register its directory as the host volume {}", label, name));
    host_volume(draft, label, name, target);
    volumes_[name].is_external = is_external;
  }

  void bind(Draft& draft, const std::string& source, const Target& target) {
    const fs::path path = project_.path(target.at, source);
    // The machines' own files, and the user's, are never read into a job.
    if ((source.starts_with('/') && !is_within(path, project_.directory)) || source.starts_with('~')) {
      project_.warn(target.at,
                    fmt::format("{} is a path of whichever machine runs the task. It must exist there, and the "
                                "clients' docker plugin needs volumes.enabled. For data, use a named volume",
                                source));
      Block& block = docker_mount(draft, "bind", path, target);
      if (const Node& propagation = project_.get(target.at["bind"], "propagation"))
        block.add("bind_options").set("propagation", quote(propagation.text));
      draft.may_overlap &= target.is_read_only;
      return;
    }
    project_.skip(target.at["bind"], "selinux");
    if (!is_within(project_.directory, path.parent_path()) && written_.contains(path.parent_path()))
      project_.warn(target.at,
                    source + " is separate from its parent directory, which is mounted, too. Mount only that");
    const Node &build = draft.service["build"], &context = build.kind == Node::Kind::map ? build["context"] : build;
    if (source.find(':') == 1 || source.starts_with('\\')) {
      project_.error(target.at,
                     source + " is a path of Windows. Use one that is relative to the project, or a named volume");
    } else if (is_within(project_.directory, path) ||
               (build && is_within(project_.path(context ? context : build, context.text), path))) {
      project_.warn(target.at,
                    fmt::format("{} is the project's source, and is not mounted. The image must contain it", source));
    } else if (is_file(io_, path)) {
      const auto bytes = io_.read_file || fs::is_regular_file(path) ? read_file(io_, path, max_mount_bytes)
                                                                    : std::unexpected("not a regular file");
      if (!bytes || (!is_text(*bytes) && !target.is_read_only))
        return project_.error(
            target.at,
            fmt::format("the job cannot carry {}: {}. Put it into the image, or its directory into a named volume",
                        source, bytes ? "it is writable, and not text" : bytes.error()));
      docker_mount(draft, "bind", carry(draft, path, *bytes), target);
      if (!target.is_read_only)
        project_.note(target.at, source + " is copied into the job, so what the container writes to it is not kept");
    } else if (!file_exists(io_, path) && path.has_extension() && path.extension() != ".d" &&
               fs::path(target.path).has_extension()) {
      project_.error(target.at, fmt::format("the file {} does not exist. Create it, or remove the mount", source));
    } else {
      directory(draft, source, path, target);
    }
  }

  void directory(Draft& draft, const std::string& source, const fs::path& path, const Target& target) {
    const auto names =
        file_exists(io_, path)
            ? list_files(io_, path,
                         [](const std::string& name) {
                           return !fs::path(name).filename().string().starts_with(".git") && !name.ends_with(".keep");
                         })
            : std::vector<std::string>{};
    Variables contents;
    std::size_t room = max_mount_bytes;
    for (std::size_t i = 0; names && i < names->size() && names->size() <= max_mount_files && !written_.contains(path);
         ++i)
      if (auto bytes = read_file(io_, path / (*names)[i], room))
        room -= (contents[(*names)[i]] = std::move(*bytes)).size();
    if (!contents.empty() && contents.size() == names->size()) {
      for (const auto& [name, bytes] : contents) carry(draft, path / name, bytes);
      docker_mount(draft, "bind", destination(path), target);
      if (!target.is_read_only)
        project_.note(target.at, source + " is copied into the job, so what the container writes to it is not kept");
      return;
    }
    const std::string label =
        "dir-" + sanitized(destination(path).substr(std::string_view("local/").size()), '.', "-_");
    host_volume(draft, label, project_.name + '_' + label, target);
    if (names && names->empty())
      return project_.note(target.at, fmt::format("{} becomes the volume {}_{}", source, project_.name, label));
    project_.warn(
        target.at,
        fmt::format("{} becomes the volume {}_{}, which starts empty. Copy its files into that, or into the image. "
                    "Up to 64 files and 256 KiB travel with the job if all mounts have :ro",
                    source, project_.name, label));
  }

  // Files keep their paths, so that one that is mounted twice is written once.
  std::string destination(const fs::path& path) const {
    fs::path out = "local";
    for (const fs::path& part : path.lexically_relative(project_.directory))
      out /= part == ".." ? fs::path("_up") : part;
    return out;
  }

  // Returns the text of a template that writes these bytes from the job's variable.
  static std::string from_variable(Draft& draft, const std::string& name, const std::string& bytes) {
    const std::string key = draft.store(name, is_text(bytes) ? bytes : core::base::to_base64(bytes));
    return quote(fmt::format(R"({{{{ with nomadVar "nomad/jobs/{}" }}}}{{{{ .{}.Value{} }}}}{{{{ end }}}})",
                             draft.file.name, key, is_text(bytes) ? "" : " | base64Decode"));
  }

  std::string carry(Draft& draft, const fs::path& path, const std::string& bytes) {
    const std::string to = destination(path), from = quote(path.lexically_relative(out_).string());
    if (!carried_.emplace(&draft, to).second) return to;
    Block& block = draft.task.add("template").set("destination", quote(to));
    if (std::error_code ignored; (fs::status(path, ignored).permissions() & fs::perms::owner_exec) != fs::perms::none)
      block.set("perms", "\"755\"");
    if (is_text(bytes)) draft.settings += bytes + '\n';
    if (bytes.empty()) {
      block.set("data", quote(R"({{ "" }})"));
    } else if (sounds_secret(path.filename().string()) || contains_secret(bytes)) {
      block.set("data", from_variable(draft, path.filename(), bytes)).set("change_mode", "\"noop\"");
    } else if (!is_text(bytes) || bytes.contains('\r') || bytes.starts_with("\xef\xbb\xbf")) {
      block.set("data", fmt::format(R"("{{{{ base64Decode `${{filebase64({})}}` }}}}")", from));
    } else {
      std::string delimiter = "{{nomad";
      while (bytes.contains(delimiter)) delimiter += '_';
      block.set("data", fmt::format("file({})", from))
          .set("left_delimiter", quote(delimiter) + " # the file is copied as it is");
    }
    return to;
  }

  void secret_or_config(Draft& draft, const std::string& section, const Node& use) {
    const std::string name = project_.text(use, "source");
    const Node& declared = project_.get(project_.get(project_.root, section), name);
    project_.skip(declared, "name");
    project_.skip(declared, "labels");
    const std::string file = project_.text(declared, "file"), variable = project_.text(declared, "environment");
    const Node& content = project_.get(declared, "content");
    std::expected<std::string, std::string> bytes = std::unexpected(
        declared.key.empty() ? "it is not in the section " + section : "give it a file or an environment variable");
    if (!file.empty()) bytes = read_file(io_, project_.path(declared, file), max_mount_bytes);
    if (!variable.empty()) bytes = std::unexpected(variable + " is not set");
    if (project_.variables.contains(variable)) bytes = project_.variables.at(variable);
    if (content) bytes = project_.text(content);
    if (!bytes)
      return project_.error(declared ? declared : use, fmt::format("cannot read {}{}: {}", name,
                                                                   file.empty() ? "" : " from " + file, bytes.error()));
    const fs::path target =
        fs::path(section == "secrets" ? "/run/secrets" : "/") / (use["target"] ? project_.text(use, "target") : name);
    const bool is_plain_file = section == "configs" && !file.empty() && !use["uid"] && !use["gid"] && !use["mode"];
    std::string source =
        "secrets/" +
        sanitized(target.string().substr(target.string().starts_with("/run/secrets/") ? 13 : 1), '_', ".-");
    if (is_plain_file) {
      source = carry(draft, project_.path(declared, file), *bytes);
    } else {
      Block& block = draft.task.add("template").set("destination", quote(source));
      block.set("data", from_variable(draft, name, *bytes)).set("change_mode", "\"noop\"");
      for (const char* const owner : {"uid", "gid"})
        if (const auto id = project_.integer(project_.get(use, owner))) block.set(owner, *id);
      if (const auto mode = project_.integer(project_.get(use, "mode")))
        block.set("perms", fmt::format("\"{:o}\"", *mode));
      if (section == "configs") draft.settings += *bytes + '\n';
    }
    docker_mount(draft, "bind", source, {use, target, true});
  }

  const Streams& io_;
  Project& project_;
  fs::path out_;
  std::set<fs::path> written_;
  std::set<std::pair<const Draft*, std::string>> carried_;
  std::map<std::string, Volume> volumes_;
};

}  // namespace

std::vector<VolumeFile> translate_mounts(const Streams& io, std::list<Draft>& drafts, const fs::path& out) {
  if (drafts.empty()) return {};
  Mounts mounts(io, drafts.front().project, out);
  for (const Draft& draft : drafts) mounts.note_writes(draft);
  for (Draft& draft : drafts) mounts.translate(draft);
  return mounts.files(drafts);
}

}  // namespace agent::cli::compose
