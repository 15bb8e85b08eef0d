#include "io-sim/host/files.hpp"

#include <algorithm>

#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

constexpr const char* no_such_file = ": No such file or directory";

std::string input_output_error(const std::string& what) { return what + ": Input/output error"; }

// Normalizes a path: resolves "." and "..", and removes leading, trailing and repeated slashes.
std::string clean_path(std::string_view path) {
  std::string out;
  while (!path.empty()) {
    const std::string_view part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(part.size() + 1, path.size()));
    if (part == "..")
      out.erase(out.contains('/') ? out.rfind('/') : 0);
    else if (!part.empty() && part != ".")
      (out += out.empty() ? "" : "/") += part;
  }
  return out;
}

std::vector<std::string> usual_folders(const std::vector<std::string>& tasks) {
  std::vector<std::string> out{"alloc/data/", "alloc/logs/", "alloc/tmp/"};
  for (const std::string& task : tasks)
    for (const char* const name : {"/local/", "/private/", "/secrets/", "/tmp/"}) out.push_back(task + name);
  return out;
}

bool is_in_memory(std::string_view path) {
  if (path.starts_with("alloc/") || !path.contains('/')) return false;
  path.remove_prefix(path.find('/'));
  return path.starts_with("/secrets/") || path.starts_with("/private/");
}

std::string mode_text(char kind, std::uint32_t mode) {
  std::string out = kind + std::string("rwxrwxrwx");
  for (std::size_t bit = 0; bit < 9; ++bit)
    if ((mode & (0400U >> bit)) == 0) out[bit + 1] = '-';
  return out;
}

}  // namespace

AllocFiles::FileName AllocFiles::resolve(const std::string& alloc_id, std::string_view path) const {
  std::string clean = clean_path(path);
  const std::string task = clean.substr(0, clean.find('/'));
  const auto linked = linked_tasks_.find(alloc_id);
  if (linked != linked_tasks_.end() && linked->second.contains(task) && (clean + '/').starts_with(task + "/alloc/"))
    clean.erase(0, task.size() + 1);
  return {alloc_id, std::move(clean)};
}

std::string AllocFiles::why_not_writable(const FileName& name) const {
  if (!folders_.contains(name.first)) return "open " + name.second + no_such_file;
  if (link_.is_disk_full() && !is_in_memory(name.second)) return "write " + name.second + ": No space left on device";
  return "";
}

void AllocFiles::on(const world::MakeAllocDir& wanted) {
  link_.call({.service = Service("files"),
              .takes = link_.file_time(),
              .serve =
                  [this, wanted] {
                    const bool was_missing = !folders_.contains(wanted.alloc_id);
                    return world::AllocDirMade{wanted.alloc_id, make(wanted), was_missing};
                  },
              .fail = [id = wanted.alloc_id](
                          const CallFailure&) { return world::AllocDirMade{id, input_output_error("mkdir " + id)}; }});
}

std::string AllocFiles::make(const world::MakeAllocDir& make) {
  if (!folders_.contains(make.alloc_id) && link_.is_disk_full())
    return "mkdir " + make.alloc_id + ": No space left on device";
  folders_[make.alloc_id] = make.tasks;
  for (const std::string& task : make.linked_tasks) linked_tasks_[make.alloc_id].insert(task);
  if (make.data_from.empty()) return "";
  move_folder(make.data_from, make.alloc_id, "alloc/data/");
  for (const std::string& task : make.tasks) move_folder(make.data_from, make.alloc_id, task + "/local/");
  return "";
}

void AllocFiles::move_folder(const std::string& from, const std::string& to, const std::string& path) {
  for (auto each = contents_.lower_bound({from, path});
       each != contents_.end() && each->first.first == from && each->first.second.starts_with(path); ++each) {
    contents_[{to, each->first.second}] = each->second;
    if (const auto found = details_.find(each->first); found != details_.end())
      details_[{to, each->first.second}] = found->second;
  }
  erase_below(from, path);
}

