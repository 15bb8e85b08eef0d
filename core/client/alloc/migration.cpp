#include "core/client/alloc/migration.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/base/url.hpp"
#include "core/base/utf8.hpp"
#include "core/describe/text.hpp"

namespace core::client {
namespace {

using FileChange = world::AllocFileChange;

constexpr Duration previous_poll_interval = 1s;
// Enough retries to outlast a leader election or an agent restart.
constexpr int max_migration_tries = 60;
constexpr Duration migration_retry_pause = 1s;
constexpr std::size_t max_folder_depth = 200;
constexpr std::size_t max_changes_at_once = 256;
constexpr std::size_t max_json_on_loop = 64 * 1024;

// URL-escapes `bytes` if they are not valid UTF-8. Errors appear in task events, which must be valid UTF-8.
std::string printable(const std::string& bytes) { return base::is_utf8(bytes) ? bytes : base::url_escaped(bytes); }

FileChange owner_of(const std::string& path, const RemoteFile& file) {
  return {.kind = FileChange::Kind::set_owner, .path = path, .uid = file.uid, .gid = file.gid};
}

// Set the mode last, because chown may clear mode bits.
void add_owner_and_mode(std::vector<FileChange>& changes, const std::string& path, const RemoteFile& file) {
  changes.push_back(owner_of(path, file));
  changes.push_back({.kind = FileChange::Kind::set_mode, .path = path, .mode = file.mode});
}

}  // namespace

Migration::Migration(Plan plan, Instant now) : plan_(std::move(plan)), ends_(now + time_limit), roots_{"alloc/data"} {
  for (const std::string& task : plan_.tasks) roots_.push_back(task + "/local");
  asked_.https = plan_.https;
}

Migration::Action Migration::begin() { return ask_for_allocation({}); }

bool Migration::is_costly(const world::HttpAnswered& answer) const {
  return stage_ != Stage::piece && answer.body.size() > max_json_on_loop;
}

Migration::Action Migration::get(Stage stage, std::string target, std::string waits_for, Duration pause) {
  stage_ = stage;
  failures_ = 0;
  first_error_.clear();
  asked_ = {std::move(target), asked_.https, pause, std::move(waits_for)};
  return asked_;
}

Migration::Action Migration::ask_for_allocation(Duration pause) {
  return get(Stage::allocation, "/v1/allocation/" + plan_.from, "the status of allocation " + plan_.from, pause);
}

Migration::Action Migration::on(Instant now, const world::HttpAnswered& answer) {
  base::check(stage_ != Stage::writing && stage_ != Stage::clearing && stage_ != Stage::done,
              "an HTTP request is pending");
  if (now >= ends_) return fail("timed out after " + describe::duration_text(time_limit));
  // A task that is new in this allocation has no directory in the previous one.
  const bool lists_a_task = stage_ == Stage::listing && folders_.size() == 1 && next_root_ > 1;
  if (lists_a_task && answer.status == 404) return on_listing("[]");
  if (!answer.error.empty() || answer.status != 200) return on_refusal(answer);
  if (stage_ == Stage::allocation) return on_allocation(answer.body);
  if (stage_ == Stage::node) return on_node(answer.body);
  return stage_ == Stage::listing ? on_listing(answer.body) : on_piece(answer.body);
}

Migration::Action Migration::on_refusal(const world::HttpAnswered& answer) {
  constexpr std::size_t longest_body = 1000;
  const bool answered = answer.error.empty();
  std::string error = fmt::format(
      "{}: {}", asked_.target,
      answered ? fmt::format("{} {}", answer.status, printable(answer.body.substr(0, longest_body))) : answer.error);
  // A configuration reload may switch the API between HTTP and HTTPS at any time. An HTTPS server answers plain HTTP
  // with status 400, and an HTTP server fails the TLS handshake. In both cases, retry immediately with the other
  // protocol, and keep using it if it works.
  const bool may_be_protocol =
      asked_.https ? !answered && answer.code == world::ErrorCode::unspecified : answered && answer.status == 400;
  if (may_be_protocol) {
    asked_.https = !asked_.https;
    if (first_error_.empty()) {
      first_error_ = std::move(error);
      asked_.pause = {};
      return asked_;
    }
    error = first_error_;
  }
  first_error_.clear();
  const bool may_pass = may_be_protocol || !answered || answer.status >= 500 || answer.status == 429;
  if (!may_pass || ++failures_ == max_migration_tries) return fail(std::move(error));
  asked_.pause = migration_retry_pause;
  return asked_;
}

Migration::Action Migration::on_allocation(const std::string& body) {
  const auto previous = parse_remote_allocation(body);
  if (!previous) return fail(asked_.target + " did not return JSON");
  if (previous->status == "complete" || previous->status == "failed") return walk();
  if (previous->status == "lost") return fail("the previous allocation's node is down");
  return get(Stage::node, "/v1/node/" + base::url_escaped(previous->node_id),
             "the status of the previous allocation's node");
}

// Checks the node's status too, because the node can be down before the servers mark its allocation as lost.
Migration::Action Migration::on_node(const std::string& body) {
  const auto status = parse_remote_node_status(body);
  if (!status) return fail(asked_.target + " did not return JSON");
  return *status == "down" ? fail("the previous allocation's node is down")
                           : ask_for_allocation(previous_poll_interval);
}

Migration::Action Migration::on_listing(const std::string& body) {
  OpenFolder& folder = folders_.back();
  auto files = parse_remote_files(body);
  if (!files) return fail(printable(folder.path) + ": " + files.error());
  std::ranges::reverse(*files);
  folder.left = std::move(*files);
  is_listed_ = true;
  return walk();
}

Migration::Action Migration::on_piece(const std::string& bytes) {
  changes_.push_back({.kind = FileChange::Kind::write, .path = file_->path, .bytes = bytes, .offset = file_->offset});
  file_->offset += bytes.size();
  // A peer may send fewer bytes than requested, so a short chunk does not imply end of file.
  if (bytes.empty() || (bytes.size() < piece_bytes && file_->offset >= file_->file.size)) {
    add_owner_and_mode(changes_, file_->path, file_->file);
    file_.reset();
  }
  return flush();
}

Migration::Action Migration::on(Instant /*now*/, const world::TaskFileWritten& written) {
  base::check(stage_ == Stage::writing || stage_ == Stage::clearing, "a file write is pending");
  if (stage_ == Stage::writing) return written.error.empty() ? walk() : fail(written.error);
  stage_ = Stage::done;
  return Done{written.error.empty() ? error_ : error_ + "; failed to remove partially migrated data: " + written.error};
}

// Walks the tree depth first until a request is needed or the batch of changes is full.
Migration::Action Migration::walk() {
  while (changes_.size() < max_changes_at_once) {
    if (file_)
      return get(Stage::piece,
                 fmt::format("/v1/client/fs/readat/{}?path={}&offset={}&limit={}", plan_.from,
                             base::url_escaped(file_->path), file_->offset, piece_bytes),
                 "the previous allocation's file " + printable(file_->path));
    if (!is_listed_) {
      const std::string& path = folders_.back().path;
      if (folders_.size() > max_folder_depth + 1) return fail(printable(path) + " is nested too deeply");
      return get(Stage::listing, fmt::format("/v1/client/fs/ls/{}?path={}", plan_.from, base::url_escaped(path)),
                 "the previous allocation's directory " + printable(path));
    }
    if (folders_.empty()) {
      if (next_root_ == roots_.size()) break;
      // Clear any partial copy from before an agent restart. The data is synced before the agent records the migration
      // as complete.
      const std::string& root = roots_[next_root_++];
      changes_.push_back({.kind = FileChange::Kind::empty_folder, .path = root});
      folders_.push_back({root, {}, {FileChange{.kind = FileChange::Kind::sync, .path = root}}});
      is_listed_ = false;
    } else if (OpenFolder& folder = folders_.back(); folder.left.empty()) {
      std::ranges::move(folder.last_changes, std::back_inserter(changes_));
      folders_.pop_back();
    } else {
      const RemoteFile file = std::move(folder.left.back());
      folder.left.pop_back();
      enter(folder.path + '/' + file.name, file);
    }
  }
  if (!changes_.empty()) return flush();
  stage_ = Stage::done;
  return Done{};
}

void Migration::enter(const std::string& path, const RemoteFile& file) {
  switch (file.kind) {
    case RemoteFile::Kind::folder:
      // Set the directory's mode after copying its contents, because the mode may forbid writing.
      changes_.push_back({.kind = FileChange::Kind::make_folder, .path = path});
      folders_.push_back({path, {}, {}});
      add_owner_and_mode(folders_.back().last_changes, path, file);
      is_listed_ = false;
      break;
    case RemoteFile::Kind::link:
      changes_.push_back({.kind = FileChange::Kind::make_link, .path = path, .bytes = file.link});
      changes_.push_back(owner_of(path, file));
      break;
    case RemoteFile::Kind::file:
      file_ = OpenFile{path, file};
      break;
    case RemoteFile::Kind::special:
      break;
  }
}

Migration::Action Migration::flush() {
  stage_ = Stage::writing;
  return world::ChangeAllocFiles{.alloc_id = plan_.to, .changes = std::exchange(changes_, {})};
}

Migration::Action Migration::fail(std::string error) {
  error_ = std::move(error);
  stage_ = Stage::clearing;
  world::ChangeAllocFiles clear{.alloc_id = plan_.to};
  for (const std::string& root : roots_)
    clear.changes.push_back({.kind = FileChange::Kind::empty_folder, .path = root});
  return clear;
}

}  // namespace core::client
