// Routes for allocation files. They are served by the client that runs the allocation.
#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "core/api/allocs/content_type.hpp"
#include "core/api/routes.hpp"
#include "core/base/base64.hpp"
#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::uint64_t to_the_end = std::numeric_limits<std::uint64_t>::max();

// Normalizes `path`. Returns nullopt if it escapes the allocation directory.
std::optional<std::string> clean_path(std::string_view path) {
  if (path.find('\0') != std::string_view::npos) return std::nullopt;
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const auto slash = path.find('/');
    const std::string_view part = path.substr(0, slash);
    path = slash == std::string_view::npos ? std::string_view{} : path.substr(slash + 1);
    if (part.empty() || part == ".") continue;
    if (part == "..") {
      if (parts.empty()) return std::nullopt;
      parts.pop_back();
    } else {
      parts.push_back(part);
    }
  }
  std::string out;
  for (const auto part : parts) out += (out.empty() ? "" : "/") + std::string(part);
  return out;
}

Answer escapes() { return failure(400, "Path escapes the alloc directory"); }

Answer host_failure(world::ErrorCode code, const std::string& error) {
  return failure(code == world::ErrorCode::not_found ? 404 : 500, error);
}

// Stores `path` under `key`. JSON strings must be UTF-8, so a path that is not valid UTF-8 is also stored in base64,
// under `key` + "Bytes". Callers need the exact bytes to request the file.
void put_path(json::object& out, const std::string& key, const std::string& path) {
  out[key] = path;
  if (!base::is_utf8(path)) out[key + "Bytes"] = base::to_base64(path);
}

// UID, GID and LinkTarget are extensions to Nomad's API. They let a client make an exact copy of a directory
// (core/client/alloc/migration.hpp).
json::object file_json(const world::AllocFile& file) {
  json::object out{{"Name", ""},
                   {"IsDir", file.is_dir},
                   {"Size", file.size},
                   {"FileMode", file.file_mode},
                   {"ModTime", describe::to_json(file.mod_time)},
                   {"UID", file.uid},
                   {"GID", file.gid}};
  put_path(out, "Name", file.name);
  if (!file.link.empty()) put_path(out, "LinkTarget", file.link);
  return out;
}

Answer stat_answer(const world::AllocFile& file, std::string_view head, bool pretty) {
  json::object out = file_json(file);
  out["ContentType"] = content_type(file.name, head);
  return json_answer(out, pretty);
}

Answer too_much_at_once(std::uint64_t file_size) {
  return failure(500, fmt::format("file has {} bytes: read it in parts of at most {} bytes with readat, or use stream",
                                  file_size, world::max_alloc_file_read));
}

// Reads up to `limit` bytes at `offset`. If the range is too large for one read, the request fails instead of returning
// part of it.
Outcome read_file(const Call& call, std::uint64_t offset, std::uint64_t limit) {
  const std::string given = call.query.get("path");
  if (given.empty()) return failure(400, "must provide a file name");
  const auto path = clean_path(given);
  if (!path) return escapes();
  if (auto there = other_client(call)) return std::move(*there);
  return ReadFile{
      {.alloc_id = call.id, .path = *path, .offset = offset, .limit = std::min(limit, world::max_alloc_file_read)},
      [offset, limit](const world::AllocFileRead& read) {
        if (!read.error.empty()) return host_failure(read.code, read.error);
        if (read.bytes.size() < std::min(limit, read.file_size - std::min(offset, read.file_size)))
          return too_much_at_once(read.file_size);
        return Answer{200,
                      {{"Content-Type", "text/plain"},
                       {"Content-Security-Policy", "sandbox"},
                       {"X-Content-Type-Options", "nosniff"}},
                      read.bytes};
      }};
}

Answer not_boolean(std::string_view name) {
  return failure(400, fmt::format("Failed to parse {} field to boolean", name));
}

/// Sets the options in `what` from the query parameters that log streams and file streams share.
Outcome stream(Call& call, FollowLog what) {
  const auto plain = call.query.boolean("plain", false);
  if (!plain) return not_boolean("plain");
  const auto offset = call.query.number("offset", 0);
  if (!offset || *offset > static_cast<std::uint64_t>(INT64_MAX)) return failure(400, "error parsing offset");
  const std::string origin = call.query.get("origin");
  if (!origin.empty() && origin != "start" && origin != "end") return failure(400, "origin must be start or end");
  const auto until_end = call.query.boolean("until_end", false);
  if (!until_end) return not_boolean("until_end");
  if (auto there = other_client(call)) return std::move(*there);
  // By default a framed stream stays open after the task ends, as users of Nomad's client library expect. A plain
  // stream usually goes to a terminal, so it closes.
  what.until_task_ends = *plain || *until_end;
  what.offset = static_cast<std::int64_t>(*offset);
  what.from_end = origin == "end";
  what.plain = *plain;
  return what;
}

}  // namespace