void AllocFiles::erase_below(const std::string& alloc_id, const std::string& prefix) {
  auto each = contents_.lower_bound({alloc_id, prefix});
  while (each != contents_.end() && each->first.first == alloc_id && each->first.second.starts_with(prefix)) {
    details_.erase(each->first);
    each = contents_.erase(each);
  }
}

void AllocFiles::on(const world::RemoveAllocDir& remove) {
  folders_.erase(remove.alloc_id);
  linked_tasks_.erase(remove.alloc_id);
  erase_below(remove.alloc_id, "");
}

void AllocFiles::on(const world::WriteTaskFile& write) {
  const auto& script = link_.world().script_write;
  const core::Duration usual = link_.file_time();
  const auto serve = [this, write] {
    const FileName name = resolve(write.key.alloc_id, write.path);
    std::string error =
        link_.lacks_descriptors() ? "open " + name.second + ": Too many open files" : why_not_writable(name);
    if (error.empty() && !write.is_trial) {
      contents_[name] = write.bytes;
      details_[name] = {.mode = write.mode,
                        .uid = static_cast<std::uint32_t>(write.uid.value_or(0)),
                        .gid = static_cast<std::uint32_t>(write.gid.value_or(0))};
    }
    return world::TaskFileWritten{write.token, std::move(error)};
  };
  const OutsideCall call{.service = Service("files"),
                         .token = write.token,
                         .takes = usual + (script ? script(link_.node(), write) : core::Duration{}),
                         .serve = serve,
                         .fail = [token = write.token, path = write.path](const CallFailure&) {
                           return world::TaskFileWritten{token, input_output_error("write " + path)};
                         }};
  if (is_in_memory(resolve(write.key.alloc_id, write.path).second)) return link_.call(call);
  link_.when_disk_responds([this, call] { link_.call(call); });
}

void AllocFiles::on(const world::ChangeAllocFiles& change) {
  const auto serve = [this, change] {
    for (const world::AllocFileChange& one : change.changes)
      if (std::string error = apply(change.alloc_id, one); !error.empty())
        return world::TaskFileWritten{change.token, std::move(error)};
    return world::TaskFileWritten{change.token, ""};
  };
  link_.call({.service = Service("files"),
              .token = change.token,
              .takes = link_.file_time(),
              .serve = serve,
              .fail = [token = change.token](const CallFailure&) {
                return world::TaskFileWritten{token, input_output_error("write")};
              }});
}

std::string AllocFiles::apply(const std::string& alloc_id, const world::AllocFileChange& change) {
  using Kind = world::AllocFileChange::Kind;
  const FileName name{alloc_id, clean_path(change.path)};
  if (change.kind == Kind::empty_folder) erase_below(alloc_id, name.second + '/');
  if (change.kind == Kind::empty_folder || change.kind == Kind::sync) return "";
  if (std::string error = why_not_writable(name); !error.empty()) return error;
  if (change.kind == Kind::make_folder && contents_.emplace(name, "").second) details_[name] = {'d', 0700};
  if (change.kind == Kind::make_link && contents_.emplace(name, change.bytes).second) details_[name] = {'L', 0777};
  if (change.kind == Kind::make_file && contents_[name].empty()) {
    contents_[name] = change.bytes;
    details_[name] = {'-', change.mode};
  }
  if (change.kind == Kind::write) {
    std::string& bytes = contents_[name];
    bytes.resize(change.offset);
    bytes += change.bytes;
    details_[name] = {'-', 0600};
  }
  if (!contents_.contains(name)) return change.path + no_such_file;
  if (change.kind == Kind::set_mode) details_[name].mode = change.mode;
  if (change.kind == Kind::set_owner) {
    details_[name].uid = change.uid;
    details_[name].gid = change.gid;
  }
  return "";
}

void AllocFiles::on(const world::ReadTaskFile& read) const {
  const auto serve = [this, read] {
    const auto own = contents_.find(resolve(read.key.alloc_id, read.path));
    const auto of_host = machinery_.files.find(read.path);
    if (read.on_host ? of_host == machinery_.files.end() : own == contents_.end())
      return world::TaskFileRead{read.token, "", "open " + read.path + no_such_file};
    const std::string& bytes = read.on_host ? of_host->second : own->second;
    if (bytes.size() > read.limit) return world::TaskFileRead{read.token, "", read.path + " is too large"};
    return world::TaskFileRead{read.token, bytes, ""};
  };
  link_.call({.service = Service("files"),
              .token = read.token,
              .takes = link_.file_time(),
              .serve = serve,
              .fail = [token = read.token, path = read.path](const CallFailure&) {
                return world::TaskFileRead{token, "", input_output_error("read " + path), true};
              }});
}

void AllocFiles::on(const world::ReadAllocFile& read) const {
  const auto serve = [this, read] {
    const auto found = contents_.find(resolve(read.alloc_id, read.path));
    if (found == contents_.end())
      return world::AllocFileRead{read.token, "", 0, "open " + read.path + no_such_file, world::ErrorCode::not_found};
    const std::string& bytes = found->second;
    const std::uint64_t limit = std::min(read.limit, world::max_alloc_file_read);
    return world::AllocFileRead{read.token, bytes.substr(std::min(read.offset, bytes.size()), limit), bytes.size(), ""};
  };
  link_.call({.service = Service("files"), .serve = serve, .fail = [read](const CallFailure&) {
                return world::AllocFileRead{read.token, "", 0, input_output_error("read " + read.path)};
              }});
}

world::AllocFile AllocFiles::entry(const FileName& name, const std::string& shown) const {
  const auto content = contents_.find(name);
  const auto found = details_.find(name);
  const Details details = found != details_.end()      ? found->second
                          : content == contents_.end() ? Details{'d', 0777}
                                                       : Details{};
  const std::string bytes = content == contents_.end() ? "" : content->second;
  return {.name = shown,
          .is_dir = details.kind == 'd',
          .size = bytes.size(),
          .file_mode = mode_text(details.kind, details.mode),
          .mod_time = {world_began_unix_ns},
          .uid = details.uid,
          .gid = details.gid,
          .link = details.kind == 'L' ? bytes : ""};
}

void AllocFiles::on(const world::ListAllocDir& list) const {
  const auto serve = [this, list] {
    const auto folder = folders_.find(list.alloc_id);
    std::vector<std::string> paths =
        folder == folders_.end() ? std::vector<std::string>{} : usual_folders(folder->second);
    for (auto each = contents_.lower_bound({list.alloc_id, ""});
         each != contents_.end() && each->first.first == list.alloc_id; ++each)
      paths.push_back(each->first.second + (entry(each->first, "").is_dir ? "/" : ""));
    std::string prefix = resolve(list.alloc_id, list.path).second;
    if (!prefix.empty()) prefix += '/';
    std::set<std::string> names;
    for (const std::string& path : paths)
      if (path.starts_with(prefix))
        names.insert(path.substr(prefix.size(), path.find('/', prefix.size()) - prefix.size()));
    if (names.empty())
      return world::AllocDirListed{list.token, {}, "open " + list.path + no_such_file, world::ErrorCode::not_found};
    world::AllocDirListed out{list.token, {}, ""};
    for (const std::string& name : names)
      if (!name.empty()) out.files.push_back(entry({list.alloc_id, prefix + name}, name));
    return out;
  };
  link_.call({.service = Service("files"), .serve = serve, .fail = [list](const CallFailure&) {
                return world::AllocDirListed{list.token, {}, input_output_error("open " + list.path)};
              }});
}

void AllocFiles::lose_memory() {
  const auto is_lost = [](const auto& each) { return is_in_memory(each.first.second); };
  std::erase_if(contents_, is_lost);
  std::erase_if(details_, is_lost);
}

void AllocFiles::clear() {
  folders_.clear();
  linked_tasks_.clear();
  contents_.clear();
  details_.clear();
}

}  // namespace io_sim