Outcome fs_logs(Call& call) {
  const std::string task = call.query.get("task");
  const std::string type = call.query.get("type");
  if (task.empty()) return failure(400, "must provide task name");
  if (task.find('/') != std::string::npos || task.find('\0') != std::string::npos) return escapes();
  if (type != "stdout" && type != "stderr") return failure(400, "Log type must be stdout or stderr");
  const auto follow = call.query.boolean("follow", false);
  if (!follow) return not_boolean("follow");
  return stream(call, {.alloc_id = call.id, .task = task, .type = type, .follow = *follow});
}

Outcome fs_stream(Call& call) {
  const auto path = clean_path(call.query.get("path"));
  if (!path) return escapes();
  if (path->empty()) return failure(400, "must provide a file name");
  const auto follow = call.query.boolean("follow", true);
  if (!follow) return not_boolean("follow");
  return stream(call, {.alloc_id = call.id, .path = *path, .follow = *follow});
}

Outcome fs_cat(Call& call) { return read_file(call, 0, to_the_end); }

Outcome fs_read_at(Call& call) {
  const auto offset = call.query.number("offset", 0);
  if (!offset || !call.query.has("offset")) return failure(400, "error parsing offset");
  // A limit of 0 or -1, or no limit, reads to the end of the file.
  std::uint64_t limit = to_the_end;
  if (const std::string given = call.query.get("limit"); !given.empty() && given != "-1") {
    const auto parsed = call.query.number("limit", 0);
    if (!parsed) return failure(400, "error parsing limit");
    if (*parsed > 0) limit = *parsed;
  }
  return read_file(call, *offset, limit);
}

Outcome fs_list(Call& call) {
  const auto path = clean_path(call.query.get("path"));
  if (!path) return escapes();
  if (auto there = other_client(call)) return std::move(*there);
  const bool pretty = call.query.pretty();
  return ListFiles{{.alloc_id = call.id, .path = *path}, [pretty](const world::AllocDirListed& listed) {
                     if (!listed.error.empty()) return host_failure(listed.code, listed.error);
                     json::array out;
                     for (const auto& file : listed.files) out.push_back(file_json(file));
                     return json_answer(out, pretty);
                   }};
}

Outcome fs_stat(Call& call) {
  const auto path = clean_path(call.query.get("path"));
  if (call.query.get("path").empty()) return failure(400, "must provide a file name");
  if (!path) return escapes();
  if (auto there = other_client(call)) return std::move(*there);
  const bool pretty = call.query.pretty();
  // A file's attributes come from listing its parent. The allocation directory has no listable parent, so it is only
  // reported as an existing directory.
  const auto slash = path->rfind('/');
  const std::string folder = slash == std::string::npos ? "" : path->substr(0, slash);
  const std::string name = slash == std::string::npos ? *path : path->substr(slash + 1);
  const auto without_content = [name, pretty](const world::AllocDirListed& listed) {
    if (!listed.error.empty()) return host_failure(listed.code, listed.error);
    if (name.empty()) return stat_answer({.name = "/", .is_dir = true}, "", pretty);
    const auto file = std::ranges::find(listed.files, name, &world::AllocFile::name);
    return file != listed.files.end() ? stat_answer(*file, "", pretty)
                                      : failure(404, fmt::format("stat {}: no such file or directory", name));
  };
  const world::ReadAllocFile head{.alloc_id = call.id, .path = *path, .limit = sniffed_bytes};
  const auto with_content = [name, pretty, head](const world::AllocDirListed& listed) -> std::optional<ReadFile> {
    const auto found = std::ranges::find(listed.files, name, &world::AllocFile::name);
    if (found == listed.files.end() || found->is_dir || found->size == 0) return std::nullopt;
    return ReadFile{head, [file = *found, pretty](const world::AllocFileRead& read) {
                      return stat_answer(file, read.bytes, pretty);
                    }};
  };
  return ListFiles{{.alloc_id = call.id, .path = folder}, without_content, with_content};
}

}  // namespace core::api
